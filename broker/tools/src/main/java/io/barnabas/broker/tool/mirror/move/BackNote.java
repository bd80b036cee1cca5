package io.barnabas.broker.tool.mirror.move;

import java.util.Optional;

import io.barnabas.broker.client.MirrorAlteration;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.mirror.MirrorNoteKind;

/**
 * The way back of a topic is under way. From the moment at which this note exists, the source may have changed.
 *
 * @param producerId under which the new records go to the source; -1 until there is one
 */
record BackNote(long producerId, short producerEpoch) {
    static final BackNote BEGUN = new BackNote(-1, (short) -1);

    /** Empty if the way back has not begun. The note of an earlier copy of the topic does not count. */
    static Optional<BackNote> of(MirrorState state, MirrorTopic topic) {
        return MirrorNoteKind.WAY_BACK
                .find(state.notes(), topic.name())
                .filter(note -> note.topicId().equals(topic.topicId()))
                .map(note -> new BackNote(note.producerId(), note.producerEpoch()));
    }

    void addTo(MirrorAlteration request, MirrorTopic topic) {
        var note = MirrorNoteKind.WAY_BACK.about(topic.name()).topicId(topic.topicId());
        note.producerId(producerId).producerEpoch(producerEpoch);
        request.note(MirrorNoteKind.key(note), MirrorNoteKind.text(note));
    }

    static void removeIn(MirrorAlteration request, MirrorTopic topic) {
        request.note(MirrorNoteKind.WAY_BACK.keyFor(topic.name()), null);
    }
}
