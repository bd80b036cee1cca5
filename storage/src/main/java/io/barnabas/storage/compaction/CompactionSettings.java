package io.barnabas.storage.compaction;

import java.util.function.LongConsumer;

import io.barnabas.protocol.heap.HeapShare;

/**
 * Settings of compaction on this node, with Kafka's names for them.
 *
 * @param threads {@code log.cleaner.threads}
 * @param dedupeBufferBytes {@code log.cleaner.dedupe.buffer.size}: limit for the key maps of all threads together; the
 *     memory is allocated only when it is needed
 * @param loadFactor {@code log.cleaner.io.buffer.load.factor}: how full a key map may get, above 0 and at most 1
 * @param ioBufferBytes {@code log.cleaner.io.buffer.size}: for reading and writing, of all threads together
 * @param maxIoBytesPerSecond {@code log.cleaner.io.max.bytes.per.second}: read and written, of all threads together
 * @param backoffMs {@code log.cleaner.backoff.ms}: pause when there is nothing to do
 */
public record CompactionSettings(
        int threads,
        long dedupeBufferBytes,
        double loadFactor,
        int ioBufferBytes,
        double maxIoBytesPerSecond,
        long backoffMs) {
    public static final CompactionSettings DEFAULT =
            new CompactionSettings(1, 128L << 20, 0.9, 512 << 10, Double.MAX_VALUE, 15_000);

    private static final int MAX_HELD_BATCH_BYTES = 1 << 20;

    /** An empty map for one thread. If the heap cannot spare the configured size, a compaction needs more passes. */
    OffsetMap newMap(LongConsumer replaced) {
        int slots = maxSlots();
        return new OffsetMap(slots, Math.max(1, (long) (slots * loadFactor)), replaced);
    }

    /** An empty set for one thread. While it grows, it takes at most one byte for each slot of the map. */
    ReplacedOffsets newReplacedOffsets(long firstOffset) {
        return new ReplacedOffsets(firstOffset, (int) Math.min(Integer.MAX_VALUE, (long) maxSlots() * Byte.SIZE / 3));
    }

    /** Slots that one thread's map may have now. */
    int maxSlots() {
        long mapsBytes = HeapShare.COMPACTION_KEYS.bytes() / (OffsetMap.SLOT_BYTES + 1) * OffsetMap.SLOT_BYTES;
        long allBytes = Math.min(dedupeBufferBytes, OffsetMap.finalBytes(mapsBytes));
        return OffsetMap.slotsIn(allBytes / Math.max(1, threads));
    }

    /** Up to this size, a filtered batch is built in memory. By default, that is about {@code message.max.bytes}. */
    int heldBatchBytes() {
        return (int) Math.min(MAX_HELD_BATCH_BYTES, 4L * bufferBytes());
    }

    /** The size of each of a thread's two buffers. All buffers together take at most 1/16 of the heap. */
    int bufferBytes() {
        long allBytes = Math.min(ioBufferBytes, HeapShare.COMPACTION_BUFFERS.bytes());
        return (int) Math.max(1, allBytes / Math.max(1, threads) / 2);
    }
}
