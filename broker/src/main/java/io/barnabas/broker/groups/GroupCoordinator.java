package io.barnabas.broker.groups;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ConfigException;
import io.barnabas.broker.config.FastRebalance;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.CoordinatorRecordLimit;
import io.barnabas.broker.controlplane.NodeConfig;
import io.barnabas.broker.coordinator.Effect;
import io.barnabas.broker.coordinator.Moment;
import io.barnabas.broker.coordinator.StateOwners;
import io.barnabas.broker.coordinator.group.GroupShard;
import io.barnabas.broker.coordinator.group.MemberRequest;
import io.barnabas.broker.coordinator.group.assignor.Assignor;
import io.barnabas.broker.coordinator.group.assignor.Assignors;
import io.barnabas.broker.coordinator.group.records.LoggedRecords;
import io.barnabas.broker.coordinator.group.state.ConsumerGroupConfig;
import io.barnabas.broker.coordinator.group.state.GroupAccounts;
import io.barnabas.broker.coordinator.group.state.GroupConfig;
import io.barnabas.broker.coordinator.group.state.GroupProtocol;
import io.barnabas.broker.coordinator.group.state.Notice;
import io.barnabas.broker.coordinator.group.state.ShardParts;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.shard.CoordinatorPools;
import io.barnabas.broker.shard.ShardHost;
import io.barnabas.broker.shard.TransactionalProducer;
import io.barnabas.broker.time.Timer;
import io.barnabas.broker.transactions.TransactionMarker;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.protocol.wire.Message;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.runtime.StateBudget;
import io.barnabas.storage.runtime.StatePool;

/**
 * This broker's part of the group coordinator. It knows to which partition of {@code __consumer_offsets} a group
 * belongs, and runs the shards of the partitions that this broker leads. Any thread.
 */
public final class GroupCoordinator {
    public static final String TOPIC = "__consumer_offsets";

    private final GroupConfig config;
    private final ConsumerGroupConfig consumerConfig;
    private final GroupMetadata metadata;
    private final int configuredPartitions;
    private final Cluster cluster;
    private final ShardHost<GroupShard> host;
    private final GroupTotals totals;
    private final RebalanceLog rebalances;
    private final StatePool stored;
    private final StatePool members;
    private final Plugs plugs;

    private GroupCoordinator(
            GroupConfig config,
            ConsumerGroupConfig consumerConfig,
            GroupMetadata metadata,
            int configuredPartitions,
            Cluster cluster,
            ShardHost<GroupShard> host,
            GroupTotals totals,
            RebalanceLog rebalances,
            StatePool stored,
            StatePool members,
            Plugs plugs) {
        this.plugs = plugs;
        this.stored = stored;
        this.members = members;
        this.config = config;
        this.consumerConfig = consumerConfig;
        this.metadata = metadata;
        this.configuredPartitions = configuredPartitions;
        this.cluster = cluster;
        this.host = host;
        this.totals = totals;
        this.rebalances = rebalances;
    }

    /**
     * Starts the coordinator. Precondition: no partition is online yet, because a shard starts when this broker becomes
     * the leader of its partition.
     *
     * @param readers runs the reads that rebuild a shard
     * @param ids creates random ids, for new members
     */
    public static GroupCoordinator start(
            NodeConfig nodeConfig,
            Cluster cluster,
            Partitions partitions,
            StateBudget budget,
            Executor readers,
            Timer timer,
            Clock clock,
            Supplier<Uuid> ids) {
        var config = nodeConfig.at(MetadataImage.EMPTY);
        var groupConfig = configOf(config, cluster);
        var metadata = new GroupMetadata(nodeConfig);
        var consumerConfig = consumerConfigOf(config, metadata);
        var totals = new GroupTotals();
        var rebalances = new RebalanceLog();
        int configuredPartitions = config.intValue("offsets.topic.num.partitions");
        var plugs = new Plugs(new CopyOnWriteArrayList<>(), new ConcurrentHashMap<>());
        var observer =
                new Observer(totals, rebalances, plugs, groupId -> partitionOf(groupId, cluster, configuredPartitions));
        var pools = new CoordinatorPools(TOPIC, cluster, partitions, budget, clock);
        var stored = pools.create(
                HeapShare.GROUPS,
                "groups and offsets",
                "Delete groups or offsets, commit shorter metadata, or raise the heap of the brokers.");
        var members = pools.create(
                HeapShare.GROUP_MEMBERS,
                "group members and transactional offsets",
                "Stop consumers, subscribe to fewer topics, or raise the heap of the brokers.");
        var host = new ShardHost<>(
                TOPIC,
                memory -> new GroupShard(
                        groupConfig,
                        consumerConfig,
                        metadata::topics,
                        () -> memberId(ids.get()),
                        plugs.protocols(),
                        new GroupAccounts(memory.roomIn(stored), memory.roomIn(members))),
                LoggedRecords::read,
                partitions,
                readers,
                timer,
                () -> new Moment(clock.nowMs(), clock.steadyMs(), clock.expiryMs()),
                config.intValue("offsets.commit.timeout.ms"),
                observer);
        partitions.listen(host);
        return new GroupCoordinator(
                groupConfig,
                consumerConfig,
                metadata,
                configuredPartitions,
                cluster,
                host,
                totals,
                rebalances,
                stored,
                members,
                plugs);
    }

