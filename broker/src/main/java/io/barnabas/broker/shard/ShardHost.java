package io.barnabas.broker.shard;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

import io.barnabas.broker.coordinator.Decision;
import io.barnabas.broker.coordinator.DecisionBuilder;
import io.barnabas.broker.coordinator.Effect;
import io.barnabas.broker.coordinator.Moment;
import io.barnabas.broker.coordinator.Pending;
import io.barnabas.broker.coordinator.Shard;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.PartitionListener;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.partition.Worker;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.protocol.wire.Message;

/**
 * Runs the shards of one coordinator on this broker: one for each partition of its internal topic that this broker
 * leads. Any thread may call it; everything about a shard happens on the worker of its partition.
 *
 * <p>A request for a partition that this broker does not lead fails with NOT_COORDINATOR. While the shard is being
 * loaded, requests fail with COORDINATOR_LOAD_IN_PROGRESS. If a shard's records cannot be committed, the host drops the
 * shard, fails all requests that wait for it, and rebuilds it from the log.
 *
 * @param <S> the type of the shards
 */
public final class ShardHost<S extends Shard> implements PartitionListener {
    /** A chunk has 1 MiB. */
    private static final int MAX_LOADING_CHUNKS = (int) Math.max(2, HeapShare.LOADING_CHUNKS.bytes() >> 20);

    private static final long MAX_LOADING_BYTES = HeapShare.LOADING_SHARDS.bytes();

    private final String topic;
    private final Function<ShardMemory, S> shards;
    private final RecordReader records;
    private final Partitions partitions;
    private final LoadTurns turns;
    private final Timer timer;
    private final Supplier<Moment> clock;
    private final long commitMs;
    private final Loads loads;
    private final Listener<S> listener;
    /** Partitions that this broker leads but cannot read. */
    private final Set<Integer> failed = ConcurrentHashMap.newKeySet();

    private final ConcurrentMap<Integer, HostedShard<S>> hostedShards = new ConcurrentHashMap<>();

    /**
     * @param topic the internal topic
     * @param shards creates an empty shard
     * @param records decodes the topic's records
     * @param readers runs reads from the disk
     * @param commitMs how long a request may wait until records are committed. Then it fails with
     *     COORDINATOR_NOT_AVAILABLE, although the records may be committed later
     * @param listener called for each event, on the workers of the partitions
     */
    public ShardHost(
            String topic,
            Function<ShardMemory, S> shards,
            RecordReader records,
            Partitions partitions,
            Executor readers,
            Timer timer,
            Supplier<Moment> clock,
            long commitMs,
            Listener<S> listener) {
        this.topic = topic;
        this.shards = shards;
        this.records = records;
        this.partitions = partitions;
        this.turns = new LoadTurns(readers, MAX_LOADING_CHUNKS, MAX_LOADING_BYTES);
        this.timer = timer;
        this.clock = clock;
        this.commitMs = commitMs;
        this.loads = new Loads(topic, timer, clock);
        this.listener = listener;
    }

    /** Receives the events of the shards, on the worker of the partition. */
    public interface Listener<S> {
        /**
         * Called for each effect of a decision, when the decision's records are committed.
         *
         * @param decided when the shard made the decision
         */
        void onEffect(int partition, Effect effect, Moment decided);

        /** Called when a shard was created for a partition, before its log is read. */
        void onOpened(int partition, S shard);

        /**
         * Called when the shard is no longer used, because this broker no longer leads the partition or the shard has
         * failed.
         */
        void onClosed(int partition, S shard, Moment now);
    }

    /** The number of shards that are being loaded, and the duration of recent loads. */
    public Loads loads() {
        return loads;
    }

    /** How many shards are ready. Any thread. */
    public int active() {
        int count = 0;
        for (var hosted : hostedShards.values()) {
            count += hosted.isReady() ? 1 : 0;
        }
        return count;
    }

    /** How many partitions this broker leads but cannot read. Any thread. */
    public int failed() {
        return failed.size();
    }

    /** Partitions with a shard on this broker. A copy; any thread. */
    public List<Integer> partitions() {
        return List.copyOf(new TreeSet<>(hostedShards.keySet()));
    }

    /** An event for a shard, for example a request. */
    @FunctionalInterface
    public interface Event<S> {
        Decision decide(S shard, Moment now, Pending pending);
    }

    /**
     * Passes an event to a shard. The future completes on the partition's worker. Its value is the shard's response,
     * once all records decided so far are committed, or the result of {@code failure} if there was an error.
     */
    public <R extends Message> CompletableFuture<R> ask(int partition, Event<S> event, Function<ErrorCode, R> failure) {
        var ticket = new Ticket<R>(failure);
        withShard(partition, ticket, hosted -> hosted.handle(event, ticket));
        return ticket.answer();
    }

    /**
     * Like {@link #ask}, for an event that needs a record. Fails with COORDINATOR_NOT_AVAILABLE while no record can be
     * committed, because the shard could not write it and would then have to be loaded again, with all that waits for
     * it.
     */
    public <R extends Message> CompletableFuture<R> askToWrite(
            int partition, Event<S> event, Function<ErrorCode, R> failure) {
        var ticket = new Ticket<R>(failure);
        withShard(partition, ticket, hosted -> {
            if (hosted.partition().takesCoordinatorRecords()) {
                hosted.handle(event, ticket);
            } else {
                ticket.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
            }
        });
        return ticket.answer();
    }

