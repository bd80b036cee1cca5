package io.barnabas.broker.tool;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.regex.Pattern;

import io.barnabas.broker.text.ShellSyntax;
import io.barnabas.broker.tool.launch.BrokerJvm;
import io.barnabas.broker.tool.launch.WindowsCommandLine;
import io.barnabas.broker.tool.terminal.EscapingStream;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The program behind {@code bin/barnabas.cmd}. It prepares what {@code bin/barnabas} does for {@link Launcher}. */
public final class WindowsLauncher {
    /** The properties for JAAS, Kerberos and TLS. The rest of KAFKA_OPTS is for the broker. */
    private static final Pattern FOR_CLIENTS = Pattern.compile(
            "-D(?!java\\.security\\.manager=)((?:[^=]*\\.security|javax\\.net|jdk\\.tls|org\\.apache)\\.[^=]*)=(.*)");

    private WindowsLauncher() {}

    public static void main(String[] none) {
        System.setOut(new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8));
        System.setErr(new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8));
        var home = Path.of(System.getProperty("barnabas.home")).normalize();
        System.setProperty("barnabas.home", home.toString());
        System.setProperty("barnabas.here", Path.of("").toAbsolutePath().toString());
        boolean isWatched = EscapingStream.hasConsole();
        System.setProperty("barnabas.progress", Boolean.toString(isWatched));
        System.setProperty("barnabas.keyboard", isWatched ? "if-typed" : "false");
        System.setProperty(ShellSyntax.PROPERTY, ShellSyntax.WINDOWS.name());
        // Only then does Java escape the quotes in an argument for another process.
        System.setProperty("jdk.lang.Process.allowAmbiguousCommands", "false");
        for (var option : BrokerJvm.words(System.getenv().getOrDefault("KAFKA_OPTS", ""))) {
            var property = FOR_CLIENTS.matcher(option);
            if (property.matches()) {
                System.setProperty(property.group(1), property.group(2));
            }
        }
        var line = System.getenv().getOrDefault("barnabas_arguments", "");
        Launcher.main(WindowsCommandLine.words(line).toArray(String[]::new));
    }
}
