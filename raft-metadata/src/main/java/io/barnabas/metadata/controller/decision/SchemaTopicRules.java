package io.barnabas.metadata.controller.decision;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.TiersImage;
import io.barnabas.protocol.ErrorCode;

/** What holds for the topic of the schema registry while the built-in one writes it. */
public final class SchemaTopicRules {
    /** With other values, the topic could lose a registration that was acknowledged. */
    public static final SortedMap<String, String> SAFE_CONFIGS = Collections.unmodifiableSortedMap(new TreeMap<>(
            Map.of("cleanup.policy", "compact", "durability", "fsync", "unclean.leader.election.enable", "false")));

    /** These put the newest records of a compacted topic into each backup, whatever the brokers' defaults are. */
    public static final Map<String, String> BACKUP_CONFIGS =
            Map.of(TiersImage.ENABLE_KEY, "true", "remote.copy.lag.ms", "0");

    private SchemaTopicRules() {}

    /**
     * Null unless the built-in registry writes this topic.
     *
     * @param change continues "it cannot"
     */
    public static Refusal refusal(MetadataImage image, String topic, String change) {
        return image.schemaTopic().protects(topic)
                ? new Refusal(
                        ErrorCode.POLICY_VIOLATION,
                        "Topic " + topic + " belongs to the built-in schema registry, so it cannot " + change
                                + ". `barnabas schema release` makes it an ordinary topic.")
                : null;
    }

    /** Null if the topic may have these configs. */
    public static Refusal ofConfigs(MetadataImage image, String topic, Map<String, String> proposed) {
        if (!image.schemaTopic().protects(topic)) {
            return null;
        }
        return SAFE_CONFIGS.entrySet().stream()
                .filter(safe -> !safe.getValue()
                        .equalsIgnoreCase(
                                proposed.getOrDefault(safe.getKey(), "").trim()))
                .findFirst()
                .map(safe -> refusal(image, topic, "do without " + safe))
                .orElse(null);
    }
}
