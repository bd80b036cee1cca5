package io.barnabas.broker.client.connection;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.FindCoordinatorResponse;
import io.barnabas.protocol.message.ListGroupsRequest;
import io.barnabas.protocol.message.ListGroupsResponse;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.barnabas.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopic;
import io.barnabas.protocol.message.OffsetFetchResponse;
import io.barnabas.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import io.barnabas.protocol.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import io.barnabas.protocol.message.OffsetFetchResponse.OffsetFetchResponseTopics;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * The requests that ask an old broker what one request asks a broker of today. Callers write the newest form only, and
 * get the response in that form.
 */
public final class OlderForm {
    private static final short FIND_COORDINATOR_WITH_KEYS = 4;
    public static final short OFFSET_FETCH_WITH_GROUPS = 8;
    private static final short LIST_GROUPS_WITH_TYPES = 5;
    private static final String CLASSIC = "classic";

    private final List<? extends ApiMessage> parts;
    private final Function<List<ApiMessage>, ApiMessage> join;
    private final List<ApiMessage> responses = new ArrayList<>();

    private OlderForm(List<? extends ApiMessage> parts, Function<List<ApiMessage>, ApiMessage> join) {
        this.parts = parts;
        this.join = join;
    }

    /** Empty if the request can be sent as it is. */
    static Optional<OlderForm> of(ApiMessage request, short version) {
        if (request instanceof FindCoordinatorRequest find
                && version < FIND_COORDINATOR_WITH_KEYS
                && !find.coordinatorKeys().isEmpty()) {
            return Optional.of(keyByKey(find));
        }
        if (request instanceof OffsetFetchRequest fetch
                && version < OFFSET_FETCH_WITH_GROUPS
                && !fetch.groups().isEmpty()) {
            return Optional.of(groupByGroup(fetch));
        }
        if (request instanceof ListGroupsRequest list
                && version < LIST_GROUPS_WITH_TYPES
                && !list.typesFilter().isEmpty()) {
            return Optional.of(withoutTypes(list));
        }
        return Optional.empty();
    }

    /** The request that is to be sent now. */
    ApiMessage next() {
        return parts.get(responses.size());
    }

    /** Takes the response to {@link #next}, and returns the whole response if that was the last part. */
    Optional<ApiMessage> take(ApiMessage response) {
        responses.add(response);
        return responses.size() < parts.size() ? Optional.empty() : Optional.of(join.apply(responses));
    }

    private static OlderForm keyByKey(FindCoordinatorRequest request) {
        var keys = List.copyOf(request.coordinatorKeys());
        var parts = keys.stream()
                .map(key -> new FindCoordinatorRequest().key(key).keyType(request.keyType()))
                .toList();
        return new OlderForm(parts, answers -> {
            var whole = new FindCoordinatorResponse();
            for (int i = 0; i < keys.size(); i++) {
                var answer = (FindCoordinatorResponse) answers.get(i);
                whole.throttleTimeMs(answer.throttleTimeMs())
                        .coordinators()
                        .add(new FindCoordinatorResponse.Coordinator()
                                .key(keys.get(i))
                                .nodeId(answer.nodeId())
                                .host(answer.host())
                                .port(answer.port())
                                .errorCode(answer.errorCode())
                                .errorMessage(answer.errorMessage()));
            }
            return whole;
        });
    }

    private static OlderForm groupByGroup(OffsetFetchRequest request) {
        var groups = List.copyOf(request.groups());
        var parts = groups.stream()
                .map(group -> ofOneGroup(group).requireStable(request.requireStable()))
                .toList();
        return new OlderForm(parts, answers -> {
            var whole = new OffsetFetchResponse();
            for (int i = 0; i < groups.size(); i++) {
                var answer = (OffsetFetchResponse) answers.get(i);
                whole.throttleTimeMs(answer.throttleTimeMs())
                        .groups()
                        .add(asGroup(answer).groupId(groups.get(i).groupId()));
            }
            return whole;
        });
    }

    private static OffsetFetchRequest ofOneGroup(OffsetFetchRequestGroup group) {
        var request = new OffsetFetchRequest().groupId(group.groupId());
        if (group.topics() == null) {
            return request.topics(null);
        }
        return request.topics(group.topics().stream()
                .map(topic ->
                        new OffsetFetchRequestTopic().name(topic.name()).partitionIndexes(topic.partitionIndexes()))
                .toList());
    }

    private static OffsetFetchResponseGroup asGroup(OffsetFetchResponse answer) {
        var group = new OffsetFetchResponseGroup().errorCode(answer.errorCode());
        for (var topic : answer.topics()) {
            var converted = new OffsetFetchResponseTopics().name(topic.name());
            for (var partition : topic.partitions()) {
                converted
                        .partitions()
                        .add(new OffsetFetchResponsePartitions()
                                .partitionIndex(partition.partitionIndex())
                                .committedOffset(partition.committedOffset())
                                .committedLeaderEpoch(partition.committedLeaderEpoch())
                                .metadata(partition.metadata())
                                .errorCode(partition.errorCode()));
            }
            group.topics().add(converted);
        }
        return group;
    }

    /** A broker that knows no types has only classic groups. */
    private static OlderForm withoutTypes(ListGroupsRequest request) {
        boolean wantsClassic = request.typesFilter().stream().anyMatch(CLASSIC::equalsIgnoreCase);
        return new OlderForm(List.of(new ListGroupsRequest().statesFilter(request.statesFilter())), answers -> {
            var answer = (ListGroupsResponse) answers.get(0);
            answer.groups().forEach(group -> group.groupType(CLASSIC));
            return wantsClassic ? answer : answer.groups(new ArrayList<>());
        });
    }
}
