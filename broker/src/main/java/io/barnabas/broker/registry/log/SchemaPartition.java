package io.barnabas.broker.registry.log;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.metadata.image.SchemaTopicImage;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;

/** Finds the replica of {@code _schemas-0} that a request is meant for. */
final class SchemaPartition {
    static final TopicPartition NAME = new TopicPartition(SchemaTopicImage.NAME, 0);

    private SchemaPartition() {}

    /** Returns null unless this broker leads the partition of this topic in exactly this epoch. */
    static Partition ledIn(Partitions partitions, Uuid topicId, int leaderEpoch) {
        var partition = partitions.find(NAME);
        if (partition == null
                || partition.isOffline()
                || !partition.id().topicId().equals(topicId)) {
            return null;
        }
        var leadership = partition.leadership();
        return leadership.local() && leadership.epoch() == leaderEpoch ? partition : null;
    }
}
