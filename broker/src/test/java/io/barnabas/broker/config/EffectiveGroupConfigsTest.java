package io.barnabas.broker.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.controlplane.NodeConfig;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.metadata.ConfigRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Which value of a config counts for a group. */
class EffectiveGroupConfigsTest {
    private static final String LIMIT = "share.delivery.count.limit";

    private final EffectiveGroupConfigs settings =
            new EffectiveGroupConfigs(new NodeConfig(TestBroker.config(Map.of("group." + LIMIT, "7")))::at);
    private MetadataImage image = MetadataImage.EMPTY;

    @Test
    void aGroupWithoutConfigsHasTheDefaultsOfTheBroker() {
        var values = settings.of("g", image);
        assertEquals(7, values.intValue(LIMIT));
        assertEquals(10_000, values.longValue("streams.acceptable.recovery.lag"));
        assertTrue(values.booleanValue("share.renew.acknowledge.enable"));
        assertEquals(Optional.of("latest"), values.text("share.auto.offset.reset"));
        assertEquals(Optional.of("sticky"), values.text("streams.assignor.name"));
        assertEquals(List.of(), values.list("streams.rack.aware.assignment.tags"));
    }

    @ParameterizedTest
    @CsvSource({"3, 3", "25, 10", "1, 7", "many, 7"})
    void aGroupsOwnValueIsKeptInTheRangeOfTheBrokerAndIgnoredIfItIsInvalid(String own, int expected) {
        assertEquals(7, settings.of("g", image).intValue(LIMIT));
        set(ResourceType.GROUP, "g", LIMIT, own);
        assertEquals(expected, settings.of("g", image).intValue(LIMIT));
        assertEquals(7, settings.of("other", image).intValue(LIMIT));
    }

    @Test
    void aDefaultThatIsSetAtRunTimeCountsAtOnce() {
        set(ResourceType.GROUP, "g", LIMIT, "3");
        assertEquals(1000, settings.of("g", image).intValue("share.assignment.interval.ms"));
        set(ResourceType.BROKER, "", "group.share.assignment.interval.ms", "20");
        assertEquals(20, settings.of("g", image).intValue("share.assignment.interval.ms"));
    }

    @ParameterizedTest
    @CsvSource({
        "record.lock.duration.ms, 60001, max.record.lock.duration.ms, record.lock.duration.ms",
        "record.lock.duration.ms, 14999, record.lock.duration.ms, min.record.lock.duration.ms",
        "partition.max.record.locks, 4001, max.partition.max.record.locks, partition.max.record.locks",
        "max.share.sessions, 199, max.share.sessions, max.size"
    })
    void limitsOfShareGroupsThatContradictEachOtherAreRefused(String key, String value, String more, String less) {
        assertEquals(
                "group.share." + more + " must be greater than or equal to group.share." + less,
                assertThrows(ConfigException.class, () -> TestBroker.config(Map.of("group.share." + key, value)))
                        .getMessage());
    }

    private void set(ResourceType type, String resource, String key, String value) {
        image = image.apply(new ConfigRecord()
                .resourceType(type.id())
                .resourceName(resource)
                .name(key)
                .value(value));
    }
}
