package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.format.Release;
import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.checkers.WatchedTopic;
import io.barnabas.broker.simulation.clients.BackupCommands;
import io.barnabas.broker.simulation.clients.RoutingClient;
import io.barnabas.broker.simulation.clients.SimulatedAdmin;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedNetwork;
import io.barnabas.broker.simulation.machines.SimulatedStore;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.broker.simulation.machines.StoreFaults;
import io.barnabas.broker.tier.TierManager;
import io.barnabas.harness.SeedRange;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.protocol.message.BackupJobRequest;
import io.barnabas.protocol.message.UpdateFeaturesRequest;
import io.barnabas.protocol.message.UpdateFeaturesResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What waits for a store that does not work yet, or no longer, and what goes on without it. */
@Tag("slow")
class LateStoreTest {
    private static final long PRODUCER = 4_711L << 20;
    private static final long FOR_GOOD_MS = 86_400_000;

    private final UnexpectedFailures failures = new UnexpectedFailures(true);
    private final SimulatedTime time = new SimulatedTime(new EventQueue(SeedRange.single(1)), failures);

    @AfterEach
    void close() {
        failures.close();
    }

    /** The broker is slow to look at its store once the feature level allows that. */
    @Test
    void aBackupWaitsUntilABusyClusterHasItsFolder() {
        var network = new SimulatedNetwork(time.events());
        network.formatWith(Release.latest().levels());
        network.reach(new SimulatedStore(time.events()));
        var cluster = new SimulatedCluster(network, 1, false, 1, Map.of("remote.store.url", "file:/store"));
        time.drive(cluster);
        cluster.machine(1).node().process().stretchTimers(TierManager.class, 25_000);
        time.pass(1_000);
        var upgrade = new UpdateFeaturesRequest().timeoutMs(30_000);
        upgrade.featureUpdates()
                .add(new UpdateFeaturesRequest.FeatureUpdateKey()
                        .feature(BarnabasVersion.FEATURE)
                        .maxVersionLevel(BarnabasVersion.LATEST));
        new SimulatedAdmin(time, cluster)
                .<UpdateFeaturesResponse>ask(() -> 1, () -> upgrade, 1, response -> response.errorCode() == 0);
        time.pass(1_000);
        assertEquals("", cluster.newestImage().tiers().storeName());
        assertTrue(backsUpAtTheFirstTry(cluster));
    }

    @Test
    void aBackupDoesNotWaitLongForAStoreThatFails() {
        var run = new TieringRun(time, 1, Map.of());
        run.store.faults().outage(StoreFaults.ALL_NODES, FOR_GOOD_MS);
        run.await("the node serves", run::areAllServing);
        long startMs = run.events.nowMs();
        assertFalse(backsUpAtTheFirstTry(run.cluster));
        assertTrue(run.events.nowMs() - startMs < 30_000);
    }

