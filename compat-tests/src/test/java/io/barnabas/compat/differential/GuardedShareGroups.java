package io.barnabas.compat.differential;

import java.util.List;

import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;

/** The part of {@link GuardedRequests} about the members and the offsets of share groups. */
final class GuardedShareGroups {
    /** Follows the name of a group to name a share group with a member. */
    static final String OF_SHARES = ".shares";

    private GuardedShareGroups() {}

    static ShareGroupHeartbeatRequestData join(String group, String topic) {
        return new ShareGroupHeartbeatRequestData()
                .setGroupId(group + OF_SHARES)
                .setMemberId("m")
                .setSubscribedTopicNames(List.of(topic));
    }

    static List<GuardedRequest> about(String group, String topic) {
        String busy = group + OF_SHARES;
        String idle = group + ".idle";
        var sees = new Right(DESCRIBE, TOPIC, topic);
        var reads = new Right(READ, TOPIC, topic);
        var describe =
                new ShareGroupDescribeRequestData().setGroupIds(List.of(busy)).setIncludeAuthorizedOperations(true);
        var alter = new AlterShareGroupOffsetsRequestData().setGroupId(idle);
        alter.topics()
                .add(new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic()
                        .setTopicName(topic)
                        .setPartitions(List.of(
                                new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition())));
        var delete = new DeleteShareGroupOffsetsRequestData()
                .setGroupId(idle)
                .setTopics(List.of(new DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic()
                        .setTopicName(topic)));
        var describes = new Right(DESCRIBE, GROUP, busy);
        return List.of(
                request("share heartbeat", join(group, topic), new Right(READ, GROUP, busy), sees),
                request("describe a share group", describe, describes, sees),
                request("share offsets", ShareMemberSteps.offsetsOf(busy, topic, 0), describes, sees),
                request("all share offsets", ShareMemberSteps.offsetsOf(busy, null), describes, sees),
                request("alter share offsets", alter, new Right(READ, GROUP, idle), reads),
                request("delete share offsets", delete, new Right(DELETE, GROUP, idle), reads));
    }

    private static GuardedRequest request(String name, ApiMessage message, Right... rights) {
        return new GuardedRequest(name, version -> message).needs(rights).roughly();
    }
}
