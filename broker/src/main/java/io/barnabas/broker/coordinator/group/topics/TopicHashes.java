package io.barnabas.broker.coordinator.group.topics;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

import com.dynatrace.hash4j.hashing.Hashing;

/**
 * Computes a hash of the properties of a group's topics that influence assignments (ids, names, partitions, racks). The
 * hash equals Kafka's and is stored with the group, so that a new coordinator can detect changes. The hash of each
 * topic is kept until topics change.
 */
public final class TopicHashes {
    private static final byte MAGIC = 0;

    private final Map<String, Long> known = new HashMap<>();
    private long knownVersion = -1;

    /** @param names the subscribed topics; those that do not exist are ignored */
    public long of(Collection<String> names, Topics topics) {
        if (topics.changeVersion() != knownVersion) {
            known.clear();
            knownVersion = topics.changeVersion();
        }
        var existing = new ArrayList<TopicFacts>();
        for (String name : names) {
            var topic = topics.byName(name);
            if (topic != null) {
                existing.add(topic);
            }
        }
        if (existing.isEmpty()) {
            return 0;
        }
        existing.sort((a, b) -> a.name().compareTo(b.name()));
        var hashes = Hashing.xxh3_64().hashStream();
        for (var topic : existing) {
            hashes.putLong(known.computeIfAbsent(topic.name(), missing -> hash(topic)));
        }
        return hashes.getAsLong();
    }

    private static long hash(TopicFacts topic) {
        var hash = Hashing.xxh3_64()
                .hashStream()
                .putByte(MAGIC)
                .putLong(topic.id().mostSignificantBits())
                .putLong(topic.id().leastSignificantBits())
                .putString(topic.name())
                .putInt(topic.partitionCount());
        for (int partition = 0; partition < topic.partitionCount(); partition++) {
            hash.putInt(partition);
            topic.racks().apply(partition).stream().sorted().forEach(rack -> hash.putInt(rack.length())
                    .putString(rack));
        }
        return hash.getAsLong();
    }
}
