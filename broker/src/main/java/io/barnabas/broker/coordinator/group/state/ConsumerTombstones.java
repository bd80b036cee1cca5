package io.barnabas.broker.coordinator.group.state;

import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.protocol.coordinator.ConsumerGroupCurrentMemberAssignmentKey;
import io.barnabas.protocol.coordinator.ConsumerGroupMemberMetadataKey;
import io.barnabas.protocol.coordinator.ConsumerGroupMetadataKey;
import io.barnabas.protocol.coordinator.ConsumerGroupPartitionMetadataKey;
import io.barnabas.protocol.coordinator.ConsumerGroupRegularExpressionKey;
import io.barnabas.protocol.coordinator.ConsumerGroupTargetAssignmentMemberKey;
import io.barnabas.protocol.coordinator.ConsumerGroupTargetAssignmentMetadataKey;
import io.barnabas.protocol.wire.ApiMessage;

/** The records that delete a consumer group, in the order in which Kafka can replay them. */
public final class ConsumerTombstones {
    private ConsumerTombstones() {}

    public static List<CoordinatorRecord> of(ConsumerGroup group, Iterable<String> memberIds) {
        String id = group.id();
        var keys = new ArrayList<ApiMessage>();
        for (String member : memberIds) {
            keys.add(new ConsumerGroupCurrentMemberAssignmentKey().groupId(id).memberId(member));
        }
        for (String member : memberIds) {
            keys.add(new ConsumerGroupTargetAssignmentMemberKey().groupId(id).memberId(member));
        }
        keys.add(new ConsumerGroupTargetAssignmentMetadataKey().groupId(id));
        for (String member : memberIds) {
            keys.add(new ConsumerGroupMemberMetadataKey().groupId(id).memberId(member));
        }
        for (String regex : group.subscribedTopics().resolved().keySet()) {
            keys.add(new ConsumerGroupRegularExpressionKey().groupId(id).regularExpression(regex));
        }
        keys.add(new ConsumerGroupPartitionMetadataKey().groupId(id));
        keys.add(new ConsumerGroupMetadataKey().groupId(id));
        return keys.stream().map(CoordinatorRecord::tombstone).toList();
    }
}
