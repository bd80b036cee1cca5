package io.barnabas.broker.partition;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;

import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.testing.Batches;
import io.barnabas.broker.testing.TestWorkers;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.LogStoreConfig;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A follower cannot know which leader epoch the offsets in a gap of its compacted log had, so it fetches them again. */
class TruncatedGapTest {
    @TempDir
    Path logDir;

    private final ArrayDeque<Runnable> threads = new ArrayDeque<>();

    @ParameterizedTest
    @CsvSource({"2, 0", "5, 3", "8, 3", "9, 9"})
    void aTruncatedLogEndsWithItsLastBatch(long offset, long end) throws Exception {
        var stored = LogStoreConfig.builder(List.of(logDir), 1, "cluster").build();
        try (var logs = LogStore.open(stored, new RealDisk(), System::currentTimeMillis)) {
            var partitions = new Partitions(TestWorkers.of(logs, threads::add, threads::add), logs, new Telemetry());
            partitions.createOrUpdate(
                    new TopicIdPartition(new Uuid(1, 2), "t", 0),
                    new Leadership(2, 0, false, List.of(1, 2), List.of(2), 0),
                    LogConfig.builder().build(),
                    1);
            runAll();
            var partition = partitions.find(new TopicPartition("t", 0));
            for (long base : List.of(2L, 8L, 9L)) {
                var batch = Batches.of("v").putLong(0, base).putInt(12, 0);
                partition.worker().execute(() -> partition.following().append(batch, 0, 0, 0, 0, refusal -> {}));
            }
            runAll();
            assertEquals(10, partition.log().view().logEndOffset());

            partition.worker().execute(() -> partition.following().truncateTo(offset, refusal -> {}));
            runAll();
            assertEquals(end, partition.log().view().logEndOffset());
        }
    }

    private void runAll() {
        while (!threads.isEmpty()) {
            threads.poll().run();
        }
    }
}
