package io.barnabas.broker.security.acl;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** An authorizer plugin that answers late costs no record and no connection. */
@Tag("slow")
class SlowAuthorizerIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int VERSION = 9;
    private static final int TLS_ALERT = 21;

    @TempDir
    static Path moods;

    private static TestBroker broker;
    private static Admin admin;
    private static SSLContext tls;

    @BeforeAll
    static void start() throws Exception {
        var authority = new TestAuthority(moods);
        var trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("authority", authority.certificate());
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        var settings = MoodySettings.of(moods);
        settings.putAll(authority.node("CN=node").settings(TestAuthority.Format.INLINE));
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL,BUILT:PLAINTEXT,BUILT_SSL:SSL");
        settings.put(
                "listeners",
                "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0,SSL://127.0.0.1:0,BUILT://127.0.0.1:0,BUILT_SSL://127.0.0.1:0");
        settings.put("listener.name.built.principal.builder.class", HeldPrincipalBuilder.class.getName());
        settings.put("listener.name.built_ssl.principal.builder.class", HeldPrincipalBuilder.class.getName());
        broker = TestBroker.start(moods.resolve("data"), settings);
        admin = Admin.create(broker.clientSettings());
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.close();
    }

    @ParameterizedTest
    @CsvSource({"PLAINTEXT,false", "TLSv1.2,false", "TLSv1.3,false", "PLAINTEXT,true"})
    void recordsOfClientsThatHaveLeftAreAppended(String protocol, boolean isThrottled) throws Exception {
        var topic = protocol + "-" + isThrottled;
        create(topic);
        assertEquals(0, endOffset(topic));
        if (isThrottled) {
            throttleEachClient(1.0);
        }
        var block = Files.createFile(moods.resolve("block-" + topic));
        var produce = MisbehavingAuthorizerIT.produce(topic).acks((short) 0);
        for (int i = 0; i < 60; i++) {
            try (var socket = connect(protocol)) {
                // This also reads the session tickets. A socket that closes with unread bytes resets its connection.
                send(socket, List.of(RawClient.frame(new ApiVersionsRequest(), 0, 0)));
                var in = new DataInputStream(socket.getInputStream());
                in.readFully(new byte[in.readInt()]);
                send(socket, Collections.nCopies(i % 2 == 0 ? 1 : 499, RawClient.frame(produce, VERSION, 1, "c" + i)));
            }
        }
        await().atMost(PATIENCE).until(() -> Files.exists(moods.resolve("blocked-" + topic)));
        Files.delete(block);
        throttleEachClient(null);
        await().atMost(PATIENCE).untilAsserted(() -> assertEquals(15_000, endOffset(topic)));
    }

    @Test
    void recordsOfClientsThatHaveResetTheirConnectionsAreAppended() throws Exception {
        create("reset");
        assertEquals(0, endOffset("reset"));
        var block = Files.createFile(moods.resolve("block-reset"));
        var produce = RawClient.frame(MisbehavingAuthorizerIT.produce("reset").acks((short) 0), VERSION, 1);
        for (int i = 0; i < 150; i++) {
            try (var socket = connect("PLAINTEXT")) {
                socket.setTcpNoDelay(true);
                socket.setSoLinger(true, 0);
                send(socket, Collections.nCopies(100, produce));
                socket.shutdownOutput();
            }
        }
        await().atMost(PATIENCE).until(() -> Files.exists(moods.resolve("blocked-reset")));
        Files.delete(block);
        await().atMost(PATIENCE).untilAsserted(() -> assertEquals(15_000, endOffset("reset")));
    }

    @ParameterizedTest
    @CsvSource({"PLAINTEXT,499,false", "PLAINTEXT,1,false", "PLAINTEXT,5,true", "TLSv1.2,7,false"})
    void recordsOfClientsThatLeftBeforeTheyHadAPrincipalAreAppended(
            String protocol, int records, boolean asksForVersions) throws Exception {
        var topic = "built-" + records;
        create(topic);
        assertEquals(0, endOffset(topic));
        var frames = new ArrayList<>(Collections.nCopies(
                records, RawClient.frame(MisbehavingAuthorizerIT.produce(topic).acks((short) 0), VERSION, 1)));
        if (asksForVersions) {
            frames.add(0, RawClient.frame(new ApiVersionsRequest(), 0, 0));
        }
        var block = Files.createFile(moods.resolve("block-" + topic));
        var hold = Files.createFile(moods.resolve(HeldPrincipalBuilder.HOLD));
        var built = Files.writeString(moods.resolve(HeldPrincipalBuilder.BUILT), "");
        int clients = 40;
        for (int i = 0; i < clients; i++) {
            try (var socket = connect(protocol, "BUILT", "BUILT_SSL")) {
                send(socket, frames);
            }
        }
        Files.delete(hold);
        await().atMost(PATIENCE).untilAsserted(() -> assertEquals(clients, Files.size(built)));
        await().atMost(PATIENCE).until(() -> Files.exists(moods.resolve("blocked-" + topic)));
        Files.delete(block);
        await().atMost(PATIENCE).untilAsserted(() -> assertEquals((long) clients * records, endOffset(topic)));
    }

    @Test
    void aClientWhosePrincipalCannotBeBuiltGetsCloseNotify() throws Exception {
        var unwritable = moods.resolve(HeldPrincipalBuilder.BUILT);
        Files.deleteIfExists(unwritable);
        Files.createDirectory(unwritable);
        try (var tcp = connect("PLAINTEXT", "BUILT_SSL", null)) {
            tcp.setSoTimeout((int) PATIENCE.toMillis());
            var socket = (SSLSocket) tls.getSocketFactory().createSocket(tcp, "localhost", tcp.getPort(), false);
            // Later versions hide the type of a record.
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            send(socket, List.of(RawClient.frame(new ApiVersionsRequest(), 0, 0)));
            assertEquals(TLS_ALERT, tcp.getInputStream().read());
        } finally {
            Files.delete(unwritable);
        }
    }

    private static Socket connect(String protocol) throws Exception {
        return connect(protocol, "PLAINTEXT", "SSL");
    }

    private static Socket connect(String protocol, String plainListener, String tlsListener) throws Exception {
        var host = InetAddress.getLoopbackAddress();
        if (protocol.equals("PLAINTEXT")) {
            return new Socket(host, broker.broker().port(plainListener));
        }
        var socket = (SSLSocket)
                tls.getSocketFactory().createSocket(host, broker.broker().port(tlsListener));
        socket.setTcpNoDelay(true);
        socket.setEnabledProtocols(new String[] {protocol});
        return socket;
    }

    private static void send(Socket socket, List<byte[]> frames) throws Exception {
        var out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        for (var frame : frames) {
            out.writeInt(frame.length);
            out.write(frame);
        }
        out.flush();
    }

    /** Null removes the quota. */
    private static void throttleEachClient(Double bytesPerSecond) throws Exception {
        var each = new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.CLIENT_ID, null));
        var rate = new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond);
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(each, List.of(rate))))
                .all()
                .get();
        await().atMost(PATIENCE)
                .until(() -> admin.describeClientQuotas(ClientQuotaFilter.all())
                                .entities()
                                .get()
                                .isEmpty()
                        == (bytesPerSecond == null));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theConnectionClosesAfterTheLastAppendWhateverFollows(boolean fetches) throws Exception {
        var topic = "last-" + fetches;
        create(topic);
        assertEquals(0, endOffset(topic));
        var frames = new ArrayList<>(Collections.nCopies(
                20, RawClient.frame(MisbehavingAuthorizerIT.produce(topic).acks((short) 0), VERSION, 1)));
        if (fetches) {
            var partitions = List.of(new FetchRequest.FetchPartition().partitionMaxBytes(1 << 20));
            var fetch = new FetchRequest()
                    .minBytes(1 << 20)
                    .maxWaitMs(600_000)
                    .topics(List.of(new FetchRequest.FetchTopic().topic(topic).partitions(partitions)));
            frames.add(RawClient.frame(fetch, VERSION, 2));
        }
        var block = Files.createFile(moods.resolve("block-" + topic));
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), broker.port())) {
            send(socket, frames);
            // The size of a request that never comes.
            new DataOutputStream(socket.getOutputStream()).writeInt(100);
            socket.shutdownOutput();
            await().atMost(PATIENCE).until(() -> Files.exists(moods.resolve("blocked-" + topic)));
            Files.delete(block);
            socket.setSoTimeout((int) PATIENCE.toMillis());
            var responses = new DataInputStream(socket.getInputStream());
            if (fetches) {
                assertEquals(
                        2,
                        ByteBuffer.wrap(responses.readNBytes(responses.readInt()))
                                .getInt());
            }
            assertEquals(-1, responses.read());
        }
        await().atMost(PATIENCE).untilAsserted(() -> assertEquals(20, endOffset(topic)));
    }

    @Test
    void aListHasTheTopicsThatExistedWhenItWasAskedFor() throws Exception {
        create("early");
        var block = Files.createFile(moods.resolve("block-early"));
        try (var client = new RawClient(broker.port())) {
            int id = client.send(new MetadataRequest().topics(null), VERSION);
            await().atMost(PATIENCE).until(() -> Files.exists(moods.resolve("blocked-early")));
            create("late");
            Files.delete(block);
            var names = client.receive(ApiKey.METADATA, VERSION, id, MetadataResponse.class).topics().stream()
                    .map(topic -> topic.name())
                    .toList();
            assertTrue(names.contains("early") && !names.contains("late"), names.toString());
        }
    }

    @Test
    void idempotentWriteSavesTheSearchForAWritableTopic() throws Exception {
        Files.createFile(moods.resolve("throw-byType"));
        try (var producer =
                new KafkaProducer<>(broker.clientSettings(), new StringSerializer(), new StringSerializer())) {
            assertEquals(
                    0,
                    producer.send(new ProducerRecord<>("orders", "value")).get().offset());
        }
    }

    private static void create(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }

    private static long endOffset(String topic) throws Exception {
        var partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .get()
                .offset();
    }
}
