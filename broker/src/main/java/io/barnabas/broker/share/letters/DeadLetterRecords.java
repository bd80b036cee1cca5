package io.barnabas.broker.share.letters;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.share.letters.DeadLetters.Range;
import io.barnabas.protocol.record.Header;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.record.RecordCursor;

/** The letters for some offsets of a share partition, in Kafka's format. Immutable. */
final class DeadLetterRecords {
    private static final String PREFIX = "__dlq.errors.";
    private static final int USUAL_BATCH_BYTES = 512 << 10;
    /** The largest size of a record's length, attributes, deltas and count of headers. */
    private static final int OVERHEAD_BYTES = 13;

    private final Header topic;
    private final Header partition;
    private final Header group;
    private final List<Range> ranges;

    /**
     * Letters that are appended together.
     *
     * @param nextOffset the offset after that of the last letter
     */
    record Batch(ByteBuffer bytes, int count, long nextOffset) {}

    DeadLetterRecords(ShareKey source, String topicName, List<Range> ranges) {
        this.topic = header("topic", topicName);
        this.partition = header("partition", source.partition());
        this.group = header("group", source.groupId());
        this.ranges = ranges;
    }

    /** How many letters are for this offset and later ones. */
    long countFrom(long offset) {
        return ranges.stream()
                .mapToLong(range -> Math.max(0, range.lastOffset() + 1 - Math.max(offset, range.firstOffset())))
                .sum();
    }

    /** Names the records at this offset and later ones, for the log. Not every offset between them is one. */
    String describeFrom(long offset) {
        long count = countFrom(offset);
        long first = ranges.stream()
                .filter(range -> range.lastOffset() >= offset)
                .mapToLong(range -> Math.max(offset, range.firstOffset()))
                .findFirst()
                .orElse(offset);
        long last = ranges.get(ranges.size() - 1).lastOffset();
        return count == 1
                ? "1 record (offset " + first + ")"
                : count + " records (first offset " + first + ", last " + last + ")";
    }

    /**
     * Packs at least one letter. A letter that would be too large with key and value has neither.
     *
     * @param maxBytes the topic's limit for a batch
     * @param originals finds the record whose key and value are copied; returns null if there is none
     * @param isAwaited whether that record must be downloaded first. The batch then ends before it, and is null if
     *     that leaves it empty
     */
    Batch pack(
            long fromOffset,
            int maxBytes,
            long nowMs,
            LongFunction<RecordCursor> originals,
            BooleanSupplier isAwaited) {
        var builder = new RecordBatchBuilder();
        long emptyBytes = RecordBatch.HEADER_SIZE_BYTES;
        long sizeBytes = emptyBytes;
        long next = fromOffset;
        for (var range : ranges) {
            for (long offset = Math.max(next, range.firstOffset()); offset <= range.lastOffset(); offset++) {
                var headers = headers(range, offset);
                var original = originals.apply(offset);
                if (isAwaited.getAsBoolean()) {
                    return builder.count() > 0 ? finish(builder, next) : null;
                }
                var key = original == null ? null : original.key();
                var value = original == null ? null : original.value();
                if (emptyBytes + bytes(key, value, headers) > maxBytes) {
                    key = null;
                    value = null;
                }
                sizeBytes += bytes(key, value, headers);
                if (builder.count() > 0 && sizeBytes > Math.min(maxBytes, USUAL_BATCH_BYTES)) {
                    return finish(builder, next);
                }
                builder.append(nowMs, key, value, headers);
                next = offset + 1;
            }
        }
        return finish(builder, next);
    }

    private static Batch finish(RecordBatchBuilder builder, long nextOffset) {
        int count = builder.count();
        return new Batch(builder.build(), count, nextOffset);
    }

    private static long bytes(ByteBuffer key, ByteBuffer value, List<Header> headers) {
        return OVERHEAD_BYTES + RecordBatchBuilder.contentBytes(key, value, headers);
    }

    private List<Header> headers(Range range, long offset) {
        var message =
                switch (range.cause()) {
                    case REJECTED -> "Offset rejected by client.";
                    case DELIVERY_LIMIT -> "Offset delivery count exceeded the threshold.";
                };
        return List.of(
                topic,
                partition,
                header("offset", offset),
                group,
                header("delivery.count", range.deliveryCount()),
                header("message", message));
    }

    private static Header header(String name, Object value) {
        return Header.of(PREFIX + name, value.toString().getBytes(StandardCharsets.UTF_8));
    }
}
