package io.barnabas.broker.controlplane.publisher;

import java.util.List;
import java.util.function.Consumer;

import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.MirrorRecords;
import io.barnabas.metadata.image.MirroredTopic;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.TopicRecord;
import io.barnabas.protocol.mirror.MirrorFence;
import io.barnabas.protocol.mirror.MirrorTopicState;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class MirrorLinesTest {
    private static final MirroredTopic A = copy("a");
    private static final MirroredTopic B = copy("b");

    private MetadataImage image = MetadataImage.EMPTY
            .apply(new TopicRecord().name("a").topicId(A.topicId()))
            .apply(new TopicRecord().name("b").topicId(B.topicId()));

    private static MirroredTopic copy(String name) {
        var id = new Uuid(9, name.hashCode());
        return new MirroredTopic(
                name, id, id, MirrorTopicState.COPYING, "", MirrorFence.NONE, false, 0, 0, List.of(), List.of());
    }

    private MetadataChange change(Consumer<MirrorRecords> action) {
        var mirror = new MirrorRecords(image.mirror());
        action.accept(mirror);
        var change = MetadataChange.of(image, mirror.records(), image.index() + 1);
        image = change.after();
        return change;
    }

    @Test
    void theLogTellsTheStoryOfAMirror() {
        assertEquals(
                List.of("The mirror of cluster old at kafka:9092 begins"),
                MirrorLines.lines(change(mirror -> mirror.source("kafka:9092", "old", false, "", 0, 0))));
        assertEquals(List.of("Topic a and 1 more: the copy begins"), MirrorLines.lines(change(mirror -> List.of(A, B)
                .forEach(mirror::put))));
        assertEquals(
                List.of("The copy of topic b has stopped: It is gone."),
                MirrorLines.warnings(
                        change(mirror -> mirror.put(B.inState(MirrorTopicState.STOPPED, "It is gone.", 1)))));
        var sync = change(mirror -> mirror.synced(2));
        assertEquals(List.of(), MirrorLines.lines(sync));
        assertEquals(List.of(), MirrorLines.warnings(sync));
        var fenced = A.withFence(MirrorFence.SET);
        assertEquals(
                List.of("Topic a: writes are being blocked at the source"),
                MirrorLines.lines(change(mirror -> mirror.put(fenced))));
        assertEquals(
                List.of("Topic a: moved here"),
                MirrorLines.lines(change(mirror -> mirror.put(fenced.inState(MirrorTopicState.MOVED, "", 3)))));
        assertEquals(
                List.of("The mirror of cluster old has ended"), MirrorLines.lines(change(MirrorRecords::removeSource)));
    }
}
