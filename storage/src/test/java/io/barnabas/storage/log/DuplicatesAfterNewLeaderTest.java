package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.StoredLogs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.barnabas.storage.log.Batches.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

/** A producer sends batches again that it had sent to an earlier leader, after the new one has taken many others. */
class DuplicatesAfterNewLeaderTest {
    private static final long NOW = 1_000_000;

    private LogStore store;
    private PartitionLog log;
    private short producerEpoch;
    private int leaderEpoch;
    /** Each batch has one record. */
    private int sent;

    @BeforeEach
    void open() throws IOException {
        var config = LogConfig.builder().build();
        store = StoredLogs.open(new SimulatedDisk(), config, Path.of("/a"));
        log = store.create(StoredLogs.partition(0), config);
    }

    @AfterEach
    void close() {
        store.abandon();
    }

    @Test
    void theLastFiveOfTheEarlierLeaderAreKnown() throws IOException {
        sendToNewLeader(7);
        assertEquals(List.of(2, 3, 4, 5, 6), known());
        sendToNewLeader(13);
        assertEquals(List.of(2, 3, 4, 5, 6, 15, 16, 17, 18, 19), known());
    }

    @Test
    void tenAreKeptOfAllEarlierLeaders() throws IOException {
        sendToNewLeader(5);
        sendToNewLeader(2);
        sendToNewLeader(13);
        assertEquals(List.of(0, 1, 2, 3, 4, 5, 6, 15, 16, 17, 18, 19), known());
        sendToNewLeader(10);
        assertEquals(List.of(2, 3, 4, 5, 6, 15, 16, 17, 18, 19, 25, 26, 27, 28, 29), known());
    }

    @Test
    void truncatedOnesAreForgotten() throws IOException {
        sendToNewLeader(5);
        sendToNewLeader(10);
        log.truncateTo(3, NOW);
        sent = 3;
        sendToNewLeader(12);
        assertEquals(List.of(0, 1, 2, 10, 11, 12, 13, 14), known());
    }

    @Test
    void aNewProducerEpochUsesTheSameSequenceNumbers() throws IOException {
        sendToNewLeader(5);
        sendToNewLeader(10);
        producerEpoch++;
        sent = 0;
        sendToNewLeader(5);
        assertEquals(20, log.view().logEndOffset());
    }

    @Test
    void sequenceNumbersMayComeRoundAgain() throws IOException {
        sendToNewLeader(5);
        sendToNewLeader(10);
        // As compaction leaves it in the log of a producer that has written 2^31 records.
        var last = batch(Integer.MAX_VALUE).putLong(0, Integer.MAX_VALUE);
        assertInstanceOf(AppendResult.Appended.class, log.append(last, leaderEpoch, AppendOrigin.REPLICATION, NOW));
        assertInstanceOf(AppendResult.Appended.class, append(0));
    }

    private void sendToNewLeader(int batches) throws IOException {
        log.startEpoch(++leaderEpoch);
        for (int i = 0; i < batches; i++) {
            assertInstanceOf(AppendResult.Appended.class, append(sent++));
        }
    }

    /** The sequence numbers of the batches that the log recognises. */
    private List<Integer> known() throws IOException {
        var known = IntStream.builder();
        for (int sequence = 0; sequence < sent; sequence++) {
            if (append(sequence) instanceof AppendResult.Duplicate duplicate) {
                assertEquals(new AppendResult.Duplicate(sequence, sequence, NOW, 0), duplicate);
                known.add(sequence);
            }
        }
        assertEquals(sent, log.view().logEndOffset());
        return known.build().boxed().toList();
    }

    private AppendResult append(int sequence) throws IOException {
        return log.append(batch(sequence), leaderEpoch, AppendOrigin.CLIENT, NOW);
    }

    private ByteBuffer batch(int sequence) {
        return Batches.idempotent(7, producerEpoch, sequence, record(NOW, "k", "v"));
    }
}
