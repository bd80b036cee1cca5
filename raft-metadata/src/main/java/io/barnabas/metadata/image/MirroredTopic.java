package io.barnabas.metadata.image;

import java.util.Arrays;
import java.util.List;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.MirrorTopicRecord;
import io.barnabas.protocol.mirror.MirrorFence;
import io.barnabas.protocol.mirror.MirrorTopicState;

/**
 * A topic that is, or was, copied from the source of the mirror.
 *
 * @param topicId its id here
 * @param sourceTopicId its id at the source; zero if it has none
 * @param reason why it has stopped; otherwise empty
 * @param forced whether it has moved without a comparison with the source
 * @param firstEpoch the first leader epoch here. Copied batches have lower ones
 * @param changedMs when it got its state
 * @param fromOffsets what {@link #fromOffset} reads
 * @param movedAtOffsets what {@link #movedAt} reads
 */
public record MirroredTopic(
        String name,
        Uuid topicId,
        Uuid sourceTopicId,
        MirrorTopicState state,
        String reason,
        MirrorFence fence,
        boolean forced,
        int firstEpoch,
        long changedMs,
        List<Long> fromOffsets,
        List<Long> movedAtOffsets) {

    /** Where the operator let the copy of a partition begin; -1 if it begins where the source's log does. */
    public long fromOffset(int partition) {
        return at(fromOffsets, partition);
    }

    /** Where the copy of a partition ended when the topic moved or was detached; -1 if there is no such offset. */
    public long movedAt(int partition) {
        return at(movedAtOffsets, partition);
    }

    /** Whether all its records and group offsets still come from the source. */
    public boolean isMirrored() {
        return state == MirrorTopicState.COPYING || state == MirrorTopicState.STOPPED;
    }

    /** Whether producers may write here. */
    public boolean isWritable() {
        return state == MirrorTopicState.MOVED || state == MirrorTopicState.DETACHED;
    }

    public MirroredTopic inState(MirrorTopicState next, String why, long nowMs) {
        return of(toRecord().state(next.code()).reason(why).changedMs(nowMs));
    }

    public MirroredTopic withFence(MirrorFence next) {
        return of(toRecord().fence(next.code()));
    }

    public MirroredTopic withForced(boolean next) {
        return of(toRecord().forced(next));
    }

    /** Takes an offset for each partition; -1 for none. */
    public MirroredTopic withFromOffsets(long[] offsets) {
        return of(toRecord().fromOffsets(trimmed(Arrays.stream(offsets).boxed().toList())));
    }

    /** Takes an offset for each partition; -1 for none. */
    public MirroredTopic withMovedAt(long[] offsets) {
        return of(
                toRecord().movedAtOffsets(trimmed(Arrays.stream(offsets).boxed().toList())));
    }

    /** Leaves out the -1 at the end, so that equal offsets have one form, and most topics need no list. */
    static List<Long> trimmed(List<Long> offsets) {
        int size = offsets.size();
        while (size > 0 && offsets.get(size - 1) < 0) {
            size--;
        }
        return List.copyOf(offsets.subList(0, size));
    }

    private static long at(List<Long> offsets, int partition) {
        return partition >= 0 && partition < offsets.size() ? offsets.get(partition) : -1;
    }

    MirrorTopicRecord toRecord() {
        return new MirrorTopicRecord()
                .name(name)
                .topicId(topicId)
                .sourceTopicId(sourceTopicId)
                .state(state.code())
                .reason(reason)
                .fence(fence.code())
                .forced(forced)
                .firstEpoch(firstEpoch)
                .changedMs(changedMs)
                .fromOffsets(fromOffsets)
                .movedAtOffsets(movedAtOffsets);
    }

    static MirroredTopic of(MirrorTopicRecord record) {
        return new MirroredTopic(
                record.name(),
                record.topicId(),
                record.sourceTopicId(),
                MirrorTopicState.of(record.state()),
                record.reason(),
                MirrorFence.of(record.fence()),
                record.forced(),
                record.firstEpoch(),
                record.changedMs(),
                record.fromOffsets(),
                record.movedAtOffsets());
    }
}
