package io.barnabas.broker.client;

import java.util.List;

import io.barnabas.protocol.TopicPartition;

/**
 * A group that reads topics, whichever protocol it uses.
 *
 * @param type as ListGroups names it: "classic", "consumer", {@link #SHARE} or {@link #STREAMS}
 * @param state as Kafka names it, such as "Stable"; "Dead" if there is no such group
 * @param coordinator the id of the broker that coordinates it
 * @param assignor empty if there is none yet
 * @param epoch null for a group of the classic protocol
 * @param assignmentEpoch null for a group of the classic protocol
 */
public record GroupDescription(
        String id,
        String type,
        String state,
        int coordinator,
        String assignor,
        Integer epoch,
        Integer assignmentEpoch,
        List<Member> members) {
    public static final String SHARE = "share";
    public static final String STREAMS = "streams";

    public boolean isShareGroup() {
        return type.equals(SHARE);
    }

    /**
     * One consumer.
     *
     * @param instanceId null unless it is a static member
     * @param epoch null in a group of the classic protocol
     * @param target the partitions that the member will have after the rebalance; empty in a group of the classic
     *     protocol
     * @param upgraded whether it uses the consumer protocol; null if the broker does not say
     * @param tasks null unless the group is a streams group; the assignment is then what the active tasks read
     */
    public record Member(
            String id,
            String instanceId,
            String clientId,
            String host,
            Integer epoch,
            List<TopicPartition> assignment,
            List<TopicPartition> target,
            Boolean upgraded,
            Tasks tasks) {}

    /** The tasks of a member of a streams group, named as Kafka Streams does: "0_2" is subtopology 0, partition 2. */
    public record Tasks(String processId, List<String> active, List<String> standby) {}
}
