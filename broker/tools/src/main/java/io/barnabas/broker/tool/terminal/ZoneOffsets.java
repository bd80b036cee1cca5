package io.barnabas.broker.tool.terminal;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the offset from UTC of a time on a clock. It never guesses between two. */
final class ZoneOffsets {
    private static final DateTimeFormatter ABBREVIATION = DateTimeFormatter.ofPattern("zzz", Locale.US);

    private ZoneOffsets() {}

    static ZoneOffset offset(LocalDateTime time, ZoneId zone) {
        var offsets = zone.getRules().getValidOffsets(time);
        if (offsets.isEmpty()) {
            throw new IllegalArgumentException("the clocks in " + zone + " skip this time");
        }
        return only(offsets, "the clocks in " + zone + " show this time twice");
    }

    /**
     * Reads the zone that was written with a time.
     *
     * @param name such as "Z", "+01:00", "Europe/Paris" or "CET"
     * @param home decides on abbreviations that several zones use, such as CST
     */
    static ZoneOffset offset(LocalDateTime time, String name, ZoneId home) {
        String upper = name.toUpperCase(Locale.ROOT);
        if (upper.matches("Z|(UTC?|GMT)?([-+][\\d:]+)?")) {
            return offset(time, ZoneId.of(upper));
        }
        if (name.contains("/")) {
            return offset(time, ZoneId.of(name));
        }
        var offsets = abbreviated(time, upper, Stream.of(home));
        if (offsets.isEmpty()) {
            offsets = abbreviated(
                    time, upper, ZoneId.getAvailableZoneIds().stream().map(ZoneId::of));
        }
        if (offsets.isEmpty()) {
            throw new IllegalArgumentException(
                    "no time zone is called " + name + " on that day; write an offset such as +01:00");
        }
        return only(offsets, "several time zones are called " + name);
    }

    private static List<ZoneOffset> abbreviated(LocalDateTime time, String name, Stream<ZoneId> zones) {
        return zones.flatMap(
                        zone -> zone.getRules().getValidOffsets(time).stream().filter(offset -> ABBREVIATION
                                .format(ZonedDateTime.ofStrict(time, offset, zone))
                                .equalsIgnoreCase(name)))
                .distinct()
                .sorted()
                .toList();
    }

    private static ZoneOffset only(List<ZoneOffset> offsets, String otherwise) {
        if (offsets.size() > 1) {
            throw new IllegalArgumentException(otherwise + "; write it with "
                    + offsets.stream().map(ZoneOffset::getId).collect(Collectors.joining(" or ")));
        }
        return offsets.get(0);
    }
}
