package io.barnabas.broker.text;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Pattern;

/** Reads durations such as "1h30m", "1.5 days" and "PT90M". */
public final class DurationParser {
    private static final Pattern PART = Pattern.compile("(\\d+(?:\\.\\d+)?) *([a-zA-Z]+) *");
    private static final Pattern PARTS = Pattern.compile("-?(?:" + PART.pattern() + "){1,8}");
    private static final Pattern ISO = Pattern.compile("(?i)[-+]?P[-+\\dT].*");

    private DurationParser() {}

    public static boolean looksLikeOne(String text) {
        return ISO.matcher(text).matches() || PARTS.matcher(text).matches();
    }

    /** Returns milliseconds, as a double because no duration is too long for it. */
    public static double millis(String text) {
        if (ISO.matcher(text).matches()) {
            return iso(text);
        }
        double sum = 0;
        for (var part = PART.matcher(text); part.find(); ) {
            sum += Double.parseDouble(part.group(1)) * unit(part.group(2));
        }
        return sum;
    }

    private static double iso(String text) {
        try {
            var duration = Duration.parse(text);
            return duration.toSeconds() * 1_000.0 + duration.toMillisPart();
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "an ISO 8601 duration has days, and after a T hours, minutes and seconds, as in P1DT2H30M", e);
        }
    }

    private static long unit(String name) {
        if (name.equals("M")) {
            throw new IllegalArgumentException("M can mean minutes or months; write m or d");
        }
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "ms" -> 1;
            case "s", "sec", "secs", "second", "seconds" -> 1_000;
            case "m", "min", "mins", "minute", "minutes" -> 60_000;
            case "h", "hr", "hrs", "hour", "hours" -> 3_600_000;
            case "d", "day", "days" -> 86_400_000;
            case "w", "week", "weeks" -> 604_800_000;
            default -> throw new IllegalArgumentException("the units are ms, s, m, h, d and w, not " + name);
        };
    }
}
