package io.barnabas.broker.web;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.PartitionReader;
import io.barnabas.broker.client.Topics;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.TimestampType;

/**
 * Reads records of a topic: the newest ones, or the first ones from an offset or a time on. One request reads at most
 * {@value #MAX_READ} records and takes at most {@value #MAX_MS} ms. The records share {@value #MAX_BYTES} bytes, so that
 * the broker does not run out of memory, whatever a producer has written. Longer values are cut.
 */
final class Records implements PartitionReader.Sink {
    private static final int MAX_SHOWN = 500;
    private static final int MAX_READ = 2_000;
    private static final int MAX_PARTITIONS = 500;
    private static final int MAX_MS = 3_000;
    private static final int MAX_BYTES = 2 << 20;
    /** Larger records are not decompressed. */
    private static final int MAX_DECOMPRESSED_BYTES = 16 << 20;

    private static final int MAX_HEADERS = 50;
    /** The least that a header takes in the response. */
    private static final int MIN_HEADER_BYTES = 32;
    /** The names and values of headers are cut earlier than the values of records, by this factor. */
    private static final int HEADER_PART = 16;

    private final List<Found> found = new ArrayList<>();
    /** How many more records to read from each partition. */
    private final Map<TopicPartition, Integer> wanted = new HashMap<>();

    private final int maxValueBytes;
    private final int maxRecordBytes;
    /** How many more bytes of the current record may be shown. */
    private int leftBytes;

    /** A record as the page shows it. */
    private record Found(long timestamp, int partition, long offset, Object description) {}

    private Records(int maxValueBytes, int maxRecordBytes) {
        this.maxValueBytes = maxValueBytes;
        this.maxRecordBytes = maxRecordBytes;
    }

    /**
     * The parameters are {@code topic}, {@code partition} (all if it is missing), {@code limit} and {@code from}, which
     * is newest, beginning, offset or time. The offset or time is in {@code at}. An offset requires a partition.
     */
    static Object read(Parameters parameters, ClusterReader cluster) {
        if (!parameters.recordsAreShown()) {
            throw new ApiException(
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                    "Records are shown only to users on the broker's own machine. To change that, set"
                            + " admin.page.records.");
        }
        var topics = cluster.topics();
        var topic = topics.existing(parameters.text("topic"));
        int limit = (int) Math.max(1, parameters.number("limit", MAX_SHOWN));
        boolean one = parameters.has("partition");
        long number = one ? parameters.number("partition", Integer.MAX_VALUE) : -1;
        var partitions = topic.partitions().stream()
                .filter(partition -> !one || partition.partitionIndex() == number)
                .filter(ClusterReader::hasLeader)
                .map(partition -> new TopicPartition(topic.name(), partition.partitionIndex()))
                .sorted()
                .toList();
        if (one && partitions.isEmpty()) {
            throw new ApiException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "Partition " + number + " of " + topic.name() + " does not exist or has no leader.");
        }
        var starts = topics.offsets(partitions, Topics.EARLIEST);
        var ends = topics.offsets(partitions, Topics.LATEST);
        var full = partitions.stream()
                .filter(partition -> starts.get(partition) < ends.get(partition))
                .toList();
        var read = full.subList(0, Math.min(MAX_PARTITIONS, full.size()));
        boolean newest = parameters.text("from").equals("newest");
        int share = Math.min(limit, MAX_READ / Math.max(1, read.size()));
        var positions = newest
                ? positions(read, partition -> Math.max(starts.get(partition), ends.get(partition) - share))
                : begin(parameters, topics, read, starts, ends);