    private boolean backsUpAtTheFirstTry(SimulatedCluster cluster) {
        var command =
                new BackupCommands(new RoutingClient(cluster, "operator")).run(new BackupJobRequest(), said -> {});
        time.poll("the command has ended", command::isDone);
        return command.join();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retentionGoesOn(boolean hasWorked) {
        var run = new TieringRun(time, 1, Map.of("remote.backup.all.topics", "true"));
        if (!hasWorked) {
            run.store.faults().outage(StoreFaults.ALL_NODES, FOR_GOOD_MS);
        }
        run.createTopics(1, Map.of("internal.segment.bytes", "300", "retention.bytes", "1000"));
        var covered = run.topics().get(1);
        covered.mayExpire(offset -> true);
        run.admin.write(covered, PRODUCER, 0);
        if (hasWorked) {
            run.awaitUploads();
            run.store.faults().outage(StoreFaults.ALL_NODES, FOR_GOOD_MS);
        }
        for (int i = 1; i < 40; i++) {
            run.admin.write(covered, PRODUCER, i);
        }
        assertTrue(covered.isTiered());
        run.await("the log has shrunk", () -> covered.leadsWith(view -> view.sizeBytes() < 1_500));
    }

    @Test
    void aTopicThatIsCreatedDuringAnOutageIsCompacted() {
        var run = new TieringRun(time, 2, Map.of());
        run.await("the nodes serve", run::areAllServing);
        run.admin.job(new BackupJobRequest(), () -> false);
        run.store.faults().outage(StoreFaults.ALL_NODES, FOR_GOOD_MS);
        // The brokers check their store once a minute.
        time.pass(70_000);
        CompactionScenarios.createTopics(run, Long.MAX_VALUE);
        new KeyedWrites(run).write(20);
        run.cluster.compact();
        assertTrue(cleanedOffset(run.tiered()) > 0);
    }

    @Test
    void compactionWaitsForUploadsUntilTheTieringIsTurnedOff() {
        var run = new TieringRun(time, 2, Map.of());
        CompactionScenarios.createTopics(run, Long.MAX_VALUE);
        var topic = run.tiered();
        var writes = new KeyedWrites(run);
        writes.write(5);
        run.awaitUploads();
        run.store.faults().outage(StoreFaults.ALL_NODES, FOR_GOOD_MS);
        writes.write(20);
        run.cluster.compact();
        assertTrue(cleanedOffset(topic) <= 5);

        run.admin.configure(topic, Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true"));
        run.await("the log is compacted", () -> {
            run.cluster.compact();
            return cleanedOffset(topic) > 5;
        });
        writes.check(topic);
    }

    @Test
    void theFirstUploadOfACompactedTopicGoesOnWithEachLeadership() {
        var run = new TieringRun(time, 1, Map.of("remote.log.manager.copy.max.bytes.per.second", "200"));
        run.store.faults().outage(StoreFaults.ALL_NODES, FOR_GOOD_MS);
        run.createTopics(
                1,
                Map.of(
                        "cleanup.policy", "compact",
                        "internal.segment.bytes", "500",
                        "local.retention.bytes", "-2",
                        "local.retention.ms", "-2"));
        var topic = run.tiered();
        for (int i = 0; i < 100; i++) {
            run.admin.write(topic, PRODUCER, i, "key " + i, "v".repeat(50));
        }
        run.store.faults().end();
        var machine = run.cluster.machine(1);
        for (int i = 0; i < 8; i++) {
            time.pass(20_000);
            machine.restart();
            run.await(
                    "the node is back",
                    () -> !machine.isStopping() && machine.node().isServing());
        }
        assertEquals(100, topic.uploaded().pointer().endOffset());
    }

    @Test
    void aLeaderThatHasCompactedFurtherReplacesTheFirstUploads() {
        var run = new TieringRun(time, 3, Map.of("remote.log.manager.copy.max.bytes.per.second", "200"));
        run.store.faults().outage(StoreFaults.ALL_NODES, FOR_GOOD_MS);
        CompactionScenarios.createTopics(run, Long.MAX_VALUE);
        var topic = run.tiered();
        run.admin.write(topic, PRODUCER, 0, "erased", "value");
        for (int i = 1; i < 80; i++) {
            run.admin.write(topic, PRODUCER, i, i == 60 ? "erased" : "key " + i, i == 60 ? null : "v".repeat(50));
        }
        var leader = run.cluster.machine(topic.leader());
        var followers = Stream.of(1, 2, 3)
                .filter(id -> id != topic.leader())
                .map(run.cluster::machine)
                .toList();
        for (int i = 0; i < 4; i++) {
            time.pass(10_000);
            run.cluster.compact(followers);
        }
        run.store.faults().end();
        run.await("a part is uploaded", () -> topic.uploaded().pointer().hasRecords());
        assertTrue(topic.uploaded().pointer().endOffset() < 60);
        assertTrue(hasUploadedFirstRecord(topic));
        leader.crash(Crash.KILL);
        run.await("all is uploaded", () -> topic.uploaded().pointer().endOffset() == 80);
        assertFalse(hasUploadedFirstRecord(topic));
    }

    private static boolean hasUploadedFirstRecord(WatchedTopic topic) {
        var offsets = new ArrayList<Long>();
        topic.uploaded().chain().forEach(upload -> upload.batches()
                .forEach(batch -> batch.records().forEach(record -> offsets.add(record.offset()))));
        return offsets.contains(0L);
    }

    private static long cleanedOffset(WatchedTopic topic) {
        return topic.replica(topic.leader()).log().cleanedOffset();
    }
}
