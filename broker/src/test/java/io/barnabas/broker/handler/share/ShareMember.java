package io.barnabas.broker.handler.share;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

import io.barnabas.broker.testing.RawClient;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ShareAcknowledgeRequest;
import io.barnabas.protocol.message.ShareAcknowledgeResponse;
import io.barnabas.protocol.message.ShareFetchRequest;
import io.barnabas.protocol.message.ShareFetchResponse;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A member of a share group that reads partition 0 of one topic with single requests. */
final class ShareMember implements AutoCloseable {
    /** Longer than any test: a fetch with this wait ends only because it is woken. */
    static final int FOR_EVER_MS = 3_600_000;

    private final RawClient client;
    private final String group;
    private final String id;
    private final Uuid topicId;
    private int epoch;
    private int correlationId = 1_000_000;

    ShareMember(int port, String group, String id, Uuid topicId) throws IOException {
        this.client = new RawClient(port);
        this.group = group;
        this.id = id;
        this.topicId = topicId;
    }

    /** The next request of the session. */
    ShareFetchRequest request(int maxRecords, int maxWaitMs) {
        var topic = new ShareFetchRequest.FetchTopic().topicId(topicId);
        topic.partitions().add(new ShareFetchRequest.FetchPartition());
        var request = new ShareFetchRequest()
                .groupId(group)
                .memberId(id)
                .shareSessionEpoch(epoch++)
                .maxWaitMs(maxWaitMs)
                .minBytes(1)
                .maxBytes(1 << 24)
                .maxRecords(maxRecords)
                .batchSize(maxRecords);
        request.topics().add(topic);
        return request;
    }

    static ShareFetchRequest acknowledging(ShareFetchRequest request, long first, long last, byte type) {
        request.topics()
                .get(0)
                .partitions()
                .get(0)
                .acknowledgementBatches()
                .add(new ShareFetchRequest.AcknowledgementBatch()
                        .firstOffset(first)
                        .lastOffset(last)
                        .acknowledgeTypes(List.of(type)));
        return request;
    }

    void send(ShareFetchRequest request) throws IOException {
        client.sendFrame(RawClient.frame(request, 2, ++correlationId, id));
    }

    ShareFetchResponse receive() throws IOException {
        return client.receive(ApiKey.SHARE_FETCH, 2, correlationId, ShareFetchResponse.class);
    }

    ShareFetchResponse call(ShareFetchRequest request) throws IOException {
        send(request);
        return receive();
    }

    /** Waits for records. */
    String fetch(int maxRecords) throws IOException {
        return acquired(call(request(maxRecords, FOR_EVER_MS)));
    }

    /** Takes what is there. */
    String poll() throws IOException {
        return acquired(call(request(500, 0)));
    }

    /** The acquired ranges of a response without errors, such as {@code 0-9x1 10-19x2}. */
    static String acquired(ShareFetchResponse response) {
        assertEquals(0, response.errorCode());
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> {
                    assertEquals(0, partition.errorCode());
                    assertEquals(0, partition.acknowledgeErrorCode());
                    return partition.acquiredRecords().stream();
                })
                .map(range -> range.firstOffset() + "-" + range.lastOffset() + "x" + range.deliveryCount())
                .collect(Collectors.joining(" "));
    }

    ErrorCode acknowledge(long first, long last, byte type) throws IOException {
        return acknowledge(epoch++, first, last, type);
    }

    ErrorCode acknowledge(int sessionEpoch, long first, long last, byte type) throws IOException {
        var partition = new ShareAcknowledgeRequest.AcknowledgePartition();
        partition
                .acknowledgementBatches()
                .add(new ShareAcknowledgeRequest.AcknowledgementBatch()
                        .firstOffset(first)
                        .lastOffset(last)
                        .acknowledgeTypes(List.of(type)));
        var topic = new ShareAcknowledgeRequest.AcknowledgeTopic().topicId(topicId);
        topic.partitions().add(partition);
        var request = new ShareAcknowledgeRequest().groupId(group).memberId(id).shareSessionEpoch(sessionEpoch);
        request.topics().add(topic);
        var response = client.call(request, 2, ShareAcknowledgeResponse.class);
        assertEquals(0, response.errorCode());
        return ErrorCode.of(response.responses().get(0).partitions().get(0).errorCode());
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
