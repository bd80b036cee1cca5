package io.barnabas.storage.store;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.EndTransactionMarker;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.storage.damage.SegmentList;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.DamagedSegments;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.producer.AbortedTransaction;
import io.barnabas.storage.repair.BatchWalks;
import io.barnabas.storage.repair.LogCheck;
import io.barnabas.storage.repair.SegmentRewrite;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** One closed segment has an aborted transaction at the offsets 0 and 1, and a committed one of the same producer. */
class RepairedTransactionsTest {
    private static final long NOW = 1_000_000;
    private static final LogConfig CONFIG = LogConfig.builder().build();

    @TempDir
    Path directory;

    private LogStore store;
    private PartitionLog log;
    private long endOfAbortMarker;

    @BeforeEach
    void fill() throws IOException {
        store = StoredLogs.open(new RealDisk(), CONFIG, directory);
        log = store.create(StoredLogs.partition(0), CONFIG);
        transaction(0, false);
        endOfAbortMarker = log.sizeBytes();
        transaction(1, true);
        log.advanceHighWatermark(4);
        log.skipTo(4, NOW);
        store.close();
        open();
    }

    @AfterEach
    void close() {
        store.abandon();
    }

    @Test
    void aStartBeforeTheRepairOfAnIndexForgetsNoAbort() throws IOException {
        Files.delete(file(".timeindex"));
        check();
        store.close();
        open();
        repair();
        assertEquals(List.of(1L), markersInIndex());
    }

    @Test
    void aMissingSegmentThatIsNoLongerListedMayHaveHadAborts() throws IOException {
        Files.delete(file(".log"));
        check();
        store.abandon();
        Files.delete(file(".log").resolveSibling(SegmentList.SEAL));
        open();
        assertTrue(log.view().damage().lacksAborts(0));
    }

    @Test
    void anAbortMarkerThatIsGivenUpIsPutBack() throws IOException {
        try (var segment = new RandomAccessFile(file(".log").toFile(), "rw")) {
            segment.seek(endOfAbortMarker - 2);
            segment.write('?');
        }
        check();
        repair();
        var batches = new ArrayList<String>();
        for (var batch : new RecordBatches(StoredLogs.bytes(log.read(0, 10_000, ReadIsolation.LOG_END, true)))) {
            batches.add(
                    batch.isControl()
                            ? "" + EndTransactionMarker.of(batch).orElseThrow().committed()
                            : "data");
        }
        assertEquals(List.of("data", "false", "data", "true"), batches);
        assertEquals(List.of(1L), markersInIndex());
    }

    private void transaction(int sequence, boolean commits) throws IOException {
        copy(new RecordBatchBuilder()
                .producer(1, (short) 0, sequence)
                .transactional()
                .append(NOW, null, new byte[1])
                .build());
        copy(new EndTransactionMarker(commits, 0).toBatch(1, (short) 0, NOW));
    }

    private void copy(ByteBuffer batch) throws IOException {
        StoredLogs.append(log, batch.putLong(0, log.view().logEndOffset()), 0, AppendOrigin.REPLICATION, NOW);
    }

    private void open() throws IOException {
        store = StoredLogs.open(new RealDisk(), CONFIG, directory);
        log = store.log(new TopicPartition("topic", 0)).orElseThrow();
    }

    private Path file(String ending) {
        return directory.resolve("topic-0").resolve("%020d".formatted(0) + ending);
    }

    private void check() throws IOException {
        var check = new LogCheck(new BatchWalks(log, false), Optional.empty());
        check.checkFiles();
        check.checkSegment(0);
        assertTrue(!check.mark().isEmpty());
        log.listSegments();
    }

    /** Gives up all that is missing. */
    private void repair() throws IOException {
        try (var rewrite = new SegmentRewrite(new BatchWalks(log, false), 0)) {
            rewrite.acceptGap();
            assertTrue(rewrite.finish(
                    rewrite.needsProducers()
                            ? Optional.of(new DamagedSegments(log).producersBefore(0, NOW))
                            : Optional.empty(),
                    NOW));
            assertTrue(rewrite.install(NOW));
        }
        assertTrue(log.view().damage().isEmpty());
    }

    private List<Long> markersInIndex() throws IOException {
        return log.abortedBetween(0, 4).stream()
                .map(AbortedTransaction::lastOffset)
                .toList();
    }
}
