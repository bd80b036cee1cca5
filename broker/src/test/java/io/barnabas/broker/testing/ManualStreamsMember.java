package io.barnabas.broker.testing;

import java.time.Duration;
import java.util.List;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.protocol.message.OffsetCommitRequest;
import io.barnabas.protocol.message.OffsetCommitResponse;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest;
import io.barnabas.protocol.message.StreamsGroupHeartbeatResponse;
import io.barnabas.storage.testing.Wait;

/**
 * The only member of a streams group, which sends only the requests that a test asks for. Its one subtopology reads a
 * topic and has the changelog GROUP-store-changelog.
 */
public final class ManualStreamsMember implements AutoCloseable {
    private final Client client;
    private final String group;
    private final String id;
    private final String topic;
    private int epoch;

    /** Joins and waits for its tasks. The client id and process id are the member id with "-client" and "-process". */
    public ManualStreamsMember(String server, String group, String id, String topic) {
        client = new Client(List.of(HostPort.parse(server)), id + "-client", 60_000, 60_000);
        this.group = group;
        this.id = id;
        this.topic = topic;
        var subtopology = new StreamsGroupHeartbeatRequest.Subtopology()
                .subtopologyId("0")
                .sourceTopics(List.of(topic))
                .stateChangelogTopics(
                        List.of(new StreamsGroupHeartbeatRequest.TopicInfo().name(group + "-store-changelog")));
        var join = new StreamsGroupHeartbeatRequest()
                .rebalanceTimeoutMs(60_000)
                .processId(id + "-process")
                .topology(new StreamsGroupHeartbeatRequest.Topology().subtopologies(List.of(subtopology)))
                .activeTasks(List.of())
                .standbyTasks(List.of())
                .warmupTasks(List.of());
        Wait.until("tasks for " + id, Duration.ofSeconds(90), () -> {
            var tasks = heartbeat(epoch == 0 ? join : new StreamsGroupHeartbeatRequest().memberEpoch(epoch))
                    .activeTasks();
            return tasks != null && !tasks.isEmpty();
        });
    }

    private StreamsGroupHeartbeatResponse heartbeat(StreamsGroupHeartbeatRequest request) {
        StreamsGroupHeartbeatResponse response =
                client.askCoordinator(group, request.groupId(group).memberId(id));
        Client.check(response.errorCode(), response.errorMessage());
        epoch = response.memberEpoch();
        return response;
    }

    public void commit(int partition, long offset) {
        var committed = new OffsetCommitRequest.OffsetCommitRequestTopic()
                .name(topic)
                .topicId(client.metadata(List.of(topic), false).topics().get(0).topicId())
                .partitions(List.of(new OffsetCommitRequest.OffsetCommitRequestPartition()
                        .partitionIndex(partition)
                        .committedOffset(offset)
                        .committedMetadata("")));
        OffsetCommitResponse response = client.askCoordinator(
                group,
                new OffsetCommitRequest()
                        .groupId(group)
                        .memberId(id)
                        .generationIdOrMemberEpoch(epoch)
                        .topics(List.of(committed)));
        Client.check(response.topics().get(0).partitions().get(0).errorCode(), null);
    }

    /** Leaves the group. */
    @Override
    public void close() {
        try (client) {
            heartbeat(new StreamsGroupHeartbeatRequest().memberEpoch(-1));
        }
    }
}
