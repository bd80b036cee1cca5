package io.barnabas.compat.differential;

import java.util.List;
import java.util.function.BiFunction;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.StateBatch;
import org.apache.kafka.common.protocol.ApiMessage;

import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;

/** The requests to the share coordinator about one share partition. */
record ShareStateRequests(String group, Uuid topicId, int partition) {
    /** Adds the requests for {@link GuardedRequests}. They name no group, so they change nothing if they are allowed. */
    static void guard(Uuid topicId, BiFunction<String, ApiMessage, GuardedRequest> add) {
        var nameless = new ShareStateRequests("", topicId, 0);
        var right = Right.onCluster(CLUSTER_ACTION);
        add.apply("find a share coordinator", find("malformed")).from(6).needs(right);
        add.apply("initialize share state", nameless.initialize(1, 0)).needs(right);
        add.apply("read share state", nameless.read(0)).needs(right);
        add.apply("write share state", nameless.write(1, 0, 0, -1)).needs(right);
        add.apply("summarize share state", nameless.summarize()).needs(right);
        add.apply("delete share state", nameless.delete()).needs(right);
    }

    String key() {
        return group + ":" + topicId + ":" + partition;
    }

    static FindCoordinatorRequestData find(String... keys) {
        return new FindCoordinatorRequestData().setKeyType((byte) 2).setCoordinatorKeys(List.of(keys));
    }

    InitializeShareGroupStateRequestData initialize(int stateEpoch, long startOffset) {
        var data = new InitializeShareGroupStateRequestData.PartitionData()
                .setPartition(partition)
                .setStateEpoch(stateEpoch)
                .setStartOffset(startOffset);
        return new InitializeShareGroupStateRequestData()
                .setGroupId(group)
                .setTopics(List.of(new InitializeShareGroupStateRequestData.InitializeStateData()
                        .setTopicId(topicId)
                        .setPartitions(List.of(data))));
    }

    ReadShareGroupStateRequestData read(int leaderEpoch) {
        var data = new ReadShareGroupStateRequestData.PartitionData()
                .setPartition(partition)
                .setLeaderEpoch(leaderEpoch);
        return new ReadShareGroupStateRequestData()
                .setGroupId(group)
                .setTopics(List.of(new ReadShareGroupStateRequestData.ReadStateData()
                        .setTopicId(topicId)
                        .setPartitions(List.of(data))));
    }

    WriteShareGroupStateRequestData write(
            int stateEpoch, int leaderEpoch, long startOffset, int completeCount, StateBatch... batches) {
        var data = new WriteShareGroupStateRequestData.PartitionData()
                .setPartition(partition)
                .setStateEpoch(stateEpoch)
                .setLeaderEpoch(leaderEpoch)
                .setStartOffset(startOffset)
                .setDeliveryCompleteCount(completeCount)
                .setStateBatches(List.of(batches));
        return new WriteShareGroupStateRequestData()
                .setGroupId(group)
                .setTopics(List.of(new WriteShareGroupStateRequestData.WriteStateData()
                        .setTopicId(topicId)
                        .setPartitions(List.of(data))));
    }

    static StateBatch batch(long first, long last, int state, int deliveryCount) {
        return new StateBatch()
                .setFirstOffset(first)
                .setLastOffset(last)
                .setDeliveryState((byte) state)
                .setDeliveryCount((short) deliveryCount);
    }

    ReadShareGroupStateSummaryRequestData summarize() {
        var data = new ReadShareGroupStateSummaryRequestData.PartitionData().setPartition(partition);
        return new ReadShareGroupStateSummaryRequestData()
                .setGroupId(group)
                .setTopics(List.of(new ReadShareGroupStateSummaryRequestData.ReadStateSummaryData()
                        .setTopicId(topicId)
                        .setPartitions(List.of(data))));
    }

    DeleteShareGroupStateRequestData delete() {
        var data = new DeleteShareGroupStateRequestData.PartitionData().setPartition(partition);
        return new DeleteShareGroupStateRequestData()
                .setGroupId(group)
                .setTopics(List.of(new DeleteShareGroupStateRequestData.DeleteStateData()
                        .setTopicId(topicId)
                        .setPartitions(List.of(data))));
    }
}
