package io.barnabas.broker.client.fault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.AdminDriver;
import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.CoordinatorRoutes;
import io.barnabas.broker.client.GroupDescription;
import io.barnabas.broker.client.RetryWindow;
import io.barnabas.broker.client.TopicLayout;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.admin.AnyGroups;
import io.barnabas.broker.client.admin.ReassignmentAdmin;
import io.barnabas.broker.client.admin.TopicAdmin;
import io.barnabas.broker.client.admin.TransactionAdmin;
import io.barnabas.broker.text.Spelling;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest.ReassignablePartition;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest.ReassignableTopic;
import io.barnabas.protocol.message.AlterPartitionReassignmentsResponse;
import io.barnabas.protocol.message.DescribeTransactionsRequest;
import io.barnabas.protocol.message.DescribeTransactionsResponse;
import io.barnabas.protocol.message.LeaveGroupRequest;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.message.ShareGroupHeartbeatRequest;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * The faults that change the real state of a cluster, through Kafka's admin APIs. A mere error would contradict what the
 * broker says next. Each method throws ApiException if there is nothing to change, so that no test passes in vain.
 */
public record StateFaults(Client client) {
    private static final int LEAVE_EPOCH = -1;

    /** Lets another in-sync replica lead a partition. Returns its id, once all running brokers name it. */
    public int moveLeader(TopicPartition name) {
        var state = new Topics(client)
                .existing(name.topic()).partitions().stream()
                        .filter(partition -> partition.partitionIndex() == name.partition())
                        .findFirst()
                        .orElseThrow(() -> new ApiException(
                                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                "The topic " + name.topic() + " has no partition " + name.partition() + "."));
        if (new ReassignmentAdmin(client).list().containsKey(name)) {
            throw new ApiException(ErrorCode.REASSIGNMENT_IN_PROGRESS, name + " is being reassigned.");
        }
        int next = state.replicaNodes().stream()
                .filter(node -> state.leaderId() >= 0
                        && node != state.leaderId()
                        && state.isrNodes().contains(node))
                .findFirst()
                .orElseThrow(
                        () -> new ApiException(
                                ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                                name
                                        + " has no other in-sync replica. This needs two running brokers, and a replication factor of at least 2."));
        var replicas = new ArrayList<>(state.replicaNodes());
        Collections.rotate(replicas, -replicas.indexOf(next));
        reorder(name, replicas);
        new TopicAdmin(client)
                .electPreferred(List.of(name))
                .values()
                .forEach(error -> Client.check(error.code(), null));
        awaitLeader(name, next);
        return next;
    }

    /** The new order stays, so that no election of preferred leaders takes the move back in the middle of a test. */
    private void reorder(TopicPartition name, List<Integer> replicas) {
        var topic = new ReassignableTopic()
                .name(name.topic())
                .partitions(List.of(new ReassignablePartition()
                        .partitionIndex(name.partition())
                        .replicas(replicas)));
        AlterPartitionReassignmentsResponse response = client.ask(new AlterPartitionReassignmentsRequest()
                .timeoutMs(Client.REQUEST_TIMEOUT_MS)
                .topics(List.of(topic)));
        response.errorCodes(code -> Client.check((short) code, null));
    }

    private void awaitLeader(TopicPartition name, int leader) {
        var retries = client.retryFor(RetryWindow.USUAL_MS);
        do {
            Map<Integer, MetadataResponse> views =
                    client.askEach(client.brokerIds(), node -> Client.metadataRequest(List.of(name.topic()), false));
            if (views.containsKey(leader)
                    && views.values().stream()
                            .allMatch(
                                    view -> new TopicLayout(view.topics().get(0)).leader(name.partition()) == leader)) {
                return;
            }
        } while (retries.another());
        throw new ApiException(
                ErrorCode.REQUEST_TIMED_OUT, "Not all brokers name " + leader + " as the leader of " + name + ".");
    }

    /** Removes the members of a group of any kind, as if their sessions had expired. Returns their number. */
    public int evictMembers(String groupId) {
        var group = new AnyGroups(client)
                .describe(groupId)
                .filter(found -> !found.members().isEmpty())
                .orElseThrow(() -> new ApiException(
                        ErrorCode.GROUP_ID_NOT_FOUND,
                        "The group " + TerminalEscapes.name(groupId)
                                + " has no members. Wait until a consumer has joined it."));
        for (var request : leaveRequests(group)) {
            client.askCoordinator(groupId, request).errorCodes(code -> {
                // A member may have left meanwhile.
                if (code != ErrorCode.UNKNOWN_MEMBER_ID.code()) {
                    Client.check((short) code, null);
                }
            });
        }
        return group.members().size();
    }

    private static List<? extends ApiMessage> leaveRequests(GroupDescription group) {
        var members = group.members().stream();
        return switch (group.type()) {
            case GroupDescription.SHARE ->
                members.map(member -> new ShareGroupHeartbeatRequest()
                                .groupId(group.id())
                                .memberId(member.id())
                                .memberEpoch(LEAVE_EPOCH))
                        .toList();
            case GroupDescription.STREAMS ->
                members.map(member -> new StreamsGroupHeartbeatRequest()
                                .groupId(group.id())
                                .memberId(member.id())
                                .memberEpoch(LEAVE_EPOCH))
                        .toList();
            default ->
                List.of(new LeaveGroupRequest()
                        .groupId(group.id())
                        .members(members.map(member -> new LeaveGroupRequest.MemberIdentity()
                                        .memberId(member.id())
                                        .groupInstanceId(member.instanceId())
                                        .reason("evicted by a test"))
                                .toList()));
        };
    }

    /** Fences the producer of a transactional id, as a second instance would. Its open transaction is aborted. */
    public void fenceProducer(String transactionalId) {
        var described = new AdminDriver<>(client, CoordinatorRoutes.ofTransactions(client))
                .<Integer, DescribeTransactionsResponse>run(
                        List.of(transactionalId),
                        1,
                        RetryWindow.USUAL_MS,
                        ids -> new DescribeTransactionsRequest().transactionalIds(ids),
                        (ids, response, results) -> response.transactionStates()
                                .forEach(state ->
                                        results.put(transactionalId, state.errorCode(), state.transactionTimeoutMs())));
        var error = described.failed().getOrDefault(transactionalId, ErrorCode.NONE);
        Client.check(error.code(), error == ErrorCode.TRANSACTIONAL_ID_NOT_FOUND ? unknownId(transactionalId) : null);
        new TransactionAdmin(client).fence(transactionalId, described.found().get(transactionalId));
    }

    /** Frameworks add a suffix to the id that their user has set. */
    private String unknownId(String transactionalId) {
        var known = client.cluster().transactions(client.brokerIds()).values().stream()
                .flatMap(response -> response.transactionStates().stream())
                .map(state -> state.transactionalId())
                .toList();
        return TerminalEscapes.name("No producer has the transactional id " + transactionalId + "."
                + Spelling.suggestion(transactionalId, known));
    }
}
