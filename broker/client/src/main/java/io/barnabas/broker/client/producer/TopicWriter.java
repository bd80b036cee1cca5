package io.barnabas.broker.client.producer;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ErrorCategories;
import io.barnabas.broker.client.LeaderCache;
import io.barnabas.broker.client.TopicLayout;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.connection.ClientNetwork;
import io.barnabas.broker.client.connection.WaitDeadline;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.protocol.record.Header;
import io.barnabas.protocol.record.RecordBatch;

/**
 * Writes records to a topic. Each partition has a queue of its own, so one that has no leader does not hold up the
 * others until the buffer is full. Every record ends up either acknowledged or reported as lost.
 *
 * <p>The writer only works while one of its methods runs. Call {@link #work} while there are no new records.
 */
public final class TopicWriter {
    /** A queue whose leader keeps up does not grow beyond this, so that its records do not expire while they wait. */
    private static final int BACKLOG_BYTES = 256 << 10;
    /** Whatever the settings allow, waiting records leave most of the heap free. */
    private static final long HEAP_BYTES = HeapShare.COMMAND_RECORDS.bytes();

    /** What a request needs beside its batch, with the longest name of a topic. */
    private static final int REQUEST_BYTES = 512;

    /** Learns of records that were given up. */
    @FunctionalInterface
    public interface Losses {
        /** Takes the numbers of the records, in ascending order. */
        void lost(List<Long> numbers, ApiException cause);
    }

    /**
     * The partition and time of a record.
     *
     * @param partition null if the partitioner chooses
     * @param timestamp null for now
     */
    public record Placement(Integer partition, Long timestamp) {
        public static final Placement FREE = new Placement(null, null);
    }

    private final Client client;
    private final String topic;
    private final WriterSettings settings;
    private final Losses losses;
    private final LeaderCache leaders;
    private final BatchSender sender;
    private final RequestLimit brokerLimit;
    private final Map<Integer, PartitionQueue> queues = new HashMap<>();
    private long bufferedBytes;
    private long bytesSinceWork;
    private long acknowledged;
    private long lost;

    /** Connects at the first record. A broker may then create the topic, if its configuration allows that. */
    public TopicWriter(Client client, Topics topics, String topic, WriterSettings settings, Losses losses) {
        this.client = client;
        this.topic = topic;
        this.settings = settings;
        this.losses = losses;
        brokerLimit = new RequestLimit(client);
        leaders = new LeaderCache(client, topics);
        leaders.allowCreation();
        leaders.watch(topic);
        sender = new BatchSender(client, leaders, topic, settings, new Bookkeeping());
    }

    /** How many records the brokers have acknowledged; with {@code acks=0} how many were sent. */
    public long acknowledged() {
        return acknowledged;
    }

    /** How many records were given up. */
    public long lost() {
        return lost;
    }

    /** Whether there are records that are neither acknowledged nor given up. */
    public boolean isBusy() {
        return bufferedBytes > 0;
    }

    /**
     * Adds a record. This waits while the topic is unknown or the buffer is full. The buffers must not change later.
     *
     * @param number names the record if it is lost
     * @param key null for none
     * @param value null for a tombstone
     */
    public void add(long number, ByteBuffer key, ByteBuffer value, List<Header> headers) {
        add(number, key, value, headers, Placement.FREE);
    }

    /** The same for a record that may bring its partition and timestamp. */
    public void add(long number, ByteBuffer key, ByteBuffer value, List<Header> headers, Placement placement) {
        long timestamp = placement.timestamp() == null ? client.clock().wallClockMs() : placement.timestamp();
        var record = new PendingRecord(number, timestamp, key, value, headers, WaitDeadline.never());
        try {
            var blocking = client.clock().deadlineIn(settings.retries().blockMs());
            var layout = awaitTopic(blocking);
            checkSize(record);
            int partition = placement.partition() != null
                    ? placement.partition()
                    : settings.partitioner()
                            .choose(
                                    key,
                                    record.sizeBytes(),
                                    layout,
                                    client.platform().random());
            awaitRoom(record, blocking);
            enqueue(
                    record.expiringAt(
                            client.clock().deadlineIn(settings.retries().deliveryMs())),
                    partition);
        } catch (Refusal e) {
            lost++;
            losses.lost(List.of(number), e);
        }
    }

