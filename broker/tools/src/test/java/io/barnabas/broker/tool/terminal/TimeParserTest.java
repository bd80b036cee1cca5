package io.barnabas.broker.tool.terminal;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Random;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TimeParserTest {
    private static final Instant NOW = Instant.parse("2026-12-05T15:20:00Z");
    private static final TimeParser IN_PARIS = in("Europe/Paris");

    private static TimeParser in(String zone) {
        return new TimeParser(Clock.fixed(NOW, ZoneId.of(zone)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Sat Dec  5 14:50:00 CET 2026",
                "Sat Dec  5 13:50:00 UTC 2026",
                "Sat Dec  5 08:50:00 AM EST 2026",
                "Sat Dec  5 10:50:00 -03 2026",
                "Sat 05 Dec 2026 02:50:00 PM CET",
                "Sat  5 Dec 13:50:00 GMT 2026",
                "Sat, 05 Dec 2026 14:50:00 +0100",
                "December 5, 2026, 2:50 pm",
                "2026-12-05T13:50:00+00:00",
                "2026-12-05T19:20:00,000000000+05:30",
                "2026-12-05 14:50:00",
                "2026-12-05 08:50 America/New_York",
                "2026-12-05T13:50Z",
                "2026-12-05T14:50:00.000+01",
                "2026-12-5T14:50:0.000",
                " 2026/12/05 14:50\r",
                "1796478600000",
                "@1796478600",
                "1h30m",
                "1h 30min ago",
                "1.5h",
                "90m",
                "PT1H30M"
            })
    void allFormsGiveTheSameTime(String text) {
        assertEquals(Instant.parse("2026-12-05T13:50:00Z"), Instant.ofEpochMilli(IN_PARIS.parse(text)));
    }

    @Test
    void whatDatePrintsIsReadInEveryZoneAndSeason() {
        var random = new Random(25);
        var zones = List.of("UTC", "Europe/Berlin", "America/Chicago", "Asia/Shanghai", "Asia/Kolkata");
        var forms =
                List.of("EEE MMM ppd HH:mm:ss zzz uuuu", "EEE, dd MMM uuuu HH:mm:ss xx", "uuuu-MM-dd'T'HH:mm:ssxxx");
        for (int i = 0; i < 200; i++) {
            String zone = zones.get(i % zones.size());
            var time = NOW.minusSeconds(random.nextInt(300_000_000));
            String text = DateTimeFormatter.ofPattern(forms.get(i % forms.size()), Locale.US)
                    .format(time.atZone(ZoneId.of(zone)));
            assertEquals(time.toEpochMilli(), in(zone).parse(text), text);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"99999d", "99999999999999999999999d", "P99999D", "1969-12-31T23:59:59.999Z"})
    void timesBefore1970AreTheBeginning(String text) {
        assertEquals(0, IN_PARIS.parse(text));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "01/02/2026 | day and month",
                "1796478600 | @1796478600",
                "1:30 | time of day or a duration",
                "1M | minutes or months",
                "1y | the units are",
                "P1M | P1DT2H30M",
                "2026-10-25 02:30 | twice; write it with +02:00 or +01:00",
                "2026-03-29 02:30 | skip this time",
                "Sat Dec 5 14:50:00 CST 2026 | several time zones are called CST",
                "Sat Dec 5 14:50:00 XYZ 2026 | no time zone is called XYZ",
                "Mon Dec 5 14:50:00 UTC 2026 | is a Saturday",
                "2026-02-30 | FEBRUARY 30",
                "soon | write a date"
            })
    void unclearTimesAreRefusedWithTheCause(String text, String cause) {
        String message = assertThrows(IllegalArgumentException.class, () -> IN_PARIS.parse(text))
                .getMessage();
        assertTrue(message.contains(text) && message.contains(cause), message);
    }
}
