package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.partition.Maintenance;
import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.clients.TopicCreator;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedNetwork;
import io.barnabas.broker.simulation.machines.SimulatedNode;
import io.barnabas.broker.simulation.machines.SimulatedStore;
import io.barnabas.broker.simulation.machines.SimulatedStore.CallKind;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.broker.tier.TierManager;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Counts what a day costs in the store, with the default settings, if each partition gets a record every five minutes.
 * The system properties {@code partitions} and {@code retention.hours} make the run larger.
 */
@Tag("slow")
class StoreRequestsTest {
    private static final int PARTITIONS = Integer.getInteger("partitions", 2);
    private static final long RETENTION_HOURS = Long.getLong("retention.hours", 6);
    /** Each tick visits all partitions, which would take most of the time. With 0, they keep their real pace. */
    private static final long TICK_MS = Long.getLong("tick.ms", 60_000);

    private static final long PAUSE_MS = TimeUnit.MINUTES.toMillis(5);
    /** Backups keep expired records for a day, and the next sweep may be hours away. */
    private static final long SETTLING_HOURS = 26;
    /** Heartbeats have nothing to do with the store, and would be most of the events. */
    private static final Map<String, String> SETTINGS = Map.of(
            "remote.store.url", "file:/store",
            "broker.heartbeat.interval.ms", "60000",
            "broker.session.timeout.ms", "300000");

    private final UnexpectedFailures failures = new UnexpectedFailures(true);
    private final EventQueue events = new EventQueue(1);
    private final SimulatedStore store = new SimulatedStore(events);
    private final Map<CallKind, Long> ofPartitions = new EnumMap<>(CallKind.class);
    private final Map<CallKind, Long> ofCluster = new EnumMap<>(CallKind.class);

    @AfterEach
    void close() {
        failures.close();
    }

    @Test
    void aThousandQuietPartitionsStayWithinTheirBudget() {
        var network = new SimulatedNetwork(events);
        network.reach(store);
        store.listFullPages();
        var cluster = new SimulatedCluster(network, 1, false, 1, SETTINGS);
        for (var ticking : List.of(TierManager.class, Maintenance.class, SimulatedNode.class)) {
            cluster.machine(1).node().process().stretchTimers(ticking, TICK_MS);
        }
        var retentionMs = Long.toString(TimeUnit.HOURS.toMillis(RETENTION_HOURS));
        var creator = new TopicCreator(cluster, "quiet", PARTITIONS, 1, () -> {})
                .with(Map.of("remote.storage.enable", "true", "retention.ms", retentionMs));
        creator.stepWithin(1);
        runUntil(cluster, events.nowMs() + PAUSE_MS);
        assertTrue(creator.isDone());
        trickle(cluster, RETENTION_HOURS + SETTLING_HOURS);

        store.listings().clear();
        store.watch(call -> count(call.kind(), call.key(), 1));
        trickle(cluster, 24);
        store.listings().forEach((folder, pages) -> count(CallKind.LIST, folder, pages));

        var tally = PARTITIONS + " partitions: " + ofPartitions + ", and once for the cluster: " + ofCluster;
        System.out.println(tally);
        assertTrue(forAThousand(CallKind.DELETE) > 100_000, tally);
        assertTrue(forAThousand(CallKind.PUT) > 150_000, tally);
        assertTrue(forAThousand(CallKind.PUT) <= 200_000, tally);
        assertTrue(forAThousand(CallKind.LIST) <= 10_000, tally);
    }

    private void count(CallKind kind, String key, long calls) {
        (key.contains("/topics/") ? ofPartitions : ofCluster).merge(kind, calls, Long::sum);
    }

    private long forAThousand(CallKind kind) {
        return ofPartitions.getOrDefault(kind, 0L) * 1_000 / PARTITIONS + ofCluster.getOrDefault(kind, 0L);
    }

    private void trickle(SimulatedCluster cluster, long hours) {
        long endMs = events.nowMs() + TimeUnit.HOURS.toMillis(hours);
        for (long untilMs = events.nowMs() + PAUSE_MS; untilMs <= endMs; untilMs += PAUSE_MS) {
            var answers = new ArrayList<ProduceResponse>();
            var connection = cluster.connect(1);
            connection.<ProduceResponse>send(
                    oneRecordEach(cluster), Target.PRODUCE_VERSION, (response, failure) -> answers.add(response));
            runUntil(cluster, untilMs);
            connection.end();
            answers.get(0).responses().get(0).partitionResponses().forEach(each -> assertEquals(0, each.errorCode()));
        }
    }

    /** Unlike {@link SimulatedTime#pass}, it does not check all replicas after each of the millions of events. */
    private void runUntil(SimulatedCluster cluster, long untilMs) {
        long endNs = events.nanoTime() + TimeUnit.MILLISECONDS.toNanos(untilMs - events.nowMs());
        var node = cluster.machine(1).node();
        while (events.runNext(endNs)) {
            if (node.process().hasRun()) {
                node.runController();
                cluster.network().pump(node.process());
            }
        }
        failures.check();
    }

    private ProduceRequest oneRecordEach(SimulatedCluster cluster) {
        var partitions = new ArrayList<ProduceRequest.PartitionProduceData>();
        ProduceRequest request = null;
        for (int partition = 0; partition < PARTITIONS; partition++) {
            request = new Target("quiet", cluster.topicId("quiet"), partition, null)
                    .produce(events.nowMs(), (short) 1, -1, (short) 0, 0, List.of("value"));
            partitions.addAll(request.topicData().get(0).partitionData());
        }
        request.topicData().get(0).partitionData(partitions);
        return request;
    }
}
