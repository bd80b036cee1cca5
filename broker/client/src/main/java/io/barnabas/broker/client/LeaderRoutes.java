package io.barnabas.broker.client;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;

/** Finds the leaders of partitions in a cache of topics. */
final class LeaderRoutes implements AdminDriver.KeyRoutes<TopicPartition> {
    private final Topics topics;
    private final Map<String, TopicLayout> layouts = new HashMap<>();

    LeaderRoutes(Topics topics) {
        this.topics = topics;
    }

    @Override
    public AdminResults<TopicPartition, Integer> find(Collection<TopicPartition> partitions) {
        layouts.putAll(topics.layouts(
                partitions.stream().map(TopicPartition::topic).distinct().toList()));
        var leaders = new AdminResults<TopicPartition, Integer>();
        for (var partition : partitions) {
            var layout = layout(partition.topic());
            int leader = layout.leader(partition.partition());
            var error = leader >= 0 ? ErrorCode.NONE : layout.whyNoAnswer(partition.partition());
            leaders.put(partition, error.code(), leader);
        }
        return leaders;
    }

    /** What the last {@link #find} has seen of a topic. */
    TopicLayout layout(String topic) {
        return layouts.get(topic);
    }

    @Override
    public void doubt(TopicPartition partition) {
        topics.forget(partition.topic());
    }

    /** A partition that the cluster does not have is not worth waiting for. */
    @Override
    public boolean isWorthRetrying(TopicPartition partition, ErrorCode error) {
        return ErrorCategories.isTemporary(error)
                && layout(partition.topic()).whyNoAnswer(partition.partition()) != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }
}
