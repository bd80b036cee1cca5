package io.barnabas.broker.simulation;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;

import io.barnabas.broker.simulation.machines.SimulatedProcess;
import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.ErrorCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.barnabas.broker.simulation.ScriptedCluster.ACKS_ALL;
import static io.barnabas.broker.simulation.ScriptedCluster.ACKS_LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Disks whose writes or fsyncs wait without an error. No follower leaves the ISR here for its lag alone. */
@Tag("slow")
class HungDiskTest {
    private static final long SESSION_MS = 3_000;

    private final ScriptedCluster cluster =
            new ScriptedCluster(SeedRange.single(1), 2, Map.of("replica.lag.time.max.ms", "600000"));

    @AfterEach
    void close() {
        cluster.close();
    }

    private SimulatedProcess process(int nodeId) {
        return cluster.node(nodeId).node().process();
    }

    private void begin(Integer... replicas) {
        cluster.createTopic(replicas);
        cluster.write("before");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLeaderGivesWayOnceAndReturns(boolean writesHang) {
        begin(1, 2, 3);
        process(1).hangDisk(writesHang);
        cluster.pass(2 * SESSION_MS);
        assertEquals(List.of(2, 3), cluster.partition().isr());
        var relieved = cluster.partition();
        for (int i = 0; i < 10; i++) {
            cluster.write("during");
            cluster.pass(SESSION_MS);
        }
        assertEquals(relieved, cluster.partition());
        assertTrue(cluster.isActive(1));

        process(1).freeDisk();
        cluster.awaitEqualLogs();
        assertEquals(11, cluster.records(1).size());
        var elected = cluster.electPreferred(2);
        cluster.await("the election has ended", elected::isDone);
        assertEquals(1, cluster.leader());
    }

    @Test
    void producersNeedNotWaitForAFollower() {
        begin(1, 2, 3);
        process(3).hangDisk(true);
        var first = cluster.produce(1, "first", ACKS_ALL);
        cluster.pass(2 * SESSION_MS);
        assertEquals(ErrorCode.NONE, first.getNow(null));
    }

    @Test
    void clientsOfAStuckLeaderAreSentAway() {
        begin(1, 2, 3);
        process(1).hangDisk(true);
        var waiting = cluster.produce(1, "waiting", ACKS_ALL);
        cluster.pass(2 * SESSION_MS);
        assertTrue(waiting.isCompletedExceptionally());

        var late = cluster.produce(1, "late", ACKS_ALL);
        var read = cluster.fetch(1, 1, 0);
        cluster.pass(100);
        assertEquals(ErrorCode.NOT_LEADER_OR_FOLLOWER, late.getNow(null));
        var refusal = assertThrows(CompletionException.class, () -> read.getNow(0));
        assertEquals("NOT_LEADER_OR_FOLLOWER", refusal.getCause().getMessage());
    }

    @Test
    void aLeaderThatIsAboutToGiveWayAcknowledgesNothingAlone() {
        begin(1, 2, 3);
        process(1).hangDisk(false);
        cluster.pass(SESSION_MS * 3 / 4);
        process(2).pause();
        var written = cluster.produce(1, "alone", ACKS_LEADER);
        cluster.pass(100);
        assertFalse(written.isDone());
        process(2).resume();
        cluster.await("the record is acknowledged", written::isDone);
        assertEquals(ErrorCode.NONE, written.join());
    }

    @Test
    void theLastReplicaStays() {
        begin(1);
        var before = cluster.partition();
        process(1).hangDisk(false);
        cluster.pass(10 * SESSION_MS);
        cluster.write("during");
        assertEquals(before, cluster.partition());
    }

    @Test
    void aReplicaThatProducersNeedRejoinsAlthoughItsFsyncHangs() {
        begin(1, 2, 3);
        process(3).hangDisk(false);
        cluster.await("node 3 has left the ISR", () -> cluster.partition().isr().size() == 2);
        cluster.stop(2);
        cluster.write("needs node 3");
        assertEquals(Set.of(1, 3), Set.copyOf(cluster.partition().isr()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nothingMovesIfAllDisksHang(boolean writesHang) {
        begin(1, 2, 3);
        var before = cluster.partition();
        List.of(1, 2, 3).forEach(id -> process(id).hangDisk(writesHang));
        var written = cluster.produce(1, "during", ACKS_ALL);
        cluster.pass(5 * SESSION_MS);
        for (int id : List.of(3, 2, 1)) {
            process(id).freeDisk();
            cluster.pass(SESSION_MS / 2);
        }
        cluster.pass(10 * SESSION_MS);
        assertEquals(ErrorCode.NONE, written.getNow(null));
        assertEquals(before, cluster.partition());
    }

    @Test
    void aSlowDiskChangesNothing() {
        begin(1, 2, 3);
        var before = cluster.partition();
        process(1).slowDownTo(SESSION_MS - 100);
        cluster.pass(100 * SESSION_MS);
        assertEquals(before, cluster.partition());
    }

    @Test
    void aDiskThatIsSometimesTooSlowGivesWayOnlyOnce() {
        begin(1, 2, 3);
        process(1).slowDownTo(2 * SESSION_MS);
        cluster.awaitLeaderOtherThan(1);
        var relieved = cluster.partition();
        cluster.pass(100 * SESSION_MS);
        assertEquals(relieved, cluster.partition());
    }
}
