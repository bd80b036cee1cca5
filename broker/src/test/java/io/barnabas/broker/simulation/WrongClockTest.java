package io.barnabas.broker.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.simulation.machines.NodeClocks;
import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.ErrorCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** One clock of a cluster is wrong by more than the retention of records, offsets and producers. */
@Tag("slow")
class WrongClockTest {
    private static final String GROUP = "group";
    private static final long CHECKS_MS = 5_000;
    private static final long WEEKS_MS = Duration.ofDays(60).toMillis();

    private final ScriptedCluster cluster = new ScriptedCluster(
            SeedRange.single(1),
            2,
            Map.of(
                    "log.initial.task.delay.ms", "0",
                    "log.retention.check.interval.ms", "500",
                    "offsets.retention.check.interval.ms", "500",
                    "producer.id.expiration.check.interval.ms", "500"));
    private final NodeClocks clocks = cluster.network().clocks();

    @BeforeEach
    void begin() {
        cluster.createTopic(1, 2, 3);
        assertEquals(ErrorCode.NONE, cluster.produceOnce(1, "before", 0).join());
        cluster.coordinatorOf(GROUP);
        cluster.commit(GROUP, 1);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void assertAllIsKept(long committed, String... records) {
        clocks.endLeap();
        cluster.pass(CHECKS_MS);
        cluster.awaitAllInSync();
        assertEquals(
                ErrorCode.NONE,
                cluster.produceOnce(cluster.leader(), "before", 0).join());
        cluster.pass(CHECKS_MS);
        for (int nodeId = 1; nodeId <= 3; nodeId++) {
            assertEquals(List.of(records), cluster.records(nodeId));
            assertEquals(1, cluster.replica(nodeId).log().producerCount());
        }
        assertEquals(committed, cluster.committed(GROUP));
    }

    /** Between them, the nodes are a leader, followers and the coordinator. */
    @ParameterizedTest
    @CsvSource({"1,1", "2,1", "3,1", "1,-1", "2,-1", "3,-1"})
    void aLeapDestroysNothing(int nodeId, int direction) {
        clocks.leap(nodeId, direction * WEEKS_MS);
        cluster.write("during");
        cluster.commit(GROUP, 2);
        cluster.pass(CHECKS_MS);
        assertAllIsKept(2, "before", "during");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aStartWithAWrongClockDestroysNothing(int nodeId) {
        cluster.stop(nodeId);
        clocks.leap(nodeId, WEEKS_MS);
        cluster.bringBack(nodeId);
        cluster.pass(CHECKS_MS);
        assertAllIsKept(1, "before");
    }

    @ParameterizedTest
    @CsvSource({"1,1", "2,1", "1,-1", "2,-1"})
    void twoNodesThatCannotTellWhoIsRightDestroyNothing(int nodeId, int direction) {
        List.of(3, 2, 1).forEach(cluster::stop);
        clocks.leap(nodeId, direction * WEEKS_MS);
        cluster.node(1).start();
        cluster.bringBack(2);
        cluster.await("both are in sync", () -> cluster.partition().isr().containsAll(List.of(1, 2)));
        cluster.commit(GROUP, 2);
        cluster.pass(CHECKS_MS);
        cluster.bringBack(3);
        assertAllIsKept(2, "before");
    }

    @Test
    void aNodeThatIsCutOffDeletesNothing() {
        cluster.network().isolate(3);
        clocks.leap(3, WEEKS_MS);
        cluster.pass(4 * CHECKS_MS);
        cluster.network().heal();
        assertAllIsKept(1, "before");
    }

    /** As when the laptop has slept on which all nodes run. */
    @Test
    void allExpiresIfAllClocksLeap() {
        clocks.advanceAll(WEEKS_MS);
        cluster.pass(CHECKS_MS);
        for (int nodeId = 1; nodeId <= 3; nodeId++) {
            assertEquals(List.of(), cluster.records(nodeId));
        }
        assertEquals(-1, cluster.committed(GROUP));
    }

    @Test
    void recordsWithTheNewTimeAreTakenBeforeTheClocksAreCompared() {
        cluster.network().clocks().advanceAll(WEEKS_MS);
        var written = cluster.produce(1, cluster.topicId(), "new", ScriptedCluster.ACKS_ALL, clocks.latestMs());
        cluster.await("the leader answers", written::isDone);
        assertEquals(ErrorCode.NONE, written.join());
    }
}
