package io.barnabas.broker.tool.mirror.copy;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;

/** The topics of the source at one moment, without those that a cluster keeps for itself. */
public final class SourceTopicListing {
    /** Old releases, and some vendors, do not mark all of these as internal. */
    private static final Set<String> INTERNAL = Set.of(
            "__consumer_offsets",
            "__transaction_state",
            "__share_group_state",
            "__cluster_metadata",
            "__remote_log_metadata");

    /** Services and their tools write to these without a pause, so a cut-over would wait in vain. */
    private static final Pattern OF_A_SERVICE = Pattern.compile(String.join(
            "|",
            "__amazon_msk_canary.*",
            "__?redpanda[._].*",
            "_confluent-(telemetry-)?metrics",
            "_confluent_balancer_.*",
            "__(Kafka)?CruiseControl.*",
            "strimzi\\.cruisecontrol\\..*"));

    private final SortedMap<String, MetadataResponseTopic> topics = new TreeMap<>();

    public SourceTopicListing(MetadataResponse metadata) {
        metadata.topics().stream()
                .filter(topic -> !isInternal(topic))
                .forEach(topic -> topics.put(topic.name(), topic));
    }

    public static boolean isInternal(MetadataResponseTopic topic) {
        return topic.isInternal() || INTERNAL.contains(topic.name()) || isOfAService(topic.name());
    }

    public static boolean isOfAService(String topic) {
        return OF_A_SERVICE.matcher(topic).matches();
    }

    Set<String> names() {
        return topics.keySet();
    }

    /** Those that the mirror is meant to have, and lacks. */
    public List<String> withoutCopy(MirrorState withNotes, TopicChoice choice) {
        var pattern = TopicChoice.of(withNotes.newest().topicPattern());
        return names().stream()
                .filter(name -> pattern.matches(name) && choice.matches(name))
                .filter(MirrorSync.isNew(withNotes))
                .toList();
    }

    /** Null if there is none, or if it is still being created. */
    MetadataResponseTopic get(String name) {
        var topic = topics.get(name);
        return topic == null
                        || topic.errorCode() != ErrorCode.NONE.code()
                        || topic.partitions().isEmpty()
                ? null
                : topic;
    }

    /** Whether the topic of which we have a copy is still there, and not another one with its name. */
    boolean hasOriginalOf(MirrorTopic copy) {
        var topic = get(copy.name());
        return topic != null
                && topic.partitions().size() >= copy.partitionCount()
                && isSameId(topic.topicId(), copy.sourceTopicId());
    }

    /** An old source has no ids, and gives its topics some when it is upgraded. */
    static boolean isSameId(Uuid one, Uuid other) {
        return one.equals(other) || one.equals(Uuid.ZERO) || other.equals(Uuid.ZERO);
    }
}
