package io.barnabas.broker.client.consumer;

import java.util.List;

import io.barnabas.broker.client.ClassicAssignor;

/**
 * The settings of a {@link GroupMember}.
 *
 * @param instanceId makes the member static; null for none
 * @param commitIntervalMs how often offsets are committed, or {@link #NO_COMMITS}
 * @param rebalanceMs how long the group waits for this member in a rebalance
 * @param remoteAssignor the coordinator's assignor in the consumer protocol; null for its default
 */
public record GroupMemberSettings(
        String group,
        Protocol protocol,
        String instanceId,
        int commitIntervalMs,
        int rebalanceMs,
        String remoteAssignor,
        Classic classic) {

    public static final int NO_COMMITS = -1;

    /** How the members of a group get their partitions. */
    public enum Protocol {
        /** JoinGroup and SyncGroup: one of the members assigns the partitions. */
        CLASSIC,
        /** KIP-848: the coordinator assigns the partitions. */
        CONSUMER,
        /** The consumer protocol if the cluster and the group allow it, otherwise the classic one. */
        EITHER
    }

    /**
     * The settings that only the classic protocol has.
     *
     * @param assignors the preferred one first
     */
    public record Classic(int sessionMs, int heartbeatMs, List<ClassicAssignor> assignors) {}

    /** Settings with which a member can join any group of consumers. The times are Kafka's defaults. */
    public static GroupMemberSettings of(String group) {
        var classic = new Classic(45_000, 3_000, List.of(ClassicAssignor.values()));
        return new GroupMemberSettings(group, Protocol.EITHER, null, 5_000, 300_000, null, classic);
    }
}
