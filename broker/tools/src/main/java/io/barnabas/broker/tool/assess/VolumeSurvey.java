package io.barnabas.broker.tool.assess;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.LogBound;
import io.barnabas.broker.client.admin.PartitionSizes;
import io.barnabas.broker.text.Size;
import io.barnabas.broker.tool.assess.AssessmentReport.Section;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;

/** Finds out how much the topics hold, how fast they grow, and how much disk their copy needs. */
final class VolumeSurvey {
    private static final long PAUSE_MS = 200;

    /** Null stands for what is not known. */
    private record Volume(MetadataResponseTopic topic, Long offsets, Long bytes, Long offsetRate, Long byteRate) {
        int replicas() {
            return topic.partitions().stream()
                    .mapToInt(partition -> partition.replicaNodes().size())
                    .max()
                    .orElse(0);
        }

        long knownBytes() {
            return bytes == null ? 0 : bytes;
        }
    }

    private final Client source;
    private final AssessmentReport report;
    private final TopicSurvey topics;
    private final Set<Integer> brokers;
    private final SortedMap<TopicPartition, RecordSamples.Log> logs = new TreeMap<>();
    private final Map<String, Long> offsets = new HashMap<>();
    private final Map<String, Long> localBytes = new HashMap<>();
    private final Map<String, Double> offsetRates = new HashMap<>();
    private final Set<String> estimated = new TreeSet<>();
    private Function<String, Optional<Double>> sampledBytes = topic -> Optional.empty();
    private Map<TopicPartition, Long> firstEnds;
    private long beganMs;

    VolumeSurvey(Client source, AssessmentReport report, TopicSurvey topics, Set<Integer> brokers) {
        this.source = source;
        this.report = report;
        this.topics = topics;
        this.brokers = brokers;
    }

    void begin() {
        var starts = source.partitions().bounds(topics.led(), LogBound.START);
        firstEnds = source.partitions().bounds(topics.led(), LogBound.HIGH_WATERMARK);
        beganMs = source.clock().nowMs();
        var readable = Set.copyOf(topics.readable());
        firstEnds.forEach((place, end) -> {
            long start = Math.min(end, starts.getOrDefault(place, end));
            offsets.merge(place.topic(), end - start, Long::sum);
            if (start < end && readable.contains(place.topic())) {
                logs.put(place, new RecordSamples.Log(start, end));
            }
        });
    }

    /** The partitions that have records which this user may read. */
    SortedMap<TopicPartition, RecordSamples.Log> logs() {
        return logs;
    }

    void use(RecordSamples samples) {
        sampledBytes = samples::bytesPerOffset;
    }

    /** A broker that refuses to tell lists no directory, and since Kafka 3.2 also has an error code. */
    void readSizes() {
        var sizes = PartitionSizes.of(source.cluster().logDirs(brokers).values());
        sizes.forEach((place, bytes) -> localBytes.merge(place.topic(), bytes, Long::sum));
    }

    /** Counts the offsets that were written since {@link #begin}. */
    void measure(long measureMs) {
        if (firstEnds == null || firstEnds.isEmpty() || measureMs == 0) {
            return;
        }
        var clock = source.clock();
        while (clock.nowMs() - beganMs < measureMs && !clock.isInterrupted()) {
            clock.pause(PAUSE_MS);
        }
        var ends = source.partitions().bounds(topics.led(), LogBound.HIGH_WATERMARK);
        double seconds = Math.max(1, clock.nowMs() - beganMs) / 1_000.0;
        ends.forEach((place, end) -> offsetRates.merge(
                place.topic(), Math.max(0, end - firstEnds.getOrDefault(place, 0L)) / seconds, Double::sum));
    }

    void report() {
        var volumes = topics.all().stream()
                .map(this::volume)
                .sorted(Comparator.comparingLong(Volume::knownBytes).reversed())
                .toList();
        for (var volume : volumes) {
            report.topic(
                    volume.topic().name(),
                    volume.topic().partitions().size(),
                    volume.replicas(),
                    topics.policy(volume.topic().name()),
                    volume.offsets(),
                    size(volume.bytes()),
                    volume.offsetRate(),
                    size(volume.byteRate()));
        }
        reportSums(volumes);
        report.add(Section.UNSEEN, "The exact sizes of these topics, which are estimated from samples", estimated);
        report.add(
                Section.UNSEEN,
                "The sizes of these topics, which the sums leave out",
                volumes.stream()
                        .filter(volume -> volume.bytes() == null)
                        .map(volume -> volume.topic().name())
                        .toList());
    }

    private void reportSums(List<Volume> volumes) {
        long partitions = volumes.stream()
                .mapToLong(volume -> volume.topic().partitions().size())
                .sum();
        var once = new Size(volumes.stream().mapToLong(Volume::knownBytes).sum());
        var disk = new Size(volumes.stream()
                .mapToLong(volume -> diskBytes(volume) * volume.replicas())
                .sum());
        var rate = new Size(volumes.stream()
                .map(Volume::byteRate)
                .filter(Objects::nonNull)
                .mapToLong(Long::longValue)
                .sum());
        report.figure("partitions", partitions);
        report.figure("bytes", once.bytes());
        report.figure("diskBytes", disk.bytes());
        var store = new Size(volumes.stream()
                .filter(volume -> topics.isCopyTiered(volume.topic().name()))
                .mapToLong(Volume::knownBytes)
                .sum());
        report.figure("storeBytes", store.bytes());
        report.figure("bytesPerSecond", offsetRates.isEmpty() ? null : rate.bytes());
        report.add(
                Section.CONTENTS,
                AssessmentReport.count(volumes.size(), "topic") + " with "
                        + AssessmentReport.count(partitions, "partition") + " and " + once
                        + ". With the same numbers of replicas, the copy needs " + disk + " of disk in all"
                        + (store.bytes() == 0 ? "." : ", and " + store + " in the store."));
        if (!offsetRates.isEmpty()) {
            report.add(
                    Section.CONTENTS,
                    rate.bytes() == 0
                            ? "Nothing was written while this command ran."
                            : "Producers wrote about " + rate + " a second. The copy must be faster to catch up.");
        }
    }

    private long diskBytes(Volume volume) {
        var name = volume.topic().name();
        return topics.keepsLocalPart(name) ? localBytes.getOrDefault(name, volume.knownBytes()) : volume.knownBytes();
    }

    private Volume volume(MetadataResponseTopic topic) {
        var name = topic.name();
        Long count = offsets.get(name);
        Long bytes = localBytes.get(name);
        var perOffset = sampledBytes.apply(name);
        if (count != null && count == 0 && bytes == null) {
            bytes = 0L;
        } else if (perOffset.isPresent() && (bytes == null || topics.isTiered(name))) {
            bytes = Math.max(bytes == null ? 0 : bytes, Math.round(perOffset.get() * count));
            estimated.add(name);
        } else if (perOffset.isEmpty() && bytes != null && count != null && count > 0) {
            perOffset = Optional.of((double) bytes / count);
        }
        Double rate = offsetRates.get(name);
        if (rate == null) {
            return new Volume(topic, count, bytes, null, null);
        }
        Long byteRate = rate == 0
                ? Long.valueOf(0)
                : perOffset.map(each -> (long) Math.ceil(each * rate)).orElse(null);
        return new Volume(topic, count, bytes, (long) Math.ceil(rate), byteRate);
    }

    private static Size size(Long bytes) {
        return bytes == null ? null : new Size(bytes);
    }
}
