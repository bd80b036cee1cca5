package io.barnabas.broker.handler.group;

import java.util.List;

import io.barnabas.broker.coordinator.Decision;
import io.barnabas.broker.coordinator.Pending;
import io.barnabas.broker.coordinator.Reply;
import io.barnabas.broker.coordinator.group.GroupShard;
import io.barnabas.metadata.image.MirrorImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterShareGroupOffsetsRequest;
import io.barnabas.protocol.message.OffsetCommitRequest;
import io.barnabas.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.barnabas.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import io.barnabas.protocol.mirror.MirrorCommits;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * A commit with which a command copies a group's offsets from the source of the mirror. The command may have stalled
 * since it read them, and must not rewind a group that has moved here meanwhile.
 *
 * @param turn the turn of the mirror before the command read the offsets
 */
record CopiedOffsets(long turn) {
    /** Null for the commits of everybody else. A member may have chosen any id, but it has a generation. */
    static CopiedOffsets of(OffsetCommitRequest request) {
        if (request.generationIdOrMemberEpoch() >= 0) {
            return null;
        }
        var turn = MirrorCommits.turnOf(request.memberId());
        return turn.isPresent() ? new CopiedOffsets(turn.getAsLong()) : null;
    }

    /** The same for the start offsets of a share group. */
    static CopiedOffsets of(AlterShareGroupOffsetsRequest request) {
        var turn = MirrorCommits.turnOf(MirrorCommits.markOf(request));
        return turn.isPresent() ? new CopiedOffsets(turn.getAsLong()) : null;
    }

    boolean mayAlter(MirrorImage mirror, AlterShareGroupOffsetsRequest request) {
        return request.topics().stream()
                .allMatch(topic -> topic.partitions().isEmpty() || mayCommit(mirror, topic.topicName()));
    }

    boolean mayCommit(MirrorImage mirror, String name) {
        var topic = mirror.topic(name);
        return topic != null && topic.isMirrored() && mirror.turn() == turn;
    }

    boolean mayCommit(MirrorImage mirror, OffsetCommitRequest request) {
        return request.topics().stream().allMatch(topic -> mayCommit(mirror, topic.name()));
    }

    static Decision outdated(Pending pending, ApiMessage refusal) {
        return new Decision(List.of(), true, List.of(new Reply(pending, refusal)), List.of());
    }

    /** Whether it is a late commit from the source. Its topic has moved, so consumers may commit at any time. */
    static boolean goesOnlyForward(OffsetCommitRequest request) {
        return request.generationIdOrMemberEpoch() < 0 && request.memberId().equals(MirrorCommits.ONLY_FORWARD);
    }

    /** An offset in an open transaction counts as further, because this commit would overrule it. */
    static boolean rewinds(GroupShard shard, OffsetCommitRequest request) {
        for (var topic : request.topics()) {
            var wanted = topic.partitions();
            var asked = new OffsetFetchRequestTopics()
                    .name(topic.name())
                    .topicId(topic.topicId())
                    .partitionIndexes(wanted.stream()
                            .map(partition -> partition.partitionIndex())
                            .toList());
            var answer = shard.fetchOffsets(
                    new OffsetFetchRequestGroup().groupId(request.groupId()).topics(List.of(asked)), true);
            var stored = answer.topics().stream()
                    .flatMap(found -> found.partitions().stream())
                    .toList();
            for (int i = 0; i < stored.size(); i++) {
                if (stored.get(i).errorCode() != ErrorCode.NONE.code()
                        || stored.get(i).committedOffset() > wanted.get(i).committedOffset()) {
                    return true;
                }
            }
        }
        return false;
    }
}
