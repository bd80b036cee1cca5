package io.barnabas.broker.tool.terminal;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.TextStyle;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads dates in the forms of ISO 8601 and of the program {@code date}, with English names. */
final class DateParser {
    private static final String CLOCK = "(?<hour>\\d\\d?):(?<minute>\\d\\d?)"
            + "(?::(?<second>\\d\\d?)(?:[.,](?<fraction>\\d{1,9}))?)?(?: ?(?<half>[AP]M)\\b)?";
    private static final String ZONE = "(?: ?(?<zone>(?:UTC?|GMT)?[-+][\\d:]+|[A-Z][-\\w/]*))?";
    private static final String WEEKDAY = "(?:(?<weekday>[A-Z]{3,}),? )?";
    private static final String DAY = "(?<day>\\d\\d?)";
    private static final String MONTH = "(?<month>[A-Z]{3,})";
    private static final String YEAR = "(?<year>\\d{4})";

    private static final List<Pattern> FORMS = Stream.of(
                    // date -Is, our page and our JSON
                    WEEKDAY + YEAR + "[-/.](?<month>\\d\\d?)[-/.]" + DAY + "(?:(?:T|,? )" + CLOCK + ")?" + ZONE,
                    // date and date -u, depending on the locale
                    WEEKDAY + MONTH + " " + DAY + " " + CLOCK + ZONE + " " + YEAR,
                    WEEKDAY + DAY + " " + MONTH + " " + CLOCK + ZONE + " " + YEAR,
                    // date -R
                    WEEKDAY + DAY + " " + MONTH + ",? " + YEAR + "(?:,? " + CLOCK + ")?" + ZONE,
                    WEEKDAY + MONTH + " " + DAY + ",? " + YEAR + "(?:,? " + CLOCK + ")?" + ZONE)
            .map(form -> Pattern.compile(form, Pattern.CASE_INSENSITIVE))
            .toList();

    private DateParser() {}

    /**
     * Reads a date; empty if the text has none of the forms.
     *
     * @param assumed the zone of a date that names none
     * @param home the zone of the user
     */
    static Optional<OffsetDateTime> parse(String text, ZoneId assumed, ZoneId home) {
        return FORMS.stream()
                .map(form -> form.matcher(text))
                .filter(Matcher::matches)
                .findFirst()
                .map(found -> {
                    var time = day(found).atTime(clock(found));
                    String zone = found.group("zone");
                    return time.atOffset(
                            zone == null ? ZoneOffsets.offset(time, assumed) : ZoneOffsets.offset(time, zone, home));
                });
    }

    private static LocalDate day(Matcher found) {
        String month = found.group("month");
        var day = LocalDate.of(
                number(found, "year"),
                Character.isDigit(month.charAt(0)) ? Month.of(Integer.parseInt(month)) : named(Month.values(), month),
                number(found, "day"));
        String weekday = found.group("weekday");
        if (weekday != null && named(DayOfWeek.values(), weekday) != day.getDayOfWeek()) {
            throw new IllegalArgumentException(
                    day + " is a " + day.getDayOfWeek().getDisplayName(TextStyle.FULL, Locale.US));
        }
        return day;
    }

    private static <E extends Enum<E>> E named(E[] all, String word) {
        return Stream.of(all)
                .filter(one -> one.name().startsWith(word.toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        word + " is not the English name of a day or month; use the output of \"date -Is\""));
    }

    private static LocalTime clock(Matcher found) {
        int hour = number(found, "hour");
        String half = found.group("half");
        if (half != null) {
            if (hour < 1 || hour > 12) {
                throw new IllegalArgumentException("there is no hour " + hour + " " + half);
            }
            hour = hour % 12 + (half.equalsIgnoreCase("PM") ? 12 : 0);
        }
        String fraction = found.group("fraction");
        int nanos = fraction == null ? 0 : Integer.parseInt(fraction + "0".repeat(9 - fraction.length()));
        return LocalTime.of(hour, number(found, "minute"), number(found, "second"), nanos);
    }

    private static int number(Matcher found, String group) {
        return found.group(group) == null ? 0 : Integer.parseInt(found.group(group));
    }
}
