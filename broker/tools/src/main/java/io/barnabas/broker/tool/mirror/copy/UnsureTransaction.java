package io.barnabas.broker.tool.mirror.copy;

import java.util.stream.Stream;

import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;

/** A transaction whose marker a leader may have missed. Once its producer has committed again, no comparison shows that. */
public record UnsureTransaction(TopicPartition place, long offset) {
    /** Empty unless the topic is still mirrored. */
    public static Stream<UnsureTransaction> of(MirrorState state, MirrorTopic topic) {
        return TopicProgress.of(state, topic).led().stream()
                .filter(led -> led.unsureTransaction() >= 0 && MirrorSync.isMirrored(topic))
                .map(led ->
                        new UnsureTransaction(new TopicPartition(topic.name(), led.index()), led.unsureTransaction()));
    }

    public String sentence() {
        return "The source's compaction removed a transaction of " + place
                + " before its end was copied, so aborted records"
                + " may count as committed here. Run \"barnabas mirror recopy " + place.topic() + "\".";
    }
}