        var records = new Records(
                limit == 1 ? ShownBytes.WHOLE : ShownBytes.PREVIEW, MAX_BYTES / Math.max(1, share * read.size()));
        var reader = new PartitionReader(cluster.client(), topics, false);
        reader.skipAbove(MAX_DECOMPRESSED_BYTES);
        boolean complete = records.read(reader, positions, ends, share);
        return Answer.of(
                "records",
                records.shown(newest, limit),
                "complete",
                complete && read.size() == full.size(),
                "skippedLarge",
                reader.hasSkipped(),
                "partitionsWithoutLeader",
                one ? 0 : topic.partitions().size() - partitions.size());
    }

    @FunctionalInterface
    private interface Start {
        long of(TopicPartition partition);
    }

    private static Map<TopicPartition, Long> positions(List<TopicPartition> partitions, Start start) {
        Map<TopicPartition, Long> positions = new HashMap<>();
        partitions.forEach(partition -> positions.put(partition, start.of(partition)));
        return positions;
    }

    private static Map<TopicPartition, Long> begin(
            Parameters parameters,
            Topics topics,
            List<TopicPartition> partitions,
            Map<TopicPartition, Long> starts,
            Map<TopicPartition, Long> ends) {
        switch (parameters.text("from")) {
            case "beginning":
                return positions(partitions, starts::get);
            case "offset":
                if (!parameters.has("partition")) {
                    throw new IllegalArgumentException(
                            "Choose a partition, because each partition has its own" + " offsets.");
                }
                long offset = parameters.number("at", Long.MAX_VALUE);
                return positions(partitions, partition -> Math.max(starts.get(partition), offset));
            case "time":
                var found = topics.offsets(partitions, parameters.number("at", Long.MAX_VALUE));
                return positions(
                        partitions, partition -> found.get(partition) < 0 ? ends.get(partition) : found.get(partition));
            default:
                throw new IllegalArgumentException("The parameter from must be newest, beginning, offset or time.");
        }
    }

    /**
     * Reads the partitions from their positions up to their ends.
     *
     * @param share the largest number of records from each partition
     * @return false if the time limit was reached first
     */
    private boolean read(
            PartitionReader reader, Map<TopicPartition, Long> positions, Map<TopicPartition, Long> ends, int share) {
        positions.forEach((partition, position) -> {
            if (position < ends.get(partition)) {
                reader.seek(partition, position);
                wanted.put(partition, share);
            }
        });
        long deadline = System.nanoTime() + MAX_MS * 1_000_000L;
        while (!reader.positions().isEmpty()) {
            if (System.nanoTime() - deadline >= 0) {
                return false;
            }
            reader.poll(0, this);
            for (var partition : List.copyOf(wanted.keySet())) {
                if (wanted.get(partition) == 0 || reader.positions().get(partition) >= ends.get(partition)) {
                    reader.drop(partition);
                    wanted.remove(partition);
                }
            }
        }
        return true;
    }

    @Override
    public boolean accept(TopicPartition partition, Record record, TimestampType type) {
        int left = wanted.get(partition);
        if (left > 0) {
            wanted.put(partition, left - 1);
            found.add(new Found(
                    record.timestamp(),
                    partition.partition(),
                    record.offset(),
                    describe(partition.partition(), record)));
        }
        return true;
    }

    private Object describe(int partition, Record record) {
        leftBytes = maxRecordBytes;
        // Leave some bytes for the headers.
        var value = shown(record.value(), Math.min(maxValueBytes, leftBytes / 2));
        var key = shown(record.key(), Math.min(maxValueBytes, leftBytes / 2));
        var headers = new ArrayList<>();
        for (var header : record.headers()) {
            leftBytes -= MIN_HEADER_BYTES;
            if (headers.size() == MAX_HEADERS || leftBytes <= 0) {
                break;
            }
            headers.add(Answer.of(
                    "name", shown(header.key(), maxValueBytes / HEADER_PART),
                    "value", shown(header.value(), maxValueBytes / HEADER_PART)));
        }
        return Answer.of(
                "partition", partition,
                "offset", record.offset(),
                "timestamp", record.timestamp(),
                "key", key,
                "value", value,
                "headers", headers,
                "moreHeaders", record.headers().size() - headers.size());
    }

    private Object shown(ByteBuffer bytes, int maxBytes) {
        int max = Math.min(maxBytes, leftBytes);
        leftBytes -= bytes == null ? 0 : Math.min(max, bytes.remaining());
        return ShownBytes.of(bytes, max);
    }

    private List<Object> shown(boolean newest, int limit) {
        found.sort(Comparator.comparingLong(Found::timestamp)
                .thenComparingInt(Found::partition)
                .thenComparingLong(Found::offset));
        int size = found.size();
        var shown = newest ? found.subList(Math.max(0, size - limit), size) : found.subList(0, Math.min(limit, size));
        return shown.stream().map(Found::description).toList();
    }
}
