package io.barnabas.storage.remote;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.store.StoredLogs;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.storage.remote.TieredLogs.NOW_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The log has one upload of four parts, each with eight batches of one record. The cache holds two parts. */
@Tag("slow")
class PartCacheTest {
    private static final int PARTS = 4;
    private static final int PER_PART = 8;
    private static final long CACHE_BYTES = 2L * UploadedPart.MAX_BYTES;

    private final TieredLogs tiered = new TieredLogs();
    private final ArrayDeque<Runnable> downloads = new ArrayDeque<>();
    private final List<IOException> failures = new ArrayList<>();
    private long nowMs;
    private final PartCache cache =
            new PartCache(CACHE_BYTES, 4, new NoQuota(), tiered.logs.directories(), downloads::add, () -> nowMs);
    private UploadedLog uploaded;

    PartCacheTest() throws IOException {}

    private static final class NoQuota implements DownloadQuota {
        @Override
        public boolean isExhausted() {
            return false;
        }

        @Override
        public void take(int bytes, Runnable resume) {}
    }

    @BeforeEach
    void upload() throws IOException {
        var batch = Batches.random(new Random(1), 1, 1_000_000, NOW_MS);
        for (int i = 0; i < PARTS * PER_PART; i++) {
            tiered.append(batch.duplicate(), 0);
        }
        assertEquals(PARTS, tiered.upload(Long.MAX_VALUE).parts().size());
        tiered.log.deleteSegmentsUpTo(Long.MAX_VALUE, NOW_MS);
        uploaded = tiered.uploaded();
        tiered.gets = 0;
    }

    /** Like a fetch. Returns the offset of the next one. */
    private long fetch(long offset) throws IOException {
        var read = cache.read(uploaded, tiered.log.view(), offset, 1, ReadIsolation.COMMITTED, true);
        if (read.isRemote()) {
            cache.whenHere(uploaded, offset, failures::add);
            return offset;
        }
        var batch = new RecordBatches(StoredLogs.bytes(read)).iterator().next();
        assertEquals(offset, batch.baseOffset());
        return batch.nextOffset();
    }

    private void download() throws IOException {
        while (!downloads.isEmpty()) {
            downloads.poll().run();
            var folder = TieredLogs.LOGS.resolve(LogDirectory.REMOTE_CACHE);
            long bytes = 0;
            for (var name : tiered.disk.isDirectory(folder) ? tiered.disk.list(folder) : List.<String>of()) {
                bytes += tiered.disk.sizeBytes(folder.resolve(name));
            }
            assertTrue(bytes <= CACHE_BYTES, bytes + " bytes in files");
        }
    }

    @Test
    void aReaderGetsEachPartOnceAndWaitsOnlyForTheFirst() throws IOException {
        int waits = 0;
        for (long offset = 0; offset < PARTS * PER_PART; download()) {
            long next = fetch(offset);
            waits += next == offset ? 1 : 0;
            offset = next;
        }
        assertEquals(1, waits);
        assertEquals(PARTS + 1, tiered.gets, "the parts and one index");
    }

    @Test
    void moreReadersThanPartsTakeTurnsWithoutTakingPartsFromEachOther() throws IOException {
        long[] offsets = {0, PER_PART, 2 * PER_PART, 3 * PER_PART};
        for (int round = 0; round < 3 * PER_PART; round++) {
            for (int reader = 0; reader < PARTS; reader++) {
                if (offsets[reader] < (reader + 1L) * PER_PART) {
                    offsets[reader] = fetch(offsets[reader]);
                }
            }
            download();
        }
        assertEquals(List.of(8L, 16L, 24L, 32L), List.of(offsets[0], offsets[1], offsets[2], offsets[3]));
        assertEquals(PARTS + 1, tiered.gets);
    }

    @Test
    void readersThatNeverGetToTheEndLoseTheirTurn() throws IOException {
        int seconds = 0;
        for (long waiting = 3 * PER_PART; seconds == 0 || fetch(waiting) == waiting; seconds++) {
            assertTrue(seconds < 60, "the third reader starves");
            fetch(0);
            fetch(PER_PART);
            download();
            nowMs += 1_000;
            cache.tick();
        }
        assertTrue(seconds > 10, "the others had their turn");
    }

    @Test
    void aFailureIsReportedOnceAndTriedAgainAfterAPause() throws IOException {
        var key = "folder/" + tiered.pointer.lastUpload() + "/part-0000";
        var part = tiered.get(key, UploadedPart.MAX_BYTES);
        tiered.delete(List.of(key));
        assertEquals(0, fetch(0));
        download();
        assertThrows(NoSuchObjectException.class, () -> fetch(0));
        assertEquals(0, fetch(0));
        assertTrue(downloads.isEmpty());
        assertEquals(1, failures.size());

        tiered.put(key, part);
        nowMs += PartCache.RETRY_MS;
        cache.tick();
        download();
        assertEquals(1, fetch(0));
    }

    @Test
    void aReaderGetsTheEmptyBatchOfAGapOnlyAtTheEndOfTheLog() throws IOException {
        for (int lost : List.of(0, 1, 3)) {
            tiered.delete(List.of(uploaded.ownKey(tiered.pointer.lastUpload(), UploadName.part(lost))));
        }
        var restoring = uploaded.at(tiered.pointer.restoredInto("copy/", 1_000));
        new UploadCopier(
                        tiered.log.partition(),
                        restoring,
                        UploadChain.of(restoring).links())
                .copyWithGaps(0);
        uploaded = tiered.uploaded().at(restoring.pointer().restored());
        for (long part : List.of(0L, 1L, 3L, 2L)) {
            cache.whenHere(uploaded, part * PER_PART, failures::add);
            download();
        }

        var view = tiered.log.view();
        assertEquals(2 * PER_PART, cache.afterGap(uploaded, view, 0));
        assertEquals(3 * PER_PART - 1, cache.afterGap(uploaded, view, 3 * PER_PART - 1));
        assertEquals(PARTS * PER_PART, fetch(cache.afterGap(uploaded, view, 3 * PER_PART)));
    }

    @Test
    void anOperatorMayDeleteTheCache() throws IOException {
        fetch(0);
        download();
        var folder = TieredLogs.LOGS.resolve(LogDirectory.REMOTE_CACHE);
        assertFalse(tiered.disk.list(folder).isEmpty());
        tiered.disk.deleteRecursively(folder);
        fetch(PER_PART);
        download();
        assertEquals(PER_PART + 1, fetch(PER_PART));
    }
}
