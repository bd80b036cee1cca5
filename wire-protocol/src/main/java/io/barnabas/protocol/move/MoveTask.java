package io.barnabas.protocol.move;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import io.barnabas.protocol.metadata.MoveTaskRecord;

/**
 * What a job that moves replicas should reach.
 *
 * @param brokerId the broker to remove, or -1
 * @param topics those whose replication factor changes; empty for all
 */
public record MoveTask(Kind kind, int brokerId, Set<String> topics, int replicationFactor) {
    public static final MoveTask BALANCE = new MoveTask(Kind.BALANCE, -1, Set.of(), 0);
    public static final long DEFAULT_RATE = 50L << 20;
    public static final long LOWEST_RATE = 1 << 10;
    public static final long HIGHEST_RATE = 1L << 40;

    /** Brokers create these with a min.insync.replicas of their own, which suits their replicas at that time. */
    public static final List<String> TOPICS_WITH_OWN_MINIMUM = List.of("__share_group_state", "__transaction_state");

    /** The ordinals are sent and stored. */
    public enum Kind {
        BALANCE,
        REMOVE,
        REPLICATE
    }

    public MoveTask {
        topics = Collections.unmodifiableSet(new TreeSet<>(topics));
    }

    public static MoveTask remove(int brokerId) {
        return new MoveTask(Kind.REMOVE, brokerId, Set.of(), 0);
    }

    public static MoveTask replicate(Collection<String> topics, int replicationFactor) {
        return new MoveTask(Kind.REPLICATE, -1, new TreeSet<>(topics), replicationFactor);
    }

    public static MoveTask of(MoveTaskRecord record) {
        return switch (EnumCodes.decode(Kind.values(), record.kind())) {
            case BALANCE -> BALANCE;
            case REMOVE -> remove(record.brokerId());
            case REPLICATE -> replicate(record.topics(), record.replicationFactor());
        };
    }

    public MoveTaskRecord toRecord() {
        return new MoveTaskRecord()
                .kind(EnumCodes.encode(kind))
                .brokerId(brokerId)
                .topics(List.copyOf(topics))
                .replicationFactor(replicationFactor);
    }

    /** The words after {@code barnabas}, for messages. */
    public String command() {
        return switch (kind) {
            case BALANCE -> "cluster balance";
            case REMOVE -> "cluster remove " + brokerId;
            case REPLICATE -> "topic replicate";
        };
    }

    public boolean includes(String topic) {
        return topics.isEmpty() || topics.contains(topic);
    }

    /** The topics that get {@link #minInsyncReplicas} at the end, if they exist. */
    public List<String> topicsToConfigure() {
        return TOPICS_WITH_OWN_MINIMUM.stream()
                .filter(topic -> kind == Kind.REPLICATE && includes(topic))
                .toList();
    }

    /** The coordinators' topics must bear the loss of one replica, and from three on, write to two. */
    public int minInsyncReplicas(int current) {
        return Math.max(1, Math.min(replicationFactor - 1, Math.max(2, current)));
    }
}
