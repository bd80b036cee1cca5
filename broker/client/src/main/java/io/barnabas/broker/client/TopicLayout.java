package io.barnabas.broker.client;

import java.util.Arrays;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;

/** What one Metadata response says about a topic, with the leaders at hand by partition. */
final class TopicLayout {
    static final int NO_LEADER = -1;

    private final MetadataResponseTopic topic;
    private final int[] leaders;
    private final int[] epochs;

    TopicLayout(MetadataResponseTopic topic) {
        this.topic = topic;
        leaders = new int[topic.partitions().size()];
        epochs = new int[leaders.length];
        Arrays.fill(leaders, NO_LEADER);
        for (var partition : topic.partitions()) {
            if (has(partition.partitionIndex())) {
                leaders[partition.partitionIndex()] = partition.leaderId();
                epochs[partition.partitionIndex()] = partition.leaderEpoch();
            }
        }
    }

    Uuid id() {
        return topic.topicId();
    }

    boolean isInternal() {
        return topic.isInternal();
    }

    ErrorCode error() {
        return ErrorCode.of(topic.errorCode());
    }

    boolean exists() {
        return leaders.length > 0;
    }

    int partitions() {
        return leaders.length;
    }

    private boolean has(int partition) {
        return partition >= 0 && partition < leaders.length;
    }

    int leader(int partition) {
        return has(partition) ? leaders[partition] : NO_LEADER;
    }

    int leaderEpoch(int partition) {
        return epochs[partition];
    }

    /** The error of a partition for which no broker has answered. */
    ErrorCode whyNoAnswer(int partition) {
        if (error() != ErrorCode.NONE) {
            return error();
        }
        return has(partition) ? ErrorCode.LEADER_NOT_AVAILABLE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }
}
