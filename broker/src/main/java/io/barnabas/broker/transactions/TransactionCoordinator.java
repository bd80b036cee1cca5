package io.barnabas.broker.transactions;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.CoordinatorRecordLimit;
import io.barnabas.broker.coordinator.Effect;
import io.barnabas.broker.coordinator.Moment;
import io.barnabas.broker.coordinator.transaction.MarkersDue;
import io.barnabas.broker.coordinator.transaction.PartitionLists;
import io.barnabas.broker.coordinator.transaction.TimedOut;
import io.barnabas.broker.coordinator.transaction.TransactionAccounts;
import io.barnabas.broker.coordinator.transaction.TransactionConfig;
import io.barnabas.broker.coordinator.transaction.TransactionRecords;
import io.barnabas.broker.coordinator.transaction.TransactionShard;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.shard.CoordinatorPools;
import io.barnabas.broker.shard.Loads;
import io.barnabas.broker.shard.ShardHost;
import io.barnabas.broker.time.Timer;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import io.barnabas.protocol.message.AddPartitionsToTxnResponse;
import io.barnabas.protocol.wire.Message;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.runtime.StateBudget;
import io.barnabas.storage.runtime.StatePool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This broker's part of the transaction coordinator. It knows to which partition of {@code __transaction_state} a
 * transactional id belongs, runs the shards of the partitions that this broker leads, and writes their transaction
 * markers. Any thread.
 */
public final class TransactionCoordinator {
    public static final String TOPIC = "__transaction_state";

    private static final Logger LOG = LoggerFactory.getLogger(TransactionCoordinator.class);
    private static final String TRANSACTION_VERSION = "transaction.version";

    /**
     * How long a request may wait until its records are committed. Kafka's clients wait as long for a response by default.
     */
    private static final long COMMIT_MS = 30_000;

    private final int configuredPartitions;
    private final Cluster cluster;
    private final Supplier<MetadataImage> metadata;
    private final Partitions partitions;
    private final MarkerWriter markers;
    private final StatePool ids;
    private final StatePool transactions;
    private final ShardHost<TransactionShard> host;
    /** For each open shard, the transactional ids with a marker for a partition that has no leader. */
    private final Map<Integer, Set<String>> leaderless = new ConcurrentHashMap<>();

    private TransactionCoordinator(
            BrokerConfig config,
            Cluster cluster,
            Supplier<MetadataImage> metadata,
            Partitions partitions,
            MarkerWriter markers,
            LongSupplier producerIds,
            StateBudget budget,
            Executor readers,
            Timer timer,
            Clock clock) {
        this.configuredPartitions = config.intValue("transaction.state.log.num.partitions");
        this.cluster = cluster;
        this.metadata = metadata;
        this.partitions = partitions;
        this.markers = markers;
        var shardConfig = new TransactionConfig(
                config.intValue("transaction.abort.timed.out.transaction.cleanup.interval.ms"),
                config.intValue("transactional.id.expiration.ms"),
                config.intValue("transaction.remove.expired.transaction.cleanup.interval.ms"),
                new CoordinatorRecordLimit(config, cluster, TOPIC));
        var pools = new CoordinatorPools(TOPIC, cluster, partitions, budget, clock);
        this.ids = pools.create(
                HeapShare.TRANSACTIONAL_IDS,
                "transactional ids",
                "Reuse ids, lower transactional.id.expiration.ms, or raise the heap of the brokers.");
        this.transactions = pools.create(
                HeapShare.OPEN_TRANSACTIONS,
                "partitions in open transactions",
                "End transactions sooner, or raise the heap of the brokers.");
        this.host = new ShardHost<>(
                TOPIC,
                memory -> new TransactionShard(
                        shardConfig,
                        () -> metadata.get().features().level(TRANSACTION_VERSION),
                        producerIds,
                        () -> metadata.get().firstProducerId(),
                        new TransactionAccounts(memory.roomIn(ids), memory.roomIn(transactions))),
                TransactionRecords::read,
                partitions,
                readers,
                timer,
                () -> new Moment(clock.nowMs(), clock.steadyMs(), clock.expiryMs()),
                COMMIT_MS,
                new MarkerOrders());
    }

