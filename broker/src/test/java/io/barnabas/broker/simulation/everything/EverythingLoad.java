package io.barnabas.broker.simulation.everything;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.checkers.DeadLetterTopic;
import io.barnabas.broker.simulation.checkers.SharedTopic;
import io.barnabas.broker.simulation.checkers.TransactionHistory;
import io.barnabas.broker.simulation.checkers.WatchedTopic;
import io.barnabas.broker.simulation.clients.Clients;
import io.barnabas.broker.simulation.clients.HangingTransactions;
import io.barnabas.broker.simulation.clients.Reader;
import io.barnabas.broker.simulation.clients.RecordDeleter;
import io.barnabas.broker.simulation.clients.ShareGroupCreator;
import io.barnabas.broker.simulation.clients.ShareLagAudit;
import io.barnabas.broker.simulation.clients.ShareMember;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.clients.TopicCreator;
import io.barnabas.broker.simulation.clients.TopicDeleter;
import io.barnabas.broker.simulation.clients.TransactionalOffsetAudit;
import io.barnabas.broker.simulation.clients.TransactionalProducer;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedMachine;
import io.barnabas.broker.simulation.machines.SimulatedTime;

/** The topics and applications of one run of {@link EverythingSimulation}, and their audit at its end. */
final class EverythingLoad {
    static final String EVENTS = "events";

    private static final String RECREATED = "recreated";

    private final SimulatedCluster cluster;
    private final EventQueue events;
    private final Recipe recipe;
    private final EverythingSettings settings;
    private final Clients clients;
    private final long lockMs;
    private final List<DrawnTopic> topics = new ArrayList<>();
    private final List<PartitionLoad> partitions = new ArrayList<>();
    private final List<WatchedTopic> watched = new ArrayList<>();
    private final List<TransactionalProducer> transactional = new ArrayList<>();
    private final TransactionHistory transactions;
    private final GroupLoad groups;
    private Optional<SharedTopic> shared = Optional.empty();
    private Optional<PartitionLoad> recreated = Optional.empty();
    private long endMs;

    EverythingLoad(SimulatedCluster cluster, Recipe recipe, EverythingSettings settings, Clients clients) {
        this.cluster = cluster;
        this.events = cluster.events();
        this.recipe = recipe;
        this.settings = settings;
        this.clients = clients;
        this.lockMs = events.between(1_000, 6_000);
        this.transactions = new TransactionHistory(cluster);
        this.groups = new GroupLoad(cluster, recipe, clients);
    }

    void createTopics() {
        // A group needs partitions to move, and a transaction needs two to break.
        int count = GroupLoad.isIn(recipe) ? count(2, 3) : events.chance(0.25) ? 2 : 1;
        topics.add(DrawnTopic.draw(events, recipe, settings, EVENTS, count));
        if (count == 1 && (recipe.has(Ingredient.TRANSACTIONS) || events.chance(0.15))) {
            topics.add(DrawnTopic.draw(events, recipe, settings, "others", 1));
        }
        var group = new ShareGroupCreator(
                cluster,
                SharedTopic.groupOf(EVENTS),
                lockMs,
                () -> topics.forEach(topic -> clients.begin(topic.creator(cluster, () -> {}))));
        if (hasDeadLetters()) {
            Runnable configure = () -> clients.begin(group.withLettersTo(DeadLetterTopic.NAME));
            clients.begin(
                    new TopicCreator(cluster, DeadLetterTopic.NAME, 1, 2, configure).with(DeadLetterTopic.CONFIGS));
        } else {
            clients.begin(group);
        }
    }

    private boolean hasDeadLetters() {
        return recipe.has(Ingredient.SHARE_GROUPS) && !recipe.has(Ingredient.OLD_FEATURE_LEVELS);
    }

    /** Precondition: the topics exist. */
    void start() {
        endMs = events.nowMs() + recipe.busyMs();
        recipe.later(recipe.busyMs(), () -> {});
        topics.forEach(topic -> topic.targets(cluster).forEach(target -> use(topic, target)));
        var ofEvents = targets().stream()
                .filter(target -> target.topic().equals(EVENTS))
                .toList();
        groups.start(ofEvents);
        for (long atMs = 0;
                recipe.has(Ingredient.TRANSACTIONS) && atMs < recipe.busyMs();
                atMs += events.between(0, 9_000)) {
            recipe.later(atMs, this::transact);
        }
        if (recipe.has(Ingredient.SHARE_GROUPS)) {
            share(ofEvents);
        }
        cluster.machines()
                .forEach(machine -> compact(machine, events.oneOf(List.of(700, 700, 700, 700, 3_000, 15_000))));
        if (recipe.has(Ingredient.RECREATED_TOPICS)) {
            // A late request may create the topic again, so its configs stay the same.
            recreate(DrawnTopic.draw(events, recipe, settings, RECREATED, 1), count(1, 4));
        }
    }

    List<Target> targets() {
        return partitions.stream().map(PartitionLoad::target).toList();
    }

