package io.barnabas.broker.tier;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.remote.DirectoryObjectStore;
import io.barnabas.storage.remote.IndexCache;
import io.barnabas.storage.remote.ObjectStore;
import io.barnabas.storage.remote.UploadName;
import io.barnabas.storage.remote.UploadWriter;
import io.barnabas.storage.remote.UploadedLog;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.StoredLogs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The uploads of a compacted log, some of which were made anew. Each has one record. */
class PointerSearchTest {
    private static final long NOW = 1_000_000;
    private static final int RECORDS = 3;
    private static final TierPointer FIRST = TierPointer.first("folder/", 0);

    private final SimulatedDisk disk = new SimulatedDisk();
    private final ObjectStore store = new DirectoryObjectStore(disk, Path.of("/store"));
    private LogStore logs;
    private PartitionLog log;
    private long sequence;

    @BeforeEach
    void createLog() throws IOException {
        var config = LogConfig.builder().build();
        logs = StoredLogs.open(disk, config, Path.of("/a"));
        log = logs.create(StoredLogs.partition(0), config);
        for (int i = 0; i < RECORDS; i++) {
            log.append(new RecordBatchBuilder().append(NOW, null, new byte[1]).build(), 0, AppendOrigin.CLIENT, NOW);
        }
        log.advanceHighWatermark(RECORDS);
    }

    @AfterEach
    void close() {
        logs.abandon();
    }

    private UploadedLog uploaded(TierPointer pointer) {
        return new UploadedLog(store, new IndexCache(1 << 20), pointer);
    }

    /** Uploads the log from its start, and returns the names. */
    private List<String> upload(int records) throws IOException {
        var names = new ArrayList<String>();
        var pointer = FIRST;
        for (int offset = 0; offset < records; offset++) {
            var name = new UploadName(offset, 0, sequence++, "0".repeat(16));
            var writer = new UploadWriter(log, uploaded(pointer), name, offset + 1, NOW);
            writer.writePart();
            writer.finish(NOW);
            pointer = pointer.endingWith(name.toString(), offset + 1, 0, 0, NOW);
            names.add(name.toString());
        }
        return names;
    }

    private void sweep(String upload) throws IOException {
        store.delete(List.of(FIRST.folder() + upload + "/" + UploadName.INDEX));
    }

    private void assertFinds(List<String> uploads) throws IOException {
        var found = PointerSearch.find(uploaded(FIRST.markedOutdated()));
        assertEquals(uploads.get(RECORDS - 1), found.lastUpload());
        assertEquals(0, found.startOffset());
    }

    @Test
    void aCompleteRewriteWins() throws IOException {
        upload(RECORDS);
        assertFinds(upload(RECORDS));
    }

    @Test
    void anUnfinishedRewriteLoses() throws IOException {
        var committed = upload(RECORDS);
        upload(RECORDS - 1);
        assertFinds(committed);
    }

    @Test
    void aRewriteThatIsBeingSweptLoses() throws IOException {
        var committed = upload(RECORDS);
        sweep(upload(RECORDS).get(0));
        assertFinds(committed);
    }
}
