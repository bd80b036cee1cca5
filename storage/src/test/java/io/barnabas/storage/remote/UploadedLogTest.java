package io.barnabas.storage.remote;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;

import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.protocol.tier.TierCodec;
import io.barnabas.protocol.tier.UploadIndexData;
import io.barnabas.storage.epoch.EpochStart;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.producer.AbortedTransaction;
import org.junit.jupiter.api.Test;

import static io.barnabas.storage.remote.TieredLogs.NOW_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class UploadedLogTest {
    /** The index of {@link #uploadOfATransaction} in format 0. Every later release must read it. */
    private static final String FORMAT_0 =
            "0000e35a38fb0000000000000000020a706172742d3030303000000000000000000000004c3fbf28f7000000000000000100"
                    + "000000000f424000000000000f42400002000000000000000700000000000000000000000000000002000200000003000000"
                    + "00000000000047000045270d100200000000000000070000ffffffff00000000000f42400000000000000000000000030200"
                    + "00000000000000000000000000000000000000000f42400000000000000000022a3030303030303030303030303030303030"
                    + "3030302d302d302d303132333435363738396162636465660000000000000000000000000000000100000000000000000000"
                    + "00000000004c00000000000f424000000000000f42400000";

    private final TieredLogs tiered = new TieredLogs();

    UploadedLogTest() throws IOException {}

    private static ByteBuffer batch(long timestampMs) {
        return Batches.of(Batches.record(timestampMs, "k", "v"));
    }

    private void uploadEach(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            tiered.append(batch(10L * i), 0);
            tiered.upload(i + 1);
        }
    }

    @Test
    void threeIndexesFindAnyOffsetOrTimeAndNoneGrowsWithTheUploads() throws IOException {
        int count = 2 * UploadWriter.GROUP_SIZE + 10;
        uploadEach(count);
        for (int offset = 0; offset < count; offset += 7) {
            tiered.gets = 0;
            assertEquals(offset, tiered.uploaded().partAt(offset).firstOffset());
            assertEquals(
                    offset,
                    tiered.uploaded()
                            .firstPart(0, 10L * offset - 5)
                            .orElseThrow()
                            .firstOffset());
            assertTrue(tiered.gets <= 6, tiered.gets + " reads for two searches");
        }
        var newest = tiered.uploaded().newest();
        assertEquals(2, newest.groups().size());
        assertEquals(10, newest.uploads().size());

        tiered.pointer = tiered.pointer.startingAt(300);
        var totals = tiered.uploaded().withTotals();
        assertEquals((count - 300L) * batch(0).remaining(), totals.sizeBytes());
        assertEquals(10L * (count - 1), totals.maxTimestampMs());
        assertEquals(300, tiered.uploaded().firstPart(0, 0).orElseThrow().firstOffset());
    }

    @Test
    void anOldPointerBeginsWhereItsUploadsStillExist() throws IOException {
        uploadEach(5);
        assertEquals(0, tiered.uploaded().firstExistingOffset());
        var keys = tiered.list("folder/", "").stream()
                .map(ObjectStore.StoredObject::key)
                .toList();
        tiered.delete(keys.subList(0, 3));
        assertEquals(2, tiered.uploaded().firstExistingOffset());
        tiered.delete(keys);
        assertEquals(5, tiered.uploaded().firstExistingOffset());
    }

    /** Its marker comes two uploads later. */
    private UploadIndex uploadOfATransaction() throws IOException {
        tiered.append(Batches.transactional(7, (short) 0, 0, Batches.record(NOW_MS, "k", "aborted")), 3);
        tiered.append(batch(NOW_MS), 4);
        tiered.append(Batches.marker(7, (short) 0, false, NOW_MS), 4);
        return tiered.upload(1);
    }

    @Test
    void eachUploadListsTheAbortedTransactionsThatOverlapIt() throws IOException {
        var aborted = List.of(new AbortedTransaction(7, 0, 2, -1));
        assertEquals(aborted, uploadOfATransaction().aborted());
        var between = tiered.upload(2);
        assertEquals(aborted, between.aborted());
        assertTrue(between.abortsOpenTransaction(7));
        assertFalse(tiered.upload(3).abortsOpenTransaction(7));
    }

    @Test
    void nothingIsUploadedFromAnOpenTransactionOn() throws IOException {
        tiered.append(batch(NOW_MS), 0);
        tiered.append(Batches.transactional(7, (short) 0, 0, Batches.record(NOW_MS, "k", "open")), 0);
        tiered.append(batch(NOW_MS), 0);
        assertEquals(1, tiered.upload(3).summary().endOffset());
    }

    @Test
    void format0IsRead() throws IOException {
        var name = uploadOfATransaction().summary().name();
        var key = "folder/" + name + "/index";
        tiered.put(key, HexFormat.of().parseHex(FORMAT_0));
        var uploaded = tiered.uploaded();
        assertEquals(List.of(new EpochStart(3, 0)), uploaded.newest().epochs());
        assertEquals(
                List.of(new AbortedTransaction(7, 0, 2, -1)), uploaded.newest().aborted());
        var batches = new RecordBatches(uploaded.download(uploaded.partAt(0)));
        assertEquals(7, batches.iterator().next().producerId());
        assertEquals(3, tiered.upload(3).summary().endOffset(), "its producers are read too");
    }

    @Test
    void anyDamagedByteIsFound() throws IOException {
        var name = uploadOfATransaction().summary().name();
        for (var object : List.of("index", "part-0000")) {
            var key = "folder/" + name + "/" + object;
            var whole = tiered.get(key, 1 << 20);
            for (int at = 0; at < whole.length; at++) {
                var damaged = whole.clone();
                damaged[at] ^= 1;
                tiered.put(key, damaged);
                var uploaded = tiered.uploaded();
                assertThrows(IOException.class, () -> uploaded.download(uploaded.partAt(0)), object + " at " + at);
            }
            tiered.put(key, whole);
        }
    }

    @Test
    void aLaterFormatIsNamed() {
        var bytes = TierCodec.encode(new UploadIndexData());
        bytes[1] = 1;
        var failure = assertThrows(IOException.class, () -> TierCodec.decode("It", bytes, UploadIndexData::read));
        assertEquals("It has format 1, which only a later release can read", failure.getMessage());
    }
}
