package io.barnabas.metadata.controller;

import java.util.List;
import java.util.Map;
import java.util.function.Function;

import io.barnabas.metadata.controller.limits.HeapRoom;
import io.barnabas.metadata.controller.limits.RequesterScope;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.TopicImage;

/**
 * The effective configs of topics. The first of these values counts: that of the topic, of this node, of all brokers,
 * and that in server.properties.
 */
final class EffectiveConfigs {
    static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";
    private static final String UNCLEAN_ELECTION = "unclean.leader.election.enable";
    private static final String ALL_BROKERS = "";

    private final ConfigRules rules;
    private final String nodeId;

    EffectiveConfigs(ConfigRules rules, int nodeId) {
        this.rules = rules;
        this.nodeId = Integer.toString(nodeId);
    }

    /**
     * The effective min.insync.replicas, but at most {@link PartitionImage#establishedReplicas} with this ISR. The
     * leader must not use a lower number, and the partitions of a topic may have different numbers of replicas.
     */
    int minInsyncReplicas(MetadataImage image, TopicImage topic, PartitionImage partition, List<Integer> isr) {
        return Math.min(
                value(image, topic, MIN_INSYNC_REPLICAS, EffectiveConfigs::positive),
                partition.establishedReplicas(isr));
    }

    /** Starts to count what a request adds to the heaps of the nodes. */
    HeapRoom heapRoom(MetadataImage image) {
        return heapRoom(image, RequesterScope.EVERYTHING);
    }

    HeapRoom heapRoom(MetadataImage image, RequesterScope scope) {
        return new HeapRoom(image, rules.heap(), scope);
    }

    boolean allowsUncleanElection(MetadataImage image, TopicImage topic) {
        return value(image, topic, UNCLEAN_ELECTION, EffectiveConfigs::bool);
    }

    /**
     * Reads one of the two keys used here. The topic key and the broker key have the same name.
     *
     * <p>Like the brokers, it ignores invalid values. The controller does not check the configs of brokers when it
     * stores them, and must still be able to elect leaders.
     *
     * @param parse returns null for an invalid value
     */
    private <T> T value(MetadataImage image, TopicImage topic, String key, Function<String, T> parse) {
        var configs = image.configs();
        var values = new String[] {
            configs.of(ResourceType.TOPIC, topic.name()).get(key),
            configs.of(ResourceType.BROKER, nodeId).get(key),
            configs.of(ResourceType.BROKER, ALL_BROKERS).get(key)
        };
        for (var value : values) {
            T parsed = value == null ? null : parse.apply(value.trim());
            if (parsed != null) {
                return parsed;
            }
        }
        return parse.apply(rules.topicDefault(key));
    }

    private static Integer positive(String value) {
        try {
            int number = Integer.parseInt(value);
            return number > 0 ? number : null;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private static Boolean bool(String value) {
        boolean isTrue = value.equalsIgnoreCase("true");
        return isTrue || value.equalsIgnoreCase("false") ? isTrue : null;
    }

    List<ConfigRules.EffectiveConfig> describe(MetadataImage image, Map<String, String> own) {
        var configs = image.configs();
        return rules.describeTopic(
                own, configs.of(ResourceType.BROKER, nodeId), configs.of(ResourceType.BROKER, ALL_BROKERS));
    }
}
