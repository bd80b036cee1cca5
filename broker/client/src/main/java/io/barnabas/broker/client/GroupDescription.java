package io.barnabas.broker.client;

import java.util.List;

import io.barnabas.protocol.TopicPartition;

/**
 * A consumer group, whichever protocol it uses.
 *
 * @param state as Kafka names it, such as "Stable"; "Dead" if there is no such group
 * @param coordinator the id of the broker that coordinates it
 * @param assignor empty if there is none yet
 * @param epoch null for a group of the classic protocol
 * @param assignmentEpoch null for a group of the classic protocol
 */
public record GroupDescription(
        String id,
        String state,
        int coordinator,
        String assignor,
        Integer epoch,
        Integer assignmentEpoch,
        List<Member> members) {

    /**
     * One consumer.
     *
     * @param instanceId null unless it is a static member
     * @param epoch null in a group of the classic protocol
     * @param target the partitions that the member will have after the rebalance; empty in a group of the classic
     *     protocol
     * @param upgraded whether it uses the consumer protocol; null if the broker does not say
     */
    public record Member(
            String id,
            String instanceId,
            String clientId,
            String host,
            Integer epoch,
            List<TopicPartition> assignment,
            List<TopicPartition> target,
            Boolean upgraded) {}
}
