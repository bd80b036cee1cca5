package io.barnabas.broker.backup;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

import io.barnabas.broker.backup.BackupRetention.Quality;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.backup.BackupRetention.Quality.COMPLETE;
import static io.barnabas.broker.backup.BackupRetention.Quality.DOUBTFUL;
import static io.barnabas.broker.backup.BackupRetention.Quality.INCOMPLETE;
import static org.junit.jupiter.api.Assertions.assertEquals;

class BackupRetentionTest {
    private static final long HOUR_MS = 3_600_000;
    private static final long DAY_MS = 24 * HOUR_MS;

    /** The backups have the times 0, 1 and so on. */
    private static List<Long> expired(int days, Quality... backups) {
        var timesMs = LongStream.range(0, backups.length).boxed().toList();
        return new BackupRetention(HOUR_MS, days, 0)
                .expired(timesMs, timeMs -> timeMs, DAY_MS, DAY_MS, timeMs -> backups[timeMs.intValue()]);
    }

    @Test
    void theDelayCountsFromTheNextBackup() {
        var retention = new BackupRetention(DAY_MS, 0, 0);
        assertEquals(
                List.of(),
                retention.expired(
                        List.of(0L, DAY_MS), timeMs -> timeMs, 2 * DAY_MS - 1, 2 * DAY_MS - 1, timeMs -> COMPLETE));
        assertEquals(
                List.of(0L),
                retention.expired(List.of(0L, DAY_MS), timeMs -> timeMs, 2 * DAY_MS, 2 * DAY_MS, timeMs -> COMPLETE));
    }

    @Test
    void onlyACompleteBackupReplacesACompleteOne() {
        assertEquals(List.of(0L, 2L), expired(0, COMPLETE, COMPLETE, INCOMPLETE, INCOMPLETE));
        assertEquals(List.of(1L), expired(0, COMPLETE, DOUBTFUL, DOUBTFUL, INCOMPLETE));
        assertEquals(List.of(0L, 1L), expired(0, DOUBTFUL, INCOMPLETE, COMPLETE));
    }

    @Test
    void aDoubtfulBackupStaysBesideTheDailyOne() {
        assertEquals(List.of(0L, 3L), expired(1, INCOMPLETE, DOUBTFUL, COMPLETE, COMPLETE, COMPLETE));
    }

    @Test
    void theFirstCompleteBackupsOfDaysAndWeeksStay() {
        var retention = new BackupRetention(0, 2, 2);
        var listed = new ArrayList<Long>();
        long fridayMs = Instant.parse("2026-03-20T12:00:00Z").toEpochMilli();
        for (long nowMs = fridayMs - 40 * DAY_MS; nowMs <= fridayMs; nowMs += HOUR_MS) {
            listed.add(nowMs);
            listed.removeAll(retention.expired(
                    listed, timeMs -> timeMs, nowMs, nowMs, timeMs -> timeMs % DAY_MS == 0 ? INCOMPLETE : COMPLETE));
        }
        assertEquals(
                List.of("03-02T01", "03-09T01", "03-16T01", "03-18T01", "03-19T01", "03-20T01", "03-20T12"),
                listed.stream()
                        .map(timeMs -> Instant.ofEpochMilli(timeMs).toString().substring(5, 13))
                        .toList());
    }
}
