package io.barnabas.metadata.image;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.barnabas.metadata.controller.SnapshotCodec;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.ConfigRecord;
import io.barnabas.protocol.metadata.TopicRecord;
import io.barnabas.protocol.mirror.MirrorFence;
import io.barnabas.protocol.mirror.MirrorTopicState;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The texts here are the stored form of release 0.3.0, and must never change. */
class LegacyConfigRecordsTest {
    private static final Uuid ID = new Uuid(1, 2);
    private static final Uuid SOURCE_ID = new Uuid(3, 4);
    private static final Uuid ERA = new Uuid(5, 6);
    private static final List<ConfigRecord> SNAPSHOT = List.of(
            config("delegation-tokens", "fingerprint", "f00d"),
            config("metadata-history", "0000000000000000012", ERA.toString()),
            config("mirror-counters", "first.producer.id", "1099511627776"),
            config("mirror-counters", "revision", "9"),
            config("mirror-counters", "turn", "2"),
            config("mirror-imported-ids", SOURCE_ID.toString(), ""),
            config("mirror-notes", "fence.topic.t", "deny"),
            config("mirror-offsets:t", "from.1", "-1,65"),
            config("mirror-offsets:t", "from.10", "640"),
            config("mirror-offsets:t", "from.2", "-1,".repeat(63) + "191"),
            config("mirror-offsets:t", "moved.0", "7,0"),
            config("mirror-source", "cluster.id", "old"),
            config("mirror-source", "had.producers", "true"),
            config("mirror-source", "last.sync.ms", "2000"),
            config("mirror-source", "rate.bytes", "50"),
            config("mirror-source", "secured", "true"),
            config("mirror-source", "servers", "a:1,b:2"),
            config("mirror-source", "started.ms", "1000"),
            config("mirror-source", "topic.pattern", "t.*"),
            config("mirror-topics", "t", ID + " " + SOURCE_ID + " 1 2 true 1000050 1500 It has diverged."));

    private final MetadataImage image = MetadataImage.EMPTY
            .apply(new TopicRecord().name("t").topicId(ID))
            .applyAll(SNAPSHOT)
            .at(20);

    private static ConfigRecord config(String resource, String key, String value) {
        return new ConfigRecord()
                .resourceType((byte) 8)
                .resourceName(resource)
                .name(key)
                .value(value);
    }

    @Test
    void everyFieldIsReadAndOutlastsTheConversion() {
        var raised = image.apply(BarnabasVersion.latestRecord());
        assertTrue(raised.records().noneMatch(ConfigRecord.class::isInstance));
        for (var each : List.of(image, SnapshotCodec.decode(SnapshotCodec.encode(raised)))) {
            assertEquals("f00d", TokenFingerprint.of(each));
            assertEquals(ERA.toString(), each.at(13).history().position().era());
            assertEquals(
                    MetadataHistory.FIRST_ERA, each.at(12).history().position().era());
            var mirror = each.mirror();
            assertEquals(
                    Optional.of(new MirrorSource("a:1,b:2", "old", true, "t.*", 50, 2, true, 1_000, 2_000)),
                    mirror.source());
            assertEquals(List.of(9L, 1L << 40), List.of(mirror.revision(), mirror.firstProducerId()));
            assertTrue(mirror.hasImported(SOURCE_ID));
            assertEquals(Map.of("fence.topic.t", "deny"), mirror.notes());
            var topic = mirror.topic("t");
            assertEquals(
                    new MirroredTopic(
                            "t",
                            ID,
                            SOURCE_ID,
                            MirrorTopicState.of((byte) 1),
                            "It has diverged.",
                            MirrorFence.LIFTING,
                            true,
                            1_000_050,
                            1_500,
                            topic.fromOffsets(),
                            List.of(7L, 0L)),
                    topic);
            for (int partition = 0; partition < 800; partition++) {
                assertEquals(Set.of(65, 191, 640).contains(partition) ? partition : -1, topic.fromOffset(partition));
            }
        }
    }

    @Test
    void theSameFormIsWrittenUntilTheLevelRises() {
        var expected = new ArrayList<>(SNAPSHOT);
        // Both rows say the same: an entry that is missing is -1.
        Collections.replaceAll(
                expected,
                config("mirror-offsets:t", "from.1", "-1,65"),
                config("mirror-offsets:t", "from.1", "-1,65" + ",-1".repeat(62)));
        assertEquals(
                Set.copyOf(expected),
                image.records().filter(BarnabasImage::isOwn).collect(Collectors.toSet()));
    }

    @Test
    void aRemovedTopicLeavesNoRows() {
        var change = new MirrorRecords(image.mirror());
        change.remove("t");
        var records = change.records();
        assertEquals(5, change.recordsOf("t"));
        assertEquals(6, records.size(), "with the revision");
        assertEquals(Set.of(), new MirrorRecords(image.applyAll(records).mirror()).storedTopics());
    }
}
