package io.barnabas.metadata.controller;

import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataImage;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class EffectiveConfigsTest {
    private static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";
    private static final String UNCLEAN_ELECTION = "unclean.leader.election.enable";

    private final EffectiveConfigs configs = new EffectiveConfigs(new FakeRules(), Deciders.NODE);
    private MetadataImage image = Deciders.topic(Deciders.cluster(1, 2, 3), "t", 1, 1, 2, 3);

    private void set(ResourceType type, String resource, String key, String value) {
        image = image.apply(Deciders.config(type, resource, key, value));
    }

    private int minInsyncReplicas() {
        var topic = image.topics().byName("t");
        return configs.minInsyncReplicas(
                image, topic, topic.partition(0), topic.partition(0).isr());
    }

    private boolean allowsUncleanElection() {
        return configs.allowsUncleanElection(image, image.topics().byName("t"));
    }

    /** Such values are valid, and are stored as they were written. */
    @Test
    void valuesMayBeginAndEndWithBlanks() {
        set(ResourceType.TOPIC, "t", MIN_INSYNC_REPLICAS, " 2 ");
        set(ResourceType.TOPIC, "t", UNCLEAN_ELECTION, " TRUE ");

        assertEquals(2, minInsyncReplicas());
        assertTrue(allowsUncleanElection());
    }

    /** Nobody checks the configs of brokers if a client sends them to the controller. */
    @Test
    void ignoresInvalidValues() {
        set(ResourceType.BROKER, "", MIN_INSYNC_REPLICAS, "2");
        set(ResourceType.BROKER, "", UNCLEAN_ELECTION, "true");
        for (var invalid : new String[] {"two", "", "0", "-1", "3000000000"}) {
            set(ResourceType.BROKER, "1", MIN_INSYNC_REPLICAS, invalid);
            assertEquals(2, minInsyncReplicas(), invalid);
        }
        set(ResourceType.BROKER, "1", UNCLEAN_ELECTION, "yes");
        assertTrue(allowsUncleanElection());

        set(ResourceType.BROKER, "", MIN_INSYNC_REPLICAS, "many");
        set(ResourceType.BROKER, "", UNCLEAN_ELECTION, "no");
        assertEquals(1, minInsyncReplicas());
        assertFalse(allowsUncleanElection());
    }
}
