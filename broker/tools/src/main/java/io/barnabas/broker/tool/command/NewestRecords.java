package io.barnabas.broker.tool.command;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

import io.barnabas.broker.client.consumer.PartitionReader;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.Header;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.TimestampType;

/**
 * Finds the newest records of some partitions, by their timestamps, and in the order of the offsets within each. Markers
 * and compaction leave gaps, so it reads further back until it has enough.
 *
 * @param reader must have no partitions, and has none afterwards
 * @param readsOn waits for records, and returns false once the reader is at an offset or should stop
 */
record NewestRecords(PartitionReader reader, int count, ReadStep readsOn) {
    static final int MAX_COUNT = 100_000;

    record Found(TopicPartition partition, Record record, TimestampType type) {}

    interface ReadStep {
        boolean poll(TopicPartition partition, long endOffset, PartitionReader.Sink sink);
    }

    /** The oldest comes first. */
    List<Found> between(Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
        Deque<Found> newest = new ArrayDeque<>();
        for (var partition : new TreeSet<>(ends.keySet())) {
            newest = merge(newest, ofPartition(partition, starts.get(partition), ends.get(partition)));
        }
        return List.copyOf(newest);
    }

    private Deque<Found> ofPartition(TopicPartition partition, long start, long end) {
        Deque<Found> found = new ArrayDeque<>();
        long to = end;
        for (long span = count; to > start && found.size() < count; span = Math.min(span, Long.MAX_VALUE / 2) * 2) {
            long from = Math.max(start, to - span);
            read(partition, from, to, count - found.size()).descendingIterator().forEachRemaining(found::addFirst);
            to = from;
        }
        return found;
    }

    private Deque<Found> read(TopicPartition partition, long from, long to, int most) {
        Deque<Found> last = new ArrayDeque<>();
        reader.seek(partition, from);
        PartitionReader.Sink sink = (same, record, type) -> {
            if (record.offset() >= from && record.offset() < to) {
                last.add(new Found(partition, copy(record), type));
                if (last.size() > most) {
                    last.remove();
                }
            }
            return true;
        };
        for (boolean goesOn = true; goesOn; ) {
            goesOn = readsOn.poll(partition, to, sink);
        }
        reader.drop(partition);
        return last;
    }

    /** A record would keep the whole response in memory. */
    private static Record copy(Record record) {
        var headers = record.headers().stream()
                .map(header -> new Header(copy(header.key()), copy(header.value())))
                .toList();
        return new Record(record.offset(), record.timestamp(), copy(record.key()), copy(record.value()), headers);
    }

    private static ByteBuffer copy(ByteBuffer bytes) {
        return bytes == null
                ? null
                : ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
    }

    private Deque<Found> merge(Deque<Found> one, Deque<Found> other) {
        Deque<Found> merged = new ArrayDeque<>();
        while (merged.size() < count && !(one.isEmpty() && other.isEmpty())) {
            boolean takesOne = other.isEmpty()
                    || (!one.isEmpty()
                            && one.getLast().record.timestamp()
                                    > other.getLast().record.timestamp());
            merged.addFirst((takesOne ? one : other).removeLast());
        }
        return merged;
    }
}
