package io.barnabas.compat.age;

import java.util.List;
import java.util.Map;

import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Every few days a new topic replaces an older one. It gets records, and an offset of a group that stays. */
final class PassingTopics implements Activity {
    private static final int PERIOD_DAYS = 3;
    private static final int LIFE_DAYS = 2 * PERIOD_DAYS;
    private static final List<String> POLICIES = List.of("delete", "compact");

    private final AgingCluster cluster;

    PassingTopics(AgingCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void live(int day) throws Exception {
        if (day % PERIOD_DAYS != 0) {
            return;
        }
        var topic = PassingNames.of("topic", day);
        cluster.createTopic(topic, POLICIES.get(day / PERIOD_DAYS % POLICIES.size()), Map.of());
        try (var producer = cluster.producer(Map.of("client.id", topic))) {
            producer.send(new ProducerRecord<>(topic, "key", "value")).get();
        }
        var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(1));
        cluster.change(admin -> admin.alterConsumerGroupOffsets(GroupKind.id("archive"), offsets)
                .all());
        if (day >= LIFE_DAYS) {
            var old = List.of(PassingNames.of("topic", day - LIFE_DAYS));
            cluster.change(admin -> admin.deleteTopics(old).all(), UnknownTopicOrPartitionException.class);
        }
    }
}
