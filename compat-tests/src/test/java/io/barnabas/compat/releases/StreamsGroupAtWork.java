package io.barnabas.compat.releases;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToIntFunction;

import io.barnabas.compat.differential.Connection;
import io.barnabas.compat.mirror.Side;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * A streams group whose member keeps its tasks and commits offsets. The test sends the member's requests itself, because
 * Kafka Streams would join again if the group were lost, and so hide the loss.
 */
final class StreamsGroupAtWork implements ReleasedState {
    static final String GROUP = "counter";

    private static final String MEMBER = "only-member";
    private static final TopicPartition INPUT = new TopicPartition("clicks", 0);
    private static final List<TaskIds> TASKS =
            List.of(new TaskIds().setSubtopologyId("0").setPartitions(List.of(0, 1)));
    private static final Set<Errors> ELSEWHERE =
            Set.of(Errors.NOT_COORDINATOR, Errors.COORDINATOR_NOT_AVAILABLE, Errors.COORDINATOR_LOAD_IN_PROGRESS);

    private final Side cluster;
    private int epoch;
    private long committed;
    private StreamsGroupDescription created;

    StreamsGroupAtWork(Side cluster) {
        this.cluster = cluster;
    }

    @Override
    public void create(BuildCommands release) throws Exception {
        cluster.createTopic(INPUT.topic(), 2, Map.of());
        var counting = new Subtopology()
                .setSubtopologyId("0")
                .setSourceTopics(List.of(INPUT.topic()))
                .setStateChangelogTopics(List.of(new TopicInfo().setName(GROUP + "-changelog")));
        var join = heartbeat(List.of())
                .setRebalanceTimeoutMs(600_000)
                .setProcessId("process")
                .setTopology(new Topology().setSubtopologies(List.of(counting)));
        if (!getsTasks(join)) {
            Side.await("the member gets its tasks", () -> getsTasks(heartbeat(List.of())));
        }
        send(heartbeat(TASKS));
        created = describe();
        assertEquals(GroupState.STABLE, created.groupState());
        commit();
    }

    private boolean getsTasks(StreamsGroupHeartbeatRequestData request) {
        var tasks = send(request).activeTasks();
        return tasks != null && !tasks.isEmpty();
    }

    @Override
    public void assertIntact(BuildCommands commands) throws Exception {
        send(heartbeat(TASKS));
        var now = describe();
        assertEquals(List.copyOf(created.subtopologies()), List.copyOf(now.subtopologies()));
        assertEquals(members(created), members(now));
        assertEquals(committed, cluster.committed(GROUP).get(INPUT).offset());
        commit();
    }

    @Override
    public void finish(BuildCommands today) throws Exception {
        send(heartbeat(List.of()).setMemberEpoch(-1));
        assertEquals(GroupState.EMPTY, describe().groupState());
        assertEquals(committed, cluster.committed(GROUP).get(INPUT).offset());
    }

    private static List<String> members(StreamsGroupDescription group) {
        return group.members().stream()
                .map(member -> member.memberId() + " " + member.processId() + " " + member.assignment())
                .toList();
    }

    private StreamsGroupDescription describe() throws Exception {
        return cluster.admin().describeStreamsGroups(List.of(GROUP)).all().get().get(GROUP);
    }

    private StreamsGroupHeartbeatRequestData heartbeat(List<TaskIds> owned) {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(MEMBER)
                .setMemberEpoch(epoch)
                .setActiveTasks(owned)
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of());
    }

    private StreamsGroupHeartbeatResponseData send(StreamsGroupHeartbeatRequestData request) {
        var response = askCoordinator(request, 0, StreamsGroupHeartbeatResponseData.class, any -> any.errorCode());
        epoch = response.memberEpoch();
        return response;
    }

    private void commit() {
        var partition = new OffsetCommitRequestPartition()
                .setPartitionIndex(INPUT.partition())
                .setCommittedOffset(++committed);
        var request = new OffsetCommitRequestData()
                .setGroupId(GROUP)
                .setMemberId(MEMBER)
                .setGenerationIdOrMemberEpoch(epoch)
                .setTopics(List.of(
                        new OffsetCommitRequestTopic().setName(INPUT.topic()).setPartitions(List.of(partition))));
        askCoordinator(
                request,
                9,
                OffsetCommitResponseData.class,
                response -> response.topics().get(0).partitions().get(0).errorCode());
    }

    /** Asks the brokers in turn, and fails if the coordinator answers with an error. */
    private <T> T askCoordinator(ApiMessage request, int version, Class<T> type, ToIntFunction<T> errorCode) {
        var answer = new AtomicReference<T>();
        Side.await("the coordinator of " + GROUP + " answers", () -> cluster.nodes().stream()
                .anyMatch(broker -> {
                    try (var connection = new Connection(broker.port())) {
                        answer.set(type.cast(connection.exchange(request, (short) version)));
                    }
                    return !ELSEWHERE.contains(Errors.forCode((short) errorCode.applyAsInt(answer.get())));
                }));
        assertEquals(0, errorCode.applyAsInt(answer.get()), () -> answer.get().toString());
        return answer.get();
    }
}
