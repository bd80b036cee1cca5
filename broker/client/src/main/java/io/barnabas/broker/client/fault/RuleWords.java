package io.barnabas.broker.client.fault;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Converts between the line of a fault rule and its words. A value with blanks stands in quotes. */
public final class RuleWords {
    private static final String BLANK = "\\s\\h\\x{FEFF}";
    private static final Pattern HAS_BLANK = Pattern.compile("[" + BLANK + "]");
    private static final Pattern WORD =
            Pattern.compile("(?s)(\\w++=)([\"'])(.*?)(\\2(?![^" + BLANK + "])|\\z)|[^" + BLANK + "]++");

    private RuleWords() {}

    /** Throws IllegalArgumentException if a quote is not closed. */
    public static List<String> split(String line) {
        return WORD.matcher(line).results().map(RuleWords::unquoted).toList();
    }

    private static String unquoted(MatchResult word) {
        if (word.group(1) == null) {
            return word.group();
        }
        if (word.group(4).isEmpty()) {
            throw new IllegalArgumentException("The quote after " + word.group(1) + " is not closed.");
        }
        return word.group(1) + word.group(3);
    }

    public static String join(List<String> words) {
        return words.stream()
                .map(word -> HAS_BLANK.matcher(word).find() ? word.replaceFirst("(?s)=(.*)", "=\"$1\"") : word)
                .collect(Collectors.joining(" "));
    }
}
