package io.barnabas.broker.tool.mirror.move;

import java.util.Optional;

import io.barnabas.broker.client.MirrorAlteration;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;

/**
 * The way back of a topic is under way. From the moment at which this note exists, the source may have changed.
 *
 * @param producerId under which the new records go to the source; -1 until there is one
 */
record BackNote(long producerId, short producerEpoch) {
    static final BackNote BEGUN = new BackNote(-1, (short) -1);

    /** Empty if the way back has not begun. The note of an earlier copy of the topic does not count. */
    static Optional<BackNote> of(MirrorState state, MirrorTopic topic) {
        var words = state.notes().getOrDefault(key(topic), "").split(" ", -1);
        return words[0].equals(topic.topicId().toString())
                ? Optional.of(new BackNote(Long.parseLong(words[1]), Short.parseShort(words[2])))
                : Optional.empty();
    }

    void addTo(MirrorAlteration request, MirrorTopic topic) {
        request.note(key(topic), topic.topicId() + " " + producerId + " " + producerEpoch);
    }

    static void removeIn(MirrorAlteration request, MirrorTopic topic) {
        request.note(key(topic), null);
    }

    private static String key(MirrorTopic topic) {
        return "back." + topic.name();
    }
}
