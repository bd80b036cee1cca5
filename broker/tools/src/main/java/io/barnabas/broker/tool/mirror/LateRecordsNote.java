package io.barnabas.broker.tool.mirror;

import io.barnabas.broker.client.MirrorAlteration;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.mirror.MirrorNoteKind;

/**
 * How far the late records of a partition have been fetched. At most one batch is in doubt. It has a producer id of its
 * own, so the next command finds it in the log here, and the leader drops it if it arrives twice.
 *
 * @param fetchedUpTo the offset at the source below which all records are here
 * @param pendingUpTo the offset at the source behind the batch in doubt
 * @param pendingAt the lowest offset here that this batch can have
 */
public record LateRecordsNote(
        long fetchedUpTo, long pendingUpTo, long pendingAt, long producerId, short producerEpoch) {
    public static LateRecordsNote fetched(long upTo) {
        return new LateRecordsNote(upTo, upTo, -1, -1, (short) -1);
    }

    /** The note of an earlier copy of the topic does not count. */
    public static LateRecordsNote of(MirrorState withNotes, TopicPartition place) {
        var topic = withNotes.topic(place.topic());
        var movedAt = topic.movedAtOffsets();
        return MirrorNoteKind.LATE_RECORDS
                .find(withNotes.notes(), place.toString())
                .filter(note -> note.topicId().equals(topic.topicId()))
                .map(note -> new LateRecordsNote(
                        note.fetchedUpTo(),
                        note.pendingUpTo(),
                        note.pendingAt(),
                        note.producerId(),
                        note.producerEpoch()))
                .orElse(fetched(place.partition() < movedAt.size() ? Math.max(0, movedAt.get(place.partition())) : 0));
    }

    public boolean isPending() {
        return pendingUpTo > fetchedUpTo;
    }

    /** Takes the next turn and returns it, so that neither another command nor a late request writes an older note. */
    public long save(MirrorClusters migration, TopicPartition place, Uuid topicId, long turn) {
        var note = MirrorNoteKind.LATE_RECORDS.about(place.toString()).topicId(topicId);
        note.fetchedUpTo(fetchedUpTo).pendingUpTo(pendingUpTo).pendingAt(pendingAt);
        note.producerId(producerId).producerEpoch(producerEpoch);
        return migration.alter(new MirrorAlteration(MirrorAction.NEXT_TURN)
                .turn(turn)
                .note(MirrorNoteKind.key(note), MirrorNoteKind.text(note)));
    }
}
