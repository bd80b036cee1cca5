package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.producer.AbortedTransaction;
import io.barnabas.storage.store.StoredLogs;
import org.junit.jupiter.api.Test;

import static io.barnabas.storage.log.Batches.record;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** A replica that was away for days truncates the marker of a transaction, and then copies it from the new leader. */
class TruncatedMarkerTest {
    private static final long NOW = 1_000_000;
    private static final long LATER = NOW + Duration.ofDays(2).toMillis();

    @Test
    void theTransactionOfAnExpiredProducerIsOpenAgain() throws IOException {
        var disk = new SimulatedDisk();
        try (var store = StoredLogs.open(disk, LogConfig.DEFAULTS, Path.of("/a"))) {
            var log = store.create(StoredLogs.partition(0), LogConfig.DEFAULTS);
            log.append(Batches.transactional(7, (short) 0, 0, record(NOW, "k", "v")), 1, AppendOrigin.COORDINATOR, NOW);
            log.append(Batches.marker(7, (short) 0, false, NOW), 1, AppendOrigin.COORDINATOR, NOW);
        }
        try (var store = StoredLogs.open(disk, LogConfig.DEFAULTS, Path.of("/a"))) {
            var log = store.create(StoredLogs.partition(0), LogConfig.DEFAULTS);
            log.expireProducers(LATER);
            assertEquals(List.of(), log.activeProducers());

            log.truncateTo(1, LATER);
            log.append(Batches.marker(7, (short) 0, false, LATER), 2, AppendOrigin.COORDINATOR, LATER);

            assertEquals(
                    List.of(0L),
                    log.abortedBetween(0, 2).stream()
                            .map(AbortedTransaction::firstOffset)
                            .toList());
        }
    }
}
