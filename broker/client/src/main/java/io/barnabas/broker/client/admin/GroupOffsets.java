package io.barnabas.broker.client.admin;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.CommittedPosition;
import io.barnabas.broker.client.OffsetAdmin;
import io.barnabas.broker.client.PartitionRequests;
import io.barnabas.broker.client.Topics;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import io.barnabas.protocol.message.OffsetFetchResponse;

/** The committed offsets of a group. */
public final class GroupOffsets {
    /** The member id of programs that are not members of the group. */
    private static final String NOBODY = "";

    private static final int NO_EPOCH = -1;

    private final Client client;
    private final Topics topics;
    private final String group;

    public GroupOffsets(Client client, Topics topics, String group) {
        this.client = client;
        this.topics = topics;
        this.group = group;
    }

    /** All offsets that the group has committed, of topics that exist. */
    public Map<TopicPartition, Long> committed() {
        return fetch(everything(), OffsetFetchResponse.OffsetFetchResponsePartitions::committedOffset);
    }

    /** The leader epochs that were committed with the offsets, for partitions that have one. */
    public Map<TopicPartition, Long> leaderEpochs() {
        return fetch(everything(), partition -> partition.committedLeaderEpoch());
    }

    private OffsetFetchRequest.OffsetFetchRequestGroup everything() {
        return new OffsetFetchRequest.OffsetFetchRequestGroup()
                .groupId(group)
                .memberEpoch(NO_EPOCH)
                .topics(null);
    }

    /** The committed offsets of some partitions, for a member; those without one are left out. */
    public Map<TopicPartition, Long> committed(String memberId, int epoch, Collection<TopicPartition> partitions) {
        var wanted = PartitionRequests.byTopic(
                partitions, TopicPartition::partition, (name, indexes) -> new OffsetFetchRequestTopics()
                        .name(name)
                        .topicId(topics.id(name))
                        .partitionIndexes(indexes));
        return fetch(
                new OffsetFetchRequest.OffsetFetchRequestGroup()
                        .groupId(group)
                        .memberId(memberId)
                        .memberEpoch(epoch)
                        .topics(wanted),
                OffsetFetchResponse.OffsetFetchResponsePartitions::committedOffset);
    }

    /** Returns one field of the response for each partition, unless it is negative. */
    private Map<TopicPartition, Long> fetch(
            OffsetFetchRequest.OffsetFetchRequestGroup request,
            ToLongFunction<OffsetFetchResponse.OffsetFetchResponsePartitions> number) {
        OffsetFetchResponse response = client.askCoordinator(group, new OffsetFetchRequest().groups(List.of(request)));
        var answer = response.groups().get(0);
        Client.check(answer.errorCode(), null);
        Map<TopicPartition, Long> committed = new TreeMap<>();
        for (var topic : answer.topics()) {
            String name = topic.name().isEmpty() ? topics.name(topic.topicId()) : topic.name();
            for (var partition : topic.partitions()) {
                Client.check(partition.errorCode(), null);
                if (number.applyAsLong(partition) >= 0 && name != null) {
                    committed.put(new TopicPartition(name, partition.partitionIndex()), number.applyAsLong(partition));
                }
            }
        }
        return committed;
    }

    /** Commits for a group that has no members. */
    public void commit(Map<TopicPartition, Long> offsets) {
        commit(NOBODY, NO_EPOCH, offsets, Map.of());
    }

    /** @param leaderEpochs the leader epochs of the last records that were read, where they are known */
    public void commit(
            String memberId, int epoch, Map<TopicPartition, Long> offsets, Map<TopicPartition, Integer> leaderEpochs) {
        Map<TopicPartition, CommittedPosition> commits = new LinkedHashMap<>();
        offsets.forEach((partition, offset) -> commits.put(
                partition, new CommittedPosition(offset, leaderEpochs.getOrDefault(partition, NO_EPOCH), "")));
        var request = OffsetAdmin.commitRequest(group, commits, topics::id)
                .generationIdOrMemberEpoch(epoch)
                .memberId(memberId);
        Client.check(OffsetAdmin.firstError(client.askCoordinator(group, request)), null);
    }
}
