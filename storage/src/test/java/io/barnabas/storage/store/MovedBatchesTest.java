package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

import io.barnabas.protocol.damage.DamageCause;
import io.barnabas.storage.compaction.CompactionSettings;
import io.barnabas.storage.compaction.Compactor;
import io.barnabas.storage.damage.DamagedRange;
import io.barnabas.storage.dir.RunEnding;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.repair.BatchWalks;
import io.barnabas.storage.repair.LogCheck;
import io.barnabas.storage.repair.SegmentRewrite;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Damage changes the base offset of a batch to one in a gap that compaction has left. No checksum covers that field. */
class MovedBatchesTest extends InjuredLogFixture {
    private static final LogConfig COMPACTED = LogConfig.builder()
            .compact(true)
            .delete(false)
            .minCleanableDirtyRatio(0)
            .build();
    private static final List<Long> KEPT = List.of(0L, 4L, 5L, 6L, 10L);
    private static final int KEYED_BYTES = keyed(0, "0").remaining();
    private static final Path INDEX = file(0).resolveSibling("%020d.index".formatted(0));
    private static final Path TIME_INDEX = file(0).resolveSibling("%020d.timeindex".formatted(0));

    /** Who has written the indexes of the first segment. */
    enum Writer {
        COMPACTION,
        FOLLOWER,
        RECOVERY
    }

    private static ByteBuffer keyed(long timestampMs, String key) {
        return Batches.of(Batches.record(timestampMs, key, "value"));
    }

    private void write(Writer writer, long msPerOffset) throws IOException {
        log.reconfigure(COMPACTED);
        if (writer == Writer.FOLLOWER) {
            for (long offset : KEPT) {
                var batch = keyed(NOW + offset * msPerOffset, Long.toHexString(offset));
                StoredLogs.append(log, batch.putLong(0, offset).putInt(12, 0), 0, AppendOrigin.REPLICATION, NOW);
            }
            log.skipTo(11, NOW);
            return;
        }
        for (long offset = 0; offset <= 10; offset++) {
            var key = Long.toHexString(KEPT.contains(offset) ? offset : 10);
            StoredLogs.append(log, keyed(NOW + offset * msPerOffset, key), 0, AppendOrigin.CLIENT, NOW);
        }
        compact();
        assertEquals(KEPT, offsets());
        if (writer == Writer.RECOVERY) {
            end(RunEnding.CLEAN_STOP);
            disk.lose(INDEX);
            open();
        }
    }

    private void writeAndCompact(long timestampMs, String... keys) throws IOException {
        log.reconfigure(COMPACTED);
        for (var key : keys) {
            StoredLogs.append(log, keyed(timestampMs, key), 0, AppendOrigin.CLIENT, NOW);
        }
        compact();
    }

    private void compact() throws IOException {
        log.advanceHighWatermark(Long.MAX_VALUE);
        log.skipTo(log.view().logEndOffset(), NOW);
        new Compactor(
                        store,
                        () -> List.of(log),
                        (owned, task) -> task.run(),
                        CompactionSettings.DEFAULT,
                        () -> NOW + 99)
                .compactDirtiest();
    }

    private List<Long> offsets() throws IOException {
        return StoredLogs.batches(log, 0, 100_000).stream()
                .map(batch -> batch.getLong(0))
                .toList();
    }

    private void move(long from, long to) {
        disk.overwrite(
                file(0),
                KEPT.indexOf(from) * KEYED_BYTES,
                ByteBuffer.allocate(Long.BYTES).putLong(to).array());
    }

    private void zeroIndexes() throws IOException {
        end(RunEnding.CLEAN_STOP);
        for (var index : List.of(INDEX, TIME_INDEX)) {
            disk.overwrite(index, 0, new byte[(int) disk.sizeBytes(index)]);
        }
        open();
    }

    private List<DamagedRange> check(boolean hasOtherReplicas) throws IOException {
        var check = new LogCheck(new BatchWalks(log, hasOtherReplicas), Optional.empty());
        check.checkSegment(0);
        check.checkFiles();
        return check.mark();
    }

