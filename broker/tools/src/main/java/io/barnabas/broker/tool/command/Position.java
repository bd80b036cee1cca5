package io.barnabas.broker.tool.command;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.regex.Pattern;

import io.barnabas.broker.client.Topics;

/** A position in partitions, in a form that is easy to type. Kafka's own words for the two ends are accepted, too. */
final class Position {
    static final String HELP =
            "beginning, end, an offset, a time such as 2026-01-31T12:00, or 10m for ten minutes ago (s, m, h, d)";
    private static final Pattern AGO = Pattern.compile("(\\d+)([smhd])");

    private Position() {}

    static boolean isOffset(String text) {
        return text.matches("\\d{1,18}");
    }

    /**
     * Returns the time for which to look up offsets, in milliseconds since 1970, or a constant of {@link Topics}.
     *
     * @throws IllegalArgumentException with a sentence if the text is something else
     */
    static long time(String text) {
        if (text.equals("beginning") || text.equals("earliest")) {
            return Topics.EARLIEST;
        }
        if (text.equals("end") || text.equals("latest")) {
            return Topics.LATEST;
        }
        var ago = AGO.matcher(text);
        if (ago.matches()) {
            long unitMs =
                    switch (ago.group(2)) {
                        case "s" -> 1_000;
                        case "m" -> 60_000;
                        case "h" -> 3_600_000;
                        default -> 86_400_000;
                    };
            return System.currentTimeMillis() - Long.parseLong(ago.group(1)) * unitMs;
        }
        try {
            if (text.endsWith("Z")) {
                return Instant.parse(text).toEpochMilli();
            }
            var local = text.contains("T")
                    ? LocalDateTime.parse(text)
                    : LocalDate.parse(text).atStartOfDay();
            return local.atZone(ZoneId.systemDefault()).toInstant().toEpochMilli();
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("\"" + text + "\" is not a position. Write " + HELP + ".");
        }
    }
}
