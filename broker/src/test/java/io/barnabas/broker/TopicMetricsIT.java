package io.barnabas.broker;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import io.barnabas.broker.testing.Batches;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsResponse;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.wire.RecordBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks that each topic counter in docs/reference/metrics.md counts something, except those of replication. */
class TopicMetricsIT {
    private static final String PREFIX = "kafka_server_brokertopicmetrics_";
    private static final int CRC_AT = 17;
    private static final int LAST_OFFSET_DELTA_AT = 23;
    private static final int CRC_COVERS_FROM = 21;

    @TempDir
    Path logDir;

    private RawClient client;

    @Test
    void everyDocumentedCounterCounts() throws Exception {
        try (var log = CapturedLog.of("io.barnabas");
                var broker = TestBroker.start(logDir, Map.of("admin.listeners", "127.0.0.1:0"));
                var connection = new RawClient(broker.port())) {
            client = connection;
            create("plain", "delete");
            create("compacted", "compact");
            assertEquals(ErrorCode.NONE, produce("plain", Batches.of("a")));
            assertEquals(ErrorCode.INVALID_RECORD, produce("compacted", Batches.of("without", "keys")));
            var damaged = Batches.of("a");
            damaged.putInt(CRC_AT, damaged.getInt(CRC_AT) + 1);
            assertEquals(ErrorCode.CORRUPT_MESSAGE, produce("plain", damaged));
            assertEquals(ErrorCode.INVALID_RECORD, produce("plain", misnumbered()));
            var large = Batches.of("x".repeat(2 << 20));
            assertEquals(ErrorCode.MESSAGE_TOO_LARGE, produce("plain", large.duplicate()));
            assertEquals(ErrorCode.NONE, fetch("plain", 0));
            assertEquals(ErrorCode.OFFSET_OUT_OF_RANGE, fetch("plain", 1_000));

            var page = page(log.lines("/readyz are at").get(0));
            var silent = new ArrayList<>(documented());
            assertTrue(silent.size() > 10, silent::toString);
            silent.removeIf(name -> name.startsWith("replication") || value(page, name) > 0);
            assertEquals(List.of(), silent);
            assertEquals(large.remaining(), value(page, "bytesrejected_total"));
            assertEquals(2, value(page, "nokeycompactedtopicrecords_total"));
        }
    }

    private static List<String> documented() throws Exception {
        var text = Files.readString(Path.of("..", "docs", "reference", "metrics.md"));
        int start = text.indexOf("`" + PREFIX + "`");
        return Pattern.compile("`([a-z]+_total)`")
                .matcher(text.substring(start, text.indexOf("\n## ", start)))
                .results()
                .map(name -> name.group(1))
                .toList();
    }

    private static double value(String page, String name) {
        return page.lines()
                .filter(line -> line.startsWith(PREFIX + name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " is not in\n" + page));
    }

    private static String page(String line) throws Exception {
        var url = Pattern.compile("are at (http://\\S+)").matcher(line);
        assertTrue(url.find(), line);
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(url.group(1) + "/metrics"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** A batch with one record whose header says that it has two. Its checksum is correct. */
    private static ByteBuffer misnumbered() {
        var batch = Batches.of("a");
        batch.putInt(LAST_OFFSET_DELTA_AT, 1);
        var crc = new java.util.zip.CRC32C();
        crc.update(batch.duplicate().position(CRC_COVERS_FROM));
        return batch.putInt(CRC_AT, (int) crc.getValue());
    }

    private void create(String topic, String cleanupPolicy) throws Exception {
        var creatable = new CreateTopicsRequest.CreatableTopic()
                .name(topic)
                .numPartitions(1)
                .replicationFactor((short) 1);
        creatable
                .configs()
                .add(new CreateTopicsRequest.CreatableTopicConfig()
                        .name("cleanup.policy")
                        .value(cleanupPolicy));
        var request = new CreateTopicsRequest().timeoutMs(10_000);
        request.topics().add(creatable);
        var created = client.call(request, 7, CreateTopicsResponse.class);
        assertEquals(0, created.topics().get(0).errorCode());
    }

    private ErrorCode produce(String name, ByteBuffer batch) throws Exception {
        var topic = new ProduceRequest.TopicProduceData().name(name);
        topic.partitionData()
                .add(new ProduceRequest.PartitionProduceData().index(0).records(RecordBytes.of(batch)));
        var request = new ProduceRequest().acks((short) -1).timeoutMs(5_000);
        request.topicData().add(topic);
        var response = client.call(request, 9, ProduceResponse.class);
        return ErrorCode.of(
                response.responses().get(0).partitionResponses().get(0).errorCode());
    }

    private ErrorCode fetch(String name, long offset) throws Exception {
        var topic = new FetchRequest.FetchTopic().topic(name);
        topic.partitions()
                .add(new FetchRequest.FetchPartition()
                        .partition(0)
                        .fetchOffset(offset)
                        .partitionMaxBytes(1_000));
        var request = new FetchRequest().maxWaitMs(0).minBytes(0).maxBytes(1_000);
        request.topics().add(topic);
        var response = client.call(request, 12, FetchResponse.class);
        return ErrorCode.of(response.responses().get(0).partitions().get(0).errorCode());
    }
}
