package io.barnabas.broker.simulation.everything;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

import io.barnabas.broker.simulation.clients.Clients;
import io.barnabas.broker.simulation.clients.IdempotentProducer;
import io.barnabas.broker.simulation.clients.OffsetProbe;
import io.barnabas.broker.simulation.clients.PlainProducer;
import io.barnabas.broker.simulation.clients.Reader;
import io.barnabas.broker.simulation.clients.ReplicaAudit;
import io.barnabas.broker.simulation.clients.SimulatedClient;
import io.barnabas.broker.simulation.clients.TailingConsumer;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;

/** The producers and consumers of one partition in a run of {@link EverythingSimulation}. */
final class PartitionLoad {
    private final SimulatedCluster cluster;
    private final EventQueue events;
    private final Recipe recipe;
    private final Clients clients;
    private final Target target;
    private final List<SimulatedClient> producers = new ArrayList<>();
    private final TailingConsumer consumer;
    private BooleanSupplier isOver;
    private IdempotentProducer idempotent;

    PartitionLoad(SimulatedCluster cluster, Recipe recipe, Clients clients, Target target, boolean prefersRacks) {
        this.cluster = cluster;
        this.events = cluster.events();
        this.recipe = recipe;
        this.clients = clients;
        this.target = target;
        consumer = new TailingConsumer(
                cluster,
                clients.name("consumer"),
                target,
                events.chance(recipe.has(Ingredient.TRANSACTIONS) ? 0.8 : 0.2),
                prefersRacks && events.chance(0.8) ? EverythingSettings.rackOf((int) events.between(1, 3)) : "");
    }

    Target target() {
        return target;
    }

    void start(BooleanSupplier until) {
        isOver = until;
        consumer.stepWithin(100);
        // A producer that is idle for long meets the expiry of its state, and leaves some faults an idle partition.
        boolean isCompacted = target.history().log().orElseThrow().rules().isCompacted();
        long maxPauseMs = events.oneOf(isCompacted ? List.of(400, 800) : List.of(500, 1_000, 2_000, 8_000));
        idempotent = new IdempotentProducer(
                cluster, clients.name("idempotent"), target, Integer.MAX_VALUE, maxPauseMs, isOver);
        produce(idempotent);
        produce(new PlainProducer(
                cluster, clients.name("plain"), target, drawAcks(), Integer.MAX_VALUE, 2 * maxPauseMs, isOver));
        cluster.destroyed().onChange((image, id, was, now) -> {
            if (id.equals(target.id()) && now.leader() != was.leader() && now.leader() >= 0 && !isOver.getAsBoolean()) {
                meetNewLeader();
            }
        });
    }

    private int drawAcks() {
        return events.oneOf(List.of(-1, 0, 1, 1));
    }

    private void produce(SimulatedClient producer) {
        producers.add(producer);
        clients.begin(producer);
    }

    boolean areProducersDone() {
        producers.removeIf(SimulatedClient::isDone);
        return producers.isEmpty();
    }

    /** The old clients may wait at the old leader for long. */
    private void meetNewLeader() {
        if (events.chance(0.6)) {
            int count = (int) events.between(1, 5);
            var producer = events.chance(0.6)
                    ? new PlainProducer(cluster, clients.name("plain"), target, drawAcks(), count)
                    : new IdempotentProducer(cluster, clients.name("idempotent"), target, 2 * count);
            producer.hurry(10);
            produce(producer);
        }
        if (events.chance(0.5)) {
            var probe = new OffsetProbe(cluster, clients.name("probe"), target, 4);
            probe.hurry(8);
            clients.begin(probe);
        }
    }

    /** Makes some producers send a burst. */
    void hurry() {
        producers.removeIf(SimulatedClient::isDone);
        producers.stream()
                .filter(producer -> events.chance(0.5))
                .forEach(producer -> producer.hurry((int) events.between(1, 6)));
    }

    /** The topic will be deleted. */
    void stop() {
        consumer.stop();
    }

    /** Precondition: the cluster has healed, and no transaction is open. */
    void beginAudit() {
        if (!recipe.has(Ingredient.EXPIRY)) {
            idempotent.repeatLastBatches();
            clients.begin(idempotent);
        }
        consumer.catchUp();
        clients.begin(consumer);
        clients.begin(new Reader(cluster, "audit of " + target.history(), target, true));
        var probe = new OffsetProbe(cluster, clients.name("probe"), target, 12);
        probe.hurry(20);
        clients.begin(probe);
        var partition = cluster.newestImage().topics().byId(target.topicId()).partition(target.partition());
        partition.replicas().forEach(nodeId -> clients.begin(new ReplicaAudit(cluster, target, nodeId)));
    }

    /** Precondition: the clients of the audit are done. */
    void endAudit() {
        if (target.history().consumers().orElseThrow().hasSeenCompaction()) {
            recipe.arose(Ingredient.COMPACTION, target.id());
        }
        if (consumer.wasThrottled()) {
            recipe.arose(Ingredient.QUOTAS);
        }
        var partition = cluster.newestImage().topics().byId(target.topicId()).partition(target.partition());
        var leader = partition.leader() < 0
                ? null
                : cluster.machine(partition.leader())
                        .node()
                        .partition(target.id().topicPartition());
        if (leader != null && leader.log().view().logStartOffset() > 0) {
            recipe.arose(Ingredient.DELETIONS, target.id());
        }
    }
}
