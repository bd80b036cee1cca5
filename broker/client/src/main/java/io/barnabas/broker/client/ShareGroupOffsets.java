package io.barnabas.broker.client;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.AlterShareGroupOffsetsRequest;
import io.barnabas.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition;
import io.barnabas.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic;
import io.barnabas.protocol.message.AlterShareGroupOffsetsResponse;
import io.barnabas.protocol.message.DescribeShareGroupOffsetsRequest;
import io.barnabas.protocol.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import io.barnabas.protocol.message.DescribeShareGroupOffsetsResponse;
import io.barnabas.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;

/** The stored start offsets of a share group, and its lag. */
public final class ShareGroupOffsets {
    /**
     * How far a group is in a partition. Both numbers are null until the partition's leader has stored a start, and
     * while the broker cannot find them out.
     *
     * @param lag the records from the start on that are not finished
     */
    public record Stored(Long start, Long lag) {
        public static final Stored UNKNOWN = new Stored(null, null);
    }

    private final Client client;
    private final String group;

    public ShareGroupOffsets(Client client, String group) {
        this.client = client;
        this.group = group;
    }

    /** A request for all partitions of groups that have the same coordinator. */
    static DescribeShareGroupOffsetsRequest request(Collection<String> groups) {
        return new DescribeShareGroupOffsetsRequest()
                .groups(groups.stream()
                        .map(id -> new DescribeShareGroupOffsetsRequestGroup()
                                .groupId(id)
                                .topics(null))
                        .toList());
    }

    /** Reads one group of the response to a {@link #request}. */
    static Map<TopicPartition, Stored> read(DescribeShareGroupOffsetsResponseGroup answer) {
        Map<TopicPartition, Stored> stored = new TreeMap<>();
        for (var topic : answer.topics()) {
            for (var partition : topic.partitions()) {
                stored.put(
                        new TopicPartition(topic.topicName(), partition.partitionIndex()),
                        partition.errorCode() == ErrorCode.NONE.code()
                                ? new Stored(known(partition.startOffset()), known(partition.lag()))
                                : Stored.UNKNOWN);
            }
        }
        return stored;
    }

    private static Long known(long number) {
        return number < 0 ? null : number;
    }

    /** All partitions of the group. */
    public Map<TopicPartition, Stored> stored() {
        DescribeShareGroupOffsetsResponse response = client.askCoordinator(group, request(List.of(group)));
        var answer = response.groups().get(0);
        Client.check(answer.errorCode(), answer.errorMessage());
        return read(answer);
    }

    /** Lets a group without members start again at these offsets. It forgets which later records were finished. */
    public void alter(Map<TopicPartition, Long> offsets) {
        AlterShareGroupOffsetsResponse response =
                client.askCoordinator(group, alterRequest(group, offsets.keySet(), offsets::get));

        Client.check(response.errorCode(), response.errorMessage());
        for (var topic : response.responses()) {
            topic.partitions().forEach(partition -> Client.check(partition.errorCode(), partition.errorMessage()));
        }
    }

    static AlterShareGroupOffsetsRequest alterRequest(
            String group, Collection<TopicPartition> partitions, Function<TopicPartition, Long> start) {
        var topics = PartitionRequests.byTopic(
                partitions,
                each -> new AlterShareGroupOffsetsRequestPartition()
                        .partitionIndex(each.partition())
                        .startOffset(start.apply(each)),
                (name, parts) ->
                        new AlterShareGroupOffsetsRequestTopic().topicName(name).partitions(parts));
        return new AlterShareGroupOffsetsRequest().groupId(group).topics(topics);
    }

    static short firstError(AlterShareGroupOffsetsResponse response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> partition.errorCode())
                .filter(code -> code != ErrorCode.NONE.code())
                .findFirst()
                .orElse(response.errorCode());
    }

    static short firstError(DescribeShareGroupOffsetsResponseGroup answer, Predicate<String> topics) {
        return answer.topics().stream()
                .filter(topic -> topics.test(topic.topicName()))
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> partition.errorCode())
                .filter(code -> code != ErrorCode.NONE.code())
                .findFirst()
                .orElse(answer.errorCode());
    }
}
