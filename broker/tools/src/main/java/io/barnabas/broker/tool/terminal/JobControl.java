package io.barnabas.broker.tool.terminal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

import io.barnabas.broker.tool.process.HostSystem;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * Tells a typed command from one in a script, which inherits the terminal and must not wait for an answer. A typed command
 * is the foreground job of an interactive shell. In doubt, a command was not typed.
 */
final class JobControl {
    private static final Path PROC = Path.of("/proc");

    /** The login shell of su has the name "-su". */
    private static final String SHELL = "(-su|-?([^\0]*/)?(ba|da|a|z|m?k|t?c|fi)?sh)";

    private static final String OPTION_WITH_VALUE = "(-[oO]|--(rcfile|init-file|init-command))\0[^\0]+";
    /** Any but -c and --command, which fish lets users abbreviate, and -s and -m, which suggest a script on standard input. */
    private static final String OTHER_OPTION = "-[a-zA-Z&&[^csm]]+|--(?!c)[^\0]+";

    /** A shell that has neither a script nor a command. */
    private static final Pattern INTERACTIVE_SHELL =
            Pattern.compile(SHELL + "(\0(" + OPTION_WITH_VALUE + "|" + OTHER_OPTION + "))*\0?");

    private JobControl() {}

    /** On Windows, cmd and PowerShell run a script in their own process, so nothing tells it from typed lines. */
    static boolean isTypedCommand() {
        var self = ProcessHandle.current();
        try {
            var parent = self.parent();
            return parent.isPresent()
                    && !HostSystem.IS_WINDOWS
                    && isInteractiveShell(commandLine(parent.get().pid()))
                    && leadsForegroundJob(self.pid());
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Takes the words of a command line, with NUL between them. */
    static boolean isInteractiveShell(String commandLine) {
        return INTERACTIVE_SHELL.matcher(commandLine).matches();
    }

    /** Not from ProcessHandle, which reports the executable in place of argv[0], so "busybox" for its "sh". */
    private static String commandLine(long pid) throws IOException {
        return hasProc() ? read(pid, "cmdline") : ps(pid, "args=").replace(' ', '\0');
    }

    /** A shell that reads a script from its standard input has no arguments either, but it starts no jobs. */
    private static boolean leadsForegroundJob(long pid) throws IOException {
        var own = Long.toString(pid);
        if (!hasProc()) {
            return ps(pid, "pgid=").equals(own) && ps(pid, "tpgid=").equals(own);
        }
        var stat = read(pid, "stat");
        var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return fields[2].equals(own) && fields[5].equals(own);
    }

    private static boolean hasProc() {
        return Files.exists(PROC.resolve("self/stat"));
    }

    private static String read(long pid, String file) throws IOException {
        return Files.readString(PROC.resolve(pid + "/" + file), ISO_8859_1);
    }

    /** Without -ww, the end of a long command line could be missing. */
    private static String ps(long pid, String column) throws IOException {
        var ps = new ProcessBuilder("ps", "-ww", "-o", column, "-p", Long.toString(pid)).start();
        try (var output = ps.getInputStream()) {
            return new String(output.readAllBytes(), ISO_8859_1).strip();
        }
    }
}
