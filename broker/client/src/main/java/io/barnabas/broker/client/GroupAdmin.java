package io.barnabas.broker.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ConsumerGroupDescribeRequest;
import io.barnabas.protocol.message.ConsumerGroupDescribeResponse;
import io.barnabas.protocol.message.DeleteGroupsRequest;
import io.barnabas.protocol.message.DeleteGroupsResponse;
import io.barnabas.protocol.message.DescribeGroupsRequest;
import io.barnabas.protocol.message.DescribeGroupsResponse;
import io.barnabas.protocol.message.DescribeGroupsResponse.DescribedGroupMember;
import io.barnabas.protocol.message.DescribeShareGroupOffsetsResponse;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.HeartbeatResponse;
import io.barnabas.protocol.message.ListGroupsRequest;
import io.barnabas.protocol.message.ListGroupsResponse;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.message.OffsetDeleteRequest;
import io.barnabas.protocol.message.OffsetDeleteResponse;

/** Lists, describes and deletes consumer groups and classic groups. All methods throw ApiException with the broker's error message. */
public final class GroupAdmin {
    private static final String CONSUMERS = "consumer";
    private static final String NO_SUCH_GROUP = "barnabas-no-such-group";
    private static final List<String> OFFSETS_TOPIC = List.of("__consumer_offsets");

    private final Client client;
    private final CoordinatorRoutes routes;

    public GroupAdmin(Client client) {
        this.client = client;
        routes = new CoordinatorRoutes(client);
    }

    /** Its calls need no look-up for the groups that this object has listed. */
    public OffsetAdmin offsets() {
        return new OffsetAdmin(client, new AdminDriver<>(client, routes));
    }

    /** What the members of groups read. Groups that read no topics, such as those of Kafka Connect, are left out. */
    public AdminResults<String, GroupReaders> readers(Collection<ListedGroup> groups) {
        return GroupReaders.of(new AdminDriver<>(client, routes), groups);
    }

    /** What one broker lists. The caller checks the error. */
    public ListGroupsResponse listAt(int broker) {
        ListGroupsResponse list = client.ask(broker, new ListGroupsRequest());
        addStates(broker, list);
        return list;
    }

    /** What each of the brokers that answer lists, in one attempt. The caller checks the errors. */
    public SortedMap<Integer, ListGroupsResponse> listAt(Collection<Integer> brokers) {
        SortedMap<Integer, ListGroupsResponse> lists = client.askEach(brokers, id -> new ListGroupsRequest());
        lists.forEach((broker, list) -> list.groups().forEach(group -> routes.learn(group.groupId(), broker)));
        lists.forEach(this::addStates);
        return lists;
    }

    /** Before version 4, ListGroups has no states. That of a group which cannot be described stays empty. */
    private void addStates(int broker, ListGroupsResponse list) {
        var stateless = new TreeMap<String, ListedGroup>();
        list.groups().stream()
                .filter(group -> group.groupState().isEmpty())
                .forEach(group -> stateless.put(group.groupId(), group));
        for (var some : RequestPortions.of(stateless.keySet(), CoordinatorRoutes.GROUPS_AT_ONCE)) {
            client
                    .<DescribeGroupsResponse>askEach(List.of(broker), id -> new DescribeGroupsRequest().groups(some))
                    .values()
                    .stream()
                    .flatMap(response -> response.groups().stream())
                    .filter(group ->
                            group.errorCode() == ErrorCode.NONE.code() && stateless.containsKey(group.groupId()))
                    .forEach(group -> stateless.get(group.groupId()).groupState(group.groupState()));
        }
    }

    /**
     * Lists all groups that may be described. A broker says nothing about the groups that it has just lost or not yet
     * got, so a list counts only if all coordinators were in their places before it and after it.
     */
    public SortedMap<String, ListedGroup> listComplete() {
        var retries = client.retryFor(RetryWindow.USUAL_MS);
        Optional<String> trouble;
        do {
            var before = client.metadata(OFFSETS_TOPIC);
            var brokers = before.brokers().stream()
                    .map(broker -> broker.nodeId())
                    .sorted()
                    .toList();
            var lists = listAt(brokers);
            trouble = brokers.stream()
                    .flatMap(id -> trouble(id, lists.get(id)).stream())
                    .findFirst();
            if (trouble.isEmpty() && isSettled(before, client.metadata(OFFSETS_TOPIC))) {
                SortedMap<String, ListedGroup> groups = new TreeMap<>();
                lists.values().forEach(list -> list.groups().forEach(group -> groups.put(group.groupId(), group)));
                return groups;
            }
        } while (retries.another());
        throw new ApiException(
                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                "The groups cannot be listed: " + trouble.orElse("some of them have no coordinator."));
    }

