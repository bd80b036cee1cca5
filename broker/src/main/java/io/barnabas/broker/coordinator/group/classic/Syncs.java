package io.barnabas.broker.coordinator.group.classic;

import java.util.HashMap;

import io.barnabas.broker.coordinator.Deadlines;
import io.barnabas.broker.coordinator.DecisionBuilder;
import io.barnabas.broker.coordinator.Pending;
import io.barnabas.broker.coordinator.group.records.GroupRecords;
import io.barnabas.broker.coordinator.group.state.Alarm;
import io.barnabas.broker.coordinator.group.state.Cause;
import io.barnabas.broker.coordinator.group.state.ClassicGroup;
import io.barnabas.broker.coordinator.group.state.GroupConfig;
import io.barnabas.broker.coordinator.group.state.GroupState;
import io.barnabas.broker.coordinator.group.state.Groups;
import io.barnabas.broker.coordinator.group.state.Member;
import io.barnabas.broker.coordinator.group.state.Notice;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.SyncGroupRequest;
import io.barnabas.protocol.message.SyncGroupResponse;

/**
 * Handles SyncGroup for classic groups (API 14): followers wait for the leader's assignment, and the leader sends it.
 */
public final class Syncs {
    private final GroupConfig config;
    private final Groups groups;
    private final Rebalance rebalance;
    private final Deadlines<Alarm> deadlines;

    public Syncs(GroupConfig config, Groups groups, Rebalance rebalance, Deadlines<Alarm> deadlines) {
        this.config = config;
        this.groups = groups;
        this.rebalance = rebalance;
        this.deadlines = deadlines;
    }

    public void sync(SyncGroupRequest request, Pending pending, DecisionBuilder builder) {
        var group = groups.classic(request.groupId());
        var error = check(group, request);
        if (error != ErrorCode.NONE) {
            refuse(pending, error, builder);
            return;
        }
        var member = group.members().get(request.memberId());
        switch (group.state()) {
            case PREPARING_REBALANCE -> refuse(pending, ErrorCode.REBALANCE_IN_PROGRESS, builder);
            case COMPLETING_REBALANCE -> {
                if (group.members().isLeader(member.id()) && !hasMemoryFor(group, request)) {
                    refuse(pending, ErrorCode.COORDINATOR_NOT_AVAILABLE, builder);
                    return;
                }
                // An earlier SyncGroup of the member may still be waiting. The client has given it up, but every
                // request must get a response.
                group.answerSync(
                        member, new SyncGroupResponse().errorCode(ErrorCode.REBALANCE_IN_PROGRESS.code()), builder);
                member.syncWaiter(pending);
                noLongerMissing(group, member);
                if (group.members().isLeader(member.id())) {
                    assign(group, request, builder);
                }
            }
            case STABLE -> {
                noLongerMissing(group, member);
                // The response to its join may have waited for the log during most of its session.
                group.startSession(member, builder);
                builder.reply(pending, assigned(group, member));
            }
            case EMPTY -> throw new IllegalStateException("Group " + group.id() + " is empty but has " + member);
        }
    }

    private static ErrorCode check(ClassicGroup group, SyncGroupRequest request) {
        if (group == null || group.isIn(GroupState.EMPTY)) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        }
        var error = group.members().check(request.memberId(), request.groupInstanceId());
        if (error != ErrorCode.NONE) {
            return error;
        }
        if (request.generationId() != group.generation()) {
            return ErrorCode.ILLEGAL_GENERATION;
        }
        boolean consistent = agree(request.protocolType(), group.protocolType())
                && agree(request.protocolName(), group.protocolName());
        return consistent ? ErrorCode.NONE : ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
    }

    private boolean hasMemoryFor(ClassicGroup group, SyncGroupRequest request) {
        long growth = 0;
        for (var assignment : request.assignments()) {
            growth += assignment.assignment().length;
        }
        for (var member : group.members()) {
            growth -= member.assignment().length;
        }
        return groups.accounts().refusalOf(group.id(), 0, growth) == null;
    }

    private static boolean agree(String given, String known) {
        return given == null || known == null || given.equals(known);
    }

    private void noLongerMissing(ClassicGroup group, Member member) {
        group.pendingSyncs().remove(member.id());
        if (group.pendingSyncs().isEmpty()) {
            deadlines.cancel(group.syncTimer());
        }
    }

    private void assign(ClassicGroup group, SyncGroupRequest request, DecisionBuilder builder) {
        var given = new HashMap<String, byte[]>();
        for (var assignment : request.assignments()) {
            given.put(assignment.memberId(), assignment.assignment());
        }
        for (var member : group.members()) {
            member.assignment(given.getOrDefault(member.id(), Member.NO_ASSIGNMENT));
        }
        var record = GroupRecords.group(group);
        if (record.sizeBytes() > config.maxRecordBytes()) {
            builder.effect(group.notice(
                    Notice.Kind.ASSIGNMENT_TOO_LARGE,
                    "the group takes " + record.sizeBytes() + " bytes, the limit is " + config.maxRecordBytes()
                            + "; raise max.message.bytes of __consumer_offsets or have fewer members"));
            rebalance.refuseSyncs(group, ErrorCode.UNKNOWN_SERVER_ERROR, builder);
            rebalance.begin(group, Cause.ASSIGNMENT_NOT_STORED, "the assignment could not be stored", builder);
            return;
        }
        builder.record(record);
        rebalance.stabilize(group, builder);
    }

    static SyncGroupResponse assigned(ClassicGroup group, Member member) {
        return new SyncGroupResponse()
                .protocolType(group.protocolType())
                .protocolName(group.protocolName())
                .assignment(member.assignment());
    }

    private static void refuse(Pending pending, ErrorCode error, DecisionBuilder builder) {
        builder.reply(pending, new SyncGroupResponse().errorCode(error.code()));
    }
}
