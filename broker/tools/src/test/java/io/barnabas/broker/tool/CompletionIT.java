package io.barnabas.broker.tool;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.testing.TestBroker;
import io.barnabas.harness.PseudoTerminal;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Presses Tab in bash, zsh and PowerShell. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class CompletionIT {
    private static final String ODD_GROUP = "odd $(touch planted) `touch planted`; it's \"a\" !b *";

    @TempDir
    static Path dir;

    private static TestBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = TestBroker.start(dir.resolve("data"), Map.of("schema.registry.listeners", "http://127.0.0.1:0"));
        run("topic", "create", "orders");
        run("group", "reset", ODD_GROUP, "orders", "--to", "end", "--yes");
        run("group", "reset", "plain (it's); café", "orders", "--to", "end", "--yes");
        run("schema", "register", "orders-value=" + Files.writeString(dir.resolve("text.avsc"), "\"string\""));
        var profiles = Files.createDirectories(dir.resolve("barnabas/profiles"));
        Files.writeString(profiles.resolve("prod.properties"), "bootstrap.servers=" + broker.bootstrapServers());
        Files.createFile(profiles.resolve("p$(touch planted).properties"));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static void run(String... words) {
        Distribution.succeed(broker, words);
    }

    private static Map<String, String> environment(String server) {
        return Map.of(
                "PROGRAM",
                Distribution.BIN.resolve("barnabas").toString(),
                "BARNABAS_SERVER",
                server,
                "HOME",
                dir.toString(),
                "XDG_CONFIG_HOME",
                dir.toString(),
                "INPUTRC",
                "/dev/null",
                "TERM",
                "dumb");
    }

    /** Types the lines, and returns the arguments that the command has got from each, with "|" behind every one. */
    private static List<String> type(String server, String... lines) throws Exception {
        Files.deleteIfExists(dir.resolve("got"));
        Files.writeString(dir.resolve("keys"), """
                source <("$PROGRAM" completion bash)
                barnabas() { printf '%s|' "$@" >> got; echo >> got; }
                """ + String.join("\n", lines) + "\nexit\n");
        // In a session of its own, bash leaves the terminal of the build alone.
        var answer =
                Distribution.run(dir, environment(server), List.of("sh", "-c", "exec setsid -w bash --norc -i < keys"));
        assertEquals(0, answer.code(), answer::text);
        return Files.readAllLines(dir.resolve("got"));
    }

    @Test
    void tabCompletesNamesAndTheyStayText() throws Exception {
        var group = "group|describe|" + ODD_GROUP + "|";
        assertEquals(
                List.of(
                        "topic|describe|orders|",
                        "schema|show|orders-value|",
                        "config|set|topic|orders|retention.ms=1|",
                        group,
                        group,
                        group),
                type(
                        broker.bootstrapServers(),
                        "barnabas topic describe ord\t",
                        "barnabas schema show ord\t",
                        "barnabas config set topic orders retention.m\t1",
                        "barnabas group describe od\t",
                        "barnabas group describe 'od\t",
                        "barnabas group describe \"od\t"));
        assertFalse(Files.exists(dir.resolve("planted")));
    }

    @Test
    void theTypedOptionsChooseTheCluster() throws Exception {
        var afterCursor = " --profile prod";
        var cursorBack = "\u0002".repeat(afterCursor.length());
        assertEquals(
                List.of(
                        "consume|--profile|prod|orders|",
                        "acl|list|--on|x|--profile=prod|",
                        "consume|orders|--profile|prod|"),
                type(
                        "127.0.0.1:1",
                        "barnabas consume --profile p\tord\t",
                        "barnabas acl list --on x --profile=p\t",
                        "barnabas consume ord" + afterCursor + cursorBack + "\t"));
        assertFalse(Files.exists(dir.resolve("planted")));
    }

    @Test
    void zshCompletesTooAndKeepsItsOtherCompletions() throws Exception {
        assumeTrue(PseudoTerminal.isPossible() && Distribution.isInstalled("zsh"), "zsh is missing");
        Files.writeString(dir.resolve(".zshrc"), """
                autoload -U compinit; compinit -u
                _other() { compadd kept }; compdef _other other
                source <("$PROGRAM" completion)
                barnabas other() { printf '%s|' "$@" >> got-zsh; echo >> got-zsh; }
                # Keys that are typed ahead must not be edited by the terminal.
                stty -icanon; PS1='ready> '
                """);
        var zsh = Distribution.process(dir, environment(broker.bootstrapServers()), List.of("zsh", "--no-globalrcs"));
        try (var terminal = new PseudoTerminal(zsh)) {
            terminal.await("ready>");
            terminal.type("""
                    other k\t
                    barnabas config set topic orders retention.m\t1
                    barnabas group describe od\t
                    barnabas group describe 'od\t
                    barnabas group describe "od\t
                    barnabas schema register a=text.av\t
                    exit
                    """);
            terminal.awaitExit();

            var group = "group|describe|" + ODD_GROUP + "|";
            assertEquals(
                    List.of(
                            "kept|",
                            "config|set|topic|orders|retention.ms=1|",
                            group,
                            group,
                            group,
                            "schema|register|a=text.avsc|"),
                    Files.readAllLines(dir.resolve("got-zsh")),
                    terminal.screen());
        }
        assertFalse(Files.exists(dir.resolve("planted")));
    }

    @Test
    void powerShellOffersTheNamesThatItCanQuote() throws Exception {
        assumeTrue(Distribution.isInstalled("pwsh"), "PowerShell is missing");
        Files.writeString(dir.resolve("tab.ps1"), """
                & $env:PROGRAM completion powershell | Out-String | Invoke-Expression
                function tab($line, $behind) {
                  (TabExpansion2 ($line + $behind) $line.Length).CompletionMatches.CompletionText -join '|' >> got-pwsh
                }
                tab 'barnabas.cmd group describe ' ' --profile prod'
                tab 'bin/barnabas.cmd consume --profile "prod" ''ord'
                tab 'barnabas consume text.av'
                tab 'barnabas adopt text.av'
                Remove-Item env:BARNABAS_SERVER
                tab 'barnabas consume --command-config ~/client.properties ord'
                tab 'barnabas consume --command-config $HOME/client.properties ord'
                $env:BROKER = 'ADDRESS'
                tab 'barnabas consume --server $env:BROKER ord'
                """.replace("ADDRESS", broker.bootstrapServers()));
        Files.writeString(dir.resolve("client.properties"), "bootstrap.servers=" + broker.bootstrapServers());

        var answer = Distribution.run(dir, environment("127.0.0.1:1"), List.of("pwsh", "-NoProfile", "./tab.ps1"));

        assertEquals(0, answer.code(), answer::text);
        assertEquals(
                List.of("\"plain (it's); café\"", "orders", "", "./text.avsc", "orders", "orders", "orders"),
                Files.readAllLines(dir.resolve("got-pwsh")),
                answer.text());
        assertFalse(Files.exists(dir.resolve("planted")));
    }

    /** A client waits 30 seconds or more for a response. The file "keys" is no topic. */
    @Test
    @Timeout(25)
    void tabReturnsWithoutABroker() throws Exception {
        try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            var server = "127.0.0.1:" + silent.getLocalPort();
            assertEquals(
                    List.of("consume|ke|", "consume|--server|" + server + "|ke|"),
                    type("127.0.0.1:1", "barnabas consume ke\t", "barnabas consume --server " + server + " ke\t"));
        }
    }
}
