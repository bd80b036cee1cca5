package io.barnabas.broker.testing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ShareAcknowledgeRequest;
import io.barnabas.protocol.message.ShareAcknowledgeResponse;
import io.barnabas.protocol.message.ShareFetchRequest;
import io.barnabas.protocol.message.ShareFetchResponse;
import io.barnabas.protocol.message.ShareGroupHeartbeatRequest;
import io.barnabas.protocol.message.ShareGroupHeartbeatResponse;
import io.barnabas.storage.testing.Wait;

/** A member of a share group that reads partition 0 of one topic, and sends only the requests that a test asks for. */
public final class ManualShareMember implements AutoCloseable {
    public static final byte ACCEPT = 1;
    public static final byte RELEASE = 2;

    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final byte RECORD_LIMIT = 1;

    private final Client client;
    private final String group;
    private final String id;
    private final Uuid topicId;
    private final int leader;
    private int memberEpoch;
    private int sessionEpoch;

    /** Joins and waits for an assignment. The client id is the member id with "-client" after it. */
    public ManualShareMember(String server, String group, String id, String topic) {
        client = new Client(List.of(HostPort.parse(server)), id + "-client", 60_000, 60_000);
        this.group = group;
        this.id = id;
        var described = client.metadata(List.of(topic), false).topics().get(0);
        topicId = described.topicId();
        leader = described.partitions().get(0).leaderId();
        Wait.until("an assignment for " + id, PATIENCE, () -> {
            var assignment = heartbeat(memberEpoch, List.of(topic)).assignment();
            return assignment != null && !assignment.topicPartitions().isEmpty();
        });
    }

    private ShareGroupHeartbeatResponse heartbeat(int epoch, List<String> topics) {
        ShareGroupHeartbeatResponse response = client.askCoordinator(
                group,
                new ShareGroupHeartbeatRequest()
                        .groupId(group)
                        .memberId(id)
                        .memberEpoch(epoch)
                        .subscribedTopicNames(topics));
        Client.check(response.errorCode(), response.errorMessage());
        memberEpoch = response.memberEpoch();
        return response;
    }

    /** Waits for records and locks at most this many. Returns "OFFSET#DELIVERY_COUNT" for each. */
    public List<String> acquire(int records) {
        var acquired = new ArrayList<String>();
        var topic = new ShareFetchRequest.FetchTopic()
                .topicId(topicId)
                .partitions(List.of(new ShareFetchRequest.FetchPartition()));
        Wait.until("records for " + id, PATIENCE, () -> {
            ShareFetchResponse response = client.ask(
                    leader,
                    new ShareFetchRequest()
                            .groupId(group)
                            .memberId(id)
                            .shareSessionEpoch(sessionEpoch++)
                            .maxWaitMs(500)
                            .minBytes(1)
                            .maxBytes(1 << 20)
                            .maxRecords(records)
                            .batchSize(records)
                            .shareAcquireMode(RECORD_LIMIT)
                            .topics(List.of(topic)));
            Client.check(response.errorCode(), response.errorMessage());
            response.responses().stream()
                    .flatMap(answer -> answer.partitions().stream())
                    .flatMap(partition -> partition.acquiredRecords().stream())
                    .forEach(range -> {
                        for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                            acquired.add(offset + "#" + range.deliveryCount());
                        }
                    });
            return !acquired.isEmpty();
        });
        return acquired;
    }

    public void acknowledge(long first, long last, byte type) {
        var batch = new ShareAcknowledgeRequest.AcknowledgementBatch()
                .firstOffset(first)
                .lastOffset(last)
                .acknowledgeTypes(List.of(type));
        var topic = new ShareAcknowledgeRequest.AcknowledgeTopic()
                .topicId(topicId)
                .partitions(List.of(
                        new ShareAcknowledgeRequest.AcknowledgePartition().acknowledgementBatches(List.of(batch))));
        ShareAcknowledgeResponse response = client.ask(
                leader,
                new ShareAcknowledgeRequest()
                        .groupId(group)
                        .memberId(id)
                        .shareSessionEpoch(sessionEpoch++)
                        .topics(List.of(topic)));
        Client.check(response.errorCode(), response.errorMessage());
        var partition = response.responses().get(0).partitions().get(0);
        Client.check(partition.errorCode(), partition.errorMessage());
    }

    /** Leaves the group. The broker releases the member's records when it sees the connection close. */
    @Override
    public void close() {
        try (client) {
            heartbeat(-1, null);
        }
    }
}
