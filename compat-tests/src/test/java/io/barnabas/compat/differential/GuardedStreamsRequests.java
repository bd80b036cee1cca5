package io.barnabas.compat.differential;

import java.util.List;

import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;

import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;

/** The rows of {@link GuardedRequests} for streams groups. */
final class GuardedStreamsRequests {
    /** Follows the name of a group to name a streams group. */
    static final String OF_STREAMS = ".streams";

    private GuardedStreamsRequests() {}

    static List<GuardedRequest> about(GuardedRequests.Subjects subjects) {
        String group = subjects.group() + OF_STREAMS;
        var onTopic = new Right(DESCRIBE, TOPIC, subjects.topic());
        var describe = new StreamsGroupDescribeRequestData()
                .setGroupIds(List.of(group))
                .setIncludeAuthorizedOperations(true);
        var update = new StreamsGroupTopologyDescriptionUpdateRequestData()
                .setGroupId(group)
                .setMemberId("m");
        return List.of(
                new GuardedRequest("describe streams", version -> describe)
                        .needs(new Right(DESCRIBE, GROUP, group), onTopic)
                        .roughly(),
                new GuardedRequest("streams heartbeat", version -> join(group, subjects.topic()))
                        .needs(new Right(READ, GROUP, group), onTopic)
                        .roughly(),
                new GuardedRequest("describe a topology", version -> update)
                        .needs(new Right(READ, GROUP, group))
                        .roughly());
    }

    /** A member joins, or joins again. */
    static StreamsGroupHeartbeatRequestData join(String group, String topic) {
        var subtopology = new StreamsGroupHeartbeatRequestData.Subtopology()
                .setSubtopologyId("0")
                .setSourceTopics(List.of(topic));
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("m")
                .setRebalanceTimeoutMs(600_000)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setTopology(new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of(subtopology)));
    }
}
