package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.simulation.checkers.PartitionHistory;
import io.barnabas.broker.simulation.clients.AcksOneProducer;
import io.barnabas.broker.simulation.clients.Elector;
import io.barnabas.broker.simulation.clients.Reader;
import io.barnabas.broker.simulation.clients.Reassigner;
import io.barnabas.broker.simulation.clients.SimulatedClient;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.harness.NewSeeds;
import io.barnabas.harness.SeedRange;
import io.barnabas.harness.TestSize;
import io.barnabas.protocol.ErrorCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Changes the leader of a partition in every planned way, while messages and metadata are late but nothing fails. No
 * record that was acknowledged with acks=1 is lost (decision 39).
 */
@Tag("suite-simulations")
class HandoverSimulation {
    private static final int FEW = 4;

    enum Change {
        MOVE,
        MOVE_OF_ONLY_REPLICA,
        REMOVAL,
        CANCELLATION,
        REQUESTED_ELECTION,
        AUTOMATIC_ELECTION,
        CLEAN_STOP,
        ALL_AT_ONCE
    }

    @ParameterizedTest
    @EnumSource
    void noAcknowledgedRecordIsLost(Change change) {
        Seeds.run(SeedRange.of(1, TestSize.of(FEW, 1)), seed -> run(seed, change));
    }

    @Test
    @Tag("long")
    void noAcknowledgedRecordIsLostWithManySeeds() {
        var changes = Change.values();
        NewSeeds.run(FEW, seeds -> Seeds.run(seeds, seed -> run(seed, changes[Math.floorMod(seed, changes.length)])));
    }

    private static void run(long seed, Change change) {
        var settings = Map.of(
                // The delays must not add up to a fault.
                "broker.session.timeout.ms", "9000",
                "replica.lag.time.max.ms", "10000",
                "leader.imbalance.check.interval.seconds",
                        change == Change.AUTOMATIC_ELECTION || change == Change.ALL_AT_ONCE ? "1" : "300");
        try (var script = new ScriptedCluster(seed, 1 + Math.floorMod(seed, 3), settings)) {
            new Run(script).run(change);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(change + " failed with seed " + seed, e);
        }
    }

    private static final class Run {
        private static final long MAX_DELAY_MS = 200;

        private final ScriptedCluster script;
        private final SimulatedCluster cluster;
        private final EventQueue events;
        private boolean isOver;

        Run(ScriptedCluster script) {
            this.script = script;
            this.cluster = script.cluster();
            this.events = cluster.events();
        }

        void run(Change change) {
            switch (change) {
                case MOVE_OF_ONLY_REPLICA, CANCELLATION -> script.createTopic(1);
                case MOVE -> script.createTopic(1, 2);
                default -> script.createTopic(1, 2, 3);
            }
            var target = new Target("topic", script.topicId(), 0, new PartitionHistory("topic-0", () -> false));
            long pauseMs = change == Change.ALL_AT_ONCE ? 80 : 15;
            new AcksOneProducer(cluster, "producer", target, pauseMs, () -> isOver).stepWithin(0);
            awaitRecords(target);
            delay();
            script.pass(events.between(0, MAX_DELAY_MS));
            make(change);
            awaitRecords(target);
            isOver = true;
            script.awaitAllInSync();
            var audit = new Reader(cluster, "audit", target, true);
            audit.stepWithin(0);
            script.await("all acknowledged records are read", audit::isDone);
        }

        private void awaitRecords(Target target) {
            long end = target.history().end();
            script.await("the producer goes on", () -> {
                script.pass(50);
                return target.history().end() > end;
            });
        }

        /** Holds back the metadata of one node, and what it sends to another, again and again. */
        private void delay() {
            if (!isOver) {
                var nodes = shuffledNodes();
                int late = events.chance(0.5) && script.leader() > 0 ? script.leader() : nodes.get(0);
                int other = nodes.get(nodes.get(1) == late ? 2 : 1);
                long ms = events.between(0, MAX_DELAY_MS);
                cluster.quorum().holdBack(late, events.between(0, MAX_DELAY_MS));
                script.network().cut(late, other);
                events.afterMs(ms, script.network()::heal);
                events.afterMs(ms + events.between(1, MAX_DELAY_MS), this::delay);
            }
        }

        private List<Integer> shuffledNodes() {
            var nodes = new ArrayList<>(List.of(1, 2, 3));
            Collections.shuffle(nodes, events.random());
            return nodes;
        }

        private void make(Change change) {
            switch (change) {
                case MOVE -> script.reassign(events.chance(0.5) ? new Integer[] {2, 3} : new Integer[] {3, 2});
                case MOVE_OF_ONLY_REPLICA -> {
                    for (int node : List.of(2, 3, 1, 3, 2)) {
                        script.reassign(node);
                        script.pass(events.between(0, 4 * MAX_DELAY_MS));
                    }
                }
                case REMOVAL -> {
                    script.beginReassignment(List.of(2, 3));
                    assertEquals(List.of(2, 3), script.partition().replicas());
                }
                case CANCELLATION -> cancelWhileNewReplicaLeads();
                case REQUESTED_ELECTION -> {
                    script.reassign(2, 3, 1);
                    elect(2);
                }
                case AUTOMATIC_ELECTION -> {
                    script.reassign(2, 3, 1);
                    script.awaitLeaderOtherThan(1);
                }
                case CLEAN_STOP -> restart(1);
                case ALL_AT_ONCE -> mix();
            }
        }

        private void cancelWhileNewReplicaLeads() {
            cluster.join();
            script.await("node 4 serves clients", () -> script.isServing(4));
            script.node(4).stop(() -> {});
            script.await("node 4 has stopped", () -> !script.node(4).isUp());
            script.beginReassignment(List.of(2, 4));
            script.await("node 2 is in sync", () -> script.partition().isr().contains(2));
            elect(2);
            script.pass(events.between(500, 1_000));
            script.beginReassignment(null);
            assertEquals(1, script.leader());
        }

        private void elect(int preferred) {
            long beganNs = events.nanoTime();
            var answer = script.electPreferred(shuffledNodes().get(0));
            script.await("the election is answered", answer::isDone);
            assertEquals(ErrorCode.NONE, answer.join());
            assertEquals(preferred, script.leader());
            assertTrue(events.nanoTime() - beganNs < TimeUnit.SECONDS.toNanos(10), "The handover has timed out");
        }

        private void restart(int node) {
            script.node(node).restart();
            script.await("the node is back", () -> !script.node(node).isStopping() && script.isServing(node));
            script.awaitAllInSync();
        }

        private void mix() {
            var clients = List.of(
                    new Reassigner(cluster, "topic", 3),
                    new Reassigner(cluster, "topic", 3),
                    new Elector(cluster, "topic", 3));
            clients.forEach(client -> client.stepWithin(MAX_DELAY_MS));
            script.pass(events.between(0, 2 * MAX_DELAY_MS));
            restart(shuffledNodes().get(0));
            restart(script.leader());
            script.await("all changes are made", () -> clients.stream().allMatch(SimulatedClient::isDone));
        }
    }
}