    private void use(DrawnTopic topic, Target target) {
        if (recipe.has(Ingredient.TIERING)) {
            watched.add(new WatchedTopic(cluster, target, topic.rules().isCompacted()));
        }
        var load = new PartitionLoad(cluster, recipe, clients, target, settings.prefersRacks);
        partitions.add(load);
        load.start(() -> events.nowMs() >= endMs);
        if (topic.takesDeleteRecords() && events.chance(0.7)) {
            recipe.plan(Ingredient.DELETIONS, 4, () -> clients.begin(new RecordDeleter(cluster, target, 1)));
        }
    }

    private void transact() {
        var producer = new TransactionalProducer(
                cluster, clients.name("transactional"), transactions, targets(), count(2, 10));
        transactional.add(producer);
        clients.begin(producer);
    }

    private void share(List<Target> targets) {
        var topic = new SharedTopic(cluster, targets, lockMs);
        shared = Optional.of(topic);
        long steadyFromNs = events.nanoTime() + TimeUnit.MILLISECONDS.toNanos(recipe.busyMs());
        ShareMember.start(cluster, clients.name("sharer"), topic, steadyFromNs);
        ShareMember.start(cluster, clients.name("sharer"), topic, steadyFromNs);
    }

    /** Each node compacts at a pace of its own, also the internal topics. */
    private void compact(SimulatedMachine machine, long maxPauseMs) {
        events.afterMs(events.between(maxPauseMs / 2, maxPauseMs), () -> {
            cluster.compact(List.of(machine));
            compact(machine, maxPauseMs);
        });
    }

    /** The consumers of a topic of this name fail for any record of an earlier one. */
    private void recreate(DrawnTopic topic, int times) {
        clients.begin(topic.creator(cluster, () -> {
            recreated.ifPresent(earlier -> recipe.arose(Ingredient.RECREATED_TOPICS));
            var load = new PartitionLoad(
                    cluster, recipe, clients, topic.targets(cluster).get(0), false);
            recreated = Optional.of(load);
            long untilMs = events.nowMs() + events.between(500, recipe.busyMs() / 4);
            load.start(() -> events.nowMs() >= untilMs);
            if (times > 0) {
                clients.begin(new TopicDeleter(cluster, RECREATED, load::areProducersDone, () -> {
                    load.stop();
                    recreate(topic, times - 1);
                }));
            }
        }));
    }

    /** Makes some clients work at full speed for a moment. */
    void hurry() {
        partitions.forEach(PartitionLoad::hurry);
        groups.hurry();
        transactional.stream().filter(producer -> events.chance(0.5)).forEach(producer -> producer.hurry(count(2, 12)));
    }

    /** Precondition: the clients are done. */
    void endTransactions() {
        if (!transactional.isEmpty()) {
            clients.begin(new HangingTransactions(cluster, transactions));
        }
    }

    /** Whether the store has all records of tiered topics that are not behind an open transaction. */
    boolean isUploaded() {
        return watched.stream()
                .filter(WatchedTopic::isTiered)
                .allMatch(topic ->
                        topic.leadsWith(view -> topic.uploaded().pointer().endOffset() >= view.lastStableOffset()));
    }

    /** Starts the clients that read everything. Precondition: the cluster has healed. */
    void beginAudit() {
        Stream.concat(partitions.stream(), recreated.stream()).forEach(PartitionLoad::beginAudit);
        if (!transactional.isEmpty()) {
            targets()
                    .forEach(target -> clients.begin(
                            new Reader(cluster, clients.name("committed audit"), target, true, transactions)));
            transactional.forEach(producer ->
                    clients.begin(new TransactionalOffsetAudit(cluster, transactions, producer.toString(), EVENTS)));
        }
        groups.beginAudit();
        shared.ifPresent(topic -> clients.begin(new ShareLagAudit(cluster, topic)));
    }

    /** Precondition: the clients of the audit are done. */
    void endAudit(SimulatedTime time) {
        groups.takeOverAll(time);
        shared.ifPresent(SharedTopic::complete);
        if (hasDeadLetters()) {
            shared.orElseThrow().checkLetters(new DeadLetterTopic(cluster));
        }
        transactions.check();
        groups.endAudit();
        partitions.forEach(PartitionLoad::endAudit);
        transactions.checkedPartitions().forEach(id -> recipe.arose(Ingredient.TRANSACTIONS, id));
        for (var target : targets()) {
            if (target.topic().equals(EVENTS)
                    && shared.filter(topic -> !topic.mayHaveLostStart(target.partition()))
                            .isPresent()) {
                recipe.arose(Ingredient.SHARE_GROUPS, target.id());
            }
        }
        watched.stream()
                .filter(topic -> topic.uploaded().highestEnd() > 0)
                .forEach(
                        topic -> recipe.arose(Ingredient.TIERING, topic.target().id()));
    }

    /** Precondition: the audit has ended, because all that has a time limit expires. */
    void expireState(SimulatedTime time) {
        partitions.forEach(PartitionLoad::stop);
        groups.expireOffsets(time);
    }

    private int count(int from, int to) {
        return (int) events.between(from, to);
    }
}