    /** The further kinds of groups, and the listeners to their effects. */
    private record Plugs(
            List<Function<ShardParts, GroupProtocol>> protocols, Map<Class<?>, Consumer<Effect>> listeners) {}

    /** Adds a kind of group to each shard. Precondition: no partition is online yet. */
    public void addProtocol(Function<ShardParts, GroupProtocol> factory) {
        plugs.protocols().add(factory);
    }

    /**
     * Sets the listener to one class of effects. It is called by the shard's worker when the decision is committed, and
     * must not block. Precondition: no partition is online yet.
     */
    public <E extends Effect> void onEffect(Class<E> kind, Consumer<E> listener) {
        plugs.listeners().put(kind, effect -> listener.accept(kind.cast(effect)));
    }

    /** Member ids look like Java's UUIDs, as in Kafka. */
    private static String memberId(Uuid id) {
        return new UUID(id.mostSignificantBits(), id.leastSignificantBits()).toString();
    }

    /** Keeps the counts and the history of rebalances, which outlive a shard. */
    private record Observer(GroupTotals totals, RebalanceLog rebalances, Plugs plugs, ToIntFunction<String> partitionOf)
            implements ShardHost.Listener<GroupShard> {
        @Override
        public void onEffect(int partition, Effect effect, Moment decided) {
            if (effect instanceof Notice notice) {
                rebalances.add(notice, decided);
            } else {
                plugs.listeners().get(effect.getClass()).accept(effect);
            }
        }

        @Override
        public void onOpened(int partition, GroupShard shard) {
            totals.add(shard.counts());
        }

        @Override
        public void onClosed(int partition, GroupShard shard, Moment now) {
            totals.retire(shard.counts());
            rebalances.interrupt(groupId -> partitionOf.applyAsInt(groupId) == partition, now);
        }
    }

    private static ConsumerGroupConfig consumerConfigOf(BrokerConfig config, GroupMetadata metadata) {
        Map<String, Assignor> assignors;
        try {
            assignors = Assignors.named(config.list("group.consumer.assignors"));
        } catch (IllegalArgumentException e) {
            throw new ConfigException(e.getMessage());
        }
        var policy =
                config.text("group.consumer.migration.policy").orElseThrow().toUpperCase(Locale.ROOT);
        return new ConsumerGroupConfig(
                config.intValue("group.consumer.max.size"),
                assignors,
                ConsumerGroupConfig.Migration.valueOf(policy),
                config.intValue("group.consumer.regex.refresh.interval.ms"),
                metadata::pace);
    }

    private static GroupConfig configOf(BrokerConfig config, Cluster cluster) {
        return new GroupConfig(
                config.intValue("group.min.session.timeout.ms"),
                config.intValue("group.max.session.timeout.ms"),
                FastRebalance.intValue(config, "group.initial.rebalance.delay.ms"),
                config.intValue("group.max.size"),
                config.intValue("offset.metadata.max.bytes"),
                TimeUnit.MINUTES.toMillis(config.intValue("offsets.retention.minutes")),
                config.longValue("offsets.retention.check.interval.ms"),
                config.booleanValue(FastRebalance.KEY),
                new CoordinatorRecordLimit(config, cluster, TOPIC));
    }

    public GroupConfig config() {
        return config;
    }

    public ConsumerGroupConfig consumerConfig() {
        return consumerConfig;
    }

    /**
     * Whether consumer groups are enabled, by {@code group.version} and {@code group.coordinator.rebalance.protocols}.
     */
    public boolean servesConsumerGroups() {
        return metadata.servesConsumerGroups();
    }

    /** The partition to which a group belongs, even if the topic does not exist yet. */
    public int partitionOf(String groupId) {
        return partitionOf(groupId, cluster, configuredPartitions);
    }

    private static int partitionOf(String groupId, Cluster cluster, int configuredPartitions) {
        return cluster.partitionOf(TOPIC, groupId, configuredPartitions);
    }

    /** {@link ShardHost#ask} for the shard of a group. */
    public <R extends Message> CompletableFuture<R> ask(
            String groupId, ShardHost.Event<GroupShard> event, Function<ErrorCode, R> failure) {
        return host.ask(partitionOf(groupId), event, failure);
    }

