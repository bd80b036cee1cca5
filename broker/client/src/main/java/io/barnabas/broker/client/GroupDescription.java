package io.barnabas.broker.client;

import java.util.List;

import io.barnabas.protocol.TopicPartition;

/**
 * A group of any kind.
 *
 * @param type as ListGroups names it: "classic", "consumer", {@link #SHARE} or {@link #STREAMS}
 * @param protocolType what its members speak, such as "consumer" or "connect"; empty if it has only committed offsets
 * @param state as Kafka names it, such as "Stable"; "Dead" if there is no such group
 * @param coordinator the id of the broker that coordinates it
 * @param assignor empty if there is none yet
 * @param epoch null for a group of the classic protocol
 * @param assignmentEpoch null for a group of the classic protocol
 */
public record GroupDescription(
        String id,
        String type,
        String protocolType,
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

    public boolean readsTopics() {
        return readsTopics(type, protocolType);
    }

    /** Whether the members of a group get partitions. Those of Kafka Connect and of Schema Registry do not. */
    public static boolean readsTopics(String type, String protocolType) {
        return type.equals(SHARE)
                || type.equals(STREAMS)
                || protocolType.equals(ConsumerProtocolCodec.TYPE)
                || protocolType.isEmpty();
    }

    /** What users see as the protocol: the type of a group that reads topics, and the protocol type of any other. */
    public String protocol() {
        return readsTopics() ? type : protocolType;
    }

    /** A sentence for each member whose partitions are not known. */
    public List<String> warnings() {
        return members.stream()
                .filter(Member::hasMalformedAssignment)
                .map(member -> "The leader of the group has given the member " + member.id()
                        + " a malformed assignment, so its partitions are not known.")
                .toList();
    }

    /**
     * One member.
     *
     * @param instanceId null unless it is a static member
     * @param epoch null in a group of the classic protocol
     * @param target the partitions that the member will have after the rebalance; empty in a group of the classic
     *     protocol
     * @param upgraded whether it uses the consumer protocol; null if the broker does not say
     * @param tasks null unless the group is a streams group; the assignment is then what the active tasks read
     * @param hasMalformedAssignment the coordinator of a classic group stores whatever bytes the leader sends. The
     *     assignment is then empty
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
            Tasks tasks,
            boolean hasMalformedAssignment) {}

    /** The tasks of a member of a streams group, named as Kafka Streams does: "0_2" is subtopology 0, partition 2. */
    public record Tasks(String processId, List<String> active, List<String> standby) {}
}
