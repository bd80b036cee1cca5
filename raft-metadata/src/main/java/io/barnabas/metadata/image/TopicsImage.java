package io.barnabas.metadata.image;

import java.util.Collection;
import java.util.Set;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.LeaderHandoverRecord;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.metadata.PartitionRecord;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;

/** All topics, by id and by name. Immutable; a change costs O(log n). */
public final class TopicsImage {
    static final TopicsImage EMPTY = new TopicsImage(
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            HashTreePMap.empty());

    private final HashPMap<Uuid, TopicImage> byId;
    private final HashPMap<String, Uuid> ids;
    /**
     * Names of topics with '.' or '_', by the name with '_' instead of '.'. Topics with the same key share their
     * metrics.
     */
    private final HashPMap<String, PSet<String>> byMetricName;
    /** The number of partitions that a broker leads, by broker id. A broker that leads none has no entry. */
    private final HashPMap<Integer, Integer> ledBy;
    /** The number of replicas of a broker, by broker id. A broker that has none has no entry. */
    private final HashPMap<Integer, Integer> replicasOn;

    private TopicsImage(
            HashPMap<Uuid, TopicImage> byId,
            HashPMap<String, Uuid> ids,
            HashPMap<String, PSet<String>> byMetricName,
            HashPMap<Integer, Integer> ledBy,
            HashPMap<Integer, Integer> replicasOn) {
        this.byId = byId;
        this.ids = ids;
        this.byMetricName = byMetricName;
        this.ledBy = ledBy;
        this.replicasOn = replicasOn;
    }

    /** The topic with this name; null if there is none. */
    public TopicImage byName(String name) {
        var id = ids.get(name);
        return id == null ? null : byId.get(id);
    }

    /** The topic with this id; null if there is none. */
    public TopicImage byId(Uuid id) {
        return byId.get(id);
    }

    /** All topics, unsorted. */
    public Collection<TopicImage> all() {
        return byId.values();
    }

    public int size() {
        return byId.size();
    }

    /** How many partitions a broker leads. For {@link PartitionImage#NO_LEADER}, how many partitions have no leader. */
    public int ledBy(int broker) {
        return ledBy.getOrDefault(broker, 0);
    }

    /** How many replicas a broker has, including those that a reassignment adds or removes. */
    public int replicasOn(int broker) {
        return replicasOn.getOrDefault(broker, 0);
    }

    /** The number of partitions of all topics. */
    public int partitionCount() {
        return ledBy.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Topics whose names differ from this one only in '.' and '_', or not at all. */
    public Set<String> collidingWith(String name) {
        return hasMetricAlias(name) ? byMetricName.getOrDefault(metricName(name), HashTreePSet.empty()) : Set.of();
    }

    TopicsImage create(Uuid id, String name) {
        if (ids.containsKey(name)) {
            throw new MetadataException("Topic " + name + " is created twice, as " + ids.get(name) + " and as " + id
                    + ": the metadata log is damaged.");
        }
        var aliases = byMetricName;
        if (hasMetricAlias(name)) {
            var metric = metricName(name);
            aliases = aliases.plus(
                    metric, aliases.getOrDefault(metric, HashTreePSet.empty()).plus(name));
        }
        return new TopicsImage(byId.plus(id, new TopicImage(id, name)), ids.plus(name, id), aliases, ledBy, replicasOn);
    }

    TopicsImage remove(Uuid id) {
        var topic = existing(id);
        var aliases = byMetricName;
        if (hasMetricAlias(topic.name())) {
            var metric = metricName(topic.name());
            var left = aliases.getOrDefault(metric, HashTreePSet.empty()).minus(topic.name());
            aliases = left.isEmpty() ? aliases.minus(metric) : aliases.plus(metric, left);
        }
        var led = ledBy;
        var replicas = replicasOn;
        for (var partition : topic.partitions()) {
            replicas = counted(replicas, partition, -1);
            led = counted(led, partition.leader(), -1);
        }
        return new TopicsImage(byId.minus(id), ids.minus(topic.name()), aliases, led, replicas);
    }

    TopicsImage with(PartitionRecord record, ClusterImage cluster) {
        return with(existing(record.topicId()), PartitionImage.of(record, cluster));
    }

    TopicsImage with(PartitionChangeRecord change) {
        var topic = existing(change.topicId());
        return with(topic, existing(topic, change.partitionId()).with(change));
    }

    TopicsImage with(LeaderHandoverRecord handover) {
        var topic = existing(handover.topicId());
        return with(topic, existing(topic, handover.partitionId()).withHandoverRequested());
    }

    private static PartitionImage existing(TopicImage topic, int number) {
        var partition = topic.partition(number);
        if (partition == null) {
            throw new MetadataException("Partition " + number + " of topic " + topic.name()
                    + " is changed but does not exist: the metadata log is damaged.");
        }
        return partition;
    }

    /** @param name the name of the topic; empty for all topics */
    TopicsImage clearElr(String name) {
        if (!name.isEmpty()) {
            var topic = byName(name);
            if (topic == null) {
                throw new MetadataException("Topic " + name
                        + " does not exist, but its eligible leaders are cleared: the metadata log is damaged.");
            }
            return clearElr(topic);
        }
        var next = this;
        for (var topic : all()) {
            next = next.clearElr(topic);
        }
        return next;
    }

    private TopicsImage clearElr(TopicImage topic) {
        var next = topic;
        for (var partition : topic.partitions()) {
            if (!partition.elr().isEmpty() || !partition.lastKnownElr().isEmpty()) {
                next = next.with(partition.withoutElr());
            }
        }
        return next == topic ? this : with(next, ledBy, replicasOn);
    }

    private TopicsImage with(TopicImage topic, PartitionImage partition) {
        var known = topic.partition(partition.partition());
        var led = ledBy;
        if (known == null || known.leader() != partition.leader()) {
            led = counted(led, partition.leader(), 1);
            led = known == null ? led : counted(led, known.leader(), -1);
        }
        var replicas = replicasOn;
        if (known == null || !known.replicas().equals(partition.replicas())) {
            replicas = counted(replicas, partition, 1);
            replicas = known == null ? replicas : counted(replicas, known, -1);
        }
        return with(topic.with(partition), led, replicas);
    }

    private TopicsImage with(TopicImage topic, HashPMap<Integer, Integer> led, HashPMap<Integer, Integer> replicas) {
        return new TopicsImage(byId.plus(topic.id(), topic), ids, byMetricName, led, replicas);
    }

    private static HashPMap<Integer, Integer> counted(
            HashPMap<Integer, Integer> replicas, PartitionImage partition, int change) {
        var next = replicas;
        for (int broker : partition.replicas()) {
            next = counted(next, broker, change);
        }
        return next;
    }

    private static HashPMap<Integer, Integer> counted(HashPMap<Integer, Integer> led, int broker, int change) {
        int count = led.getOrDefault(broker, 0) + change;
        return count == 0 ? led.minus(broker) : led.plus(broker, count);
    }

    private TopicImage existing(Uuid id) {
        var topic = byId.get(id);
        if (topic == null) {
            throw new MetadataException(
                    "A record concerns topic id " + id + ", which does not exist: the metadata log is damaged.");
        }
        return topic;
    }

    private static boolean hasMetricAlias(String name) {
        return name.indexOf('.') >= 0 || name.indexOf('_') >= 0;
    }

    private static String metricName(String name) {
        return name.replace('.', '_');
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TopicsImage that && byId.equals(that.byId);
    }

    @Override
    public int hashCode() {
        return byId.hashCode();
    }
}
