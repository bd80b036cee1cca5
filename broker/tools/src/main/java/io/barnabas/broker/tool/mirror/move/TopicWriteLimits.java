package io.barnabas.broker.tool.mirror.move;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.tool.mirror.MigrationFinding;
import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.barnabas.protocol.record.Compression;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatchBuilder;

/** Finds the configs by which one topic would refuse new records. A key that its cluster lacks sets no limit. */
final class TopicWriteLimits {
    private static final String BEFORE = "message.timestamp.before.max.ms";
    private static final String AFTER = "message.timestamp.after.max.ms";
    /** Up to Kafka 3.9, it counts where the other two set no limit. */
    private static final String DIFFERENCE = "message.timestamp.difference.max.ms";

    private static final String MIN_ISR = "min.insync.replicas";
    private static final String POLICY = "cleanup.policy";
    private static final List<String> SIZES = List.of("max.message.bytes", "segment.bytes");

    private final String topic;
    private final boolean isAtSource;
    private final Map<String, String> configs = new HashMap<>();
    private final int mostBatchBytes;
    private long oldestMs = Long.MAX_VALUE;
    private long newestMs = -1;
    private long largestBytes;
    private long withoutKey;
    /** Of the partitions that may have too few. */
    private long smallestIsr = Long.MAX_VALUE;

    TopicWriteLimits(DescribeConfigsResult ofSource) {
        this(ofSource, true);
    }

    TopicWriteLimits(DescribeConfigsResult described, boolean isAtSource) {
        this.isAtSource = isAtSource;
        topic = described.resourceName();
        described.configs().stream()
                .filter(config -> config.value() != null)
                .forEach(config -> configs.put(config.name(), config.value()));
        mostBatchBytes = (int) SIZES.stream().mapToLong(this::limit).reduce(Integer.MAX_VALUE, Math::min);
    }

    int mostBatchBytes() {
        return mostBatchBytes;
    }

    /** Takes a partition that gets records. Before 3.7, Kafka may ask for more replicas than a partition has. */
    void add(MetadataResponsePartition partition, boolean allReplicasSuffice) {
        if (!allReplicasSuffice
                || partition.isrNodes().size() < partition.replicaNodes().size()) {
            smallestIsr = Math.min(smallestIsr, partition.isrNodes().size());
        }
    }

    void add(Record record, Compression compression) {
        if (record.timestamp() != RecordBatch.NO_TIMESTAMP) {
            oldestMs = Math.min(oldestMs, record.timestamp());
            newestMs = Math.max(newestMs, record.timestamp());
        }
        withoutKey += record.key() == null ? 1 : 0;
        if (PartitionWriteBack.mostBytesOf(record) + RecordBatch.HEADER_SIZE_BYTES > mostBatchBytes / 2) {
            // It goes in a batch of its own, which must fit both as it is sent and as it is stored.
            for (var codec : EnumSet.of(compression, storedCodec(compression))) {
                var alone = new RecordBatchBuilder()
                        .compression(codec)
                        .append(record.timestamp(), record.key(), record.value(), record.headers());
                largestBytes = Math.max(largestBytes, alone.build().remaining());
            }
        }
    }

    private Compression storedCodec(Compression sent) {
        var name = configs.getOrDefault("compression.type", "producer").replace("uncompressed", "none");
        return Stream.of(Compression.values())
                .filter(codec -> codec.configName().equals(name))
                .findFirst()
                .orElse(sent);
    }

    /** All refusals of what was added, if it is written between these two times. */
    List<MigrationFinding> obstacles(long fromMs, long toMs) {
        var found = new ArrayList<MigrationFinding>();
        if (oldestMs <= newestMs && !"LogAppendTime".equals(configs.get("message.timestamp.type"))) {
            if (toMs - oldestMs > limit(inForce(BEFORE))) {
                found.add(refusal(
                        "records that may be " + (toMs - oldestMs) + " ms old when they arrive",
                        inForce(BEFORE),
                        Long.MAX_VALUE));
            }
            if (newestMs - fromMs > limit(inForce(AFTER))) {
                found.add(refusal(
                        "timestamps that lie " + (newestMs - fromMs) + " ms ahead", inForce(AFTER), Long.MAX_VALUE));
            }
        }
        SIZES.stream()
                .filter(key -> largestBytes > limit(key))
                .forEach(key -> found.add(refusal("a batch of " + largestBytes + " bytes", key, 2 * largestBytes)));
        if (withoutKey > 0 && configs.getOrDefault(POLICY, "").contains("compact")) {
            // Retention would otherwise begin to delete what compaction has kept.
            found.add(refusal(
                    CutOverPhrases.count(withoutKey, "record") + " without a key",
                    POLICY,
                    "delete retention.ms=-1 retention.bytes=-1"));
        }
        if (limit(MIN_ISR) != Long.MAX_VALUE && smallestIsr < limit(MIN_ISR)) {
            found.add(refusal(
                    "writes while the ISR of a partition has only " + CutOverPhrases.count(smallestIsr, "replica"),
                    MIN_ISR,
                    Math.max(1, smallestIsr)));
        }
        return found;
    }

    private String inForce(String timestampKey) {
        return limit(timestampKey) == Long.MAX_VALUE ? DIFFERENCE : timestampKey;
    }

    private long limit(String key) {
        var text = configs.getOrDefault(key, "");
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : Long.MAX_VALUE;
    }

    private MigrationFinding refusal(String what, String key, Object remedy) {
        return MigrationFinding.obstacle((isAtSource ? "At the source, " : "Here, ") + topic + " has " + key + "="
                + configs.get(key)
                + ", and would refuse " + what + ". To allow that, run \"barnabas config set topic " + topic + " " + key
                + "=" + remedy + (isAtSource ? "\" with the --server and --command-config of the source." : "\"."));
    }
}
