package io.barnabas.broker.handler.data;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

import io.barnabas.broker.client.ErrorCategories;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.record.RecordBatch;

/**
 * Keeps the batches that a producer has in flight from overtaking a refused one that it will send again. A log
 * takes any sequence number from a producer that it does not know, and could then never take the retry. See
 * decisions/0079. Any thread.
 */
final class RefusedBatches {
    /** An entry is needed only until the next requests of its connection have arrived. */
    private static final int MAX_ENTRIES = 10_000;

    private static final Comparator<Map<?, ?>> BY_SIZE = Comparator.comparingInt(Map::size);
    private static final int RECORD_COUNT_AT = 57;
    private static final short FIRST_TOPIC_ID_VERSION = 13;

    /** The batches of one producer for one partition. The topic is hashed, because its name may be very long. */
    private record BatchStream(long connectionId, int topicHash, int partition, long producerId, short epoch)
            implements Comparable<BatchStream> {
        private static final Comparator<BatchStream> ORDER = Comparator.comparingLong(BatchStream::connectionId)
                .thenComparingInt(BatchStream::topicHash)
                .thenComparingInt(BatchStream::partition)
                .thenComparingLong(BatchStream::producerId)
                .thenComparingInt(BatchStream::epoch);

        /** Keeps the map fast if a client sends batches with equal hash codes. */
        @Override
        public int compareTo(BatchStream other) {
            return ORDER.compare(this, other);
        }
    }

    private record LastRefusal(int sequence, ErrorCode error) {}

    /** By principal, and the least recently used first. Anybody can fill the table by naming unknown topics. */
    private final Map<String, Map<BatchStream, LastRefusal>> refusals = new HashMap<>();

    private int entries;

    /** Remembers the refusal if the batch has a producer id, and will be sent again. */
    void add(RequestContext context, TopicIdPartition partition, ByteBuffer batch, ErrorCode error) {
        if (batch.remaining() < RecordBatch.HEADER_SIZE_BYTES
                || ProduceChecks.producerId(batch) == RecordBatch.NO_PRODUCER_ID
                || !isSentAgain(batch, error)) {
            return;
        }
        // An error about this batch would make a client give up the later ones, or split them.
        var ofLater = ErrorCategories.isTemporary(error) ? error : ErrorCode.REQUEST_TIMED_OUT;
        var refusal = new LastRefusal(ProduceChecks.baseSequence(batch), ofLater);
        put(context.principal().text(), streamOf(context, partition, batch), refusal);
    }

    private synchronized void put(String principal, BatchStream stream, LastRefusal refusal) {
        var own = refusals.computeIfAbsent(principal, first -> new LinkedHashMap<>(16, 0.75f, true));
        if (own.put(stream, refusal) == null && ++entries > MAX_ENTRIES) {
            var most = Collections.max(refusals.entrySet(), Map.Entry.comparingByValue(BY_SIZE));
            var streams = most.getValue().keySet();
            streams.remove(streams.iterator().next());
            entries--;
            if (streams.isEmpty()) {
                refusals.remove(most.getKey());
            }
        }
    }

    private static boolean isSentAgain(ByteBuffer batch, ErrorCode error) {
        return switch (error) {
            // A client may split it.
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE -> batch.getInt(batch.position() + RECORD_COUNT_AT) > 1;
            case CORRUPT_MESSAGE, CONCURRENT_TRANSACTIONS, THROTTLING_QUOTA_EXCEEDED -> true;
            default -> ErrorCategories.isTemporary(error);
        };
    }

    /**
     * A temporary error if this batch would overtake a refused one, or NONE. A producer begins its retries with its oldest
     * batch, so one that does not follow the last refused one overtakes nothing.
     */
    synchronized ErrorCode errorBefore(RequestContext context, TopicIdPartition partition, ByteBuffer batch) {
        var own = entries == 0 ? null : refusals.get(context.principal().text());
        var last = own == null ? null : own.get(streamOf(context, partition, batch));
        // Sequence numbers wrap to 0.
        int ahead = last == null ? 0 : (ProduceChecks.baseSequence(batch) - last.sequence()) & Integer.MAX_VALUE;
        return ahead > 0 && ahead < Integer.MAX_VALUE / 2 ? last.error() : ErrorCode.NONE;
    }

    private static BatchStream streamOf(RequestContext context, TopicIdPartition partition, ByteBuffer batch) {
        int topicHash = context.apiVersion() < FIRST_TOPIC_ID_VERSION
                ? partition.topic().hashCode()
                : partition.topicId().hashCode();
        return new BatchStream(
                context.connection().id(),
                topicHash,
                partition.partition(),
                ProduceChecks.producerId(batch),
                ProduceChecks.producerEpoch(batch));
    }
}
