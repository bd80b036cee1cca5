package io.barnabas.broker.client.consumer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ConsumerProtocolCodec;
import io.barnabas.broker.client.ErrorCategories;
import io.barnabas.broker.client.LeaderCache;
import io.barnabas.broker.client.connection.WaitDeadline;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.HeartbeatResponse;
import io.barnabas.protocol.message.JoinGroupRequest;
import io.barnabas.protocol.message.JoinGroupResponse;
import io.barnabas.protocol.message.LeaveGroupRequest;
import io.barnabas.protocol.message.SyncGroupRequest;
import io.barnabas.protocol.message.SyncGroupRequest.SyncGroupRequestAssignment;
import io.barnabas.protocol.message.SyncGroupResponse;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Membership by the classic protocol. The member gives up all its partitions before each rebalance. That also suits a
 * group whose other members are cooperative, because it then claims nothing.
 */
final class ClassicMembership implements GroupMembership {
    private static final String NO_ID = "";
    private static final int NO_GENERATION = -1;

    private final Client client;
    private final LeaderCache leaders;
    private final OwnedPartitions owned;
    private final GroupMemberSettings settings;
    private String memberId = NO_ID;
    private int generation = NO_GENERATION;
    private boolean mustJoin = true;
    private List<String> subscribed = List.of();
    /** The numbers of partitions that this member has shared out as the leader; empty if it is not the leader. */
    private Map<String, Integer> sharedOut = Map.of();
    /** An assignment that is not in effect yet; null for none. */
    private List<TopicPartition> target;

    private WaitDeadline nextHeartbeat = WaitDeadline.now();
    private boolean hasBegun;

    ClassicMembership(Client client, LeaderCache leaders, OwnedPartitions owned, GroupMemberSettings settings) {
        this.client = client;
        this.leaders = leaders;
        this.owned = owned;
        this.settings = settings;
    }

    @Override
    public void advance(List<String> topics) {
        mustJoin |= !topics.equals(subscribed) || !sharedOut.equals(sizes(sharedOut.keySet()));
        if (!mustJoin && nextHeartbeat.hasPassed()) {
            heartbeat();
        }
        if (mustJoin) {
            giveUpPartitions();
            join(topics);
        }
        if (target != null) {
            target.forEach(partition -> leaders.watch(partition.topic()));
            owned.add(target, null, NO_GENERATION);
            target = null;
            hasBegun = true;
        }
    }

    private Map<String, Integer> sizes(Iterable<String> topics) {
        Map<String, Integer> sizes = new HashMap<>();
        for (var topic : topics) {
            var layout = leaders.layouts().get(topic);
            sizes.put(topic, layout == null ? 0 : layout.partitions());
        }
        return sizes;
    }

    private void heartbeat() {
        HeartbeatResponse response = client.askCoordinator(
                settings.group(),
                new HeartbeatRequest()
                        .groupId(settings.group())
                        .generationId(generation)
                        .memberId(memberId)
                        .groupInstanceId(settings.instanceId()));
        mustJoin = !isCurrent(response.errorCode());
        nextHeartbeat = client.clock().deadlineIn(settings.classic().heartbeatMs());
    }

    /** Returns false if an error asks the member to join again, and throws other errors. */
    private boolean isCurrent(short code) {
        var error = ErrorCode.of(code);
        if (!ErrorCategories.isAboutMembership(error)) {
            Client.check(code, null);
            return true;
        }
        if (error != ErrorCode.REBALANCE_IN_PROGRESS) {
            // The partitions may have other readers by now.
            owned.drop(owned.all());
            generation = NO_GENERATION;
        }
        if (error == ErrorCode.UNKNOWN_MEMBER_ID) {
            memberId = NO_ID;
        }
        return false;
    }

    private void giveUpPartitions() {
        target = null;
        try {
            commit();
        } catch (ApiException e) {
            // Only a commit that has not reached the coordinator is worth waiting for.
            if (!ErrorCategories.isAboutMembership(e.error()) && !ErrorCategories.isAboutLeaders(e.error())) {
                throw e;
            }
        }
        owned.drop(owned.all());
    }

