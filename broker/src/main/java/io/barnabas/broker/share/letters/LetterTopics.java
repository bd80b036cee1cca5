package io.barnabas.broker.share.letters;

import java.util.Map;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.config.EffectiveGroupConfigs;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.GroupTypes;
import io.barnabas.broker.controlplane.NodeConfig;
import io.barnabas.broker.controlplane.channel.AutoTopics;
import io.barnabas.broker.controlplane.publisher.TopicSettings;
import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.partition.Leadership;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;

/** Says where the letters of a group go, according to the configs of group, topic and broker. Any thread. */
public final class LetterTopics {
    static final String NAME = "errors.deadletterqueue.topic.name";
    private static final String COPY = "errors.deadletterqueue.copy.record.enable";
    private static final String PREFIX = "errors.deadletterqueue.topic.name.prefix";
    private static final String AUTO_CREATE = "errors.deadletterqueue.auto.create.topics.enable";
    private static final String ENABLE = "errors.deadletterqueue.group.enable";

    private final Cluster cluster;
    private final NodeConfig nodeConfig;
    private final AutoTopics autoTopics;
    private final GroupTypes types;
    private final EffectiveGroupConfigs settings;

    /** The outcome of {@link #find}. */
    sealed interface Lookup {}

    /** The letters can be sent. */
    record Found(TopicPartition partition, Uuid topicId, Leadership leader, int maxBytes, boolean copies)
            implements Lookup {}

    /** The letters cannot be sent: not now, or not before somebody changes a config. */
    record Missing(String why, boolean mayPass) implements Lookup {}

    /** The topic does not exist yet. Even after its creation, this broker must first learn of it. */
    record Creating(CompletionStage<Missing> outcome) implements Lookup {}

    public LetterTopics(
            Cluster cluster,
            NodeConfig nodeConfig,
            AutoTopics autoTopics,
            GroupTypes types,
            EffectiveGroupConfigs settings) {
        this.cluster = cluster;
        this.nodeConfig = nodeConfig;
        this.autoTopics = autoTopics;
        this.types = types;
        this.settings = settings;
    }

    boolean enabledFor(String groupId) {
        var image = cluster.image();
        return !settings.of(groupId, image).text(NAME).orElse("").isEmpty()
                && types.refusalOfDeadLetters(image).isEmpty();
    }

    /** Finds the partition for the letters of a share partition. Starts to create its topic if that is allowed. */
    Lookup find(ShareKey source) {
        var image = cluster.image();
        var broker = nodeConfig.at(image);
        var group = settings.of(source.groupId(), image);
        var name = group.text(NAME).orElse("");
        var prefix = broker.text(PREFIX).orElse("");
        if (name.isEmpty() || name.startsWith("__")) {
            return new Missing("the group's " + NAME + " is empty or begins with __", false);
        }
        if (!name.startsWith(prefix)) {
            return new Missing("the name " + name + " does not begin with " + prefix + " (" + PREFIX + ")", false);
        }
        var topic = image.topics().byName(name);
        if (topic == null && !broker.booleanValue(AUTO_CREATE)) {
            return new Missing("the topic " + name + " does not exist, and " + AUTO_CREATE + " is false", false);
        }
        if (topic == null) {
            var created = autoTopics.create(name, Map.of(ENABLE, "true", "message.timestamp.type", "CreateTime"));
            return new Creating(created.thenApply(error -> afterCreation(name, error)));
        }
        var configs = image.configs().of(ResourceType.TOPIC, name);
        if (!Boolean.parseBoolean(configs.getOrDefault(ENABLE, "").trim())) {
            return new Missing("the topic " + name + " lacks " + ENABLE + "=true", false);
        }
        var partition = new TopicPartition(name, source.partition() % topic.partitionCount());
        var leader = cluster.leaderOf(partition);
        if (leader.leaderId() < 0) {
            return new Missing(partition + " has no leader", true);
        }
        int maxBytes = TopicSettings.of(broker, configs).log().maxMessageBytes();
        return new Found(partition, topic.id(), leader, maxBytes, group.booleanValue(COPY));
    }

    private static Missing afterCreation(String name, ErrorCode error) {
        var refusal = "the topic " + name + " was not created (" + error + ")";
        return switch (error) {
            case NONE, TOPIC_ALREADY_EXISTS ->
                new Missing("this broker does not know the topic " + name + " yet", true);
            case INVALID_TOPIC_EXCEPTION,
                    INVALID_CONFIG,
                    INVALID_PARTITIONS,
                    INVALID_REQUEST,
                    POLICY_VIOLATION,
                    TOPIC_AUTHORIZATION_FAILED,
                    CLUSTER_AUTHORIZATION_FAILED -> new Missing(refusal, false);
            // This includes INVALID_REPLICATION_FACTOR, which is the answer while too few brokers run.
            default -> new Missing(refusal, true);
        };
    }
}
