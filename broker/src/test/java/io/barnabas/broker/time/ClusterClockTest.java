package io.barnabas.broker.time;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

import io.barnabas.broker.time.ClusterClock.Reading;
import io.barnabas.storage.runtime.Clock;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Two nodes on one machine share its wrong clock, and answer each other first. */
class ClusterClockTest {
    private static final long TRUE_MS = 1_700_000_000_000L;
    private static final long WRONG_MS = TRUE_MS + Duration.ofDays(60).toMillis();

    private long machineMs = TRUE_MS;
    private final ClusterClock clock = new ClusterClock(new Clock() {
        @Override
        public long nowMs() {
            return machineMs;
        }

        @Override
        public long nanoTime() {
            return 0;
        }
    });

    private static List<Reading> readings(long... timesMs) {
        return Arrays.stream(timesMs)
                .mapToObj(timeMs -> new Reading(timeMs, OptionalLong.empty()))
                .toList();
    }

    @Test
    void theFirstAnswerLetsNothingExpire() {
        machineMs = WRONG_MS;
        clock.bound(readings(WRONG_MS));
        assertEquals(0, clock.expiryMs());
        clock.compare(readings(WRONG_MS, TRUE_MS, TRUE_MS, TRUE_MS));
        assertEquals(TRUE_MS, clock.expiryMs());
    }

    /** The other node's clock may have been corrected since it was read. */
    @Test
    void aLeapDoesNotConfirmAnEarlierAnswer() {
        clock.compare(readings(WRONG_MS));

        machineMs = WRONG_MS;

        assertEquals(TRUE_MS, clock.expiryMs());
    }

    @Test
    void theLastAgreementWinsATie() {
        clock.compare(readings(TRUE_MS, TRUE_MS));
        machineMs = WRONG_MS;
        clock.compare(readings(WRONG_MS, TRUE_MS));
        assertEquals(TRUE_MS, clock.expiryMs());
        clock.compare(readings(WRONG_MS, WRONG_MS));
        assertEquals(WRONG_MS, clock.expiryMs());
    }
}
