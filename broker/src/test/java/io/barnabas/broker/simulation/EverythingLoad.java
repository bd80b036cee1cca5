package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The topics and applications of one run of {@link EverythingSimulation}, and their audit at its end. */
final class EverythingLoad {
    static final String EVENTS = "events";
    private static final String KEYS = "keys";
    private static final String RECREATED = "recreated";
    private static final long COMPACTION_MS = 700;

    private final SimulatedCluster cluster;
    private final EventQueue events;
    private final Recipe recipe;
    private final Consumer<SimulatedClient> begin;
    private final long lockMs;
    private final List<Target> targets = new ArrayList<>();
    private final List<WatchedTopic> watched = new ArrayList<>();
    private final List<Reader> readers = new ArrayList<>();
    private final List<String> transactionalIds = new ArrayList<>();
    private final TransactionHistory transactions = new TransactionHistory();
    private Optional<SharedTopic> shared = Optional.empty();
    private Optional<KeyedProducer> keys = Optional.empty();
    private Optional<Target> recreated = Optional.empty();
    private int clients;

    private interface MemberFactory {
        GroupMember create(SimulatedCluster cluster, String name, GroupHistory group, String topic, int commits);
    }

    EverythingLoad(SimulatedCluster cluster, Recipe recipe, Consumer<SimulatedClient> begin) {
        this.cluster = cluster;
        this.events = cluster.events();
        this.recipe = recipe;
        this.begin = begin;
        this.lockMs = events.between(1_000, 6_000);
        cluster.destroyed()
                .listen(
                        id -> !Set.of(KEYS, RECREATED)
                                .contains(id.topicPartition().topic()),
                        offset -> transactions.recordsLost());
    }

    void createTopics() {
        var group = new ShareGroupCreator(
                cluster, SharedTopic.groupOf(EVENTS), lockMs, () -> create(EVENTS, count(1, 2), Map.of(), () -> {}));
        if (hasDeadLetters()) {
            Runnable configure = () -> begin.accept(group.withLettersTo(DeadLetterTopic.NAME));
            begin.accept(
                    new TopicCreator(cluster, DeadLetterTopic.NAME, 1, 2, configure).with(DeadLetterTopic.CONFIGS));
        } else {
            begin.accept(group);
        }
        if (recipe.has(Ingredient.COMPACTION)) {
            create(
                    KEYS,
                    1,
                    Map.of(
                            "cleanup.policy",
                            "compact",
                            "internal.segment.bytes",
                            "300",
                            "min.cleanable.dirty.ratio",
                            "0.01",
                            "delete.retention.ms",
                            "300"),
                    () -> {});
        }
    }

    private boolean hasDeadLetters() {
        return recipe.has(Ingredient.SHARE_GROUPS) && !recipe.has(Ingredient.OLD_FEATURE_LEVELS);
    }

    private void create(String topic, int partitions, Map<String, String> own, Runnable whenCreated) {
        var configs = new HashMap<>(own);
        configs.putIfAbsent("internal.segment.bytes", Integer.toString(count(300, 3_000)));
        if (recipe.has(Ingredient.TIERING) && events.chance(0.8)) {
            configs.put("remote.storage.enable", "true");
            if (events.chance(0.7)) {
                configs.put("local.retention.bytes", Integer.toString(count(1, 600)));
            }
        }
        begin.accept(
                new TopicCreator(cluster, topic, partitions, events.chance(0.8) ? 3 : 2, whenCreated).with(configs));
    }

    /** Precondition: the topics exist. */
    void start() {
        for (int partition = 0; partition < cluster.partitionCount(EVENTS); partition++) {
            use(watch(EVENTS, partition));
        }
        recipe.plan(Ingredient.TRANSACTIONS, 3, this::transact);
        join(Ingredient.CLASSIC_GROUPS, ClassicMember::new);
        join(Ingredient.CONSUMER_GROUPS, ConsumerMember::new);
        join(Ingredient.STREAMS_GROUPS, StreamsMember::new);
        if (recipe.has(Ingredient.SHARE_GROUPS)) {
            share();
        }
        if (recipe.has(Ingredient.COMPACTION)) {
            keys = Optional.of(new KeyedProducer(cluster, watch(KEYS, 0), recipe::isOver));
            keys.ifPresent(begin);
        }
        if (recipe.has(Ingredient.COMPACTION) || recipe.has(Ingredient.BACKUPS) || recipe.has(Ingredient.SCHEMAS)) {
            compact();
        }
        if (recipe.has(Ingredient.RECREATED_TOPICS)) {
            recreate(count(1, 3));
        }
    }