    /**
     * Starts the coordinator. Precondition: no partition is online yet, because a shard starts when this broker becomes
     * the leader of its partition.
     *
     * @param metadata the newest committed metadata
     * @param producerIds takes a new producer id; −1 if there is none at the moment
     * @param readers runs the reads that rebuild a shard
     */
    public static TransactionCoordinator start(
            BrokerConfig config,
            Cluster cluster,
            Supplier<MetadataImage> metadata,
            Partitions partitions,
            MarkerWriter markers,
            LongSupplier producerIds,
            StateBudget budget,
            Executor readers,
            Timer timer,
            Clock clock) {
        var coordinator = new TransactionCoordinator(
                config, cluster, metadata, partitions, markers, producerIds, budget, readers, timer, clock);
        partitions.listen(coordinator.host);
        return coordinator;
    }

    /** The partition to which a transactional id belongs, even if the topic does not exist yet. */
    public int partitionOf(String transactionalId) {
        return cluster.partitionOf(TOPIC, transactionalId, configuredPartitions);
    }

    public int transactionsAwaitingLeaders() {
        return leaderless.values().stream().mapToInt(Set::size).sum();
    }

    /** {@link ShardHost#askToWrite} for the shard of a transactional id. */
    public <R extends Message> CompletableFuture<R> ask(
            String transactionalId, ShardHost.Event<TransactionShard> event, Function<ErrorCode, R> failure) {
        return host.askToWrite(partitionOf(transactionalId), event, failure);
    }

    private Partition partition(int number) {
        return partitions.find(new TopicPartition(TOPIC, number));
    }

    /** {@link ShardHost#read} for the shard of a transactional id. */
    public <R> CompletableFuture<R> read(
            String transactionalId, Function<TransactionShard, R> query, Function<ErrorCode, R> failure) {
        return host.read(partitionOf(transactionalId), query, failure);
    }

    /** {@link ShardHost#read}. */
    public <R> CompletableFuture<R> read(
            int shard, Function<TransactionShard, R> query, Function<ErrorCode, R> failure) {
        return host.read(shard, query, failure);
    }

    /** {@link ShardHost#readAll}. */
    public <R> List<CompletableFuture<R>> readAll(Function<TransactionShard, R> query, Function<ErrorCode, R> failure) {
        return host.readAll(query, failure);
    }

    /** The memory of all transactional ids of this broker. */
    public List<StatePool> pools() {
        return List.of(ids, transactions);
    }

    /** How long loading partitions took. */
    Loads loads() {
        return host.loads();
    }

    /**
     * Adds partitions to a transaction, or verifies them.
     *
     * @param raisesEpoch whether the producer uses transaction version 2
     * @param mayWait whether to wait for a moment while the last transaction of the producer ends
     * @return the response in the form of version 4, with one transaction
     */
    public CompletableFuture<AddPartitionsToTxnResponse> addPartitions(
            AddPartitionsToTxnTransaction request, boolean raisesEpoch, boolean mayWait) {
        if (!request.verifyOnly() && namesMirroredTopic(request)) {
            return CompletableFuture.completedFuture(PartitionLists.response(
                    request,
                    partition -> isMirrored(partition.topic())
                            ? ErrorCode.POLICY_VIOLATION
                            : ErrorCode.OPERATION_NOT_ATTEMPTED));
        }
        return ask(
                request.transactionalId(),
                (shard, now, pending) -> shard.addPartitions(now, request, raisesEpoch, mayWait, pending),
                error -> TransactionShard.added(request, error));
    }

    private boolean namesMirroredTopic(AddPartitionsToTxnTransaction request) {
        for (var topic : request.topics()) {
            if (isMirrored(topic.name())) {
                return true;
            }
        }
        return false;
    }

    /** Whether a topic is a copy from another cluster, which takes no markers. It never joins a transaction. */
    private boolean isMirrored(String topic) {
        var copy = metadata.get().mirror().topic(topic);
        return copy != null && copy.isMirrored();
    }

