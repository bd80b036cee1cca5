package io.barnabas.broker.simulation.everything;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.checkers.AcknowledgedBatches;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedMachine;
import io.barnabas.broker.simulation.machines.SimulatedNode;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.broker.simulation.machines.WorkWatcher;
import io.barnabas.storage.file.OwnFile;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * One seed of {@link EverythingSimulation} with a single node, whose files are damaged between stops, kills and power cuts.
 * No other replica hides what a start drops, and {@link AcknowledgedBatches} demands each batch that is still intact.
 */
final class SingleNodeRun implements WorkWatcher {
    private static final int STARTS = 5;
    private static final long MARKERS_MS = 30;

    private final SimulatedTime time;
    private final EventQueue events;
    private final SimulatedCluster cluster;
    private final SimulatedMachine machine;
    private final List<SingleReplica> topics = new ArrayList<>();

    /** After so many more changes of its disk, the process is killed; never if negative. */
    private long countdown = -1;

    private long startedMs;

    SingleNodeRun(SimulatedTime time) {
        this.time = time;
        this.events = time.events();
        this.startedMs = events.nowMs();
        var configs = new TreeMap<String, String>();
        configs.put("log.initial.task.delay.ms", "0");
        configs.put("log.flush.offset.checkpoint.interval.ms", events.oneOf(List.of("700", "60000")));
        configs.put("log.index.interval.bytes", events.oneOf(List.of("0", "200", "4096")));
        configs.put("log.scan.interval.ms", events.oneOf(List.of("2000", "600000")));
        // The disk has no clock, so a segment without a timestamp would look old.
        configs.put("log.retention.ms", "-1");
        events.log("The configs are " + configs);
        cluster = new SimulatedCluster(events, 1, false, 1, configs);
        machine = cluster.machine(1);
        // The checkers of a cluster know only of lost ends, and not of holes.
        cluster.allowLoss();
        cluster.network().showWorkTo(this);
        time.failures()
                .allowOnly(error ->
                        error.getThrown() == null || machine.node().process().isHalted());
        time.drive(cluster);
    }

    void run() {
        time.await("the node serves", () -> machine.node().isServing());
        topics.add(new SingleReplica(time, cluster, "plain", false));
        if (events.chance(0.7)) {
            topics.add(new SingleReplica(time, cluster, "journalled", true));
        }
        for (int start = 0; start < STARTS; start++) {
            work();
            boolean losesPower = events.chance(0.35);
            boolean isClean = end();
            topics.forEach(SingleReplica::checkBounds);
            if (losesPower) {
                machine.crash(Crash.POWER_LOSS);
            }
            sometimes(0.4, SingleReplica::putSegmentBack);
            sometimes(0.4, SingleReplica::injure);
            sometimes(0.1, SingleReplica::injure);
            boolean isJournalDamaged = events.chance(0.3) && injureJournal();
            if ((losesPower || hasEndedBeforeItsMarkers()) && !isClean) {
                topics.forEach(topic -> topic.lostPower(isJournalDamaged));
            } else if (!isClean) {
                topics.forEach(SingleReplica::wasKilled);
            }
            topics.forEach(SingleReplica::forgetLostEnd);
            startedMs = events.nowMs();
            machine.start();
            time.await("the node leads", () -> topics.stream().allMatch(SingleReplica::leads));
            topics.forEach(SingleReplica::checkBounds);
            sometimes(0.7, SingleReplica::audit);
            sometimes(0.2, topic -> {
                topic.audit();
                topic.giveUpLostRecords();
            });
        }
        for (var topic : topics) {
            topic.audit();
            topic.giveUpLostRecords();
            topic.awaitWhole();
            topic.audit();
        }
    }

    /** After the kill, only the page cache has the acknowledged batches. */
    void loseJournalAndThenPower() {
        time.await("the node serves", () -> machine.node().isServing());
        var topic = new SingleReplica(time, cluster, "journalled", true);
        assertTrue(topic.write(), "The node refuses a batch");
        for (var crash : List.of(Crash.KILL, Crash.POWER_LOSS)) {
            machine.crash(crash);
            AcknowledgedBatches.journalFiles(machine.disk()).forEach(machine.disk()::lose);
            machine.start();
            time.await("the node leads", topic::leads);
        }
        topic.audit();
    }

    /** Returns false if the journal has no bytes. */
    private boolean injureJournal() {
        var disk = machine.disk();
        var files = AcknowledgedBatches.journalFiles(disk).stream()
                .filter(file -> disk.content(file).orElseThrow().length > 0)
                .toList();
        if (!files.isEmpty()) {
            var file = events.oneOf(files);
            events.log(file + " " + new FileFaults(events).strike(disk, file));
        }
        return !files.isEmpty();
    }

    /** The next start must then assume a power loss. */
    private boolean hasEndedBeforeItsMarkers() {
        return events.nowMs() - startedMs < MARKERS_MS
                && !Stream.of(OwnFile.BOOT, OwnFile.BOOT_STAMP)
                        .allMatch(file -> machine.disk().exists(SimulatedNode.LOG_DIR.resolve(file.fileName())));
    }

    private void sometimes(double probability, Consumer<SingleReplica> action) {
        topics.stream().filter(topic -> events.chance(probability)).forEach(action);
    }

    private void work() {
        for (long left = events.between(1, 30); left > 0; left--) {
            assertTrue(events.oneOf(topics).write(), "The node refuses a batch");
            time.passUpTo(events.chance(0.08) ? 2_000 : 0);
            sometimes(0.01, SingleReplica::injure);
            sometimes(0.005, SingleReplica::failReads);
        }
    }

    /** Returns whether the node has stopped cleanly. */
    private boolean end() {
        switch (events.random().nextInt(4)) {
            case 0 -> {
                machine.stop(() -> {});
                time.await("the node has stopped", () -> !machine.isUp());
            }
            case 1 -> machine.crash(Crash.KILL);
            default -> {
                countdown = events.between(0, 15);
                time.poll(
                        "the node is killed",
                        () -> !machine.isUp() || (!events.oneOf(topics).write() && !machine.isUp()));
            }
        }
        return machine.hasStoppedCleanly();
    }

    @Override
    public void diskOperation(SimulatedMachine same, String operation, Path path) {
        if (!operation.equals("read") && countdown-- == 0) {
            events.log(machine + ": halts while it is about to " + operation + " " + path);
            machine.halt(() -> machine.crash(Crash.KILL));
        }
    }
}
