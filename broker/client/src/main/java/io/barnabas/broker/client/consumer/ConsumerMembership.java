package io.barnabas.broker.client.consumer;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ErrorCategories;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.connection.WaitDeadline;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatRequest;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatResponse;

/** Membership by the consumer protocol (KIP-848): heartbeats bring the partitions that the coordinator has assigned. */
final class ConsumerMembership implements GroupMembership {
    private static final int JOIN = 0;
    private static final int LEAVE = -1;
    private static final int LEAVE_FOR_A_WHILE = -2;

    private final Client client;
    private final Topics topics;
    private final OwnedPartitions owned;
    private final GroupMemberSettings settings;
    private String memberId;
    private int epoch = JOIN;
    private List<String> subscribed = List.of();
    /** An assignment that is not in effect yet; null for none. */
    private List<ConsumerGroupHeartbeatResponse.TopicPartitions> target;

    private List<ConsumerGroupHeartbeatRequest.TopicPartitions> inEffect = List.of();
    private WaitDeadline nextHeartbeat = WaitDeadline.now();
    private boolean hasBegun;

    ConsumerMembership(Client client, Topics topics, OwnedPartitions owned, GroupMemberSettings settings) {
        this.client = client;
        this.topics = topics;
        this.owned = owned;
        this.settings = settings;
        memberId = client.platform().uniqueId().toString();
    }

    @Override
    public void advance(List<String> names) {
        if (nextHeartbeat.hasPassed() || !names.equals(subscribed)) {
            subscribed = names;
            heartbeat();
        }
        if (target != null) {
            follow();
        }
    }

    private void heartbeat() {
        ConsumerGroupHeartbeatResponse response = client.askCoordinator(settings.group(), request(epoch));
        var error = ErrorCode.of(response.errorCode());
        if (error == ErrorCode.FENCED_MEMBER_EPOCH || error == ErrorCode.UNKNOWN_MEMBER_ID) {
            owned.drop(owned.all());
            epoch = JOIN;
            target = null;
            inEffect = List.of();
            nextHeartbeat = WaitDeadline.now();
            return;
        }
        Client.check(response.errorCode(), response.errorMessage());
        memberId = response.memberId() == null ? memberId : response.memberId();
        epoch = response.memberEpoch();
        nextHeartbeat = client.clock().deadlineIn(response.heartbeatIntervalMs());
        if (response.assignment() != null) {
            target = response.assignment().topicPartitions();
        }
    }

    private ConsumerGroupHeartbeatRequest request(int memberEpoch) {
        return new ConsumerGroupHeartbeatRequest()
                .groupId(settings.group())
                .memberId(memberId)
                .memberEpoch(memberEpoch)
                .instanceId(settings.instanceId())
                .rebalanceTimeoutMs(settings.rebalanceMs())
                .serverAssignor(settings.remoteAssignor())
                .subscribedTopicNames(subscribed)
                .topicPartitions(inEffect);
    }

    private void follow() {
        Set<TopicPartition> assigned = new HashSet<>();
        List<ConsumerGroupHeartbeatRequest.TopicPartitions> taken = new ArrayList<>();
        for (var topic : target) {
            var id = topic.topicId();
            String name = topics.name(id);
            if (name != null) {
                topic.partitions().forEach(partition -> assigned.add(new TopicPartition(name, partition)));
                taken.add(new ConsumerGroupHeartbeatRequest.TopicPartitions()
                        .topicId(id)
                        .partitions(topic.partitions()));
            }
        }
        var revoked = owned.all();
        revoked.removeAll(assigned);
        if (!revoked.isEmpty()) {
            commit();
            owned.drop(revoked);
        }
        owned.add(assigned, memberId, epoch);
        hasBegun = true;
        if (!taken.equals(inEffect)) {
            // The coordinator learns at once which partitions this member has.
            inEffect = taken;
            nextHeartbeat = WaitDeadline.now();
        }
        if (taken.size() < target.size()) {
            throw new ApiException(ErrorCode.UNKNOWN_TOPIC_ID, "An assigned topic is not known yet.");
        }
        target = null;
    }

    @Override
    public void commit() {
        try {
            owned.commit(memberId, epoch);
        } catch (ApiException e) {
            if (ErrorCategories.isAboutMembership(e.error())) {
                // The next attempt needs the new epoch.
                heartbeat();
            }
            throw e;
        }
    }

    @Override
    public boolean hasBegun() {
        return hasBegun;
    }

    @Override
    public boolean isKnown() {
        return epoch != JOIN;
    }

    @Override
    public void leave() {
        if (isKnown()) {
            var request = request(settings.instanceId() == null ? LEAVE : LEAVE_FOR_A_WHILE);
            client.askCoordinator(settings.group(), request.topicPartitions(null));
        }
    }
}
