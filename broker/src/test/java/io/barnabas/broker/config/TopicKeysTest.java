package io.barnabas.broker.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

import org.junit.jupiter.api.Test;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Checks that no topic key is silently ignored: each key has a test that shows its effect, or the broker warns that it
 * has none.
 */
class TopicKeysTest {
    /**
     * The tests that show the effect of each key: {@code Class#method}, or {@code Scenarios#name} for a scenario that
     * compares the broker with Kafka.
     */
    private static final Map<String, List<String>> SHOWN_BY = Map.ofEntries(
            entry(
                    "cleanup.policy",
                    List.of(
                            "CompactionIT#theLatestValueOfEachKeyRemains",
                            "CleanupPolicyTest#withoutAPolicyNothingIsDeletedOrCompacted",
                            "LogConfigScenarios#cleanup-policy-empty")),
            entry("compression.gzip.level", List.of("StoredAsAskedTest#theTopicsCompressionLevelIsUsed")),
            entry("compression.lz4.level", List.of("StoredAsAskedTest#theTopicsCompressionLevelIsUsed")),
            entry(
                    "compression.type",
                    List.of(
                            "StoredAsAskedTest#batchesAreStoredWithTheTopicsCodec",
                            "ProduceScenarios#produce-recompression")),
            entry("compression.zstd.level", List.of("StoredAsAskedTest#theTopicsCompressionLevelIsUsed")),
            entry("delete.retention.ms", List.of("CompactionAgreementTest#bothLogsKeepTheSameRecords")),
            entry("durability", List.of("JournalledLogsTest#oneForceIsEnoughForManyPartitions")),
            entry("file.delete.delay.ms", List.of("LogStoreTest#filesOfDeletedLogsAreDeletedAfterTheDelay")),
            entry("flush.messages", List.of("LogSettingsTest#flushesAreDueByMessages")),
            entry("flush.ms", List.of("LogSettingsTest#flushesAreDueByTime")),
            entry(
                    "follower.replication.throttled.replicas",
                    List.of("ReplicationTest#aThrottledFollowerThatIsOutOfSyncCopiesSlowly")),
            entry("index.interval.bytes", List.of("CompactionAgreementTest#bothLogsKeepTheSameRecords")),
            entry("internal.segment.bytes", List.of("TopicSettingsTest#internalSegmentBytesComeFirst")),
            entry(
                    "leader.replication.throttled.replicas",
                    List.of("ReplicationTest#aLeaderSendsNothingToAThrottledFollowerThatIsOutOfSync")),
            entry("max.compaction.lag.ms", List.of("CompactionPlanTest#afterTheMaximumLagTheDirtyRatioDoesNotMatter")),
            entry("max.decompressed.message.bytes", List.of("ProduceScenarios#produce-too-large-when-decompressed")),
            entry(
                    "max.message.bytes",
                    List.of(
                            "PartitionLogTest#badBatchesAreRejectedWithKafkasErrors",
                            "ProduceScenarios#produce-too-large")),
            entry(
                    "message.timestamp.after.max.ms",
                    List.of(
                            "PartitionLogTest#timestampsOutOfBoundsNameTheRecords",
                            "LogConfigScenarios#produce-timestamps-out-of-bounds")),
            entry(
                    "message.timestamp.before.max.ms",
                    List.of(
                            "PartitionLogTest#timestampsOutOfBoundsNameTheRecords",
                            "LogConfigScenarios#produce-timestamps-out-of-bounds")),
            entry(
                    "message.timestamp.type",
                    List.of("PartitionLogTest#logAppendTimeIsStamped", "ProduceScenarios#produce-log-append-time")),
            entry(
                    "errors.deadletterqueue.group.enable",
                    List.of("DeadLettersIT#aTopicWithoutThePrefixOrThePermissionGetsNoLetters")),
            entry("min.cleanable.dirty.ratio", List.of("CompactionPlanTest#theDirtyPartMustBeAboveTheRatio")),
            entry(
                    "min.compaction.lag.ms",
                    List.of("CompactionPlanTest#recordsYoungerThanTheMinimumLagAreNotCompacted")),
            entry("min.insync.replicas", List.of("ProduceScenarios#produce-min-isr")),
            entry("local.retention.bytes", List.of("TieringScenarios#tiering-offsets")),
            entry("local.retention.ms", List.of("TieringScenarios#tiering-offsets")),
            entry("remote.copy.lag.bytes", List.of("TieringScenarios#tiering-copy-lags")),
            entry("remote.copy.lag.ms", List.of("TieringScenarios#tiering-copy-lags")),
            entry("remote.log.copy.disable", List.of("TieringScenarios#tiering-copy-disable")),
            entry("remote.log.delete.on.disable", List.of("TieringScenarios#tiering-off-and-on")),
            entry("remote.storage.enable", List.of("TieringScenarios#tiering-offsets")),
            entry("retention.bytes", List.of("RetentionTest#bySize")),
            entry("retention.ms", List.of("RetentionTest#byTime")),
            entry("segment.bytes", List.of("PartitionLogTest#segmentsRollBySizeAndReadsCrossThem")),
            entry("segment.index.bytes", List.of("LogSettingsTest#aSegmentWithAFullIndexIsRolled")),
            entry("segment.jitter.ms", List.of("LogSettingsTest#jitterSpreadsTheRolls")),
            entry("segment.ms", List.of("LogSettingsTest#anOldSegmentIsRolled")),
            entry("unclean.leader.election.enable", List.of("PartitionsDeciderTest#aTopicMayAllowUncleanElections")));

    private static final List<String> WITHOUT_EFFECT = List.of("preallocate");

    @Test
    void everyTopicKeyHasATestOrIsListedAsWithoutEffect() {
        var accounted = new TreeSet<>(SHOWN_BY.keySet());
        accounted.addAll(WITHOUT_EFFECT);
        assertEquals(new TreeSet<>(ConfigTable.TOPIC.names()), accounted);
        assertEquals(new HashSet<>(SHOWN_BY.keySet()), ConfigTable.TOPIC.usedNames());
        for (var key : ConfigTable.TOPIC.all()) {
            var idle = EffectiveKeys.idle(Map.of(key.name(), another(key)));
            assertEquals(WITHOUT_EFFECT.contains(key.name()) ? List.of(key.name()) : List.of(), idle);
        }
    }

    private static String another(ConfigDefinition key) {
        return switch (key.type()) {
            case BOOLEAN -> "true";
            case LIST -> key.name().endsWith("throttled.replicas") ? "*" : "compact";
            case STRING -> key.defaultText();
            case DOUBLE -> "1";
            default -> key.name().startsWith("compression") ? "7" : "2000000";
        };
    }

    @Test
    void theListedTestsExist() throws IOException {
        var sources = new TreeMap<String, String>();
        try (var files = Files.walk(Path.of(".."), 12)) {
            files.filter(file -> file.toString().contains("src/test/java"))
                    .filter(file -> file.toString().endsWith(".java"))
                    .forEach(file -> sources.put(file.getFileName().toString(), text(file)));
        }
        var missing = new TreeSet<String>();
        for (var shown : SHOWN_BY.values()) {
            for (var test : shown) {
                var parts = test.split("#");
                var source = sources.getOrDefault(parts[0] + ".java", "");
                if (!source.contains("void " + parts[1] + "(") && !source.contains("\"" + parts[1] + "\"")) {
                    missing.add(test);
                }
            }
        }
        assertEquals(new TreeSet<>(), missing);
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
