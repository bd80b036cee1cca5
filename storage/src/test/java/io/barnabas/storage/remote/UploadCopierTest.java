package io.barnabas.storage.remote;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

import io.barnabas.protocol.record.EndTransactionMarker;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.protocol.tier.TierCodec;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.store.StoredLogs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A copy has all records of the intact objects, each with the outcome that its transaction had. */
@Tag("slow")
class UploadCopierTest {
    private static final long NOW_MS = TieredLogs.NOW_MS;

    private final TieredLogs tiered = new TieredLogs();
    private final List<UploadIndex> uploads = new ArrayList<>();
    private final List<LostOffsets> lost = new ArrayList<>();

    UploadCopierTest() throws IOException {}

    static IntStream seeds() {
        return IntStream.range(0, 60);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anyObjectsMayBeLostAmidTransactions(int seed) throws IOException {
        var random = new Random(seed);
        write(random, 60, "value");
        uploadBy(() -> 1 + random.nextInt(6));
        var outcomes = outcomes(tiered.uploaded());
        for (var upload : uploads) {
            if (random.nextInt(4) == 0) {
                harm(upload.parts().get(0), random.nextBoolean(), random);
            }
        }
        assertCopied(outcomes);
    }

    @Test
    void theLastIndexesOfAGroupAndOfTheLogHideNoOtherUpload() throws IOException {
        var random = new Random(1);
        write(random, UploadWriter.GROUP_SIZE + 10, "value");
        uploadBy(() -> 1);
        var outcomes = outcomes(tiered.uploaded());
        for (int end : List.of(2, UploadWriter.GROUP_SIZE, uploads.size())) {
            harm(uploads.get(end - 2).parts().get(0), true, random);
            harm(uploads.get(end - 1).parts().get(0), true, random);
        }
        assertCopied(outcomes);
    }

    @Test
    void aLostPartLeavesTheOtherPartsOfItsUpload() throws IOException {
        var random = new Random(1);
        write(random, 36, "v".repeat(900_000));
        uploadBy(() -> 100);
        assertTrue(uploads.get(0).parts().size() > 2);
        var outcomes = outcomes(tiered.uploaded());
        harm(uploads.get(0).parts().get(1), false, random);
        assertCopied(outcomes);
    }

    @Test
    void anAbortOutlastsAnIndexThatWasRebuiltWithoutItsProducers() throws IOException {
        for (int sequence = 0; sequence < 2; sequence++) {
            tiered.append(Batches.transactional(7, (short) 3, sequence, Batches.record(NOW_MS, "key", "value")), 0);
            tiered.append(Batches.marker(7, (short) 3, sequence == 1, NOW_MS), 0);
        }
        uploadBy(() -> 1);
        var first = uploads.get(0).summary().name();
        var rebuilt = tiered.uploaded().intactIndexData(first).orElseThrow().producers(new byte[0]);
        tiered.put(tiered.uploaded().ownKey(first, UploadName.INDEX), TierCodec.encode(rebuilt));
        harm(uploads.get(1).parts().get(0), false, new Random(1));
        assertCopied(new TreeMap<>(Map.of(0L, false, 2L, true)));
    }

    private void write(Random random, int batches, String value) throws IOException {
        int[] sequences = new int[3];
        var open = new TreeSet<Integer>();
        for (int i = 0; i < batches || !open.isEmpty(); i++) {
            int producer = i < batches ? random.nextInt(sequences.length) : open.first();
            if ((i >= batches || random.nextBoolean()) && open.remove(producer)) {
                tiered.append(Batches.marker(producer, (short) 0, random.nextBoolean(), NOW_MS), i / 20);
            } else {
                open.add(producer);
                tiered.append(
                        Batches.transactional(
                                producer, (short) 0, sequences[producer]++, Batches.record(NOW_MS, "key", value)),
                        i / 20);
            }
        }
    }

    private void uploadBy(IntSupplier offsets) throws IOException {
        long end = tiered.log.view().logEndOffset();
        while (tiered.pointer.endOffset() < end) {
            uploads.add(tiered.upload(Math.min(end, tiered.pointer.endOffset() + offsets.getAsInt())));
        }
    }

    private void harm(UploadedPart part, boolean itsIndex, Random random) throws IOException {
        var key = tiered.uploaded().ownKey(part.upload(), itsIndex ? UploadName.INDEX : part.key());
        var bytes = tiered.get(key, UploadedPart.MAX_BYTES);
        bytes[random.nextInt(bytes.length)] ^= 1;
        switch (random.nextInt(3)) {
            case 0 -> tiered.delete(List.of(key));
            case 1 -> tiered.put(key, Arrays.copyOf(bytes, bytes.length / 2));
            default -> tiered.put(key, bytes);
        }
        lost.add(new LostOffsets(part.firstOffset(), part.endOffset()));
    }

    private void assertCopied(SortedMap<Long, Boolean> outcomes) throws IOException {
        var restoring = tiered.uploaded().at(tiered.pointer.restoredInto("copy/", 1_000));
        var copier = new UploadCopier(
                tiered.log.partition(), restoring, UploadChain.of(restoring).links());
        // Newest first, because a gap must not depend on the copies before it.
        for (int number = copier.links().size() - 1; number >= 0; number--) {
            if (!copier.copy(number).isEmpty()) {
                copier.copyWithGaps(number);
            }
        }
        assertEquals(LostOffsets.joined(lost.stream()), new LossNotes(tiered, "copy/").read());
        var copy = restoring.at(restoring.pointer().restored());
        lost.forEach(
                range -> outcomes.subMap(range.firstOffset(), range.endOffset()).clear());
        assertEquals(outcomes, outcomes(copy));
        assertEquals(tiered.pointer.lastEpoch(), copy.newest().lastEpoch());
        var chain = UploadChain.of(copy);
        var downloaded = tiered.logs.create(StoredLogs.partition(1), LogConfig.DEFAULTS);
        for (var link : chain.links()) {
            assertEquals(List.of(), chain.missing(link));
            for (var part : copy.index(link.name()).parts()) {
                StoredLogs.append(downloaded, copy.download(part), Integer.MAX_VALUE, AppendOrigin.REPLICATION, NOW_MS);
            }
        }
        downloaded.advanceHighWatermark(Long.MAX_VALUE);
        assertEquals(tiered.pointer.endOffset(), downloaded.view().lastStableOffset());
    }

    /** Whether each record is committed, by the next marker of its producer, as a downloaded log decides it. */
    private static SortedMap<Long, Boolean> outcomes(UploadedLog log) throws IOException {
        var outcomes = new TreeMap<Long, Boolean>();
        var open = new HashMap<Long, List<Long>>();
        for (long offset = 0; offset < log.pointer().endOffset(); ) {
            for (var batch : new RecordBatches(log.download(log.partAt(offset)))) {
                assertTrue(batch.crcIsValid() && batch.baseOffset() >= offset);
                offset = batch.nextOffset();
                var records = open.computeIfAbsent(batch.producerId(), id -> new ArrayList<>());
                if (batch.isControl()) {
                    boolean isCommitted =
                            EndTransactionMarker.of(batch).orElseThrow().committed();
                    records.forEach(each -> outcomes.put(each, isCommitted));
                    records.clear();
                } else if (batch.count() > 0) {
                    records.add(batch.baseOffset());
                }
            }
        }
        return outcomes;
    }
}
