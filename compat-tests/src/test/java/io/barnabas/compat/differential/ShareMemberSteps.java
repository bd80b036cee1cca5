package io.barnabas.compat.differential;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;

/** Steps of {@link ShareMemberScenarios}. A scenario has a topic "t" and a group "g". */
final class ShareMemberSteps {
    private ShareMemberSteps() {}

    /** Creates the topic, and waits until both coordinators know it and the share coordinator is loaded. */
    static void ready(Session session, int partitions) {
        ConsumerGroupSteps.ready(session, partitions);
        Session.await("the share coordinator", () -> {
            var all = IntStream.range(0, partitions).toArray();
            AlterShareGroupOffsetsResponseData answer =
                    session.quietly(alter(session, "t", 0, all).setGroupId("probe-" + session.name("s")), 0);
            return answer.errorCode() == 0
                    && answer.responses().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .allMatch(partition -> partition.errorCode() == 0);
        });
    }

    static ShareGroupHeartbeatRequestData join(Session session, String memberId) {
        return stay(session, memberId, 0).setSubscribedTopicNames(List.of(session.name("t")));
    }

    static ShareGroupHeartbeatRequestData stay(Session session, String memberId, int epoch) {
        return new ShareGroupHeartbeatRequestData()
                .setGroupId(session.name("g"))
                .setMemberId(memberId)
                .setMemberEpoch(epoch);
    }

    /** Sends a heartbeat. The transcript gets the response without its message, and with sorted partitions. */
    static void hear(Session session, ShareGroupHeartbeatRequestData request) {
        ShareGroupHeartbeatResponseData response = session.quietly(request, 1);
        if (response.assignment() != null) {
            response.assignment().topicPartitions().forEach(topic -> topic.partitions()
                    .sort(null));
        }
        session.transcript().add("ShareGroupHeartbeat", response.setErrorMessage(null), (short) 1);
    }

    /** Sends heartbeats until the member has this many partitions. Returns its epoch. */
    static int untilAssigned(Session session, String memberId, int partitions) {
        int[] epoch = {0};
        Session.await(partitions + " partitions for " + memberId, () -> {
            ShareGroupHeartbeatResponseData answer = session.quietly(join(session, memberId), 1);
            epoch[0] = answer.memberEpoch();
            return answer.assignment().topicPartitions().stream()
                            .mapToInt(topic -> topic.partitions().size())
                            .sum()
                    == partitions;
        });
        return epoch[0];
    }

    /** Which member has which partition is a matter of the assignor's hash tables, so only the counts are kept. */
    static void describe(Session session, String group) {
        ShareGroupDescribeResponseData response = session.quietly(
                new ShareGroupDescribeRequestData().setGroupIds(List.of(group)).setIncludeAuthorizedOperations(true),
                1);
        response.groups().stream()
                .flatMap(described -> described.members().stream())
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .forEach(topic -> topic.partitions().replaceAll(partition -> 0));
        session.transcript().add("ShareGroupDescribe", response, (short) 1);
    }

    static AlterShareGroupOffsetsRequestData alter(Session session, String topic, long offset, int... partitions) {
        var asked = new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic()
                .setTopicName(session.name(topic));
        for (int partition : partitions) {
            asked.partitions()
                    .add(new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition()
                            .setPartitionIndex(partition)
                            .setStartOffset(offset));
        }
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(session.name("g"));
        request.topics().add(asked);
        return request;
    }

    static DeleteShareGroupOffsetsRequestData delete(Session session, String topic) {
        return new DeleteShareGroupOffsetsRequestData()
                .setGroupId(session.name("g"))
                .setTopics(List.of(new DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic()
                        .setTopicName(session.name(topic))));
    }

    /** Asks for the offsets of a topic, or for all if it is null. */
    static DescribeShareGroupOffsetsRequestData offsetsOf(String group, String topic, Integer... partitions) {
        var asked = new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
                .setGroupId(group)
                .setTopics(null);
        if (topic != null) {
            asked.setTopics(List.of(new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic()
                    .setTopicName(topic)
                    .setPartitions(List.of(partitions))));
        }
        return new DescribeShareGroupOffsetsRequestData().setGroups(List.of(asked));
    }

    static void offsets(Session session, int version, String topic, Integer... partitions) {
        DescribeShareGroupOffsetsResponseData response = session.quietly(
                offsetsOf(session.name("g"), topic == null ? null : session.name(topic), partitions), version);
        response.groups().get(0).topics().forEach(found -> found.partitions()
                .sort((a, b) -> Integer.compare(a.partitionIndex(), b.partitionIndex())));
        session.transcript().add("DescribeShareGroupOffsets", response, (short) version);
    }

    /** Kafka responds to AlterShareGroupOffsets before it has recorded the partitions as initialized. */
    static void awaitOffsets(Session session, int partitions) {
        Session.await("offsets of " + partitions + " partitions", () -> {
            DescribeShareGroupOffsetsResponseData found = session.quietly(offsetsOf(session.name("g"), null), 1);
            return found.groups().get(0).topics().stream()
                            .mapToInt(topic -> topic.partitions().size())
                            .sum()
                    == partitions;
        });
    }

    static void deleteGroups(Session session, String... groups) {
        var names = Stream.of(groups).map(session::name).toList();
        DeleteGroupsResponseData response = session.quietly(new DeleteGroupsRequestData().setGroupsNames(names), 2);
        names.forEach(
                name -> session.transcript().note(response.results().find(name).toString()));
    }
}
