package io.barnabas.broker.tool;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.Main;
import io.barnabas.broker.tool.command.Commands;
import io.barnabas.broker.tool.script.Scripts;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.DescribeConfigsRequest;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.InitProducerIdRequest;
import io.barnabas.protocol.message.InitProducerIdResponse;
import io.barnabas.protocol.message.ListOffsetsRequest;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.RequestHeader;
import io.barnabas.protocol.message.ResponseHeader;
import io.barnabas.protocol.record.Compression;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.RecordBytes;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.protocol.wire.WireWriter;
import kafka.Kafka;

/**
 * Loads the classes for the class data archive (CDS), which makes the broker start faster. It starts a broker on free
 * loopback ports with a temporary directory, sends it the requests that clients send first, and stops it. Run it with
 * {@code -XX:ArchiveClassesAtExit}, so that the archive contains the classes for a start and the first requests.
 */
public final class Rehearsal implements AutoCloseable {
    private static final String TOPIC = "rehearsal";
    private static final String SETTINGS = """
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@127.0.0.1:0
            listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0
            controller.listener.names=CONTROLLER
            listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
            admin.listeners=127.0.0.1:0
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            """;
    private static final long DEADLINE_MS = 30_000;

    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;
    /** The highest version of each API that the broker supports. */
    private final Map<Short, Short> versions = new HashMap<>();

    private int correlationId;

