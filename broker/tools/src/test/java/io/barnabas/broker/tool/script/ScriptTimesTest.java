package io.barnabas.broker.tool.script;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ScriptTimesTest {
    private static final Instant NOON = Instant.parse("2026-12-05T12:00:00Z");
    private static final Clock PARIS = Clock.fixed(NOON, ZoneId.of("Europe/Paris"));

    @Test
    void kafkasFormIsInUtcEverywhere() {
        assertEquals(NOON.toEpochMilli(), ScriptTimes.parse("2026-12-05T12:00:00.000", PARIS));
    }

    @Test
    void aTimeFromThePageNeedsAZoneUnlessTheMachineIsInUtc() {
        String text = "2026-12-05 12:00:00";
        assertEquals(NOON.toEpochMilli(), ScriptTimes.parse(text, PARIS.withZone(ZoneOffset.UTC)));
        assertEquals(NOON.toEpochMilli(), ScriptTimes.parse(text + " UTC", PARIS));
        String message = assertThrows(IllegalArgumentException.class, () -> ScriptTimes.parse(text, PARIS))
                .getMessage();
        assertTrue(message.contains("Write UTC or Europe/Paris"), message);
    }
}
