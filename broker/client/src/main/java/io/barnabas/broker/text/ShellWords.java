package io.barnabas.broker.text;

/** Keeps users' text one harmless word in a command that somebody will paste into the shell of this program's launcher. */
public final class ShellWords {
    /** Stands for a text that cannot be quoted. Neither cmd nor PowerShell runs a line with it. */
    private static final String PLACEHOLDER = "<NAME>";

    private ShellWords() {}

    public static String quote(String text) {
        return ShellSyntax.ofLauncher().quote(text).orElse(PLACEHOLDER);
    }

    /** The line that sets a variable of the environment. */
    public static String export(String variable, String value) {
        if (ShellSyntax.ofLauncher() == ShellSyntax.POSIX) {
            return "export " + variable + "=" + quote(value);
        }
        return "$env:" + variable + "=" + ShellSyntax.inDoubleQuotes(value).orElse(PLACEHOLDER) + "  # in cmd: set "
                + ShellSyntax.inDoubleQuotes(variable + "=" + value).orElse(variable + "=" + PLACEHOLDER);
    }
}
