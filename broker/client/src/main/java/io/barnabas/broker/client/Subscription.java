package io.barnabas.broker.client;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;

/**
 * Reads all partitions of topics, without a group. Topics and partitions that are created later are read from their
 * first record.
 */
public final class Subscription {
    private static final long INTERVAL_NS = 5_000_000_000L;

    private final Client client;
    private final Topics topics;
    private final PartitionReader reader;
    private final List<String> names;
    private final Predicate<String> pattern;
    private final Set<TopicPartition> seen = new HashSet<>();
    private long from;
    private long nextSearch = System.nanoTime();

    /**
     * Subscribes to topics by name, or to all that a pattern accepts.
     *
     * @param names topics that the broker may create if they do not exist; null if there is a pattern
     * @param pattern null if there are names
     * @param from where to begin in topics that exist: {@link Topics#EARLIEST} or {@link Topics#LATEST}
     */
    public Subscription(
            Client client,
            Topics topics,
            PartitionReader reader,
            List<String> names,
            Predicate<String> pattern,
            long from) {
        this.client = client;
        this.topics = topics;
        this.reader = reader;
        this.names = names;
        this.pattern = pattern;
        this.from = from;
    }

    /** Passes new records to the sink, and looks for new partitions every few seconds. */
    public void poll(int maxWaitMs, PartitionReader.Sink sink) {
        if (System.nanoTime() - nextSearch >= 0) {
            addNewPartitions();
        }
        reader.poll(maxWaitMs, sink);
    }

    private void addNewPartitions() {
        var found = names == null
                ? List.copyOf(topics.all().values())
                : client.metadata(names, true).topics();
        boolean complete = true;
        Set<TopicPartition> added = new HashSet<>();
        for (var topic : found) {
            var error = ErrorCode.of(topic.errorCode());
            if (error == ErrorCode.INVALID_TOPIC_EXCEPTION || error == ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
                Client.check(topic.errorCode(), null);
            }
            complete &= error == ErrorCode.NONE && isLed(topic);
            if (isLed(topic) && (pattern == null || pattern.test(topic.name()) && !topic.isInternal())) {
                topic.partitions()
                        .forEach(partition -> added.add(new TopicPartition(topic.name(), partition.partitionIndex())));
            }
        }
        added.removeAll(seen);
        topics.offsets(added, from).forEach(reader::seek);
        seen.addAll(added);
        if (complete) {
            from = Topics.EARLIEST;
            nextSearch = System.nanoTime() + INTERVAL_NS;
        }
    }

    private static boolean isLed(MetadataResponseTopic topic) {
        return !topic.partitions().isEmpty()
                && topic.partitions().stream().allMatch(partition -> partition.leaderId() >= 0);
    }
}