    /** Like {@link #ask}, for a request that shows that a member is alive, or that joins a group. */
    public <R extends Message> CompletableFuture<R> askAsMember(
            MemberRequest from, ShardHost.Event<GroupShard> event, Function<ErrorCode, R> failure) {
        tell(from.groupId(), (shard, now, none) -> shard.expect(now, from));
        return ask(
                from.groupId(),
                (shard, now, pending) -> shard.asMember(now, from, () -> event.decide(shard, now, pending)),
                failure);
    }

    /** {@link ShardHost#tell} for the shard of a group. */
    public void tell(String groupId, ShardHost.Event<GroupShard> event) {
        host.tell(partitionOf(groupId), event);
    }

    /** {@link ShardHost#askToWrite} for the shard of a group. */
    public <R extends Message> CompletableFuture<R> askToWrite(
            String groupId, ShardHost.Event<GroupShard> event, Function<ErrorCode, R> failure) {
        return host.askToWrite(partitionOf(groupId), event, failure);
    }

    /** {@link ShardHost#askToWrite} for one partition's shard. */
    public <R extends Message> CompletableFuture<R> askToWrite(
            int partition, ShardHost.Event<GroupShard> event, Function<ErrorCode, R> failure) {
        return host.askToWrite(partition, event, failure);
    }

    /** {@link ShardHost#ask} for one partition's shard. */
    public <R extends Message> CompletableFuture<R> ask(
            int partition, ShardHost.Event<GroupShard> event, Function<ErrorCode, R> failure) {
        return host.ask(partition, event, failure);
    }

    /** {@link ShardHost#askInTransaction} for the shard of a group. */
    public <R extends Message> CompletableFuture<R> askInTransaction(
            String groupId,
            TransactionalProducer producer,
            ShardHost.Event<GroupShard> event,
            Function<ErrorCode, R> failure) {
        return host.askInTransaction(partitionOf(groupId), producer, event, failure);
    }

    /**
     * Writes a transaction marker to a partition of {@code __consumer_offsets}, and applies the transaction's offsets or
     * drops them. The future completes when that is committed or refused. If the partition has no coordinator here, the
     * error is NOT_LEADER_OR_FOLLOWER.
     */
    public CompletableFuture<ErrorCode> endTransaction(int partition, TransactionMarker marker) {
        return host.endTransaction(partition, marker::toBatch, marker.commit(), marker.transactionVersion())
                .thenApply(error -> switch (error) {
                    case COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR ->
                        ErrorCode.NOT_LEADER_OR_FOLLOWER;
                    default -> error;
                });
    }

    /** {@link ShardHost#read} for the shard of a group. */
    public <R> CompletableFuture<R> read(
            String groupId, Function<GroupShard, R> query, Function<ErrorCode, R> failure) {
        return host.read(partitionOf(groupId), query, failure);
    }

    /** {@link ShardHost#readAll}. */
    public <R> List<CompletableFuture<R>> readAll(Function<GroupShard, R> query, Function<ErrorCode, R> failure) {
        return host.readAll(query, failure);
    }

    /** The counts of all groups of this broker. */
    public GroupTotals totals() {
        return totals;
    }

    /** The memory of all groups of this broker. */
    public List<StatePool> pools() {
        return List.of(stored, members);
    }

    /** Whether the members of a principal's existing groups may take so much more heap. */
    public boolean hasRoomForMembers(String principal, long bytes) {
        return members.admits(StateOwners.of(principal), bytes, false);
    }

    /** The last rebalances of this broker's groups. */
    public RebalanceLog rebalances() {
        return rebalances;
    }

    /** How many partitions' shards are being loaded. */
    public int loadingPartitions() {
        return host.loads().underWay();
    }

    /** How many partitions' shards are ready. */
    public int activePartitions() {
        return host.active();
    }

    /** How many partitions this broker leads but cannot read. */
    public int failedPartitions() {
        return host.failed();
    }

    /** The longest load of a partition in the last minute; NaN if there was none. */
    public double longestLoadMs() {
        return host.loads().longestMs();
    }

    /** The mean load of a partition in the last minute; NaN if there was none. */
    public double meanLoadMs() {
        return host.loads().meanMs();
    }

    /** Partitions whose groups this broker coordinates, in order. */
    public List<Integer> partitions() {
        return host.partitions();
    }

    /** {@link ShardHost#read} for one partition's shard. */
    public <R> CompletableFuture<R> read(int partition, Function<GroupShard, R> query, Function<ErrorCode, R> failure) {
        return host.read(partition, query, failure);
    }

    /**
     * Applies a change of the metadata: removes offsets of deleted topics, and tells consumer groups about changed
     * topics.
     */
    public void apply(MetadataChange change) {
        metadata.apply(change);
        for (var topic : change.deletedTopics()) {
            host.tellAll((shard, now, pending) -> shard.topicDeleted(now, topic.name(), topic.id()));
        }
    }
}
