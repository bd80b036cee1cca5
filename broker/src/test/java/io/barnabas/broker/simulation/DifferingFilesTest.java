package io.barnabas.broker.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.clients.TopicDeleter;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.message.BackupJobRequest;
import io.barnabas.protocol.message.UnregisterBrokerRequest;
import io.barnabas.protocol.message.UnregisterBrokerResponse;
import io.barnabas.protocol.tier.BackupName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The files of the brokers disagree on how long the store keeps things. Broker 1 deletes, and has all replicas. */
@Tag("slow")
class DifferingFilesTest {
    private static final long PRODUCER = 4_711L << 20;
    private static final String WEEKS = "remote.backup.keep.weeks";
    private static final String DELETE_DELAY = "remote.delete.delay.ms";
    private static final String SWEEP_DELAY = "remote.sweep.delay.ms";
    private static final Map<String, String> KEEPING = Map.of(WEEKS, "4");
    private static final Map<String, String> NOT_KEEPING = Map.of(WEEKS, "0");
    /** Several times what any deletion takes with the shortest delays. */
    private static final long AMPLE_MS = 15_000;

    private final UnexpectedFailures failures = new UnexpectedFailures(true);
    private final SimulatedTime time = new SimulatedTime(new EventQueue(SeedRange.single(1)), failures);
    private final Map<Integer, Map<String, String>> files = new HashMap<>();
    private TieringRun run;

    @AfterEach
    void close() {
        failures.close();
    }

    private void start(Map<String, String> first, Map<String, String> second) {
        files.putAll(Map.of(1, first, 2, second));
        run = new TieringRun(time, 1, nodeId -> {
            var file = new HashMap<>(Map.of(SWEEP_DELAY, "100", DELETE_DELAY, "1000"));
            file.putAll(files.get(nodeId));
            return file;
        });
        run.createTopics(1, Map.of());
        run.admin.write(run.tiered(), PRODUCER, 0);
        run.cluster.join();
        run.awaitHealth();
    }

    private void restartWith(int nodeId, Map<String, String> file) {
        files.put(nodeId, file);
        run.cluster.readFileAgain(nodeId);
        var machine = run.cluster.machine(nodeId);
        machine.restart();
        run.await(
                "the node is back",
                () -> !machine.isStopping() && machine.node().isServing());
    }

    /** Makes three backups, and returns the keys of the two that are replaced. */
    private List<String> replacedBackups() {
        var keys = List.of(backUp(), backUp());
        backUp();
        return keys;
    }

    private String weeklyBackup() {
        var keys = replacedBackups();
        awaitGone(keys.subList(1, 2));
        return keys.get(0);
    }

    private String backUp() {
        var result = run.admin.job(new BackupJobRequest(), () -> false);
        return new BackupName(result.cluster(), result.timeMs()).key();
    }

    private void assertKept(List<String> keys) {
        time.pass(AMPLE_MS);
        assertTrue(run.store.objects().keySet().containsAll(keys), keys::toString);
    }

    private void awaitGone(List<String> keys) {
        run.await(keys + " are deleted", () -> keys.stream().noneMatch(run.store.objects()::containsKey));
    }

    private List<String> notesOf(int nodeId) {
        var folder = run.cluster.newestImage().tiers().layout().orElseThrow().retention() + nodeId + "-";
        return run.store.objects().keySet().stream()
                .filter(key -> key.startsWith(folder))
                .toList();
    }

    private void loseSecondBroker() {
        run.cluster.machine(2).crash(Crash.KILL);
        run.await("it is fenced", () -> !run.cluster.newestImage().cluster().isActive(2));
    }

    private void unregisterSecondBroker() {
        run.admin.<UnregisterBrokerResponse>ask(
                () -> 1, () -> new UnregisterBrokerRequest().brokerId(2), 0, response -> response.errorCode() == 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {WEEKS, "remote.backup.keep.days"})
    void theLongestRetentionHoldsWhileItsBrokerIsDown(String key) {
        start(Map.of(key, "0"), Map.of(key, "4"));
        var kept = weeklyBackup();
        loseSecondBroker();
        assertKept(List.of(kept));
    }

    @Test
    void theLongestDelayHoldsForBackups() {
        start(Map.of(), Map.of(DELETE_DELAY, "60000"));
        var replaced = replacedBackups();
        assertKept(replaced);
        awaitGone(replaced);
    }

    @Test
    void theLongestDelayHoldsForADeletedTopic() {
        start(Map.of(), Map.of(DELETE_DELAY, "60000"));
        run.awaitUploads();
        var uploads = run.tiered().uploaded().chain().get(0).keys();
        run.begin(new TopicDeleter(run.cluster, run.tiered().name(), () -> true, () -> {}));
        run.awaitClients();
        assertKept(uploads);
        awaitGone(uploads);
    }

    @Test
    void theLongestDelayHoldsForDeletedRecords() {
        start(Map.of(), Map.of(SWEEP_DELAY, "60000"));
        run.awaitUploads();
        var uploads = run.tiered().uploaded().chain().get(0).keys();
        run.admin.deleteRecords(run.tiered(), 1);
        assertKept(uploads);
        awaitGone(uploads);
    }

    @Test
    void theSameLowerValueInAllFilesShortensIt() {
        start(KEEPING, KEEPING);
        var kept = List.of(weeklyBackup());
        restartWith(1, NOT_KEEPING);
        assertKept(kept);
        restartWith(2, NOT_KEEPING);
        awaitGone(kept);
        assertEquals(List.of(1, 1), List.of(notesOf(1).size(), notesOf(2).size()));
    }

    @Test
    void aMissingKeyShortensNothingEvenIfNoFileHasItAnyMore() {
        start(Map.of(), KEEPING);
        var kept = List.of(weeklyBackup());
        loseSecondBroker();
        unregisterSecondBroker();
        restartWith(1, Map.of());
        assertKept(kept);
        restartWith(1, NOT_KEEPING);
        awaitGone(kept);
    }

    @Test
    void aRemovedBrokerHasNoSay() {
        start(NOT_KEEPING, KEEPING);
        var kept = List.of(weeklyBackup());
        loseSecondBroker();
        unregisterSecondBroker();
        awaitGone(kept);
        assertEquals(List.of(), notesOf(2));
    }

    /** So it is with a broker of release 0.5.0 that stops for its upgrade. */
    @Test
    void aBrokerThatHasNotedNothingIsAwaited() {
        start(NOT_KEEPING, KEEPING);
        var kept = List.of(weeklyBackup());
        loseSecondBroker();
        notesOf(2).forEach(run.store.objects()::remove);
        assertKept(kept);
    }
}