    private Target watch(String topic, int partition) {
        var target = cluster.target(topic, partition);
        if (recipe.has(Ingredient.TIERING)) {
            watched.add(new WatchedTopic(cluster, target, topic.equals(KEYS)));
        }
        return target;
    }

    private void use(Target target) {
        targets.add(target);
        // Short bursts are cheap, and leave some faults an idle partition.
        for (long atMs = 0; atMs < Recipe.BUSY_MS; atMs += events.between(2_000, 9_000)) {
            recipe.later(
                    atMs,
                    () -> begin.accept(new IdempotentProducer(cluster, name("idempotent"), target, count(5, 40))));
        }
        begin.accept(new PlainProducer(cluster, name("plain"), target, count(-1, 1), count(1, 100)));
        var reader = new Reader(
                cluster, name("reader"), target, false, recipe.has(Ingredient.TRANSACTIONS) ? transactions : null);
        readers.add(reader);
        reader.stepWithin(100);
        // The audit of transactions needs all their records.
        if (!recipe.has(Ingredient.TRANSACTIONS) && events.chance(0.3)) {
            begin.accept(new RecordDeleter(cluster, target, count(1, 6)));
        }
    }

    private void transact() {
        var id = name("transactional");
        transactionalIds.add(id);
        begin.accept(new TransactionalProducer(cluster, id, transactions, targets, count(2, 10)));
        recipe.arose(Ingredient.TRANSACTIONS);
    }

    private void join(Ingredient kind, MemberFactory members) {
        var group = new GroupHistory(cluster, kind.name());
        recipe.plan(kind, 3, () -> {
            begin.accept(members.create(cluster, name("member"), group, EVENTS, count(3, 25)));
            recipe.arose(kind);
        });
    }

    private void share() {
        var topic = new SharedTopic(cluster, targets, lockMs);
        shared = Optional.of(topic);
        long steadyFromNs = events.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Recipe.BUSY_MS);
        ShareMember.start(cluster, name("sharer"), topic, steadyFromNs);
        ShareMember.start(cluster, name("sharer"), topic, steadyFromNs);
        recipe.arose(Ingredient.SHARE_GROUPS);
    }

    private void compact() {
        cluster.compact();
        keys.ifPresent(KeyedProducer::check);
        events.afterMs(COMPACTION_MS, this::compact);
    }

    /** The audit of the last topic of this name fails for any record of an earlier one. */
    private void recreate(int times) {
        create(RECREATED, 1, Map.of(), () -> {
            var target = cluster.target(RECREATED, 0);
            recreated.ifPresent(earlier -> recipe.arose(Ingredient.RECREATED_TOPICS));
            recreated = Optional.of(target);
            var producer = new PlainProducer(cluster, name("passing"), target, -1, count(5, 60));
            begin.accept(producer);
            if (times > 0) {
                begin.accept(new TopicDeleter(cluster, RECREATED, producer::isDone, () -> recreate(times - 1)));
            }
        });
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
        readers.forEach(Reader::stop);
        Stream.concat(targets.stream(), recreated.stream())
                .forEach(target -> begin.accept(new Reader(cluster, "audit of " + target.history(), target, true)));
        if (auditsTransactions()) {
            targets.forEach(
                    target -> begin.accept(new Reader(cluster, name("committed audit"), target, true, transactions)));
            transactionalIds.forEach(
                    id -> begin.accept(new TransactionalOffsetAudit(cluster, transactions, id, EVENTS)));
        }
        shared.ifPresent(topic -> begin.accept(new ShareLagAudit(cluster, topic)));
    }

    /** Precondition: the clients of the audit are done. */
    void endAudit() {
        shared.ifPresent(SharedTopic::complete);
        if (hasDeadLetters()) {
            shared.orElseThrow().checkLetters(new DeadLetterTopic(cluster));
        }
        if (auditsTransactions()) {
            transactions.check();
        }
        keys.ifPresent(KeyedProducer::check);
        keys.filter(KeyedProducer::hasSeenCompaction).ifPresent(producer -> recipe.arose(Ingredient.COMPACTION));
        if (watched.stream().anyMatch(topic -> topic.uploaded().highestEnd() > 0)) {
            recipe.arose(Ingredient.TIERING);
        }
    }

    private boolean auditsTransactions() {
        return !transactionalIds.isEmpty() && !transactions.mayHaveLost();
    }

    private String name(String kind) {
        return kind + ++clients;
    }

    private int count(int from, int to) {
        return (int) events.between(from, to);
    }
}