    /** Writes the markers that the shards request, and reports the results to the shards. */
    private final class MarkerOrders implements ShardHost.Listener<TransactionShard> {
        @Override
        public void onEffect(int number, Effect effect, Moment decided) {
            if (effect instanceof TimedOut timedOut) {
                LOG.info(
                        "Aborting the transaction of transactional id {} (producer id {}, partitions: {}), because it was"
                                + " open for longer than the producer's transaction.timeout.ms={}",
                        timedOut.transactionalId(),
                        timedOut.producerId(),
                        timedOut.partitions(),
                        timedOut.timeoutMs());
            } else {
                write(number, (MarkersDue) effect);
            }
        }

        /**
         * Writes the markers, unless the shard could not record afterwards that they are written. It would then be loaded
         * again, and would request the same markers again and again.
         *
         * <p>Only the shard decides when to try again. A second attempt of this class could be late and end the
         * producer's next transaction, which may have the same epoch.
         */
        private void write(int number, MarkersDue due) {
            var partition = partition(number);
            if (!partition.takesCoordinatorRecords()) {
                report(number, due, List.of());
                return;
            }
            var marker = new TransactionMarker(
                    due.producerId(),
                    due.producerEpoch(),
                    due.commit(),
                    partition.leadership().epoch(),
                    due.transactionVersion());
            var waiting = leaderless.get(number);
            markers.write(marker, due.partitions()).thenAccept(results -> {
                if (waiting != null && results.containsValue(ErrorCode.LEADER_NOT_AVAILABLE)) {
                    waiting.add(due.transactionalId());
                } else if (waiting != null) {
                    waiting.remove(due.transactionalId());
                }
                var written = written(due, results);
                report(number, due, partition.takesCoordinatorRecords() ? written : List.of());
            });
        }

        private void report(int number, MarkersDue due, List<TopicPartition> written) {
            host.tell(number, (shard, now, nobody) -> shard.markersWritten(now, due, written));
        }

        @Override
        public void onOpened(int partition, TransactionShard shard) {
            leaderless.put(partition, ConcurrentHashMap.newKeySet());
        }

        @Override
        public void onClosed(int partition, TransactionShard shard, Moment now) {
            leaderless.remove(partition);
        }
    }

    /** The partitions that need no marker any more. */
    private List<TopicPartition> written(MarkersDue due, Map<TopicPartition, ErrorCode> results) {
        var written = new ArrayList<TopicPartition>(results.size());
        var refused = new TreeMap<TopicPartition, ErrorCode>();
        results.forEach((partition, error) -> {
            if (error == ErrorCode.NONE || isOver(partition, error)) {
                written.add(partition);
            } else {
                refused.put(partition, error);
            }
        });
        if (due.shouldLog() && !refused.isEmpty()) {
            LOG.warn(
                    "The transaction of {} (producer id {}, epoch {}) was {}, but these partitions refuse its marker:"
                            + " {}. Consumers with read_committed wait there. The marker is sent again every"
                            + " second",
                    due.transactionalId(),
                    due.producerId(),
                    due.producerEpoch(),
                    due.commit() ? "committed" : "aborted",
                    refused);
        }
        return written;
    }

    /**
     * Whether an error means that this partition needs no marker any more. One reason is that the partition was
     * deleted. Then the committed metadata does not have it any more; a partition that is only unavailable still needs
     * its marker. The other reason is that the partition knows a higher producer epoch, because a producer gets one
     * only when its transaction has ended everywhere. A topic that is a copy from another cluster now has replaced the
     * one in the transaction. Its refusal alone does not show that: it may come from a leader that missed the cut-over.
     */
    private boolean isOver(TopicPartition partition, ErrorCode error) {
        return error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && !exists(partition)
                || error == ErrorCode.INVALID_PRODUCER_EPOCH
                || (error == ErrorCode.POLICY_VIOLATION && isMirrored(partition.topic()));
    }

    /**
     * Asks the newest metadata. {@link #cluster} follows only when all partitions of this broker have caught up, and a
     * shard may be ready before that. It would take new partitions for deleted ones.
     */
    private boolean exists(TopicPartition partition) {
        var topic = metadata.get().topics().byName(partition.topic());
        return topic != null && topic.partition(partition.partition()) != null;
    }
}
