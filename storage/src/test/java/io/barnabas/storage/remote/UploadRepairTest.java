package io.barnabas.storage.remote;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.protocol.tier.DamagedRanges;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.TieredStart;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.barnabas.storage.remote.TieredLogs.NOW_MS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

class UploadRepairTest {
    private final TieredLogs tiered = new TieredLogs();

    UploadRepairTest() throws IOException {}

    /** Transactions of three producers overlap each other and the uploads, which have three batches each. */
    private void upload(int count, long seed) throws IOException {
        var random = new Random(seed);
        var sequences = new int[3];
        for (int i = 0; i < 3 * count; i++) {
            int id = random.nextInt(sequences.length);
            tiered.append(
                    random.nextInt(3) == 0 && sequences[id] > 0
                            ? Batches.marker(id, (short) 0, random.nextBoolean(), NOW_MS)
                            : Batches.transactional(id, (short) 0, sequences[id]++, Batches.record(NOW_MS, "k", "v")),
                    i / 7);
        }
        for (int id = 0; id < sequences.length; id++) {
            tiered.append(Batches.marker(id, (short) 0, random.nextBoolean(), NOW_MS), count);
        }
        for (int i = 1; i <= count; i++) {
            tiered.upload(3L * i);
        }
    }

    private List<String> keys() throws IOException {
        return tiered.list("folder/", "").stream()
                .map(ObjectStore.StoredObject::key)
                .toList();
    }

    /** Returns the damage that it has found. */
    private DamagedRanges mendAll() throws IOException {
        var damage = DamagedRanges.NONE;
        var uploaded = tiered.uploaded();
        var check = new UploadCheck(uploaded);
        for (long offset = 0; offset < tiered.pointer.endOffset(); ) {
            var found = check.at(offset, true);
            new UploadRepair(tiered.log, true, uploaded, NOW_MS).mend(found);
            damage = found.update(damage);
            offset = found.endOffset();
        }
        return damage;
    }

