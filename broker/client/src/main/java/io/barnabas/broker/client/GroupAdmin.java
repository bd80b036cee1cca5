package io.barnabas.broker.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ConsumerGroupDescribeRequest;
import io.barnabas.protocol.message.ConsumerGroupDescribeResponse;
import io.barnabas.protocol.message.DeleteGroupsRequest;
import io.barnabas.protocol.message.DeleteGroupsResponse;
import io.barnabas.protocol.message.DescribeGroupsRequest;
import io.barnabas.protocol.message.DescribeGroupsResponse;
import io.barnabas.protocol.message.DescribeGroupsResponse.DescribedGroupMember;
import io.barnabas.protocol.message.ListGroupsRequest;
import io.barnabas.protocol.message.ListGroupsResponse;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;
import io.barnabas.protocol.message.OffsetDeleteRequest;
import io.barnabas.protocol.message.OffsetDeleteResponse;

/** Lists, describes and deletes consumer groups and classic groups. All methods throw ApiException with the broker's error message. */
public final class GroupAdmin {
    private static final String CONSUMERS = "consumer";

    private final Client client;

    public GroupAdmin(Client client) {
        this.client = client;
    }

    /**
     * Lists the groups of consumers on all brokers.
     *
     * @param states only groups in these states; empty for all
     * @param types only groups of these types, "classic" or "consumer"; empty for both
     */
    public List<ListedGroup> list(Collection<String> states, Collection<String> types) {
        var request = new ListGroupsRequest()
                .statesFilter(List.copyOf(states))
                .typesFilter(types.isEmpty() ? List.of("classic", CONSUMERS) : List.copyOf(types));
        return list(request).stream().filter(GroupAdmin::isOfConsumers).toList();
    }

    private static boolean isOfConsumers(ListedGroup group) {
        // Groups that only commit offsets have no protocol.
        return group.protocolType().equals(CONSUMERS) || group.protocolType().isEmpty();
    }

    /** Lists the groups of every kind, also those of Kafka Connect. */
    public List<ListedGroup> listAll() {
        return list(new ListGroupsRequest());
    }

    private List<ListedGroup> list(ListGroupsRequest request) {
        List<ListedGroup> groups = new ArrayList<>();
        for (var broker : client.brokers()) {
            ListGroupsResponse response = client.ask(broker.nodeId(), request);
            Client.check(response.errorCode(), null);
            groups.addAll(response.groups());
        }
        return groups;
    }

    /** @throws ApiException with GROUP_ID_NOT_FOUND if there is no such group */
    public GroupDescription describe(String group) {
        try {
            ConsumerGroupDescribeResponse response =
                    client.askCoordinator(group, new ConsumerGroupDescribeRequest().groupIds(List.of(group)));
            var described = response.groups().get(0);
            Client.check(described.errorCode(), described.errorMessage());
            return new GroupDescription(
                    group,
                    CONSUMERS,
                    CONSUMERS,
                    described.groupState(),
                    client.coordinator(group),
                    described.assignorName(),
                    described.groupEpoch(),
                    described.assignmentEpoch(),
                    described.members().stream().map(GroupAdmin::member).toList());
        } catch (ApiException e) {
            if (e.error() != ErrorCode.GROUP_ID_NOT_FOUND && e.error() != ErrorCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            try {
                return describeClassic(group);
            } catch (ApiException second) {
                // Like Kafka's client, prefer "not a consumer group" to "not a classic group".
                throw second.error() == e.error() ? e : second;
            }
        }
    }

    private static GroupDescription.Member member(ConsumerGroupDescribeResponse.Member member) {
        return new GroupDescription.Member(
                member.memberId(),
                member.instanceId(),
                member.clientId(),
                member.clientHost(),
                member.memberEpoch(),
                partitions(member.assignment()),
                partitions(member.targetAssignment()),
                member.memberType() < 0 ? null : member.memberType() == 1,
                null,
                false);
    }

    private static List<TopicPartition> partitions(ConsumerGroupDescribeResponse.Assignment assignment) {
        return assignment.topicPartitions().stream()
                .flatMap(topic ->
                        topic.partitions().stream().map(partition -> new TopicPartition(topic.topicName(), partition)))
                .toList();
    }

    private GroupDescription describeClassic(String group) {
        DescribeGroupsResponse response =
                client.askCoordinator(group, new DescribeGroupsRequest().groups(List.of(group)));
        var described = response.groups().get(0);
        Client.check(described.errorCode(), described.errorMessage());
        return new GroupDescription(
                group,
                "classic",
                described.protocolType(),
                described.groupState(),
                client.coordinator(group),
                described.protocolData(),
                null,
                null,
                described.members().stream()
                        .map(member -> classicMember(member, described.protocolType()))
                        .toList());
    }

    private static GroupDescription.Member classicMember(DescribedGroupMember member, String protocolType) {
        var assignment = GroupDescription.readsTopics("classic", protocolType)
                ? ConsumerProtocol.partitions(member.memberAssignment())
                : Optional.of(List.<TopicPartition>of());
        return new GroupDescription.Member(
                member.memberId(),
                member.groupInstanceId(),
                member.clientId(),
                member.clientHost(),
                null,
                assignment.orElse(List.of()),
                List.of(),
                null,
                null,
                assignment.isEmpty());
    }

    /** Deletes a group with its offsets. */
    public void delete(String group) {
        DeleteGroupsResponse response =
                client.askCoordinator(group, new DeleteGroupsRequest().groupsNames(List.of(group)));
        var result = response.results().get(0);
        Client.check(result.errorCode(), result.errorMessage());
    }

    /**
     * Deletes committed offsets.
     *
     * @return the outcome for each partition
     * @throws ApiException if the group as a whole cannot be changed
     */
    public Map<TopicPartition, ErrorCode> deleteOffsets(String group, Collection<TopicPartition> partitions) {
        Map<String, OffsetDeleteRequest.OffsetDeleteRequestTopic> topics = new LinkedHashMap<>();
        partitions.forEach(partition -> topics.computeIfAbsent(
                        partition.topic(), name -> new OffsetDeleteRequest.OffsetDeleteRequestTopic().name(name))
                .partitions()
                .add(new OffsetDeleteRequest.OffsetDeleteRequestPartition().partitionIndex(partition.partition())));
        OffsetDeleteResponse response = client.askCoordinator(
                group, new OffsetDeleteRequest().groupId(group).topics(new ArrayList<>(topics.values())));
        Client.check(response.errorCode(), null);
        Map<TopicPartition, ErrorCode> outcomes = new TreeMap<>();
        response.topics().forEach(topic -> topic.partitions()
                .forEach(partition -> outcomes.put(
                        new TopicPartition(topic.name(), partition.partitionIndex()),
                        ErrorCode.of(partition.errorCode()))));
        return outcomes;
    }
}
