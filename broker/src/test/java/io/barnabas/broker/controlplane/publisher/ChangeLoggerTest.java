package io.barnabas.broker.controlplane.publisher;

import java.util.List;

import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.metadata.ConfigRecord;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ChangeLoggerTest {
    private static final MetadataImage IDLE = with(MetadataImage.EMPTY, "t", "preallocate", "true");

    @Test
    void aConfigWithoutEffectIsNamedWithItsValueOnceForEachValue() {
        assertEquals(
                List.of("The configuration preallocate=true of topic t is accepted but has no effect in this version."),
                warnings(MetadataImage.EMPTY, IDLE));
        assertEquals(List.of(), warnings(IDLE, with(IDLE, "t", "retention.ms", "5")));
        assertEquals(List.of(), warnings(IDLE, with(IDLE, "t", "preallocate", "true")));
        assertEquals(
                List.of("The configuration preallocate=TRUE of topic t is accepted but has no effect in this version."),
                warnings(IDLE, with(IDLE, "t", "preallocate", "TRUE")));
    }

    @Test
    void topicsWithTheSameValueShareALine() {
        assertEquals(
                List.of(
                        "The configuration preallocate=TRUE of topic v is accepted but has no effect in this version.",
                        "The configuration preallocate=true of topic t and 1 more is accepted but has no effect in this version."),
                warnings(
                        MetadataImage.EMPTY, with(with(IDLE, "u", "preallocate", "true"), "v", "preallocate", "TRUE")));
    }

    @Test
    void aTopicConfigThatCannotBeUsedIsAnError() {
        var bad = with(IDLE, "t", "retention.ms", "soon");
        assertEquals(
                List.of(
                        "The configuration retention.ms=soon of topic t is ignored: Invalid value soon for configuration"
                                + " retention.ms: Not a number of type LONG. The broker's default applies"),
                errors(IDLE, bad));
        assertEquals(List.of(), errors(bad, with(bad, "t", "retention.bytes", "5")));
    }

    private static List<String> warnings(MetadataImage before, MetadataImage after) {
        return ChangeLogger.warnings(MetadataChange.between(before, after));
    }

    private static List<String> errors(MetadataImage before, MetadataImage after) {
        return ChangeLogger.errors(MetadataChange.between(before, after));
    }

    private static MetadataImage with(MetadataImage image, String topic, String name, String value) {
        return image.apply(new ConfigRecord()
                .resourceType(ResourceType.TOPIC.id())
                .resourceName(topic)
                .name(name)
                .value(value));
    }
}