    private void assertComesBack(String key, boolean isMissing) throws IOException {
        var whole = tiered.get(key, 1 << 20);
        var damaged = whole.clone();
        damaged[damaged.length / 2] ^= 1;
        tiered.put(key, damaged);
        if (isMissing) {
            tiered.delete(List.of(key));
        }
        long first = UploadName.ofKey("folder/", key).orElseThrow().firstOffset();
        assertEquals(DamagedRanges.NONE.with(first, first + 3), mendAll(), key);
        assertArrayEquals(whole, tiered.get(key, 1 << 20), key);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void anyObjectComesBackByteForByte(long seed) throws IOException {
        upload(8, seed);
        for (var key : keys()) {
            assertComesBack(key, seed % 2 == 0);
        }
    }

    @Test
    void theIndexesAtTheEndOfAGroupComeBack() throws IOException {
        upload(UploadWriter.GROUP_SIZE + 2, 1);
        assertComesBack(keys().get(2 * UploadWriter.GROUP_SIZE - 2), true);
        assertComesBack(keys().get(2 * UploadWriter.GROUP_SIZE), true);
    }

    @Test
    void anEmptiedFolderComesBack() throws IOException {
        upload(4, 1);
        tiered.delete(keys());
        assertFalse(mendAll().isEmpty());
        assertEquals(DamagedRanges.NONE, mendAll());
        assertEquals(0, tiered.uploaded().download(tiered.uploaded().partAt(0)).getLong(0));
    }

    private void dropLocalRecords() throws IOException {
        var uploaded = tiered.uploaded();
        var rest = LocalBatches.read(tiered.log, tiered.pointer.endOffset(), Long.MAX_VALUE, 1 << 10);
        new TieredStart(tiered.log)
                .restartAt(tiered.pointer.endOffset(), uploaded.newest().epochs(), uploaded.producers(), NOW_MS);
        tiered.log.append(rest, Integer.MAX_VALUE, AppendOrigin.REPLICATION, NOW_MS);
        tiered.log.advanceHighWatermark(Long.MAX_VALUE);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void anIndexNeedsNoRecordsOnTheDisk(long seed) throws IOException {
        upload(8, seed);
        dropLocalRecords();
        for (var key : keys().stream().filter(UploadName::isIndex).toList()) {
            assertComesBack(key, true);
        }
    }

    private List<ByteBuffer> uploadedBatches() throws IOException {
        var uploaded = tiered.uploaded();
        var batches = new ArrayList<ByteBuffer>();
        for (long offset = 0; offset < tiered.pointer.endOffset(); ) {
            var part = uploaded.partAt(offset);
            new RecordBatches(uploaded.download(part)).forEach(batch -> batches.add(batch.bytes()));
            offset = part.endOffset();
        }
        return batches;
    }

    /** No index names the older uploads any more, so the next sweep deletes them. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4})
    void theRecordsOfSeveralLostIndexesAreKept(int lost) throws IOException {
        upload(4, lost);
        var batches = uploadedBatches();
        dropLocalRecords();
        var unnamed = keys().subList(8 - 2 * lost, 6);
        tiered.delete(keys().subList(8 - 2 * lost, 8).stream()
                .filter(UploadName::isIndex)
                .toList());

        mendAll();
        tiered.delete(unnamed);

        assertEquals(DamagedRanges.NONE, mendAll());
        assertEquals(batches, uploadedBatches());
    }

    /** Uploads two parts, and then a small upload. The first part is full with nine batches. */
    private void uploadTwoParts(boolean isCompacted, int gapBetweenParts) throws IOException {
        tiered.log.reconfigure(LogConfig.builder().compact(isCompacted).build());
        long offset = 0;
        for (int i = 0; i < 12; i++) {
            offset += i == 9 ? gapBetweenParts : 0;
            var batch = Batches.of(Batches.record(NOW_MS, "k", "v".repeat(900_000)));
            // The base offset and the leader epoch.
            batch.putLong(0, offset++).putInt(12, 0);
            tiered.log.append(batch, Integer.MAX_VALUE, AppendOrigin.REPLICATION, NOW_MS);
        }
        tiered.log.advanceHighWatermark(Long.MAX_VALUE);
        assertEquals(2, tiered.upload(offset - 1).parts().size());
        tiered.upload(offset);
        tiered.append(Batches.of(Batches.record(NOW_MS, "k", "v")), 0);
        dropLocalRecords();
    }

    private void loseIndexes(int count) throws IOException {
        tiered.delete(keys().stream().filter(UploadName::isIndex).limit(count).toList());
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "false, 2", "true, 1", "true, 2"})
    void aPartThatIsCutBetweenTwoBatchesIsNotTakenForCompacted(boolean isCompacted, int lostIndexes)
            throws IOException {
        uploadTwoParts(isCompacted, 0);
        var key = keys().get(1);
        var part = tiered.get(key, UploadedPart.MAX_BYTES);
        tiered.put(key, Arrays.copyOf(part, part.length / 9 * 8));
        loseIndexes(lostIndexes);

        mendAll();

        assertFalse(mendAll().within(8, 9).isEmpty());
    }

    /** The first part ends with a small batch, so it has no room for the next large one even without that batch. */
    private void uploadAndCutSmallBatch() throws IOException {
        tiered.log.reconfigure(LogConfig.builder().compact(true).build());
        for (int i = 0; i < 12; i++) {
            tiered.append(Batches.of(Batches.record(NOW_MS, "k", "v".repeat(i == 9 ? 1 : 900_000))), 0);
        }
        assertEquals(10, tiered.upload(11).parts().get(0).endOffset());
        var key = keys().get(1);
        var part = tiered.get(key, UploadedPart.MAX_BYTES);
        int smallBytes = Batches.of(Batches.record(NOW_MS, "k", "v")).remaining();
        tiered.put(key, Arrays.copyOf(part, part.length - smallBytes));
    }

    @Test
    void theSizeInALaterIndexShowsThatAPartHasLostASmallBatch() throws IOException {
        uploadAndCutSmallBatch();
        tiered.upload(12);
        tiered.append(Batches.of(Batches.record(NOW_MS, "k", "v")), 0);
        dropLocalRecords();
        loseIndexes(1);

        mendAll();

        assertFalse(mendAll().within(9, 10).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void withoutALaterIndexTheLocalLogFillsTheGap(int uploads) throws IOException {
        uploadAndCutSmallBatch();
        if (uploads > 1) {
            tiered.upload(12);
        }
        loseIndexes(uploads);

        mendAll();

        assertEquals(DamagedRanges.NONE, mendAll());
        assertEquals(tiered.pointer.endOffset(), uploadedBatches().size());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void compactionMayLeaveAGapBetweenTwoParts(int lostIndexes) throws IOException {
        uploadTwoParts(true, 5);
        var batches = uploadedBatches();
        loseIndexes(lostIndexes);

        mendAll();

        assertEquals(DamagedRanges.NONE, mendAll());
        assertEquals(batches, uploadedBatches());
    }

    @Test
    void anUploadThatIsPutBackHelpsAfterTheNextIndexWasRebuilt() throws IOException {
        upload(4, 1);
        var batches = uploadedBatches();
        dropLocalRecords();
        var keys = keys();
        var part = tiered.get(keys.get(5), 1 << 20);
        tiered.delete(keys.subList(4, 7));
        mendAll();
        assertFalse(mendAll().isEmpty());

        tiered.put(keys.get(5), part);
        mendAll();

        assertEquals(DamagedRanges.NONE, mendAll());
        assertEquals(batches, uploadedBatches());
    }

    @Test
    void uploadsGoOnAfterOneThatIsLostForGood() throws IOException {
        upload(4, 1);
        dropLocalRecords();
        tiered.delete(keys().subList(6, 8));
        mendAll();
        assertEquals(15, tiered.upload(15).summary().endOffset());
        assertEquals(DamagedRanges.NONE.with(9, 12), mendAll());
    }
}
