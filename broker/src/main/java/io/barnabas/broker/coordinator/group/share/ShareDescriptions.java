package io.barnabas.broker.coordinator.group.share;

import java.util.ArrayList;

import io.barnabas.broker.coordinator.group.state.Group;
import io.barnabas.broker.coordinator.group.state.Refusal;
import io.barnabas.broker.coordinator.group.topics.Topics;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ShareGroupDescribeResponse;
import io.barnabas.protocol.message.ShareGroupDescribeResponse.DescribedGroup;

/** Describes share groups (ShareGroupDescribe, API 77). */
final class ShareDescriptions {
    private ShareDescriptions() {}

    /** Says that an id has no share group. {@code found} is the group that has the id, or null. */
    static Refusal notFound(String id, Group found) {
        return new Refusal(
                ErrorCode.GROUP_ID_NOT_FOUND,
                "Group " + id + (found == null ? " not found." : " is not a share group."));
    }

    static DescribedGroup describe(String id, Group found, Topics topics) {
        var described = new DescribedGroup().groupId(id);
        if (!(found instanceof ShareGroup group)) {
            var refusal = notFound(id, found);
            return described.errorCode(refusal.error().code()).errorMessage(refusal.message());
        }
        group.members().forEach(member -> described.members().add(describe(member, topics)));
        return described
                .groupState(group.stateText())
                .groupEpoch(group.generation())
                .assignmentEpoch(group.targetEpoch())
                .assignorName(ShareAssignor.NAME);
    }

    private static ShareGroupDescribeResponse.Member describe(ShareMember member, Topics topics) {
        var assignment = new ShareGroupDescribeResponse.Assignment();
        member.assigned().forEach((id, partitions) -> {
            var topic = topics.byId(id);
            if (topic != null) {
                assignment
                        .topicPartitions()
                        .add(new ShareGroupDescribeResponse.TopicPartitions()
                                .topicId(id)
                                .topicName(topic.name())
                                .partitions(new ArrayList<>(partitions)));
            }
        });
        var profile = member.profile();
        return new ShareGroupDescribeResponse.Member()
                .memberId(member.id())
                .memberEpoch(member.epoch())
                .rackId(profile.rackId())
                .clientId(profile.clientId())
                .clientHost(profile.clientHost())
                .subscribedTopicNames(new ArrayList<>(profile.topics()))
                .assignment(assignment);
    }
}
