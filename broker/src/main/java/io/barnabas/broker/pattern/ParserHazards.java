package io.barnabas.broker.pattern;

import java.util.regex.Pattern;

/**
 * Refuses text on which RE2/J's parser itself would take too much time or memory. The searches do not parse: each finds
 * every real occurrence, and also look-alikes, such as one in a quotation. Any thread.
 */
final class ParserHazards {
    private static final int MAX_CHARS = 65_535;

    /** The parser writes out each of them as up to 700 ranges. */
    private static final int MAX_LARGE_CLASSES = 32;

    private static final Pattern UNICODE_CLASS = Pattern.compile("\\\\[pP]");
    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[msU-]*i");
    private static final Pattern RANGE_BEYOND_ASCII = Pattern.compile("-(?:\\\\?[^\\x00-\\x7f]|\\\\x\\{)");

    /**
     * The JDK knows upper cases of U+1C80 to U+1C88 that RE2/J's tables lack, so its loop over the cases of such a
     * letter never ends (google/re2j, issue 168). An escape may be the end of a range, so higher ones count too.
     */
    private static final Pattern ENDLESS_LETTER = Pattern.compile("[\\x{1c80}-\\x{1c88}]|\\\\x\\{0*+"
            + "(?i:1c[89a-f]\\p{XDigit}|1[d-f]\\p{XDigit}{2}|[2-9a-f]\\p{XDigit}{3}|\\p{XDigit}{5})");

    /** A range that ends above those letters, unless it visibly begins above them. */
    private static final Pattern ENDLESS_RANGE = Pattern.compile("(?<=[\\x00-\\x{1c88}])-\\\\?[^\\x00-\\x{1c88}]");

    private ParserHazards() {}

    static void check(String regex) throws RefusedPatternException {
        if (regex.length() > MAX_CHARS) {
            throw new RefusedPatternException("it has more than " + MAX_CHARS + " characters");
        }
        long largeClasses = UNICODE_CLASS.matcher(regex).results().count();
        if (IGNORES_CASE.matcher(regex).find()) {
            var fromFirstClass = regex.contains("[") ? regex.substring(regex.indexOf('[')) : "";
            if (ENDLESS_LETTER.matcher(regex).find()
                    || ENDLESS_RANGE.matcher(fromFirstClass).find()) {
                throw new RefusedPatternException(
                        "with the flag i, it may have no letter from U+1C80 to U+1C88, no range"
                                + " that could contain one, and no escape from \\x{1C80} on");
            }
            largeClasses += RANGE_BEYOND_ASCII.matcher(fromFirstClass).results().count();
        }
        if (largeClasses > MAX_LARGE_CLASSES) {
            throw new RefusedPatternException("it has more than " + MAX_LARGE_CLASSES
                    + " Unicode classes, or ranges beyond ASCII with the flag i");
        }
    }
}
