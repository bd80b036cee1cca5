package io.barnabas.storage.compaction;

import java.io.IOException;
import java.nio.file.Path;

import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.store.StoredLogs;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertThrows;

/** The compactor starts a repair only for a corruption error. After any other error, it skips the log for an hour. */
class DamagedSampleTest {
    private static final long NOW = 1_000_000;

    @Test
    void aSampleTakesAChangedRecordForDamage() throws IOException {
        var disk = new SimulatedDisk();
        var config = LogConfig.builder().compact(true).build();
        try (var store = StoredLogs.open(disk, config, Path.of("/data"))) {
            var log = store.create(StoredLogs.partition(0), config);
            StoredLogs.append(log, Batches.of(Batches.record(NOW, "key", "value")), 0, AppendOrigin.CLIENT, NOW);
            log.skipTo(1, NOW);
            log.cleanedOffset(1);
            var closed = log.view().segments().get(0);
            disk.overwrite(closed.log().path(), closed.sizeBytes() - 2, new byte[] {'?'});

            assertThrows(DamagedSegmentException.class, () -> WaitingSample.of(CompactionPlan.of(log, NOW)));
        }
    }
}