    private static Optional<String> trouble(int broker, ListGroupsResponse list) {
        if (list == null) {
            return Optional.of("broker " + broker + " does not answer.");
        }
        var error = ErrorCode.of(list.errorCode());
        if (error != ErrorCode.NONE && !ErrorCategories.isTemporary(error)) {
            throw new ApiException(error, "The groups cannot be listed: " + error.message());
        }
        return error == ErrorCode.NONE ? Optional.empty() : Optional.of(error.message());
    }

    /** Without the right to describe the topic of the offsets, there are no partitions to compare. */
    private static boolean isSettled(MetadataResponse before, MetadataResponse after) {
        var leaders = leaders(before);
        return leaders.equals(leaders(after))
                && before.brokers().stream()
                        .map(broker -> broker.nodeId())
                        .toList()
                        .containsAll(leaders.values());
    }

    private static Map<Integer, Integer> leaders(MetadataResponse response) {
        Map<Integer, Integer> leaders = new HashMap<>();
        response.topics().forEach(topic -> topic.partitions()
                .forEach(partition -> leaders.put(partition.partitionIndex(), partition.leaderId())));
        return leaders;
    }

    /** Whether start offsets of share groups can be read and set. A broker lists these APIs also if they are off. */
    public boolean servesShareOffsets() {
        if (!client.supports(ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS, 0)
                || !client.supports(ApiKey.ALTER_SHARE_GROUP_OFFSETS, 0)) {
            return false;
        }
        return client
                .<DescribeShareGroupOffsetsResponse>askEach(
                        client.brokerIds(), id -> ShareGroupOffsets.request(List.of(NO_SUCH_GROUP)))
                .values()
                .stream()
                .flatMap(response -> response.groups().stream())
                .noneMatch(group -> group.errorCode() == ErrorCode.UNSUPPORTED_VERSION.code());
    }

    /** Whether the user is refused a group that no ACL names. */
    public boolean refusesUnknownGroups() {
        return client
                .<DescribeGroupsResponse>askEach(
                        client.brokerIds(), id -> new DescribeGroupsRequest().groups(List.of(NO_SUCH_GROUP)))
                .values()
                .stream()
                .flatMap(response -> response.groups().stream())
                .anyMatch(group -> group.errorCode() == ErrorCode.GROUP_AUTHORIZATION_FAILED.code());
    }

    /** Those of a broker's groups that the user may not describe. */
    public List<String> hiddenAt(int broker, List<ListedGroup> groups) {
        var ids = groups.stream().map(ListedGroup::groupId).toList();
        return RequestPortions.of(ids, CoordinatorRoutes.GROUPS_AT_ONCE).stream()
                .<DescribeGroupsResponse>map(some -> client.ask(broker, new DescribeGroupsRequest().groups(some)))
                .flatMap(response -> response.groups().stream())
                .filter(group -> group.errorCode() == ErrorCode.GROUP_AUTHORIZATION_FAILED.code())
                .map(group -> group.groupId())
                .toList();
    }

    /**
     * Whether the user has READ on a group; empty if no broker answers. DescribeGroups names no operations for a new
     * group. A heartbeat of no member changes nothing, and any broker checks READ before all else.
     */
    public Optional<Boolean> mayRead(String group, List<Integer> brokers) {
        var heartbeat = new HeartbeatRequest().groupId(group).generationId(-1).memberId("");
        return brokers.stream()
                .flatMap(
                        broker -> client.<HeartbeatResponse>askEach(List.of(broker), id -> heartbeat).values().stream())
                .findFirst()
                .map(answer -> answer.errorCode() != ErrorCode.GROUP_AUTHORIZATION_FAILED.code());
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
                ? ConsumerProtocolCodec.partitions(member.memberAssignment())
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
        var topics = PartitionRequests.byTopic(
                partitions,
                each -> new OffsetDeleteRequest.OffsetDeleteRequestPartition().partitionIndex(each.partition()),
                (name, parts) -> new OffsetDeleteRequest.OffsetDeleteRequestTopic()
                        .name(name)
                        .partitions(parts));
        OffsetDeleteResponse response = client.askCoordinator(
                group, new OffsetDeleteRequest().groupId(group).topics(topics));
        Client.check(response.errorCode(), null);
        Map<TopicPartition, ErrorCode> outcomes = new TreeMap<>();
        response.topics().forEach(topic -> topic.partitions()
                .forEach(partition -> outcomes.put(
                        new TopicPartition(topic.name(), partition.partitionIndex()),
                        ErrorCode.of(partition.errorCode()))));
        return outcomes;
    }
}
