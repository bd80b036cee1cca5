package io.barnabas.broker.coordinator.group.share;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.broker.coordinator.DecisionBuilder;
import io.barnabas.broker.coordinator.group.share.ShareStateInitializer.Start;
import io.barnabas.broker.coordinator.group.state.Caller;
import io.barnabas.broker.coordinator.group.state.Cause;
import io.barnabas.broker.coordinator.group.state.ConsumerGroupConfig.Pace;
import io.barnabas.broker.coordinator.group.state.Refusal;
import io.barnabas.broker.coordinator.group.state.ShardParts;
import io.barnabas.broker.coordinator.group.topics.Topics;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ShareGroupHeartbeatRequest;
import io.barnabas.protocol.message.ShareGroupHeartbeatResponse;

/** Handles ShareGroupHeartbeat (API 76), with which members join, subscribe, get their assignment and leave. */
final class ShareHeartbeats {
    private static final int LEAVES = -1;
    private static final int SHORTEST_INTERVAL_MS = 100;
    /** State is usually created within a few milliseconds, and until then the member has nothing to do. */
    private static final int SHORTEST_WAIT_FOR_STATE_MS = 20;
    /** While state is created, a member asks again after this part of the time that it has taken so far. */
    private static final int PART_OF_WAITING = 4;

    private final ShardParts parts;
    private final ShareGroupConfig config;
    private final ShareRebalances rebalances;
    private final ShareStateInitializer initializations;

    ShareHeartbeats(
            ShardParts parts,
            ShareGroupConfig config,
            ShareRebalances rebalances,
            ShareStateInitializer initializations) {
        this.parts = parts;
        this.config = config;
        this.rebalances = rebalances;
        this.initializations = initializations;
    }

    /** Returns what is wrong with a request, whatever the state of its group; null if nothing is. */
    static String flaw(ShareGroupHeartbeatRequest request) {
        if (request.memberId().isBlank()) {
            return "The member id is empty.";
        }
        if (request.groupId().isBlank()) {
            return "The group id is empty.";
        }
        if (request.rackId() != null && request.rackId().isBlank()) {
            return "The rack id is empty. Leave it out if the member has no rack.";
        }
        var topics = request.subscribedTopicNames();
        if (request.memberEpoch() == 0 && (topics == null || topics.isEmpty())) {
            return "A member that joins must name its topics.";
        }
        return request.memberEpoch() < LEAVES ? "The member epoch must be at least -1." : null;
    }

    static ShareGroupHeartbeatResponse refused(Refusal refusal) {
        return new ShareGroupHeartbeatResponse()
                .errorCode(refusal.error().code())
                .errorMessage(refusal.message());
    }

    ShareGroupHeartbeatResponse heartbeat(Caller caller, ShareGroupHeartbeatRequest request, DecisionBuilder builder) {
        var found = parts.groups().find(request.groupId());
        var group = found instanceof ShareGroup share ? share : null;
        if (group == null && (found != null || request.memberEpoch() != 0)) {
            return refused(ShareDescriptions.notFound(request.groupId(), found));
        }
        var known = group == null ? null : group.member(request.memberId());
        var refusal = group == null
                ? ShareGroupConfig.refusalOfNewGroup(
                        request.groupId(), parts.groups().accounts())
                : refusal(group, known, request);
        if (refusal != null) {
            return refused(refusal);
        }
        if (request.memberEpoch() == LEAVES) {
            rebalances.remove(group, known.id(), Cause.MEMBER_LEFT, "member " + known.id(), builder);
            return new ShareGroupHeartbeatResponse().memberId(known.id()).memberEpoch(LEAVES);
        }
        var before = known == null ? ShareMember.unknown(request.memberId()) : known;
        var profile = profile(before.profile(), caller, request);
        if (!profile.equals(before.profile())) {
            var record = ShareRecords.profile(request.groupId(), before.id(), profile);
            if (record.sizeBytes() > parts.config().maxRecordBytes()) {
                return refused(new Refusal(
                        ErrorCode.UNKNOWN_SERVER_ERROR,
                        "The record of this member takes " + record.sizeBytes() + " bytes, but the limit is "
                                + parts.config().maxRecordBytes() + " (message.max.bytes)."));
            }
            long growth = before.withProfile(profile).heapBytes(request.groupId())
                    - (known == null ? 0 : known.heapBytes(request.groupId()));
            var noRoom = parts.groups().accounts().refusalOf(request.groupId(), 0, growth);
            if (noRoom != null) {
                return refused(noRoom);
            }
            parts.writer().write(List.of(record), builder);
        }
        return stay((ShareGroup) parts.groups().find(request.groupId()), before, known == null, request, builder);
    }

    private Refusal refusal(ShareGroup group, ShareMember known, ShareGroupHeartbeatRequest request) {
        int epoch = request.memberEpoch();
        if (known == null && epoch != LEAVES && group.size() >= config.maxSize()) {
            return new Refusal(
                    ErrorCode.GROUP_MAX_SIZE_REACHED,
                    "Group '" + group.id() + "' has " + group.size()
                            + " members, as many as group.share.max.size allows.");
        }
        if (known == null && epoch != 0) {
            return new Refusal(
                    ErrorCode.UNKNOWN_MEMBER_ID,
                    "Member " + request.memberId() + " is not in group '" + group.id() + "'. Join it again.");
        }
        // The member may have missed the response with its new epoch.
        return epoch <= 0 || epoch == known.epoch() || (epoch < known.epoch() && epoch == known.previousEpoch())
                ? null
                : new Refusal(
                        ErrorCode.FENCED_MEMBER_EPOCH,
                        "The member says it is in epoch " + epoch + ", but it is in epoch " + known.epoch()
                                + ". It must join again.");
    }

