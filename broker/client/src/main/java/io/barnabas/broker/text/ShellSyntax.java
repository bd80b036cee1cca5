package io.barnabas.broker.text;

import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The shells into which somebody may paste a command, and how a text stays one harmless word in them. */
public enum ShellSyntax {
    /** sh, bash, zsh and fish. */
    POSIX,
    /** cmd and PowerShell, of which a command cannot tell the one that has started it. */
    WINDOWS,
    /** All of these, for a reader whose shell is unknown. */
    ANY;

    /** The system property in which a launcher names its syntax. */
    public static final String PROPERTY = "barnabas.shell";

    private static final Pattern PLAIN_IN_POSIX = Pattern.compile("[\\w/.,:-]+");

    /** PowerShell also runs on POSIX systems. It ends single quotes at typographic ones too, and has no escape {@code \'}. */
    private static final String QUOTES = "'‘’‚‛";

    /** The shell fish takes a backslash before a quote or another backslash for an escape, even in single quotes. */
    private static final Pattern ENDS_QUOTES = Pattern.compile("[" + QUOTES + "]|\\\\(?=[" + QUOTES + "\\\\]|\\z)");

    /** Needs no quotes. PowerShell reads {@code a,b} as an array, and splits {@code -a.b} at the dot. */
    private static final Pattern PLAIN_IN_WINDOWS = Pattern.compile("--|(--)?[\\w/.\\\\][\\w/.:=\\\\-]*");

    /**
     * What is harmless between double quotes, the only ones that cmd knows. PowerShell removes them before cmd reads the
     * line for barnabas.cmd, so they protect none of cmd's operators. A backslash at the end would escape the last one.
     */
    private static final Pattern QUOTABLE_IN_WINDOWS =
            Pattern.compile("[\\p{L}\\p{M}\\p{N} _/.,:;=@#*?+~'()\\[\\]{}\\\\-]+(?<!\\\\)");

    public static ShellSyntax ofLauncher() {
        return WINDOWS.name().equals(System.getProperty(PROPERTY)) ? WINDOWS : POSIX;
    }

    /** Empty if no quotes protect the text. */
    public Optional<String> quote(String text) {
        return switch (this) {
            case POSIX ->
                Optional.of(
                        PLAIN_IN_POSIX.matcher(text).matches()
                                ? text
                                : "'" + ENDS_QUOTES.matcher(text).replaceAll(ShellSyntax::outsideQuotes) + "'");
            case WINDOWS -> PLAIN_IN_WINDOWS.matcher(text).matches() ? Optional.of(text) : inDoubleQuotes(text);
            // For a POSIX shell, a backslash is an escape outside quotes, and before another one.
            case ANY ->
                text.contains("\\")
                        ? inDoubleQuotes(text).filter(quoted -> !text.contains("\\\\"))
                        : WINDOWS.quote(text);
        };
    }

    private static String outsideQuotes(MatchResult sign) {
        return Matcher.quoteReplacement(sign.group().equals("\\") ? "'\\\\'" : "'\"" + sign.group() + "\"'");
    }

    static Optional<String> inDoubleQuotes(String text) {
        return QUOTABLE_IN_WINDOWS.matcher(text).matches() ? Optional.of('"' + text + '"') : Optional.empty();
    }
}
