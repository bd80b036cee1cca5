package io.barnabas.broker.registry.store;

import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.SchemaTopicImage;
import io.barnabas.protocol.Uuid;

/**
 * What one image of the metadata says about {@code _schemas-0}.
 *
 * @param topicId zero if there is no such topic
 * @param brokerId −1 if there is no leader
 */
record SchemaLeader(Uuid topicId, int brokerId, int epoch, SchemaTopicImage ownership) {
    static SchemaLeader in(MetadataImage metadata) {
        var topic = metadata.topics().byName(SchemaTopicImage.NAME);
        var partition = topic == null ? null : topic.partition(0);
        return partition == null
                ? new SchemaLeader(Uuid.ZERO, -1, -1, metadata.schemaTopic())
                : new SchemaLeader(topic.id(), partition.leader(), partition.leaderEpoch(), metadata.schemaTopic());
    }

    boolean hasTopic() {
        return !topicId.equals(Uuid.ZERO);
    }

    /** Whether the topic exists, and is not ours to write. */
    boolean isForeign() {
        return hasTopic() && !ownership.isOurs();
    }
}