    /** Each of these batches has a gap on one side only. */
    @ParameterizedTest
    @CsvSource({
        "COMPACTION, 0, 2",
        "COMPACTION, 4, 1",
        "COMPACTION, 6, 9",
        "COMPACTION, 10, 8",
        "FOLLOWER, 4, 3",
        "FOLLOWER, 6, 7",
        "RECOVERY, 4, 3",
        "RECOVERY, 6, 7"
    })
    void withOtherReplicasTheOffsetIndexIsProofEnough(Writer writer, long from, long to) throws IOException {
        write(writer, 0);
        assertEquals(List.of(), check(true));

        move(from, to);

        assertTrue(check(true).stream().anyMatch(range -> range.overlaps(from, from + 1)));
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "4, 1", "6, 9", "10, 8"})
    void aSingleReplicaTakesTheOffsetBackFromBothIndexes(long from, long to) throws IOException {
        write(Writer.COMPACTION, 1);
        move(from, to);
        var hole = check(false).get(0);

        try (var rewrite = new SegmentRewrite(new BatchWalks(log, false), 0)) {
            var piece = rewrite.readOwnFile(hole.fromOffset(), hole.endOffset());
            assertEquals(hole.endOffset(), piece.endOffset());
            rewrite.add(rewrite.usable(piece, hole.endOffset(), true));
            assertTrue(rewrite.finish(Optional.empty(), NOW) && rewrite.install(NOW));
        }

        assertEquals(KEPT, offsets());
        assertEquals(List.of(), check(false));
        assertEquals(List.of(), store.strays().setAside());
    }

    @ParameterizedTest
    @CsvSource({"0", "1"})
    void aChangedIndexCostsASingleReplicaNoRecord(long msPerOffset) throws IOException {
        write(Writer.COMPACTION, msPerOffset);
        end(RunEnding.CLEAN_STOP);

        // The second entry has the offset 4.
        disk.overwrite(INDEX, 11, new byte[] {3});
        open();

        assertEquals(List.of(DamagedRange.ofFiles(0, DamageCause.INDEX)), check(false));
        assertEquals(KEPT, offsets());
    }

    /** The other replicas may be lost before they can send the batch. */
    @Test
    void aChangedIndexNeedsNoOtherReplicaIfTheTimeIndexAgreesWithTheBatch() throws IOException {
        write(Writer.COMPACTION, 1);
        end(RunEnding.CLEAN_STOP);

        // The second entry has the offset 4.
        disk.overwrite(INDEX, 11, new byte[] {3});
        open();

        assertEquals(List.of(DamagedRange.ofFiles(0, DamageCause.INDEX)), check(true));
        assertEquals(KEPT, offsets());
    }

    /** Zeros read as an entry for the first batch, with the segment's base offset and the timestamp 0. */
    @ParameterizedTest
    @CsvSource({"true, 1000", "false, 1000", "true, 0", "false, 0"})
    void zeroedIndexesDoNotAccuseTheFirstBatch(boolean hasOtherReplicas, long timestampMs) throws IOException {
        writeAndCompact(timestampMs, "a", "a", "a", "b");

        zeroIndexes();

        assertEquals(List.of(DamagedRange.ofFiles(0, DamageCause.INDEX)), check(hasOtherReplicas));
        assertEquals(List.of(2L, 3L), offsets());
    }

    @ParameterizedTest
    @CsvSource({"true, -1", "true, 0", "false, 0"})
    void aFirstEntryOfZerosCountsIfTheNextOneIsIntact(boolean hasOtherReplicas, long timestampMs) throws IOException {
        writeAndCompact(timestampMs, "a", "b", "b", "b");

        move(0, 1);

        assertTrue(check(hasOtherReplicas).stream().anyMatch(range -> range.overlaps(0, 1)));
    }

    /** The true entries of such a batch are zeros, so only another replica can tell where it belongs. */
    @ParameterizedTest
    @CsvSource({"-1", "0"})
    void anOnlyEntryOfZerosCountsWithOtherReplicas(long timestampMs) throws IOException {
        log.reconfigure(COMPACTED.with().segmentBytes(2 * KEYED_BYTES).build());
        for (var key : List.of("a", "b", "b", "c")) {
            StoredLogs.append(log, keyed(timestampMs, key), 0, AppendOrigin.CLIENT, NOW);
        }
        compact();
        assertEquals(KEYED_BYTES, disk.sizeBytes(file(0)));
        assertEquals(List.of(), check(true));

        move(0, 1);

        assertTrue(check(true).stream().anyMatch(range -> range.overlaps(0, 1)));
    }

    @ParameterizedTest
    @CsvSource({"true, 1000", "false, 1000", "false, 0", "false, -1"})
    void zeroedIndexesDoNotAccuseTheOnlyBatch(boolean hasOtherReplicas, long timestampMs) throws IOException {
        writeAndCompact(timestampMs, "a", "a", "a");

        zeroIndexes();

        assertEquals(List.of(DamagedRange.ofFiles(0, DamageCause.INDEX)), check(hasOtherReplicas));
        assertEquals(List.of(2L), offsets());
    }

    @Test
    void theNextCompactionDoesNotAdoptTheWrongOffset() throws IOException {
        write(Writer.COMPACTION, 1);
        move(6, 8);
        StoredLogs.append(log, keyed(NOW, "new"), 0, AppendOrigin.CLIENT, NOW);

        compact();

        assertFalse(check(true).isEmpty());
    }

    /** Kafka 3 gives all batches of a follower's append one entry, with the last offset and the first position. */
    @Test
    void anIndexEntryForSeveralBatchesIsNoDamage() throws IOException {
        write(Writer.COMPACTION, 1);
        end(RunEnding.CLEAN_STOP);
        disk.putBack(
                INDEX, ByteBuffer.allocate(8).putInt(10).putInt(3 * KEYED_BYTES).array());
        open();

        assertEquals(List.of(), check(true));
    }

    @ParameterizedTest
    @EnumSource(names = {"CLEAN_STOP", "PROCESS_ENDED"})
    void aLogWithoutGapsKeepsItsSparseIndex(RunEnding ending) throws IOException {
        append(3);
        end(ending);
        open();
        append(3);

        assertEquals(LongStream.range(0, 6).boxed().toList(), offsets());
        assertEquals(0, log.view().active().offsetIndex().entries());
    }
}
