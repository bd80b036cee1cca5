package io.barnabas.broker.tool;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.broker.text.ShellSyntax;
import io.barnabas.broker.tool.launch.WindowsCommandLine;
import io.barnabas.harness.TestProcesses;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** What {@link ShellSyntax} has quoted reaches a program unchanged. */
class PastedWordsIT {
    private static final List<String> TEXTS = Stream.concat(
                    Stream.of(
                            "--", "--to=a.b:1", "-a.b", "007", "1kb", "1.50", "0,1", "{a,b}", "\\\\host\\a b", "a b\\"),
                    IntStream.range(' ', 127)
                            .mapToObj(Character::toString)
                            .flatMap(sign -> Stream.of(sign, sign + "a", "a" + sign + "b", "a\\" + sign + " b")))
            .toList();

    private static List<String> quotable(ShellSyntax syntax) {
        return TEXTS.stream().filter(text -> syntax.quote(text).isPresent()).toList();
    }

    private static String line(ShellSyntax syntax) {
        return TEXTS.stream().flatMap(text -> syntax.quote(text).stream()).collect(Collectors.joining(" "));
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"POSIX, bash", "POSIX, zsh", "ANY, bash", "ANY, zsh", "ANY, pwsh", "WINDOWS, pwsh"})
    void inAShell(ShellSyntax syntax, String shell, @TempDir Path dir) throws Exception {
        assumeTrue(Distribution.isInstalled(shell), shell + " is missing");
        // PowerShell passes arguments to a batch file in its legacy way.
        var start = shell.equals("pwsh") ? "$PSNativeCommandArgumentPassing = 'Legacy'\n" : "";
        Files.writeString(dir.resolve("line.ps1"), start + "printf '%s\\n' " + line(syntax) + " > got\n");

        var answer = Distribution.run(dir, Map.of(), List.of(shell, "./line.ps1"));

        assertEquals(0, answer.code(), answer::text);
        assertEquals(quotable(syntax), Files.readAllLines(dir.resolve("got")));
    }

    /** The launcher of Linux and macOS does not know that PowerShell has started it. */
    @Test
    @Tag("slow")
    void powerShellRunsNoPartOfAPosixWord(@TempDir Path dir) throws Exception {
        assumeTrue(Distribution.isInstalled("pwsh"), "PowerShell is missing");
        var lines = Stream.of("'", "\\'", "‘", "’", "‚", "‛")
                .map(mark -> ShellSyntax.POSIX
                        .quote("a" + mark + "; New-Item planted #")
                        .orElseThrow())
                .map(word -> "Write-Output " + word)
                .toList();
        Files.write(dir.resolve("line.ps1"), lines);

        var answer = Distribution.run(dir, Map.of(), List.of("pwsh", "./line.ps1"));

        assertEquals(0, answer.code(), answer::text);
        assertFalse(Files.exists(dir.resolve("planted")));
    }

    @Test
    @Tag("slow")
    void theLauncherOfWindowsPrintsForItsShells(@TempDir Path dir) throws Exception {
        var home = Distribution.BIN.getParent();
        var launcher = List.of(
                TestProcesses.ofJdk("java"),
                "-Dbarnabas.home=" + home,
                "-cp",
                home + "/libs/*",
                WindowsLauncher.class.getName());
        var environment = Map.of(
                "barnabas_arguments", "profile add prod --server 127.0.0.1:1", "XDG_CONFIG_HOME", dir.toString());

        var text = Distribution.run(dir, environment, launcher).text();

        assertTrue(text.contains("$env:BARNABAS_PROFILE=\"prod\"  # in cmd: set \"BARNABAS_PROFILE=prod\""), text);
    }

    @ParameterizedTest
    @EnumSource(names = {"WINDOWS", "ANY"})
    void inTheLauncherOfWindows(ShellSyntax syntax) {
        assertEquals(quotable(syntax), WindowsCommandLine.words(line(syntax)));
        assertFalse(line(syntax).matches(".*[&|<>^%!].*"), "cmd acts on these");
    }
}
