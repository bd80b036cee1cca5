package io.barnabas.broker.tool.mirror.check;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.barnabas.broker.tool.mirror.check.StoredBatchReader.Isolation;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.record.ControlRecordType;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class StoredBatchReaderTest {
    private static final TopicPartition PLACE = new TopicPartition("t", 0);
    private static final String LARGE = "k=" + "v".repeat(100_000);

    private final FakeCluster cluster = new FakeCluster();
    private final FakeLog log = cluster.log("t", 0);

    private List<Long> read(long from, long to, Isolation isolation) {
        var offsets = new ArrayList<Long>();
        new StoredBatchReader(cluster.client())
                .read(PLACE, from, to, isolation, batch -> offsets.add(batch.baseOffset()));
        return offsets;
    }

    private String refusal(long from, long to) {
        return assertThrows(ApiException.class, () -> read(from, to, Isolation.UNCOMMITTED))
                .getMessage();
    }

    @Test
    void readsTheBatchesThatTouchTheRange() {
        log.write("a=1").write("a=2", "a=3").write("a=4", "a=5").write("a=6");

        assertEquals(List.of(1L, 3L), read(2, 4, Isolation.UNCOMMITTED));
        assertEquals(List.of(), read(6, 6, Isolation.UNCOMMITTED));
    }

    @Test
    void leavesOutAbortedBatchesOnlyIfAsked() {
        log.writeInTransaction(7, "a=1").write("b=1").endTransaction(7, ControlRecordType.ABORT);
        log.writeInTransaction(7, "a=2").endTransaction(7, ControlRecordType.COMMIT);

        assertEquals(List.of(0L, 1L, 2L, 3L, 4L), read(0, 5, Isolation.UNCOMMITTED));
        assertEquals(List.of(1L, 2L, 3L, 4L), read(0, 5, Isolation.COMMITTED));
    }

    @Test
    void readsEachBatchOnceWhileLeadersChange() {
        IntStream.range(0, 30).forEach(i -> log.write(LARGE));
        cluster.beforeFetch = () -> cluster.elections += cluster.fetches % 2;

        assertEquals(LongStream.range(0, 30).boxed().toList(), read(0, 30, Isolation.UNCOMMITTED));
    }

    @Test
    void crossesAGapAtTheEnd() {
        log.write("a=1").write("a=2").drop(1);

        assertEquals(List.of(0L), read(0, 2, Isolation.UNCOMMITTED));
    }

    @Test
    void takesNoSlowRemoteStorageForAGap() {
        cluster.tiered = true;
        log.write("a=1").write("a=2").drop(1);

        assertEquals("Offset 1 of t-0 cannot be read: its remote storage does not deliver.", refusal(0, 2));
    }

    @Test
    void takesNothingForAGapIfTheTopicMayBeTiered() {
        cluster.hidesConfigs = true;
        log.write("a=1").write("a=2").drop(1);

        assertEquals("Offset 1 of t-0 cannot be read: its remote storage does not deliver.", refusal(0, 2));
    }

    @Test
    void crossesAGapOfATieredTopicThatIsCompactedAndSoWholeOnTheDisks() {
        cluster.tiered = true;
        cluster.policies.put("t", "compact");
        log.write("a=1").write("a=2").drop(1);

        assertEquals(List.of(0L), read(0, 2, Isolation.UNCOMMITTED));
    }

    @Test
    void saysWhyItCannotRead() {
        log.write("a=1").write("a=2").writeInOldFormat(3).write("a=3").deleteBelow(1);

        assertEquals("The offsets 0 to 0 of t-0 have been deleted.", refusal(0, 2));
        assertEquals("The offsets 2 to 4 of t-0 have a format from before Kafka 0.11.", refusal(1, 6));
        assertEquals("Offset 6 of t-0 cannot be read: its committed records end at 6.", refusal(5, 7));
        assertEquals("Offset 8 of t-0 cannot be read: its log ends before that.", refusal(8, 9));
    }

    @Test
    void doesNotGoOnInAnotherTopicOfTheSameName() {
        log.write(LARGE).write(LARGE);
        cluster.beforeFetch = () -> cluster.ids.put("t", new Uuid(2, 2));

        assertEquals("Topic t was deleted and created again while it was read.", refusal(0, 2));
    }
}
