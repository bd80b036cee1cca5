package io.barnabas.broker.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatRequest;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatResponse;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatResponse.TopicPartitions;

/**
 * A member of a consumer group (KIP-848). It reads the partitions that the group's coordinator assigns to it. It
 * commits its offsets every few seconds and when it leaves.
 *
 * <p>Heartbeats are sent between polls. A program that does not poll for longer than the group's session timeout loses
 * its partitions, and joins the group again at the next poll.
 */
public final class GroupMember implements AutoCloseable {
    private static final int LEAVE = -1;
    private static final long COMMIT_INTERVAL_NS = 5_000_000_000L;
    private static final int REBALANCE_TIMEOUT_MS = 60_000;

    private final Client client;
    private final Topics topics;
    private final GroupOffsets offsets;
    private final PartitionReader reader;
    private final String group;
    private final List<String> subscription;
    private final String pattern;
    private final long reset;
    private final boolean commits;
    private final Map<TopicPartition, Long> committed = new HashMap<>();

    private String memberId = UUID.randomUUID().toString();
    private int epoch;
    private boolean joined;
    private long nextHeartbeat = System.nanoTime();
    private long nextCommit = nextHeartbeat + COMMIT_INTERVAL_NS;

    /**
     * Joins at the first poll.
     *
     * @param subscription names of topics; empty if there is a pattern
     * @param pattern regular expression for the names of topics, in the syntax of RE2; null for none
     * @param reset where to begin if the group has no offset: {@link Topics#EARLIEST} or {@link Topics#LATEST}
     * @param commits whether to commit offsets
     */
    public GroupMember(
            Client client,
            Topics topics,
            PartitionReader reader,
            String group,
            List<String> subscription,
            String pattern,
            long reset,
            boolean commits) {
        this.client = client;
        this.topics = topics;
        this.reader = reader;
        this.group = group;
        this.subscription = subscription;
        this.pattern = pattern;
        this.reset = reset;
        this.commits = commits;
        offsets = new GroupOffsets(client, topics, group);
    }

    /** Whether the coordinator has sent an assignment, which may be empty. */
    public boolean joined() {
        return joined;
    }

    /** Passes new records to the sink. Also sends heartbeats and commits offsets when they are due. */
    public void poll(int maxWaitMs, PartitionReader.Sink sink) {
        if (System.nanoTime() - nextHeartbeat >= 0) {
            heartbeat();
        }
        reader.poll(maxWaitMs, sink);
        if (System.nanoTime() - nextCommit >= 0) {
            commit(reader.positions());
        }
    }

    private void heartbeat() {
        ConsumerGroupHeartbeatResponse response = client.askCoordinator(group, request(epoch));
        var error = ErrorCode.of(response.errorCode());
        if (error == ErrorCode.FENCED_MEMBER_EPOCH || error == ErrorCode.UNKNOWN_MEMBER_ID) {
            List.copyOf(reader.positions().keySet()).forEach(reader::drop);
            epoch = 0;
            return;
        }
        Client.check(response.errorCode(), response.errorMessage());
        memberId = response.memberId() == null ? memberId : response.memberId();
        epoch = response.memberEpoch();
        nextHeartbeat = System.nanoTime() + response.heartbeatIntervalMs() * 1_000_000L;
        if (response.assignment() != null) {
            joined = true;
            assign(response.assignment().topicPartitions());
        }
    }

    private ConsumerGroupHeartbeatRequest request(int memberEpoch) {
        return new ConsumerGroupHeartbeatRequest()
                .groupId(group)
                .memberId(memberId)
                .memberEpoch(memberEpoch)
                .rebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                .subscribedTopicNames(subscription)
                .subscribedTopicRegex(pattern)
                .topicPartitions(memberEpoch == 0 ? List.of() : owned());
    }

    private List<ConsumerGroupHeartbeatRequest.TopicPartitions> owned() {
        Map<Uuid, ConsumerGroupHeartbeatRequest.TopicPartitions> owned = new LinkedHashMap<>();
        for (var partition : reader.positions().keySet()) {
            owned.computeIfAbsent(
                            topics.id(partition.topic()),
                            id -> new ConsumerGroupHeartbeatRequest.TopicPartitions().topicId(id))
                    .partitions()
                    .add(partition.partition());
        }
        return new ArrayList<>(owned.values());
    }

    private void assign(Collection<TopicPartitions> assignment) {
        Set<TopicPartition> target = new HashSet<>();
        for (var topic : assignment) {
            String name = topics.name(topic.topicId());
            if (name != null) {
                topic.partitions().forEach(partition -> target.add(new TopicPartition(name, partition)));
            }
        }
        Map<TopicPartition, Long> revoked = new TreeMap<>(reader.positions());
        revoked.keySet().removeAll(target);
        commit(revoked);
        revoked.keySet().forEach(reader::drop);
        target.removeAll(reader.positions().keySet());
        begin(target);
        if (!target.isEmpty() || !revoked.isEmpty()) {
            // Send a heartbeat now, so that the coordinator learns at once which partitions this member has.
            nextHeartbeat = System.nanoTime();
        }
    }

    private void begin(Set<TopicPartition> partitions) {
        if (partitions.isEmpty()) {
            return;
        }
        Map<TopicPartition, Long> begin = offsets.committed(memberId, epoch, partitions);
        Set<TopicPartition> unknown = new HashSet<>(partitions);
        unknown.removeAll(begin.keySet());
        committed.putAll(begin);
        begin.putAll(topics.offsets(unknown, reset));
        begin.forEach(reader::seek);
    }

    private void commit(Map<TopicPartition, Long> positions) {
        nextCommit = System.nanoTime() + COMMIT_INTERVAL_NS;
        Map<TopicPartition, Long> changed = new TreeMap<>(positions);
        changed.entrySet().removeIf(entry -> entry.getValue().equals(committed.get(entry.getKey())));
        if (!commits || changed.isEmpty()) {
            return;
        }
        try {
            offsets.commit(memberId, epoch, changed, reader.leaderEpochs());
            committed.putAll(changed);
        } catch (ApiException e) {
            boolean gone = e.error() == ErrorCode.STALE_MEMBER_EPOCH
                    || e.error() == ErrorCode.UNKNOWN_MEMBER_ID
                    || e.error() == ErrorCode.FENCED_MEMBER_EPOCH;
            if (!gone) {
                throw e;
            }
            // The group has changed. Send a heartbeat to get the new epoch, and commit the offsets after it.
            nextHeartbeat = System.nanoTime();
        }
    }

    /** Commits, and leaves the group, so that others get the partitions at once. */
    @Override
    public void close() {
        if (epoch > 0) {
            heartbeat();
            commit(reader.positions());
            client.askCoordinator(group, request(LEAVE).topicPartitions(null));
        }
    }
}
