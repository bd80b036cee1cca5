package io.barnabas.broker.client.consumer;

import io.barnabas.broker.client.LeaderCache;
import io.barnabas.broker.client.Topics;
import io.barnabas.protocol.TopicPartition;

/**
 * Reads all partitions of topics, without a group. Topics and partitions that are created later are read from their
 * first record.
 */
public final class AllPartitions implements RecordSource {
    private final PartitionReader reader;
    private final LeaderCache leaders;
    private final Subscription subscription;
    private int seenUpdates;

    public AllPartitions(PartitionReader reader, Subscription subscription) {
        this.reader = reader;
        this.subscription = subscription;
        leaders = reader.leaders();
        subscription.watch(leaders);
    }

    @Override
    public void poll(int maxWaitMs, PartitionReader.Sink sink) {
        if (leaders.updates() != seenUpdates) {
            dropDeleted();
            subscription.topics(leaders).forEach(this::addNew);
            seenUpdates = leaders.updates();
        }
        reader.poll(maxWaitMs, sink);
    }

    /**
     * Forgets the partitions that a topic has lost by being created again. Those of a topic that is missing stay,
     * because a broker with old metadata may have answered, and their records would be read twice.
     */
    private void dropDeleted() {
        for (var partition : reader.partitions()) {
            var layout = leaders.layouts().get(partition.topic());
            if (layout != null && layout.exists() && !reader.position(partition).belongsTo(layout.id())) {
                reader.drop(partition);
            }
        }
    }

    private void addNew(String topic) {
        var layout = leaders.layouts().get(topic);
        for (int index = 0; layout != null && index < layout.partitions(); index++) {
            var partition = new TopicPartition(topic, index);
            if (reader.position(partition) == null && hasBegun()) {
                reader.seekToTime(partition, Topics.EARLIEST);
            } else if (reader.position(partition) == null) {
                reader.reset(partition);
            }
        }
    }

    @Override
    public boolean hasBegun() {
        return seenUpdates > 0;
    }
}
