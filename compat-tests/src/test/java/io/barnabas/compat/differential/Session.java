package io.barnabas.compat.differential;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Runs a scenario on one broker. It has a connection, unique topic names and a transcript. */
public final class Session implements AutoCloseable {
    private final String name;
    /** Null if the scenario is the same for both. */
    private final Product product;

    private final int port;
    private final int controllerPort;
    private final Transcript transcript = new Transcript();
    private final List<Connection> opened = new ArrayList<>();
    private Connection connection;
    /** Null if all requests go to the client listener. */
    private Connection toController;

    Session(String name, ChildBroker broker) {
        this(name, broker.product(), broker.port(), broker.controllerPort());
    }

    /** A session that uses only the client listener. */
    Session(String name, int port) {
        this(name, null, port, 0);
    }

    private Session(String name, Product product, int port, int controllerPort) {
        this.name = name;
        this.product = product;
        this.port = port;
        this.controllerPort = controllerPort;
        connection = connect();
    }

    /** A topic or group name that no other scenario uses. */
    public String name(String suffix) {
        return name + "-" + suffix;
    }

    public Transcript transcript() {
        return transcript;
    }

    /** Chooses what to expect where the docs list a difference. */
    <T> T expected(T ofKafka, T ofBarnabas) {
        return product == Product.APACHE_KAFKA ? ofKafka : ofBarnabas;
    }

    public Connection connection() {
        return connection;
    }

    /** Opens another connection, which is closed with the session. */
    public Connection connect() {
        Connection another = new Connection(port);
        opened.add(another);
        return another;
    }

    /** Replaces the current connection, which the broker may have closed, by a new one. */
    public void reconnect() {
        connection = connect();
    }

    /** From now on, sends a request to the controller listener if that listener serves it. */
    public void useController() {
        toController = new Connection(controllerPort);
        opened.add(toController);
    }

    /** Opens a second session, which uses the controller listener. The caller closes it. */
    Session ofController() {
        var other = new Session(name, product, port, controllerPort);
        other.useController();
        return other;
    }

    private Connection connectionFor(short apiKey) {
        boolean isControllers =
                ApiMessageType.fromApiKey(apiKey).listeners().contains(ApiMessageType.ListenerType.CONTROLLER);
        return toController != null && isControllers ? toController : connection;
    }

    /** Sends a request, writes the response into the transcript, and returns it. */
    public <T extends ApiMessage> T call(ApiMessage request, int version) {
        T response = quietly(request, version);
        transcript.add(request.getClass().getSimpleName().replace("RequestData", ""), response, (short) version);
        return response;
    }

    /** Sends a request whose response does not go into the transcript. */
    @SuppressWarnings("unchecked")
    public <T extends ApiMessage> T quietly(ApiMessage request, int version) {
        return (T) connectionFor(request.apiKey()).exchange(request, (short) version);
    }

    /** Fetches one partition without a line in the transcript. An error fails, so that it cannot pass for an empty log. */
    MemoryRecords fetchRecords(FetchRequestData request) {
        FetchResponseData response = quietly(request, 12);
        Supplier<String> failure = () -> "The broker answered " + request.topics() + " with " + response;
        assertEquals(Errors.NONE, Errors.forCode(response.errorCode()), failure);
        var partition = response.responses().get(0).partitions().get(0);
        assertEquals(Errors.NONE, Errors.forCode(partition.errorCode()), failure);
        return (MemoryRecords) partition.records();
    }

    /** Writes into the transcript whether the broker responds to a frame or closes the connection. */
    public void frame(String step, ByteBuffer frame) {
        Connection fresh = connect();
        fresh.sendFrame(frame);
        ByteBuffer answer = fresh.receiveFrame();
        transcript.note(step + ": " + (answer == null ? "connection closed" : "answered " + hex(answer)));
    }

