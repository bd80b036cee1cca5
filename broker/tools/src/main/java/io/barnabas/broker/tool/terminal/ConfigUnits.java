package io.barnabas.broker.tool.terminal;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import io.barnabas.broker.text.DurationParser;

/** Turns config values with units, such as retention.ms=7d, into the numbers that brokers take. */
public final class ConfigUnits {
    private static final Pattern SIZE = Pattern.compile("(?i)(\\d{1,19}(?:\\.\\d{1,3})?) ?(?:([KMGT])I?B?|B)");

    /** Up to here, a double still tells whole milliseconds from fractions. */
    private static final double MOST_MS = 1e13;

    private ConfigUnits() {}

    /**
     * Returns any other value as it is, for the broker to judge.
     *
     * @throws IllegalArgumentException with a sentence for the user
     */
    public static String plain(String key, String value) {
        var text = value.strip();
        try {
            if (key.endsWith(".ms") && DurationParser.looksLikeOne(text)) {
                return millis(text);
            }
            var size = SIZE.matcher(text);
            return key.endsWith(".bytes") && size.matches() ? bytes(size) : value;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + " cannot be " + text + ": " + e.getMessage() + ".", e);
        }
    }

    private static String millis(String text) {
        if (text.contains("-")) {
            throw new IllegalArgumentException("a negative value takes no unit");
        }
        double millis = DurationParser.millis(text);
        if (millis > MOST_MS) {
            throw new IllegalArgumentException("write so long a time as a number of milliseconds");
        }
        long whole = Math.round(millis);
        if (Math.abs(millis - (double) whole) > 4 * Math.ulp(millis)) {
            throw new IllegalArgumentException("that is no whole number of milliseconds");
        }
        return Long.toString(whole);
    }

    private static String bytes(MatchResult size) {
        int power = size.group(2) == null ? 0 : "KMGT".indexOf(size.group(2).toUpperCase(Locale.ROOT)) + 1;
        return new BigDecimal(size.group(1))
                .multiply(BigDecimal.valueOf(1L << (10 * power)))
                .setScale(0, RoundingMode.CEILING)
                .toPlainString();
    }
}
