package io.barnabas.broker.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.barnabas.broker.text.Spelling;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;

/** Looks up topics and the offsets of their partitions. It caches the topics until a leader has changed. */
public final class Topics {
    /** The time with which {@link #offsets} returns the first offset of a partition. */
    public static final long EARLIEST = -2;
    /** The time with which {@link #offsets} returns the end of a partition. */
    public static final long LATEST = -1;

    /** For the first offset on the leader's disk. Earlier records are in tiered storage. */
    public static final long EARLIEST_LOCAL = -4;

    private final Client client;
    private final Map<String, MetadataResponseTopic> known = new HashMap<>();

    public Topics(Client client) {
        this.client = client;
    }

    /** All topics by name, including internal ones. */
    public Map<String, MetadataResponseTopic> all() {
        var topics = client.metadata(null, false).topics();
        known.clear();
        topics.forEach(topic -> known.put(topic.name(), topic));
        return new TreeMap<>(known);
    }

    /**
     * Describes a topic, whether it has leaders or not.
     *
     * @throws ApiException if it does not exist
     */
    public MetadataResponseTopic existing(String name) {
        var topic = client.metadata(List.of(name), false).topics().get(0);
        if (ErrorCode.of(topic.errorCode()) == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
            throw missing(name);
        }
        Client.check(topic.errorCode(), null);
        known.put(name, topic);
        return topic;
    }

    /**
     * Waits while a topic is being created. Some of its partitions may have no leader.
     *
     * @param create whether the topic may be created if it does not exist
     * @throws ApiException with UNKNOWN_TOPIC_OR_PARTITION if it does not exist, or another permanent error
     */
    public MetadataResponseTopic ready(String name, boolean create) {
        var retries = client.retryFor(client.retryMs());
        while (true) {
            var topic = client.metadata(List.of(name), create).topics().get(0);
            var error = ErrorCode.of(topic.errorCode());
            if (error == ErrorCode.NONE) {
                known.put(name, topic);
                return topic;
            }
            if (error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && !create) {
                throw missing(name);
            }
            if (!ErrorCategories.isAboutLeaders(error) || !retries.another()) {
                throw unusable(name, error);
            }
        }
    }

    /** Explains the error of a topic that the broker was allowed to create. */
    public static ApiException unusable(String name, ErrorCode error) {
        return new ApiException(
                error,
                ErrorCategories.isAboutLeaders(error)
                        ? "There is no topic " + name + ", and the broker did not create it: auto.create.topics.enable"
                                + " is false, or no controller is active."
                        : "Topic " + name + " cannot be used: " + error.message());
    }

    /** What to tell somebody who named a topic that does not exist. */
    public ApiException missing(String name) {
        return new ApiException(
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                "There is no topic " + name + "." + Spelling.suggestion(name, all().keySet()));
    }

    /** The id of a topic. */
    public Uuid id(String topic) {
        return cached(topic).orElseGet(() -> ready(topic, false)).topicId();
    }

    /** The name of a topic; null if there is none with this id. */
    public String name(Uuid id) {
        return named(id)
                .or(() -> {
                    all();
                    return named(id);
                })
                .orElse(null);
    }

    private Optional<String> named(Uuid id) {
        return known.values().stream()
                .filter(topic -> topic.topicId().equals(id))
                .map(MetadataResponseTopic::name)
                .findFirst();
    }

    Optional<MetadataResponseTopic> cached(String name) {
        return Optional.ofNullable(known.get(name));
    }

    /** Takes what a broker has said about a topic into the cache. */
    void remember(MetadataResponseTopic topic) {
        if (topic.errorCode() == ErrorCode.NONE.code()) {
            known.put(topic.name(), topic);
        } else {
            known.remove(topic.name());
        }
    }

    /**
     * Looks up offsets, and throws unless all are found.
     *
     * @param time milliseconds since 1970, {@link #EARLIEST} or {@link #LATEST}
     * @return the offset of the first record that is not older; −1 if there is none
     */
    public Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, long time) {
        var offsets = offsetsOrErrors(partitions, time, false);
        if (offsets.failed().isEmpty()) {
            return offsets.found();
        }
        var partition = offsets.failed().keySet().iterator().next();
        var error = offsets.failed().get(partition);
        if (error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
            existing(partition.topic());
            throw new ApiException(
                    error, "Topic " + partition.topic() + " has no partition " + partition.partition() + ".");
        }
        throw new ApiException(
                error, "The offsets of " + offsets.failed().keySet() + " were not found: " + error.message());
    }

    /**
     * Looks up offsets, and retries until the client's time is over for partitions whose leader does not answer.
     *
     * @param committed whether the end of a partition means its last stable offset
     */
    public AdminResults<TopicPartition, Long> offsetsOrErrors(
            Collection<TopicPartition> partitions, long time, boolean committed) {
        return new PartitionAdmin(client, this).offsets(partitions, time, committed, client.retryMs());
    }

    /** See {@link PartitionAdmin#offsetsNow}. */
    public Map<TopicPartition, Long> offsetsNow(Collection<TopicPartition> partitions, long time) {
        return new PartitionAdmin(client, this).offsetsNow(partitions, time);
    }

    void forget(String name) {
        known.remove(name);
    }

    /** Looks up those of the topics that are not in the cache. */
    Map<String, TopicLayout> layouts(Collection<String> names) {
        Map<String, TopicLayout> layouts = new HashMap<>();
        List<String> unknown = new ArrayList<>();
        names.forEach(name -> cached(name)
                .ifPresentOrElse(topic -> layouts.put(name, new TopicLayout(topic)), () -> unknown.add(name)));
        if (!unknown.isEmpty()) {
            for (var topic : client.metadata(unknown, false).topics()) {
                remember(topic);
                layouts.put(topic.name(), new TopicLayout(topic));
            }
        }
        return layouts;
    }
}
