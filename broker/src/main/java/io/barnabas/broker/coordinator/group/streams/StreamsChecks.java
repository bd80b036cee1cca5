package io.barnabas.broker.coordinator.group.streams;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.barnabas.broker.coordinator.group.state.Refusal;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest.Subtopology;

/** Checks a StreamsGroupHeartbeat as far as that is possible without the group's state. Stateless. */
public final class StreamsChecks {
    private static final int MAX_ID_LENGTH = 1_000;
    private static final int MAX_SUBTOPOLOGIES = 1_000;
    private static final int MAX_TOPICS = 10_000;

    private StreamsChecks() {}

    /** Null if nothing is wrong. */
    public static Refusal refusal(StreamsGroupHeartbeatRequest request) {
        var topology = request.topology();
        if (topology != null
                && topology.subtopologies().stream()
                        .anyMatch(one -> !one.sourceTopicRegex().isEmpty())) {
            return invalid("Streams groups cannot read topics by a pattern. Name them, or use group.protocol=classic.");
        }
        if (Stream.of(request.memberId(), request.groupId(), request.instanceId(), request.rackId())
                .anyMatch(id -> id != null && id.trim().isEmpty())) {
            return invalid("The ids of group, member, instance and rack must not be empty.");
        }
        if (Stream.of(request.memberId(), request.instanceId(), request.processId())
                .anyMatch(id -> id != null && id.length() > MAX_ID_LENGTH)) {
            return invalid("The ids of member, instance and process may have " + MAX_ID_LENGTH + " characters.");
        }
        if (request.memberEpoch() == 0) {
            return joinRefusal(request);
        } else if (request.memberEpoch() < StreamsMemberProgress.AWAY) {
            return invalid("Invalid member epoch " + request.memberEpoch() + ".");
        } else if (request.memberEpoch() == StreamsMemberProgress.AWAY && request.instanceId() == null) {
            return invalid("Only a member with an instance id can leave temporarily.");
        } else if (taskLists(request).map(Objects::isNull).distinct().count() > 1) {
            return invalid("A member must send its active, standby and warm-up tasks together.");
        }
        return topology == null ? null : invalid("Only a member that joins may send a topology.");
    }

    private static Stream<List<StreamsGroupHeartbeatRequest.TaskIds>> taskLists(StreamsGroupHeartbeatRequest request) {
        return Stream.of(request.activeTasks(), request.standbyTasks(), request.warmupTasks());
    }

    private static Refusal joinRefusal(StreamsGroupHeartbeatRequest request) {
        if (request.rebalanceTimeoutMs() == -1) {
            return invalid("A member that joins must send its rebalance timeout.");
        } else if (taskLists(request).anyMatch(tasks -> tasks == null || !tasks.isEmpty())) {
            return invalid("A member that joins must send empty lists of active, standby and warm-up tasks.");
        } else if (request.topology() == null) {
            return invalid("A member that joins must send its topology.");
        }
        String flaw = flaw(request.topology());
        return flaw == null ? null : new Refusal(ErrorCode.STREAMS_INVALID_TOPOLOGY, flaw);
    }

    private static String flaw(StreamsGroupHeartbeatRequest.Topology topology) {
        if (topology.epoch() < 0) {
            return "The topology epoch must not be negative.";
        }
        long topics = topicsOf(topology).count();
        for (var one : topology.subtopologies()) {
            topics += one.copartitionGroups().size();
        }
        if (topology.subtopologies().size() > MAX_SUBTOPOLOGIES || topics > MAX_TOPICS) {
            return "A topology may have " + MAX_SUBTOPOLOGIES + " subtopologies, and " + MAX_TOPICS
                    + " topics and joins in them.";
        }
        var ids = new HashSet<String>();
        for (var one : topology.subtopologies()) {
            String flaw = ids.add(one.subtopologyId()) ? flaw(one) : "exists twice";
            if (flaw != null) {
                return "Subtopology " + one.subtopologyId() + " " + flaw + ".";
            }
        }
        return null;
    }

    private static String flaw(Subtopology one) {
        if (one.stateChangelogTopics().stream().anyMatch(topic -> topic.partitions() != 0)) {
            return "sets the partition count of a changelog topic, which follows from its input topics";
        } else if (one.repartitionSourceTopics().stream().anyMatch(topic -> topic.partitions() < 0)) {
            return "has a repartition topic with a negative partition count";
        }
        boolean joinsItsOwn = one.copartitionGroups().stream()
                .allMatch(group -> arePositions(group.sourceTopics(), one.sourceTopics())
                        && arePositions(group.repartitionSourceTopics(), one.repartitionSourceTopics()));
        return joinsItsOwn ? null : "has a copartition group with a topic that it does not read";
    }

    private static boolean arePositions(List<Short> indexes, List<?> list) {
        return indexes.stream().allMatch(index -> index >= 0 && index < list.size());
    }

    /** The names of all topics in a topology; some may come twice. */
    public static Stream<String> topicsOf(StreamsGroupHeartbeatRequest.Topology topology) {
        return topology.subtopologies().stream()
                .flatMap(one -> Stream.concat(
                        Stream.concat(one.sourceTopics().stream(), one.repartitionSinkTopics().stream()),
                        Stream.concat(one.repartitionSourceTopics().stream(), one.stateChangelogTopics().stream())
                                .map(StreamsGroupHeartbeatRequest.TopicInfo::name)));
    }

    private static Refusal invalid(String message) {
        return new Refusal(ErrorCode.INVALID_REQUEST, message);
    }
}