    private TopicLayout awaitTopic(WaitDeadline blocking) {
        // While no broker answers, the topic stays as it was last seen.
        workUntil(this::isTopicSettled, blocking);
        var layout = leaders.layouts().get(topic);
        if (layout == null) {
            throw blocked(leaders.outage().orElse("No broker answers."));
        }
        if (!layout.exists()) {
            var cause = Topics.unusable(topic, layout.error());
            throw new Refusal(cause.error(), cause.getMessage());
        }
        return layout;
    }

    private boolean isTopicSettled() {
        var layout = leaders.layouts().get(topic);
        if (layout == null || ErrorCategories.isTemporary(layout.error())) {
            leaders.doubt();
            return false;
        }
        return true;
    }

    private void checkSize(PendingRecord record) {
        long sizeBytes = RecordBatch.HEADER_SIZE_BYTES + record.sizeBytes();
        var sizes = settings.sizes();
        if (sizeBytes > Math.min(sizes.requestBytes(), sizes.bufferBytes())) {
            throw new Refusal(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "The record takes " + sizeBytes + " bytes, and "
                            + (sizeBytes > sizes.requestBytes()
                                    ? "max.request.size is " + sizes.requestBytes()
                                    : "buffer.memory is " + sizes.bufferBytes())
                            + ".");
        }
        // A broker closes the connection for a larger request, and the retries would hold up the records behind it.
        if (sizeBytes > sizes.batchBytes() && sizeBytes + REQUEST_BYTES > brokerLimit.bytes()) {
            throw new Refusal(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "The record takes " + sizeBytes + " bytes, and the broker's " + RequestLimit.KEY + " is "
                            + brokerLimit.bytes() + ".");
        }
    }

    private void awaitRoom(PendingRecord record, WaitDeadline blocking) {
        long limitBytes = Math.max(0, Math.min(settings.sizes().bufferBytes(), HEAP_BYTES) - record.heapBytes());
        if (!workUntil(() -> bufferedBytes <= limitBytes, blocking)) {
            throw blocked("The buffer is full of records that are not acknowledged.");
        }
    }

    private Refusal blocked(String why) {
        return new Refusal(
                ErrorCode.REQUEST_TIMED_OUT,
                why + " The record has waited for " + settings.retries().blockMs() + " ms.");
    }

    private void enqueue(PendingRecord record, int partition) {
        var queue = queues.computeIfAbsent(partition, index -> new PartitionQueue(client.clock(), index, settings));
        queue.add(record);
        bufferedBytes += record.heapBytes();
        bytesSinceWork += record.sizeBytes();
        if (bytesSinceWork >= settings.sizes().batchBytes()) {
            work(0);
            long backlogBytes = Math.max(BACKLOG_BYTES, settings.sizes().batchBytes());
            workUntil(() -> queue.waitingBytes() <= backlogBytes || !queue.isMoving(), WaitDeadline.never());
        }
    }

    /** Waits until each record is acknowledged or given up. */
    public void flush() {
        workUntil(() -> !isBusy(), WaitDeadline.never());
    }

    private boolean workUntil(BooleanSupplier isDone, WaitDeadline end) {
        while (!isDone.getAsBoolean()) {
            work(end.leftMs(ClientNetwork.TICK_MS));
            if (end.hasPassed()) {
                return isDone.getAsBoolean();
            }
        }
        return true;
    }

    /** Sends what can be sent, and handles the answers that arrive within a moment of at most {@code maxWaitMs}. */
    public void work(int maxWaitMs) {
        bytesSinceWork = 0;
        leaders.advance();
        sender.send(queues.values());
        client.network().poll(sender.collect(queues.values()) ? 0 : maxWaitMs);
        leaders.advance();
        sender.collect(queues.values());
        sender.send(queues.values());
    }

    /** Why a record does not get into the buffer. */
    private static final class Refusal extends ApiException {
        private static final long serialVersionUID = 1L;

        Refusal(ErrorCode error, String message) {
            super(error, message);
        }
    }

    private final class Bookkeeping implements BatchSender.Fates {
        @Override
        public void written(List<PendingRecord> records) {
            release(records);
            acknowledged += records.size();
        }

        @Override
        public void lost(List<PendingRecord> records, ApiException cause) {
            if (!records.isEmpty()) {
                release(records);
                lost += records.size();
                losses.lost(records.stream().map(PendingRecord::number).toList(), cause);
            }
        }

        private void release(List<PendingRecord> records) {
            records.forEach(record -> bufferedBytes -= record.heapBytes());
        }
    }
}
