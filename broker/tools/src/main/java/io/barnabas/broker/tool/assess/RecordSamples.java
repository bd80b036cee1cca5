package io.barnabas.broker.tool.assess;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.tool.assess.AssessmentReport.Section;
import io.barnabas.broker.tool.mirror.check.FetchedRange;
import io.barnabas.broker.tool.mirror.check.StoredBatchReader;
import io.barnabas.broker.tool.mirror.check.StoredBatchReader.Isolation;
import io.barnabas.protocol.TopicPartition;

/** Reads a little of each partition, to find old formats and to learn how large records are. */
final class RecordSamples {
    /** The offsets of a partition that has records. */
    record Log(long start, long end) {}

    /** A small cluster is looked at more closely than a large one. */
    private static final int STRIDES_IN_ALL = 4_000;

    private static final int MOST_STRIDES = 32;

    private final StoredBatchReader reader;
    private final SortedMap<TopicPartition, Log> logs;
    private final Map<String, Long> bytes = new HashMap<>();
    private final Map<String, Long> offsets = new HashMap<>();
    private final SortedMap<TopicPartition, Long> lastOld = new TreeMap<>();

    private RecordSamples(Client source, SortedMap<TopicPartition, Log> logs) {
        reader = new StoredBatchReader(source);
        this.logs = logs;
    }

    static RecordSamples take(Client source, AssessmentReport report, SortedMap<TopicPartition, Log> logs) {
        var samples = new RecordSamples(source, logs);
        if (!logs.isEmpty()) {
            samples.read();
            samples.findEndsOfOldFormats();
            report.add(Section.UNSEEN, "Records between the samples. An old format there would stop its topic.");
        }
        report.add(
                Section.OBSTACLES,
                "Barnabas cannot store records in the formats from before Kafka 0.11. Let them expire, or leave them"
                        + " out with \"mirror start --from-offset\" and these offsets",
                samples.lastOld.entrySet().stream()
                        .map(old -> old.getKey().topic() + ":" + old.getKey().partition() + "=" + (old.getValue() + 1))
                        .toList());
        return samples;
    }

    /** How many bytes an offset of a topic takes on average; empty if nothing was read. */
    Optional<Double> bytesPerOffset(String topic) {
        return Optional.ofNullable(offsets.get(topic)).map(count -> (double) bytes.get(topic) / count);
    }

    private void read() {
        int strides = Math.max(1, Math.min(MOST_STRIDES, STRIDES_IN_ALL / logs.size()));
        Map<TopicPartition, Long> next = new LinkedHashMap<>();
        logs.forEach((place, log) -> next.put(place, log.start()));
        while (!next.isEmpty()) {
            reader.sample(next, Isolation.UNCOMMITTED).forEach((place, piece) -> {
                var log = logs.get(place);
                note(place, next.get(place), piece);
                long stride = Math.max(1, (log.end() - log.start()) / strides);
                long done = (piece.next() - log.start() + stride - 1) / stride;
                if (piece.next() >= log.end()) {
                    next.remove(place);
                } else {
                    next.put(place, Math.min(log.start() + done * stride, log.end() - 1));
                }
            });
        }
    }

    private void note(TopicPartition place, long offset, FetchedRange piece) {
        if (noteOld(place, piece) || !piece.bytes().hasRemaining()) {
            return;
        }
        long first = Math.min(offset, piece.batches().iterator().next().baseOffset());
        bytes.merge(place.topic(), (long) piece.bytes().remaining(), Long::sum);
        offsets.merge(place.topic(), piece.next() - first, Long::sum);
    }

    private boolean noteOld(TopicPartition place, FetchedRange piece) {
        if (piece.oldFormatAt() >= 0) {
            lastOld.merge(
                    place,
                    piece.kind() == FetchedRange.Kind.OLD_FORMAT ? piece.next() - 1 : piece.oldFormatAt(),
                    Math::max);
        }
        return piece.oldFormatAt() >= 0;
    }

    /** Halves the distance between the last old record that is known and a place without one. */
    private void findEndsOfOldFormats() {
        Map<TopicPartition, Long> clean = new TreeMap<>();
        lastOld.keySet().forEach(place -> clean.put(place, logs.get(place).end()));
        while (true) {
            clean.entrySet().removeIf(entry -> entry.getValue() <= lastOld.get(entry.getKey()) + 1);
            if (clean.isEmpty()) {
                return;
            }
            Map<TopicPartition, Long> middles = new LinkedHashMap<>();
            clean.forEach((place, offset) -> middles.put(place, (lastOld.get(place) + offset + 1) / 2));
            reader.sample(middles, Isolation.UNCOMMITTED).forEach((place, piece) -> {
                if (!noteOld(place, piece)) {
                    clean.put(place, middles.get(place));
                }
            });
        }
    }
}