    private void join(List<String> topics) {
        subscribed = topics;
        sharedOut = Map.of();
        byte[] subscription = ConsumerProtocolCodec.subscription(topics);
        var joined = (JoinGroupResponse) askInRebalance(new JoinGroupRequest()
                .groupId(settings.group())
                .sessionTimeoutMs(settings.classic().sessionMs())
                .rebalanceTimeoutMs(settings.rebalanceMs())
                .memberId(memberId)
                .groupInstanceId(settings.instanceId())
                .protocolType(ConsumerProtocolCodec.TYPE)
                .protocols(settings.classic().assignors().stream()
                        .map(assignor -> new JoinGroupRequest.JoinGroupRequestProtocol()
                                .name(assignor.protocolName())
                                .metadata(subscription))
                        .toList()));
        if (joined.errorCode() == ErrorCode.MEMBER_ID_REQUIRED.code() && memberId.equals(NO_ID)) {
            memberId = joined.memberId();
            join(topics);
        } else if (isCurrent(joined.errorCode())) {
            memberId = joined.memberId();
            generation = joined.generationId();
            sync(joined);
        }
    }

    private void sync(JoinGroupResponse joined) {
        var synced = (SyncGroupResponse) askInRebalance(new SyncGroupRequest()
                .groupId(settings.group())
                .generationId(generation)
                .memberId(memberId)
                .groupInstanceId(settings.instanceId())
                .protocolType(ConsumerProtocolCodec.TYPE)
                .protocolName(joined.protocolName())
                .assignments(memberId.equals(joined.leader()) ? shareOut(joined) : List.of()));
        if (isCurrent(synced.errorCode())) {
            target = ConsumerProtocolCodec.partitions(synced.assignment())
                    .orElseThrow(() -> new ApiException(
                            ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                            "The member " + joined.leader()
                                    + ", which leads the group, has sent a malformed assignment."
                                    + " Stop that member, or use another group."));
            mustJoin = false;
            nextHeartbeat = client.clock().deadlineIn(settings.classic().heartbeatMs());
        }
    }

    /** The coordinator answers only when the slowest member is there. */
    private ApiMessage askInRebalance(ApiMessage request) {
        client.coordinator(settings.group());
        int waitMs = (int) Math.min(Integer.MAX_VALUE, (long) settings.rebalanceMs() + Client.RESPONSE_MARGIN_MS);
        return client.patience()
                .quietly(Client.Limits.once(waitMs), () -> client.askCoordinator(settings.group(), request));
    }

    private List<SyncGroupRequestAssignment> shareOut(JoinGroupResponse joined) {
        var members =
                joined.members().stream().map(ConsumerProtocolCodec::member).toList();
        var topics = members.stream()
                .flatMap(member -> member.topics().stream())
                .distinct()
                .toList();
        // The leader starts a rebalance when any topic of the group changes, also one that it does not read.
        topics.forEach(leaders::watch);
        leaders.learn(client.metadata(topics, false));
        sharedOut = sizes(topics);
        if (joined.skipAssignment()) {
            return List.of();
        }
        var assignor = settings.classic().assignors().stream()
                .filter(candidate -> candidate.protocolName().equals(joined.protocolName()))
                .findFirst()
                .orElseThrow(() -> new ApiException(
                        ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                        "The coordinator chose the assignor " + joined.protocolName() + ", which was not offered."));
        return assignor.assign(members, sharedOut).entrySet().stream()
                .map(share -> new SyncGroupRequestAssignment()
                        .memberId(share.getKey())
                        .assignment(ConsumerProtocolCodec.assignment(share.getValue())))
                .toList();
    }

    @Override
    public void commit() {
        owned.commit(memberId, generation);
    }

    @Override
    public boolean hasBegun() {
        return hasBegun;
    }

    @Override
    public boolean isKnown() {
        return !memberId.equals(NO_ID);
    }

    /** A static member stays, so that it gets its partitions back after a restart. */
    @Override
    public void leave() {
        if (isKnown() && settings.instanceId() == null) {
            var member = new LeaveGroupRequest.MemberIdentity().memberId(memberId);
            client.askCoordinator(
                    settings.group(),
                    new LeaveGroupRequest().groupId(settings.group()).members(List.of(member)));
        }
    }
}
