package io.barnabas.broker.coordinator.group.state;

import io.barnabas.protocol.ErrorCode;

/** Checks whether members of classic and consumer groups may commit and fetch offsets. Stateless. */
final class MemberChecks {
    private MemberChecks() {}

    /** In a transaction, the state of the group does not matter. */
    static ErrorCode commit(ClassicGroup group, OffsetCommitAttempt commit) {
        var request = commit.request();
        int generation = request.generationIdOrMemberEpoch();
        if (generation < 0 && group.isIn(GroupState.EMPTY)) {
            return ErrorCode.NONE;
        }
        if (generation < 0 && request.memberId().isEmpty() && request.groupInstanceId() == null) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        }
        var error = group.members().check(request.memberId(), request.groupInstanceId());
        if (error != ErrorCode.NONE) {
            return error;
        }
        if (generation != group.generation()) {
            return ErrorCode.ILLEGAL_GENERATION;
        }
        // The member knows the new generation but has no assignment in it yet, so it has nothing to commit. It must
        // first complete the rebalance.
        return !commit.transactional() && group.isIn(GroupState.COMPLETING_REBALANCE)
                ? ErrorCode.REBALANCE_IN_PROGRESS
                : ErrorCode.NONE;
    }

    /**
     * A commit with the member's current epoch is valid for all partitions. A commit with an older epoch is valid for
     * the partitions that the member has had since that epoch.
     */
    static ErrorCode commit(ConsumerGroup group, OffsetCommitAttempt commit) {
        var request = commit.request();
        int epoch = request.generationIdOrMemberEpoch();
        if (epoch < 0 && group.isEmpty()) {
            return ErrorCode.NONE;
        }
        var member = group.member(request.memberId());
        if (member == null) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        }
        if (!member.profile().speaksClassic() && !commit.knowsEpochs()) {
            return ErrorCode.UNSUPPORTED_VERSION;
        }
        if (epoch == member.epoch()) {
            return ErrorCode.NONE;
        }
        if (epoch > member.epoch()) {
            return stale(member);
        }
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var since = member.progress().epochOf(topic.topicId(), partition.partitionIndex());
                if (commit.fits().test(partition.committedMetadata()) && (since == null || epoch < since)) {
                    return stale(member);
                }
            }
        }
        return ErrorCode.NONE;
    }

    /**
     * @param memberId null for a caller that is not a member, with a negative {@code epoch}; such callers are allowed
     */
    static ErrorCode fetch(ConsumerGroup group, String memberId, int epoch) {
        if (memberId == null && epoch < 0) {
            return ErrorCode.NONE;
        }
        var member = memberId == null ? null : group.member(memberId);
        if (member == null) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        }
        return epoch == member.epoch() ? ErrorCode.NONE : stale(member);
    }

    private static ErrorCode stale(ConsumerMember member) {
        return member.profile().speaksClassic() ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.STALE_MEMBER_EPOCH;
    }
}