    private static ShareMember.Profile profile(
            ShareMember.Profile before, Caller caller, ShareGroupHeartbeatRequest request) {
        var topics = request.subscribedTopicNames();
        return new ShareMember.Profile(
                request.rackId() == null ? before.rackId() : request.rackId(),
                caller.clientId(),
                caller.clientHost(),
                topics == null ? before.topics() : new TreeSet<>(topics));
    }

    private ShareGroupHeartbeatResponse stay(
            ShareGroup group,
            ShareMember before,
            boolean isNew,
            ShareGroupHeartbeatRequest request,
            DecisionBuilder builder) {
        // The records of a large group may not fit into one batch. If only the first are stored, the next heartbeat
        // finds the target incomplete or behind the epoch.
        builder.allowSplit();
        var topics = parts.topics().get();
        var pace = config.pace().apply(group.id());
        group.startSession(before.id(), pace.sessionTimeoutMs(), builder);
        boolean resubscribed = request.subscribedTopicNames() != null
                && !group.member(before.id())
                        .profile()
                        .topics()
                        .equals(before.profile().topics());
        if (isNew) {
            rebalances.begin(group, topics, Cause.MEMBER_JOINED, "new member " + before.id(), builder);
        } else if (resubscribed) {
            rebalances.begin(group, topics, Cause.SUBSCRIPTION_CHANGED, "member " + before.id(), builder);
        }
        var missing =
                group.checkedVersion() == topics.changeVersion() ? List.<Start>of() : catchUp(group, topics, builder);
        if (group.targetEpoch() < group.generation() && ShareRebalances.waitMs(group, pace, builder.epochMs()) == 0) {
            rebalances.assign(group, topics, builder);
        }
        var after = reconcile(group, group.member(before.id()), resubscribed, topics, builder);
        if (missing.isEmpty()) {
            ShareRebalances.settle(group, builder);
        } else if (!group.queue().isBusy() && initializations.waitMs(group, builder) == 0) {
            var refusal = initializations.begin(group, missing, (failures, later) -> {}, builder);
            if (refusal != null) {
                return refused(refusal);
            }
        }
        var response = new ShareGroupHeartbeatResponse()
                .memberId(after.id())
                .memberEpoch(after.epoch())
                .heartbeatIntervalMs(intervalMs(group, topics, pace, builder));
        if (request.subscribedTopicNames() != null || !after.assigned().equals(before.assigned())) {
            response.assignment(assignment(after));
        }
        return response;
    }

    /** Follows changes of the topics and of the partitions that have state. Returns those that still need it. */
    private List<Start> catchUp(ShareGroup group, Topics topics, DecisionBuilder builder) {
        if (rebalances.hash(group, topics) != group.metadataHash()) {
            rebalances.begin(group, topics, Cause.TOPICS_CHANGED, "subscribed topics changed", builder);
        } else if (group.targetEpoch() >= group.generation() && !ShareRebalances.isTargetComplete(group, topics)) {
            rebalances.begin(group, topics, Cause.TOPICS_CHANGED, "partitions were initialized", builder);
        }
        var missing = ShareStateInitializer.missing(group, topics);
        if (missing.isEmpty()) {
            group.checkedVersion(topics.changeVersion());
        }
        return missing;
    }

    private ShareMember reconcile(
            ShareGroup group, ShareMember member, boolean resubscribed, Topics topics, DecisionBuilder builder) {
        boolean moves = member.epoch() != group.targetEpoch();
        if (!moves && !resubscribed) {
            return member;
        }
        // The target may be older than the subscription.
        var assigned = new TreeMap<Uuid, Set<Integer>>(member.target() == null ? Map.of() : member.target());
        assigned.keySet().retainAll(ShareRebalances.idsOf(member.profile().topics(), topics));
        var next = member.withProgress(group.targetEpoch(), moves ? member.epoch() : member.previousEpoch(), assigned);
        if (!next.equals(member)) {
            parts.writer().write(List.of(ShareRecords.progress(group.id(), next)), builder);
        }
        return next;
    }

    /**
     * Kafka always returns the configured interval, so that a new group is idle for that long. Here it is the maximum:
     * after a change members ask sooner, and then less and less often (decisions/0003).
     */
    private int intervalMs(ShareGroup group, Topics topics, Pace pace, DecisionBuilder builder) {
        var queue = group.queue();
        long ageMs = builder.epochMs() - group.targetTimestampMs();
        long wantedMs;
        if (queue.isBusy()) {
            wantedMs = Math.max(SHORTEST_WAIT_FOR_STATE_MS, (builder.steadyMs() - queue.startedMs()) / PART_OF_WAITING);
        } else if (group.checkedVersion() != topics.changeVersion()) {
            wantedMs = Math.max(SHORTEST_INTERVAL_MS, initializations.waitMs(group, builder));
        } else if (ageMs < 0) {
            wantedMs = pace.heartbeatIntervalMs();
        } else {
            long waitMs = ShareRebalances.waitMs(group, pace, builder.epochMs());
            wantedMs = Math.max(SHORTEST_INTERVAL_MS, waitMs > 0 ? waitMs : ageMs);
        }
        return (int) Math.min(pace.heartbeatIntervalMs(), wantedMs);
    }

    private static ShareGroupHeartbeatResponse.Assignment assignment(ShareMember member) {
        var assignment = new ShareGroupHeartbeatResponse.Assignment();
        member.assigned().forEach((topic, partitions) -> assignment
                .topicPartitions()
                .add(new ShareGroupHeartbeatResponse.TopicPartitions()
                        .topicId(topic)
                        .partitions(new ArrayList<>(partitions))));
        return assignment;
    }
}