    private static String hex(ByteBuffer answer) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < Math.min(32, answer.remaining()); i++) {
            text.append(String.format("%02x", answer.get(i)));
        }
        return text + " (" + answer.remaining() + " bytes)";
    }

    /** Creates a topic and waits until all its partitions have a leader; returns its id. */
    public Uuid topic(String topic, int partitions, String... configs) {
        var creatable = new CreateTopicsRequestData.CreatableTopic()
                .setName(topic)
                .setNumPartitions(partitions)
                .setReplicationFactor((short) 1);
        for (int i = 0; i < configs.length; i += 2) {
            creatable
                    .configs()
                    .add(new CreateTopicsRequestData.CreatableTopicConfig()
                            .setName(configs[i])
                            .setValue(configs[i + 1]));
        }
        var request = new CreateTopicsRequestData().setTimeoutMs(30_000);
        request.topics().add(creatable);
        CreateTopicsResponseData created = quietly(request, 7);
        if (created.topics().find(topic).errorCode() != 0) {
            throw new IllegalStateException("cannot create " + topic + ": " + created);
        }
        awaitLeaders(topic, partitions);
        Uuid id = created.topics().find(topic).topicId();
        transcript.name(id.toString(), "id of " + topic);
        return id;
    }

    /** Waits until Metadata shows a leader for every partition of the topic. */
    public void awaitLeaders(String topic, int partitions) {
        await("leaders of " + topic, () -> {
            MetadataResponseData metadata = quietly(
                    new MetadataRequestData()
                            .setAllowAutoTopicCreation(false)
                            .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic))),
                    9);
            var found = metadata.topics().find(topic);
            return found != null
                    && found.errorCode() == 0
                    && found.partitions().size() == partitions
                    && found.partitions().stream().allMatch(partition -> partition.errorCode() == 0)
                    && leads(topic, partitions);
        });
    }

    /** Whether the leaders respond. In Kafka, Metadata may show a leader before it is ready. */
    private boolean leads(String topic, int partitions) {
        var asked = new ListOffsetsRequestData.ListOffsetsTopic().setName(topic);
        for (int i = 0; i < partitions; i++) {
            asked.partitions()
                    .add(new ListOffsetsRequestData.ListOffsetsPartition()
                            .setPartitionIndex(i)
                            .setTimestamp(-1));
        }
        ListOffsetsResponseData answer =
                quietly(new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(asked)), 7);
        return answer.topics().get(0).partitions().stream().allMatch(partition -> partition.errorCode() == 0);
    }

    /** The versions of an API that Apache Kafka advertises. */
    static int[] versions(ApiMessageType api) {
        return IntStream.rangeClosed(api.lowestSupportedVersion(), api.highestSupportedVersion(false))
                .toArray();
    }

    /** Waits for a condition, for at most 30 s. */
    public static void await(String what, BooleanSupplier condition) {
        Wait.until(what, Duration.ofSeconds(30), condition::getAsBoolean);
    }

    /** A Produce request for one partition. */
    public static ProduceRequestData produce(String topic, int partition, int acks, MemoryRecords records) {
        var request = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(30_000);
        var data = new ProduceRequestData.TopicProduceData().setName(topic);
        data.partitionData()
                .add(new ProduceRequestData.PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(records));
        request.topicData().add(data);
        return request;
    }

    /** A batch of records with these values and with keys. The timestamps are 1000, 1001, … ms. */
    public static MemoryRecords records(Compression compression, String... values) {
        return MemoryRecords.withRecords(compression, simple(1_000, values));
    }

    /** An idempotent producer's batch. */
    public static MemoryRecords idempotent(long producerId, int epoch, int sequence, String... values) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, producerId, (short) epoch, sequence, simple(1_000, values));
    }

    /** Records with the key "k" + value and ascending timestamps. */
    public static SimpleRecord[] simple(long firstTimestamp, String... values) {
        SimpleRecord[] records = new SimpleRecord[values.length];
        for (int i = 0; i < values.length; i++) {
            records[i] = new SimpleRecord(
                    firstTimestamp + i,
                    ("k" + values[i]).getBytes(StandardCharsets.UTF_8),
                    values[i].getBytes(StandardCharsets.UTF_8));
        }
        return records;
    }

    @Override
    public void close() {
        opened.forEach(Connection::close);
    }
}
