package io.barnabas.broker.backup;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.barnabas.metadata.image.NewestBackup;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class SweepProtectionTest {
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
    private static final long INTERVAL_MS = 900_000;
    private static final Optional<NewestBackup> BACKUP = Optional.of(new NewestBackup(0, "key", 42, false));

    @Test
    void withoutABackupNothingIsKept() {
        assertEquals(Long.MAX_VALUE, SweepProtection.backedUpIndex(Optional.empty(), 0, INTERVAL_MS, DAY_MS));
    }

    @Test
    void failingBackupsStopSweepsForAWeek() {
        assertEquals(42, SweepProtection.backedUpIndex(BACKUP, 7 * DAY_MS, INTERVAL_MS, DAY_MS));
        assertEquals(
                Long.MAX_VALUE, SweepProtection.backedUpIndex(BACKUP, 7 * DAY_MS + INTERVAL_MS, INTERVAL_MS, DAY_MS));
    }

    @Test
    void withoutAutomaticBackupsOneStaysWholeAsLongAsADeletedTopic() {
        assertEquals(42, SweepProtection.backedUpIndex(BACKUP, DAY_MS - 1, -1, DAY_MS));
        assertEquals(Long.MAX_VALUE, SweepProtection.backedUpIndex(BACKUP, DAY_MS, -1, DAY_MS));
    }
}
