package io.barnabas.broker.network.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.ClusterPlan;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.broker.testing.TestAuthority.Issued;
import io.barnabas.broker.testing.TestCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.testing.Wait.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Moves a controller and two brokers to another authority, by dynamic configs and by files, while a producer without
 * retries writes and other clients keep connecting. All listeners need client certificates.
 */
@Tag("long")
@Tag("suite-security")
class RenewalUnderLoadIT {
    private static final int CONTROLLER = 1;
    private static final List<Integer> BROKERS = List.of(2, 3);
    /** The controller's listener, and each broker's listener and link to the controller. */
    private static final int CONTEXTS = 5;

    private final AtomicBoolean stopped = new AtomicBoolean();
    private final AtomicInteger rounds = new AtomicInteger();
    private Path folder;
    private ClusterPlan plan;
    private Map<String, String> client;
    private FutureTask<Void> load;

    @Test
    void noRequestFailsAndNewLinksUseTheNewCertificates(@TempDir Path temporary) throws Exception {
        folder = temporary;
        var old = new TestAuthority(folder, "CN=Old");
        var next = new TestAuthority(folder, "CN=Next");
        var trust = write("trust.pem", old.certificatePem());
        var oldKeys = write("old.pem", old.node("CN=node"));
        client = new HashMap<>(old.client("CN=app").keys(Format.INLINE));
        client.putAll(old.trust(Format.INLINE, next));
        plan = plan(oldKeys, trust);
        try (var log = CapturedLog.of("io.barnabas.broker.network.tls");
                var pages = new AdminPages();
                var nodes = new TestCluster(plan)) {
            nodes.startAll();
            createTopic("load");
            startLoad();

            write("trust.pem", old.certificatePem() + next.certificatePem());
            awaitRenewals(log, 1);
            var nextKeys = write("next.pem", next.node("CN=node"));
            setKeystores(nextKeys);
            awaitRenewals(log, 2);
            var end = Instant.now().plus(200, ChronoUnit.DAYS).truncatedTo(ChronoUnit.SECONDS);
            var last = next.validUntil("CN=node", end);
            write("next.pem", last);
            // Kafka needs the same values again to read a file anew, so scripts send them.
            setKeystores(nextKeys);
            awaitRenewals(log, 3);
            stopped.set(true);
            load.get();

            assertEquals(last.certificate(), TlsClient.certificate(plan.controllerPort(CONTROLLER), client));
            assertEquals(last.certificate(), TlsClient.certificate(plan.brokerPort(2), client));
            var gauge = "barnabas_tls_certificate_expiry_timestamp_seconds{listener=\"PLAINTEXT\",} ";
            var metrics = pages.get("/metrics").body();
            assertTrue(metrics.contains(gauge + (double) end.getEpochSecond()), metrics);
            assertTrue(metrics.contains("barnabas_tls_renewal_refused{listener=\"PLAINTEXT\",} 0.0"), metrics);

            write("trust.pem", next.certificatePem());
            awaitRenewals(log, 4);
            client.putAll(next.client("CN=app").keys(Format.INLINE));
            // Broker 2 must connect anew to nodes that have never known the old authority.
            for (int id : List.of(3, CONTROLLER)) {
                nodes.stop(id);
                nodes.start(id, Map.of("ssl.keystore.location", nextKeys.toString()));
            }
            createTopic("after");
            try (var producer = producer(Integer.MAX_VALUE)) {
                produce(producer, "after");
            }
            assertEquals(List.of(), log.lines("keeps its old certificates"));
        } finally {
            stopped.set(true);
        }
    }

    private Path write(String name, Issued issued) throws IOException {
        return write(name, issued.keyPem() + issued.chainPem());
    }

    private Path write(String name, String text) throws IOException {
        return Files.move(
                Files.writeString(folder.resolve("new"), text), folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private ClusterPlan plan(Path keys, Path trust) {
        return new ClusterPlan(folder)
                .controllers(CONTROLLER)
                .brokers(2, 3)
                .interBrokerListener("PLAINTEXT", "SSL")
                .listener("CONTROLLER", "SSL")
                .set("ssl.client.auth", "required")
                .set("ssl.keystore.type", "PEM")
                .set("ssl.keystore.location", keys.toString())
                .set("ssl.truststore.type", "PEM")
                .set("ssl.truststore.location", trust.toString())
                .setOn(2, Map.of("admin.listeners", AdminPages.ANY_PORT));
    }

    private Map<String, Object> clientOf(String bootstrapKey, int port) {
        var settings = new HashMap<String, Object>(client);
        settings.put("security.protocol", "SSL");
        settings.put(bootstrapKey, "127.0.0.1:" + port);
        return settings;
    }

    private Map<String, Object> clientOfBrokers() {
        return clientOf("bootstrap.servers", plan.brokerPort(2));
    }

    /** Each broker leads one partition, and a record needs both. */
    private void createTopic(String name) throws Exception {
        try (var admin = Admin.create(clientOfBrokers())) {
            await("both brokers", () -> admin.describeCluster().nodes().get().size() == BROKERS.size());
            var topic = new NewTopic(name, Map.of(0, List.of(2, 3), 1, List.of(3, 2)))
                    .configs(Map.of("min.insync.replicas", "2"));
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    private KafkaProducer<byte[], byte[]> producer(int retries) {
        var settings = clientOfBrokers();
        settings.putAll(Map.of("acks", "all", "retries", retries, "enable.idempotence", false, "linger.ms", 0));
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static void produce(KafkaProducer<byte[], byte[]> producer, String topic) throws Exception {
        for (int partition = 0; partition < BROKERS.size(); partition++) {
            producer.send(new ProducerRecord<>(topic, partition, null, new byte[100_000]))
                    .get();
        }
    }

    private void startLoad() throws Exception {
        try (var patient = producer(Integer.MAX_VALUE)) {
            produce(patient, "load");
        }
        load = new FutureTask<>(() -> {
            try (var producer = producer(0)) {
                while (!stopped.get()) {
                    produce(producer, "load");
                    TlsClient.certificate(plan.brokerPort(BROKERS.get(rounds.get() % BROKERS.size())), client);
                    rounds.incrementAndGet();
                }
            }
            return null;
        });
        new Thread(load, "load").start();
    }

    private void setKeystores(Path file) throws Exception {
        try (var ofBrokers = Admin.create(clientOfBrokers());
                var ofController = Admin.create(clientOf("bootstrap.controllers", plan.controllerPort(CONTROLLER)))) {
            setKeystore(ofController, CONTROLLER, file, "controller");
            for (int id : BROKERS) {
                setKeystore(ofBrokers, id, file, "controller", "plaintext");
            }
        }
    }

    private static void setKeystore(Admin admin, int id, Path file, String... listeners) throws Exception {
        var changes = List.of(listeners).stream()
                .map(name -> new ConfigEntry("listener.name." + name + ".ssl.keystore.location", file.toString()))
                .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, "" + id), changes))
                .all()
                .get();
    }

    /** Also waits for the load to get through with the new contexts. */
    private void awaitRenewals(CapturedLog log, int steps) throws Exception {
        await("renewal " + steps, () -> log.lines("now uses").size() == steps * CONTEXTS);
        int before = rounds.get();
        await("the load", () -> load.isDone() || rounds.get() > before + BROKERS.size());
    }
}
