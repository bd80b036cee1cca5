package io.barnabas.broker.network.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;

import io.barnabas.broker.testing.Batches;
import io.barnabas.broker.testing.PageCache;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsResponse;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.wire.RecordBytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** A consumer reads a backlog from a broker over TLS, so that direct reads supply the bytes that are encrypted. */
@Tag("slow")
class TlsBacklogIT {
    private static final int BATCHES = 24;
    private static final int FETCH_BYTES = 1 << 20;

    @Test
    void aBacklogArrivesWholeAndStaysOutOfThePageCache(@TempDir Path folder) throws Exception {
        var keys = new TestAuthority(folder).node("CN=node").settings(Format.INLINE);
        var settings = new HashMap<>(keys);
        settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL");
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0,SSL://127.0.0.1:0");
        try (var broker = TestBroker.start(folder.resolve("logs"), settings);
                var producer = new RawClient(broker.port());
                var consumer = new TlsClient(broker.broker().port("SSL"), keys)) {
            int batchBytes = fill(producer);
            var file = folder.resolve("logs/t-0/00000000000000000000.log");
            var stored = Files.readAllBytes(file);
            PageCache.evict(file);
            // None of these ranges begins or ends at a block, and each is larger than a piece that is encrypted.
            for (int offset = 1; offset < BATCHES / 2; offset += 3) {
                var records = fetch(consumer, offset);
                int position = offset * batchBytes;
                int bytes = Math.max(records.remaining(), 2 * batchBytes);
                assertEquals(ByteBuffer.wrap(stored, position, bytes), records);
                assertFalse(PageCache.has(file, position, bytes), "offset " + offset);
            }
        }
    }

    /** Returns the size of each batch. */
    private static int fill(RawClient client) throws IOException {
        var topic = new CreateTopicsRequest.CreatableTopic()
                .name("t")
                .numPartitions(1)
                .replicationFactor((short) 1);
        client.call(new CreateTopicsRequest().timeoutMs(30_000).topics(List.of(topic)), 5, CreateTopicsResponse.class);
        int batchBytes = 0;
        for (int i = 0; i < BATCHES; i++) {
            var batch = Batches.of(("value " + (char) ('a' + i)).repeat(70_001));
            batchBytes = batch.remaining();
            var partition = new ProduceRequest.PartitionProduceData().records(RecordBytes.of(batch));
            var data = new ProduceRequest.TopicProduceData().name("t").partitionData(List.of(partition));
            var request = new ProduceRequest().acks((short) 1).timeoutMs(30_000).topicData(List.of(data));
            var told =
                    client.call(request, 9, ProduceResponse.class).responses().get(0);
            assertEquals(ErrorCode.NONE.code(), told.partitionResponses().get(0).errorCode());
        }
        return batchBytes;
    }

    private static ByteBuffer fetch(TlsClient client, long offset) throws IOException {
        var partition = new FetchRequest.FetchPartition().fetchOffset(offset).partitionMaxBytes(FETCH_BYTES);
        var topic = new FetchRequest.FetchTopic().topic("t").partitions(List.of(partition));
        client.send(new FetchRequest().replicaId(-1).maxBytes(FETCH_BYTES).topics(List.of(topic)));
        var response = (FetchResponse) client.receive(ApiKey.FETCH);
        return response.responses().get(0).partitions().get(0).records().buffer();
    }
}
