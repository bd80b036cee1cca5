package io.barnabas.broker.tool.terminal;

import java.time.Clock;
import java.time.DateTimeException;
import java.time.ZoneId;

import io.barnabas.broker.text.DurationParser;

/** Reads a time as people type or paste it: a date, milliseconds since 1970, or how long ago it was. */
public final class TimeParser {
    private static final int MAX_LENGTH = 100;

    private final Clock clock;

    /** Reads times at the present and in the zone of this clock. */
    public TimeParser(Clock clock) {
        this.clock = clock;
    }

    /** Whether a text has the 13 digits that milliseconds since 1970 have between the years 2001 and 2286. */
    public static boolean isMillis(String text) {
        return text.matches("[1-9]\\d{12}");
    }

    /** Like {@link #parse(String, ZoneId)}, with the zone of the clock. */
    public long parse(String text) {
        return parse(text, clock.getZone());
    }

    /**
     * Returns milliseconds since 1970. Earlier times become 0, because negative numbers have other meanings for Kafka.
     *
     * @param assumed the zone of a date that names none
     * @throws IllegalArgumentException with a sentence that names the cause
     */
    public long parse(String text, ZoneId assumed) {
        if (text.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("A time has at most " + MAX_LENGTH + " characters.");
        }
        try {
            return Math.max(0, millis(text.replaceAll("[\\h\\v]+", " ").strip(), assumed));
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new IllegalArgumentException("\"" + text + "\" is not a clear time: " + e.getMessage() + ".", e);
        }
    }

    private long millis(String text, ZoneId assumed) {
        if (text.equals("now")) {
            return clock.millis();
        }
        if (isMillis(text)) {
            return Long.parseLong(text);
        }
        if (text.matches("@\\d{1,11}")) {
            return Long.parseLong(text.substring(1)) * 1_000;
        }
        var date = DateParser.parse(text, assumed, clock.getZone());
        if (date.isPresent()) {
            return date.get().toInstant().toEpochMilli();
        }
        String duration = text.replaceFirst(" ago$", "");
        if (!DurationParser.looksLikeOne(duration)) {
            throw new IllegalArgumentException(advice(text));
        }
        return (long) (clock.millis() - DurationParser.millis(duration));
    }

    private static String advice(String text) {
        if (text.matches("\\d+")) {
            return "the number needs a unit, as in " + text + "s for seconds ago or @" + text
                    + " for seconds since 1970";
        }
        if (text.matches("\\d\\d?[-/.]\\d\\d?[-/.]\\d\\d.*")) {
            return "day and month can be confused; begin with the year, as in 2026-01-31";
        }
        if (text.matches("\\d\\d?:\\d\\d.*")) {
            return "it can be a time of day or a duration; write 2026-01-31T12:00 or 1h30m";
        }
        return "write a date such as 2026-01-31T12:00, milliseconds since 1970, or how long ago, such as 1h30m";
    }
}