    /** Like {@link #askToWrite}, for an event that returns its answer, which need not be a message. */
    public <R> CompletableFuture<R> change(
            int partition, BiFunction<S, DecisionBuilder, R> change, Function<ErrorCode, R> failure) {
        var ticket = new Ticket<R>(failure);
        withShard(partition, ticket, hosted -> {
            if (hosted.partition().takesCoordinatorRecords()) {
                hosted.change(change, ticket);
            } else {
                ticket.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
            }
        });
        return ticket.answer();
    }

    /**
     * Like {@link #ask}, for an event in a producer's transaction. The shard decides the records without applying them.
     * The host applies them when the partition has accepted the producer; otherwise only this request fails, and the
     * shard stays as it was.
     */
    public <R extends Message> CompletableFuture<R> askInTransaction(
            int partition, TransactionalProducer producer, Event<S> event, Function<ErrorCode, R> failure) {
        var ticket = new Ticket<R>(failure);
        withShard(partition, ticket, hosted -> hosted.handleInTransaction(producer, event, ticket));
        return ticket.answer();
    }

    /**
     * Ends a producer's transaction in a partition and its shard. The future completes when the marker is committed or
     * refused.
     *
     * @param marker creates the control batch for a time in epoch milliseconds
     * @param transactionVersion the {@code transaction.version} under which the marker is written, 0 to 2
     */
    public CompletableFuture<ErrorCode> endTransaction(
            int partition, LongFunction<ByteBuffer> marker, boolean committed, short transactionVersion) {
        var ticket = new Ticket<ErrorCode>(Function.identity());
        withShard(partition, ticket, hosted -> hosted.endTransaction(marker, committed, transactionVersion, ticket));
        return ticket.answer();
    }

    /**
     * Reads the state of a shard. The future completes like that of {@link #ask}, so that a caller never sees
     * uncommitted state.
     */
    public <R> CompletableFuture<R> read(int partition, Function<S, R> query, Function<ErrorCode, R> failure) {
        var ticket = new Ticket<R>(failure);
        withShard(partition, ticket, hosted -> hosted.read(query, ticket));
        return ticket.answer();
    }

    /** {@link #read} for every shard on this broker. */
    public <R> List<CompletableFuture<R>> readAll(Function<S, R> query, Function<ErrorCode, R> failure) {
        var answers = new ArrayList<CompletableFuture<R>>();
        for (int partition : hostedShards.keySet()) {
            answers.add(read(partition, query, failure));
        }
        return answers;
    }

    /** Passes an event without a response to the shard of a partition, if this broker has the shard and it is ready. */
    public void tell(int partition, Event<S> event) {
        ownerOf(partition).execute(() -> {
            var hosted = hostedShards.get(partition);
            if (hosted != null && hosted.isReady()) {
                hosted.tell(event);
            }
        });
    }

    /** Passes an event without a response to every shard on this broker that is ready. */
    public void tellAll(Event<S> event) {
        for (int partition : hostedShards.keySet()) {
            tell(partition, event);
        }
    }

    private void withShard(int partition, Ticket<?> ticket, Consumer<HostedShard<S>> action) {
        ownerOf(partition).execute(() -> {
            var hosted = hostedShards.get(partition);
            if (hosted == null) {
                ticket.fail(ErrorCode.NOT_COORDINATOR);
            } else if (!hosted.isReady()) {
                ticket.fail(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
            } else {
                action.accept(hosted);
            }
        });
    }

    private Worker ownerOf(int partition) {
        return partitions.ownerOf(new TopicPartition(topic, partition));
    }

    @Override
    public void onLeading(Partition partition) {
        if (partition.name().topic().equals(topic)) {
            open(partition, true);
        }
    }

    /** @param logsReady whether to log that the shard has become ready */
    private void open(Partition partition, boolean logsReady) {
        int number = partition.name().partition();
        var hosted = new HostedShard<>(
                partition,
                shards,
                records,
                timer,
                clock,
                commitMs,
                loads,
                logsReady,
                (effect, decided) -> listener.onEffect(number, effect, decided),
                this::lost);
        failed.remove(number);
        listener.onOpened(number, hosted.shard());
        hostedShards.put(number, hosted);
        hosted.load(turns);
    }

    /** A shard that is still being loaded starts again, because its log is read for one epoch. */
    @Override
    public void onNewEpoch(Partition partition) {
        if (partition.name().topic().equals(topic)) {
            var hosted = hostedShards.get(partition.name().partition());
            if (hosted == null || !hosted.isReady() || !hosted.shard().outlivesEpoch()) {
                onResigned(partition);
                onLeading(partition);
            }
        }
    }

    @Override
    public void onRepaired(Partition partition) {
        if (partition.name().topic().equals(topic)
                && failed.contains(partition.name().partition())) {
            onLeading(partition);
        }
    }

    @Override
    public void onResigned(Partition partition) {
        if (partition.name().topic().equals(topic)) {
            int number = partition.name().partition();
            failed.remove(number);
            var hosted = hostedShards.remove(number);
            if (hosted != null) {
                hosted.close(ErrorCode.NOT_COORDINATOR);
                listener.onClosed(number, hosted.shard(), clock.get());
            }
        }
    }

    /** Called when a shard was closed because of a failure. Worker only. */
    private void lost(HostedShard<S> hosted, boolean readable) {
        var partition = hosted.partition();
        int number = partition.name().partition();
        if (!hostedShards.remove(number, hosted)) {
            return;
        }
        listener.onClosed(number, hosted.shard(), clock.get());
        if (!readable) {
            failed.add(number);
        } else {
            // Open the shard again in a separate task, because the event that failed is still being handled.
            partition.worker().execute(() -> {
                if (partition.leadership().local() && !hostedShards.containsKey(number)) {
                    open(partition, !hosted.isLostForSpace());
                }
            });
        }
    }
}
