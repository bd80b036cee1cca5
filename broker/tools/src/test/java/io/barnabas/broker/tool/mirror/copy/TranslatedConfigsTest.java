package io.barnabas.broker.tool.mirror.copy;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TranslatedConfigsTest {
    private static final String NO_LIMIT = Long.toString(Long.MAX_VALUE);
    private static final Map<String, String> DEFAULTS = TopicConfigTranslator.builtInDefaults();

    /** Takes "key=value" for what a topic sets, and "key~value" for a default. Retention has Kafka's defaults. */
    private static List<DescribeConfigsResourceResult> described(String... configs) {
        Map<String, DescribeConfigsResourceResult> all = new TreeMap<>();
        Stream.concat(Stream.of("retention.ms~604800000", "retention.bytes~-1"), Stream.of(configs))
                .forEach(config -> {
                    var parts = config.split("[=~]", 2);
                    all.put(
                            parts[0],
                            new DescribeConfigsResourceResult()
                                    .name(parts[0])
                                    .value(parts[1])
                                    .configSource((byte) (config.contains("=") ? 1 : 5)));
                });
        return List.copyOf(all.values());
    }

    private static TranslatedConfigs translate(String... configs) {
        return TopicConfigTranslator.translate(described(configs), DEFAULTS);
    }

    @Test
    void setsOverridesAndTheDefaultsThatDiffer() {
        assertEquals(
                Map.of("retention.ms", "-1", "segment.ms", "604800000"),
                translate(
                                "retention.ms~-1",
                                "segment.ms=604800000",
                                "cleanup.policy~delete",
                                "min.cleanable.dirty.ratio~0.50")
                        .configs());
    }

    @Test
    void setsAllIfOurDefaultsAreUnknown() {
        assertEquals(
                Map.of("retention.ms", "604800000", "retention.bytes", "-1"),
                TopicConfigTranslator.translate(described(), Map.of()).configs());
    }

    @Test
    void listsWhatItLeavesOut() {
        var translation = translate(
                "leader.replication.throttled.replicas=0:1",
                "confluent.placement.constraints={}",
                "message.format.version=2.8",
                "remote.storage.enable=true",
                "local.retention.ms=1000",
                "compression.type=brotli",
                "vendor.default~1");
        assertEquals(Map.of(), translation.configs());
        assertEquals(6, translation.leftOut().size(), translation::toString);
    }

    private static TranslatedConfigs tiered(CopyTiering tiering, Map<String, String> ownDefaults, String... configs) {
        var defaults = new TreeMap<>(DEFAULTS);
        defaults.putAll(ownDefaults);
        var translation = translate(configs);
        tiering.addTo(translation, described(configs), defaults);
        return translation;
    }

    @Test
    void aTieredTopicStaysTieredOnlyWithAStore() {
        String[] configs = {
            "remote.storage.enable=true",
            "local.retention.ms=1000",
            "local.retention.bytes~5",
            "remote.log.copy.disable=false"
        };
        var kept = tiered(CopyTiering.SOURCE, Map.of(), configs);
        assertEquals(
                Map.of("remote.storage.enable", "true", "local.retention.ms", "1000", "local.retention.bytes", "5"),
                kept.configs());
        assertEquals(Map.of("remote.log.copy.disable", "it is about the remote storage of the source"), kept.leftOut());

        var flat = tiered(CopyTiering.NONE, Map.of(), configs);
        assertEquals(Map.of(), flat.configs());
        assertTrue(flat.leftOut().get("remote.storage.enable").contains("remote.store.url"));
        assertEquals(
                Map.of(),
                tiered(CopyTiering.SOURCE, Map.of(), "local.retention.ms~1000").configs());
    }

    @Test
    void theLocalRetentionNeverExceedsTheTotalOne() {
        assertEquals(
                Map.of("remote.storage.enable", "true", "retention.ms", "10", "local.retention.ms", "10"),
                tiered(
                                CopyTiering.ALL,
                                Map.of("local.retention.ms", "1000", "local.retention.bytes", "7"),
                                "retention.ms=10")
                        .configs());

        var ours = described(
                "remote.storage.enable=true", "local.retention.ms=1000", "retention.ms=5000", "retention.bytes=-1");
        assertEquals(
                Map.of("retention.ms", "2000"), ConfigSync.differences(described("retention.ms=2000"), ours, DEFAULTS));
        assertEquals(
                Map.of("retention.ms", "10", "local.retention.ms", "10"),
                ConfigSync.differences(described("retention.ms=10"), ours, DEFAULTS));
    }

    @Test
    void adaptsValuesOfOldReleases() {
        var translation = translate("segment.bytes=1024", "retention.ms~-3600000", "cleanup.policy=compact, compact");
        assertEquals(
                Map.of("segment.bytes", "1048576", "retention.ms", "-1", "cleanup.policy", "compact"),
                translation.configs());
        assertEquals(translation.configs().keySet(), translation.adapted().keySet());
    }

    @Test
    void theOldLimitOfTimestampsBecomesTheTwoNewOnes() {
        var before = "message.timestamp.before.max.ms";
        var after = "message.timestamp.after.max.ms";
        assertEquals(
                Map.of(after, NO_LIMIT),
                translate("message.timestamp.difference.max.ms~" + NO_LIMIT).configs());
        assertEquals(
                Map.of(before, "5", after, "5"),
                translate("message.timestamp.difference.max.ms=5").configs());
        assertEquals(
                Map.of(before, "5", after, "7"),
                translate("message.timestamp.difference.max.ms=5", before + "~" + NO_LIMIT, after + "=7")
                        .configs());
    }

    @Test
    void keepsRecordsForEverIfTheSourceHidesItsRetention() {
        assertEquals(
                Map.of("retention.ms", "-1"),
                TopicConfigTranslator.translate(List.of(), DEFAULTS).configs());
    }

    @Test
    void theValuesOfAnotherProductKeepTheirMeaning() {
        assertEquals(
                "cleanup.policy= compression.type=uncompressed delete.retention.ms=3153600000000 segment.bytes=2147483647",
                differences(
                        described(
                                "cleanup.policy=none",
                                "compression.type=none",
                                "delete.retention.ms~-1",
                                "segment.bytes=4294967296",
                                "write.caching~false",
                                "flush.ms~100",
                                "redpanda.remote.read=true"),
                        copy()));
    }

    private static String differences(
            List<DescribeConfigsResourceResult> theirs, List<DescribeConfigsResourceResult> ours) {
        return ConfigSync.differences(theirs, ours, DEFAULTS).entrySet().stream()
                .map(change -> change.getKey() + "=" + change.getValue())
                .collect(Collectors.joining(" "));
    }

    @Test
    void aSyncChangesOnlyWhatBehavesDifferently() {
        assertEquals("segment.ms=5", differences(described("segment.ms=5"), copy("segment.ms=6")));
        assertEquals("segment.ms=null", differences(described("segment.ms~604800000"), copy("segment.ms=6")));
        assertEquals("", differences(described("segment.ms~604800000"), copy("segment.ms=604800000")));
        assertEquals(
                "",
                differences(
                        described("leader.replication.throttled.replicas~"),
                        copy("durability=fsync", "leader.replication.throttled.replicas=0:1")));
    }

    private static List<DescribeConfigsResourceResult> copy(String... configs) {
        return described(Stream.concat(Stream.of("retention.ms=604800000", "retention.bytes=-1"), Stream.of(configs))
                .toArray(String[]::new));
    }

    @Test
    void whatRemovesRecordsIsSetEvenIfItEqualsOurDefault() {
        assertEquals(
                "cleanup.policy=delete retention.bytes=-1 retention.ms=604800000",
                differences(described("cleanup.policy~delete", "delete.retention.ms~86400000"), described()));
        assertEquals(
                "cleanup.policy=compact delete.retention.ms=86400000 min.compaction.lag.ms=0",
                differences(
                        described("cleanup.policy=compact", "delete.retention.ms~86400000", "min.compaction.lag.ms~0"),
                        copy()));
    }
}
