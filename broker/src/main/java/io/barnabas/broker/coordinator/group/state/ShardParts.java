package io.barnabas.broker.coordinator.group.state;

import java.util.function.Supplier;

import io.barnabas.broker.coordinator.Deadlines;
import io.barnabas.broker.coordinator.group.topics.TopicHashes;
import io.barnabas.broker.coordinator.group.topics.Topics;

/**
 * What the protocols of one shard have in common.
 *
 * @param topics the newest state of the cluster's topics
 * @param uuids random UUIDs in their usual text form, for member ids
 */
public record ShardParts(
        GroupConfig config,
        Groups groups,
        Deadlines<Alarm> deadlines,
        GroupCounts counts,
        Supplier<Topics> topics,
        TopicHashes hashes,
        Supplier<String> uuids,
        RecordWriter writer) {}
