package io.barnabas.broker.coordinator.group.streams;

import java.util.List;
import java.util.function.Consumer;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.broker.coordinator.Decision;
import io.barnabas.broker.coordinator.DecisionBuilder;
import io.barnabas.broker.coordinator.Moment;
import io.barnabas.broker.coordinator.Pending;
import io.barnabas.broker.coordinator.group.state.Alarm;
import io.barnabas.broker.coordinator.group.state.Caller;
import io.barnabas.broker.coordinator.group.state.Cause;
import io.barnabas.broker.coordinator.group.state.Group;
import io.barnabas.broker.coordinator.group.state.GroupProtocol;
import io.barnabas.broker.coordinator.group.state.Refusal;
import io.barnabas.broker.coordinator.group.state.ShardParts;
import io.barnabas.broker.coordinator.group.streams.topology.HeartbeatStatus;
import io.barnabas.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.barnabas.protocol.message.StreamsGroupDescribeResponse.DescribedGroup;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest;
import io.barnabas.protocol.message.StreamsGroupHeartbeatResponse;
import io.barnabas.protocol.message.StreamsGroupTopologyDescriptionUpdateRequest;
import io.barnabas.protocol.message.StreamsGroupTopologyDescriptionUpdateResponse;

/** The entry to the streams groups (KIP-1071) of a shard. */
public final class StreamsProtocol implements GroupProtocol {
    private final ShardParts parts;
    private final StreamsConfig config;
    private final StreamsReplay replay;
    private final StreamsHeartbeats heartbeats;
    private final StreamsLeaves leaves;
    private final DescriptionStore descriptions;

    public StreamsProtocol(ShardParts parts, StreamsConfig config) {
        this.parts = parts;
        this.config = config;
        this.replay = new StreamsReplay(parts);
        this.heartbeats = new StreamsHeartbeats(parts, config);
        this.leaves = new StreamsLeaves(parts);
        this.descriptions = new DescriptionStore(parts.groups());
    }

    @Override
    public boolean replay(CoordinatorRecord record) {
        return replay.replay(record);
    }

    @Override
    public void loaded(Group loaded, DecisionBuilder builder) {
        if (!(loaded instanceof StreamsGroup group) || group.isEmpty()) {
            return;
        }
        int sessionTimeoutMs = config.ofGroup().apply(group.id()).sessionTimeoutMs();
        for (var member : group.members()) {
            member.timers().startSession(sessionTimeoutMs, builder);
            if (!member.progress().revoking().isEmpty()) {
                member.timers().startRevocation(member.profile().rebalanceTimeoutMs(), builder);
            }
        }
        group.settledSize(group.size());
        if (group.state() != StreamsState.STABLE) {
            StreamsRebalances.begun(
                    group,
                    Cause.COORDINATOR_LOADED,
                    "the group was not stable when the coordinator was loaded",
                    builder);
        }
    }

    @Override
    public void onAlarm(Alarm alarm, DecisionBuilder builder) {
        if (alarm instanceof Alarm.MemberOverdue overdue) {
            leaves.overdue(overdue, builder);
        }
    }

    /**
     * Handles a StreamsGroupHeartbeat that has passed {@link StreamsChecks}.
     *
     * @param missingTopics is told which internal topics have to be created, if the member stays
     */
    public Decision heartbeat(
            Moment now,
            Caller caller,
            StreamsGroupHeartbeatRequest request,
            Consumer<List<CreatableTopic>> missingTopics,
            Pending pending) {
        var builder = new DecisionBuilder(now);
        parts.groups().accounts().use(request.groupId(), caller.principal());
        builder.reply(
                pending,
                request.memberEpoch() < 0
                        ? leaves.leave(request, builder)
                        : heartbeats.heartbeat(caller, request, missingTopics, builder));
        long bytes = builder.records().stream()
                .mapToLong(CoordinatorRecord::sizeBytes)
                .sum();
        if (bytes > parts.config().maxRecordBytes()) {
            // Each record fits into a batch, but the targets of all members together need not.
            builder.allowSplit();
        }
        return builder.decision();
    }

    public static StreamsGroupHeartbeatResponse refused(Refusal refusal) {
        return new StreamsGroupHeartbeatResponse()
                .errorCode(refusal.error().code())
                .errorMessage(HeartbeatStatus.shortened(refusal.message()));
    }

    /** Handles a StreamsGroupTopologyDescriptionUpdate. */
    public Decision updateDescription(
            Moment now, StreamsGroupTopologyDescriptionUpdateRequest request, Pending pending) {
        var response = new StreamsGroupTopologyDescriptionUpdateResponse();
        var refusal = descriptions.update(request);
        if (refusal != null) {
            response.errorCode(refusal.error().code()).errorMessage(HeartbeatStatus.shortened(refusal.message()));
        }
        var builder = new DecisionBuilder(now);
        builder.reply(pending, response);
        return builder.decision();
    }

    /** A group as of the last decision. The caller may send it only once that decision is committed. */
    public DescribedGroup describe(String groupId, boolean withDescription) {
        var found = parts.groups().find(groupId);
        if (found instanceof StreamsGroup group) {
            var described = StreamsDescription.of(group);
            return withDescription ? DescriptionStore.attach(group, described) : described;
        }
        var refusal = HeartbeatAdmission.noSuchGroup(groupId, found);
        return new DescribedGroup()
                .groupId(groupId)
                .errorCode(refusal.error().code())
                .errorMessage(HeartbeatStatus.shortened(refusal.message()));
    }
}
