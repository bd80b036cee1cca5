package io.barnabas.broker.controlplane;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.barnabas.broker.controlplane.publisher.TopicSettings;
import io.barnabas.broker.testing.TestBroker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

class InternalTopicTest {
    @Test
    void neitherRetentionNorCompactionAppliesToShareState() {
        var broker = TestBroker.config(Map.of("log.retention.bytes", "1000"));
        var own = Map.of("cleanup.policy", "compact", "retention.ms", "5");

        var log = TopicSettings.of(broker, InternalTopic.inEffect("__share_group_state", own))
                .log();

        assertEquals(List.of(-1L, -1L), List.of(log.retentionBytes(), log.retentionMs()));
        assertFalse(log.compact());
        assertEquals(own, InternalTopic.inEffect("other", own));
    }

    @Test
    void noInternalTopicIsTiered() {
        var own = Map.of("remote.storage.enable", "true");

        for (var topic : InternalTopic.values()) {
            assertFalse(InternalTopic.inEffect(topic.topicName(), own).containsKey("remote.storage.enable"));
        }
        assertEquals(own, InternalTopic.inEffect("other", own));
    }

    @ParameterizedTest
    @CsvSource({"1, , , 1, 1", "2, , , 2, 1", "3, , , 3, 2", "5, , , 3, 2", "1, 3, , 3, 2", "2, , 2, 2, 2"})
    void withoutItsOwnKeyShareStateGetsNoMoreReplicasThanOffsets(
            String ofOffsets, String ownReplicas, String ownMinIsr, int replicas, String minIsr) {
        var keys = new HashMap<String, String>();
        keys.put("offsets.topic.replication.factor", ofOffsets);
        keys.put("share.coordinator.state.topic.replication.factor", ownReplicas);
        keys.put("share.coordinator.state.topic.min.isr", ownMinIsr);
        keys.values().removeIf(Objects::isNull);
        var config = TestBroker.config(keys);

        assertEquals(replicas, InternalTopic.SHARE_STATE.replicas(config));
        assertEquals(minIsr, InternalTopic.SHARE_STATE.configs(config).get("min.insync.replicas"));
    }
}
