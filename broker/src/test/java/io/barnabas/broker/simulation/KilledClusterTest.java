package io.barnabas.broker.simulation;

import java.util.List;
import java.util.stream.IntStream;

import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.metadata.image.PartitionImage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** Three replicas are in sync, their nodes end together, and one stays away. All times are simulated. */
@Tag("slow")
class KilledClusterTest {
    private ScriptedCluster script;

    @AfterEach
    void close() {
        script.close();
    }

    @ParameterizedTest
    @CsvSource({"1,2,3", "2,1,3", "1,3,2", "3,1,2", "2,3,1", "3,2,1"})
    void twoKilledNodesGoOnWithoutTheThird(int first, int second, int away) {
        begin(2);
        crash(Crash.KILL, 1, 2, 3);
        start(first, second);
        script.write("second");
        assertFalse(script.partition().recovering());
        assertAllHave(away, "first", "second");
    }

    @Test
    void theyAlsoDoSoAfterASecondKill() {
        begin(2);
        crash(Crash.KILL, 1, 2, 3);
        start(1, 2);
        script.pass(1_000);
        crash(Crash.KILL, 1, 2);
        start(2, 1);
        script.write("second");
        assertAllHave(3, "first", "second");
    }

    @ParameterizedTest
    @EnumSource(names = {"POWER_LOSS", "NEW_DISK"})
    void aKillDoesNotHideAnEarlierLoss(Crash loss) {
        begin(2);
        crash(Crash.KILL, 3);
        crash(loss, 1, 2);
        start(1, 2);
        crash(Crash.KILL, 1, 2);
        start(1, 2);
        assertWaitsFor(3, "first");
    }

    @Test
    void aKilledNodeThatHadLeftTheIsrDoesNotLead() {
        begin(2);
        crash(Crash.KILL, 1);
        script.await("node 1 has left the ISR", () -> !script.partition().isr().contains(1));
        script.write("second");
        crash(Crash.KILL, 3);
        crash(Crash.POWER_LOSS, 2);
        start(1, 2);
        assertWaitsFor(3, "first", "second");
    }

    @Test
    void filesThatWereCopiedDuringTheSameRunAreNotIntact() {
        begin(2);
        script.pass(10_000);
        var copy = script.node(2).copyOfDisk();
        crash(Crash.POWER_LOSS, 3);
        script.await("node 3 has left the ISR", () -> !script.partition().isr().contains(3));
        script.write("second");
        crash(Crash.KILL, 1, 2);
        script.node(2).restoreFiles(copy);
        start(3, 2);
        assertWaitsFor(1, "first", "second");
    }

    @Test
    void aNodeThatMayHaveCommittedAloneIsAwaited() {
        begin(1);
        crash(Crash.KILL, 1, 2, 3);
        start(1, 2);
        assertWaitsFor(3, "first");
    }

    private void begin(int minInsyncReplicas) {
        script = new ScriptedCluster(1, minInsyncReplicas);
        script.createTopic(1, 2, 3);
        script.write("first");
    }

    private void crash(Crash crash, int... nodes) {
        IntStream.of(nodes).forEach(node -> script.node(node).crash(crash));
    }

    private void start(int... nodes) {
        IntStream.of(nodes).forEach(node -> script.node(node).start());
        script.await("the nodes serve clients", () -> IntStream.of(nodes).allMatch(script::isServing));
    }

    private void assertWaitsFor(int away, String... records) {
        script.pass(30_000);
        assertEquals(PartitionImage.NO_LEADER, script.leader());
        assertAllHave(away, records);
    }

    private void assertAllHave(int returning, String... records) {
        start(returning);
        script.awaitEqualLogs();
        assertEquals(List.of(records), script.records(returning));
    }
}