    private Rehearsal(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) DEADLINE_MS);
        in = new DataInputStream(socket.getInputStream());
        out = socket.getOutputStream();
    }

    public static void main(String[] args) throws Exception {
        var directory = Files.createTempDirectory("barnabas-rehearsal");
        try {
            System.setProperty("kafka.logs.dir", directory.toString());
            // Loads the class that the start script runs. It only calls Main.
            Class.forName(Kafka.class.getName());
            var file = Files.writeString(directory.resolve("server.properties"), SETTINGS);
            try (var broker = Main.start(file.toString(), "--override", "log.dirs=" + directory.resolve("data"));
                    var client = new Rehearsal(broker.port("PLAINTEXT"))) {
                client.sendRequests();
                runTools("127.0.0.1:" + broker.port("PLAINTEXT"));
            }
        } finally {
            delete(directory);
        }
    }

    /** Runs the most common commands, so that the command-line tools also start fast. */
    private static void runTools(String server) {
        var nowhere = new PrintStream(OutputStream.nullOutputStream());
        var streams = new Streams(
                new ByteArrayInputStream("a line\n".getBytes(StandardCharsets.UTF_8)), nowhere, nowhere, true);
        try {
            Class.forName(Tools.class.getName());
            Commands.run(List.of("produce", TOPIC, "--server", server), streams);
            Commands.run(List.of("consume", TOPIC, "--server", server), streams);
            Commands.run(List.of("topic", "list", "--server", server), streams);
            Scripts.run("kafka-topics", List.of("--describe", "--bootstrap-server", server), streams);
            Scripts.run("kafka-broker-api-versions", List.of("--bootstrap-server", server), streams);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            // An archive without the tools is better than none.
            System.err.println("The command-line tools are not in the archive: " + e);
        }
    }

    /** Sends the requests that a Java client sends for its first record, then those of other clients. */
    private void sendRequests() throws IOException {
        var supported = (ApiVersionsResponse)
                call(new ApiVersionsRequest().clientSoftwareName("rehearsal").clientSoftwareVersion("1"));
        supported.apiKeys().forEach(api -> versions.put(api.apiKey(), api.maxVersion()));
        // This creates the topic.
        var topicId = awaitLeader();
        var producer = (InitProducerIdResponse) call(new InitProducerIdRequest()
                .transactionalId(null)
                .transactionTimeoutMs(1_000)
                .producerId(-1)
                .producerEpoch((short) -1));
        int sequence = 0;
        for (var codec : Compression.values()) {
            produce(topicId, codec, producer.producerId(), sequence++);
        }
        listOffsets();
        fetch(topicId);

        var creation = new CreateTopicsRequest().timeoutMs((int) DEADLINE_MS);
        creation.topics()
                .add(new CreateTopicsRequest.CreatableTopic()
                        .name("another")
                        .numPartitions(1)
                        .replicationFactor((short) 1));
        call(creation);
        call(new FindCoordinatorRequest().keyType((byte) 0).coordinatorKeys(List.of(TOPIC)));
        var description = new DescribeConfigsRequest();
        description
                .resources()
                .add(new DescribeConfigsRequest.DescribeConfigsResource()
                        .resourceType((byte) 2)
                        .resourceName(TOPIC));
        call(description);
    }

    private Uuid awaitLeader() throws IOException {
        var request = new MetadataRequest()
                .topics(List.of(new MetadataRequest.MetadataRequestTopic().name(TOPIC)))
                .allowAutoTopicCreation(true);
        long deadline = System.nanoTime() + DEADLINE_MS * 1_000_000;
        while (true) {
            var topic = ((MetadataResponse) call(request)).topics().get(0);
            if (topic.errorCode() == ErrorCode.NONE.code()
                    && topic.partitions().stream().allMatch(partition -> partition.leaderId() > 0)) {
                return topic.topicId();
            }
            if (System.nanoTime() > deadline) {
                throw new IOException("The topic of the rehearsal has no leader: " + topic);
            }
        }
    }

    private void produce(Uuid topicId, Compression codec, long producerId, int sequence) throws IOException {
        var value = "a value ".repeat(32).getBytes(StandardCharsets.UTF_8);
        var batch = new RecordBatchBuilder()
                .compression(codec)
                .producer(producerId, (short) 0, sequence)
                .append(System.currentTimeMillis(), value, value)
                .build();
        var topic = new ProduceRequest.TopicProduceData().topicId(topicId);
        topic.partitionData()
                .add(new ProduceRequest.PartitionProduceData().index(0).records(RecordBytes.of(batch)));
        var request = new ProduceRequest().acks((short) -1).timeoutMs((int) DEADLINE_MS);
        request.topicData().add(topic);
        call(request);
    }

    private void listOffsets() throws IOException {
        var topic = new ListOffsetsRequest.ListOffsetsTopic().name(TOPIC);
        topic.partitions()
                .add(new ListOffsetsRequest.ListOffsetsPartition()
                        .partitionIndex(0)
                        .timestamp(-2));
        var request = new ListOffsetsRequest().replicaId(-1);
        request.topics().add(topic);
        call(request);
    }

    /** Creates a fetch session, and waits for new records until the timeout. */
    private void fetch(Uuid topicId) throws IOException {
        var topic = new FetchRequest.FetchTopic().topicId(topicId);
        topic.partitions()
                .add(new FetchRequest.FetchPartition()
                        .partition(0)
                        .fetchOffset(0)
                        .partitionMaxBytes(1 << 20));
        var request = new FetchRequest().maxWaitMs(100).minBytes(1).sessionId(0).sessionEpoch(0);
        request.topics().add(topic);
        var first = (FetchResponse) call(request);
        topic.partitions().get(0).fetchOffset(Compression.values().length);
        call(request.sessionId(first.sessionId()).sessionEpoch(1));
    }

    private ApiMessage call(ApiMessage request) throws IOException {
        return call(request, versions.getOrDefault(request.apiKey(), request.highestVersion()));
    }

    private ApiMessage call(ApiMessage request, short version) throws IOException {
        var api = ApiKey.of(request.apiKey()).orElseThrow();
        var used = (short) Math.min(version, api.highestVersion());
        var writer = new WireWriter();
        new RequestHeader()
                .requestApiKey(api.id())
                .requestApiVersion(used)
                .correlationId(++correlationId)
                .clientId(TOPIC)
                .write(writer, api.requestHeaderVersion(used));
        request.write(writer, used);
        byte[] body = writer.toByteArray();
        out.write(ByteBuffer.allocate(Integer.BYTES + body.length)
                .putInt(body.length)
                .put(body)
                .array());
        out.flush();
        byte[] answer = new byte[in.readInt()];
        in.readFully(answer);
        var reader = new WireReader(ByteBuffer.wrap(answer));
        ResponseHeader.read(reader, api.responseHeaderVersion(used));
        return api.readResponse(reader, used);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private static void delete(Path directory) throws IOException {
        try (var found = Files.walk(directory)) {
            for (var path : found.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
