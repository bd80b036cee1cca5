package io.barnabas.compat.operation;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Uses quotas, a group, a transaction and a share group, so that a cluster of three has the same counts in each run. */
final class MeteredTraffic implements AutoCloseable {
    /** Those of two topics and of the three internal ones. Each node leads one partition of each topic. */
    static final long PARTITIONS = 15;

    static final Map<String, String> SETTINGS = Map.of(
            "offsets.topic.num.partitions", "3",
            "offsets.topic.replication.factor", "3",
            "transaction.state.log.num.partitions", "3",
            "share.coordinator.state.topic.num.partitions", "3",
            "group.initial.rebalance.delay.ms", "0",
            "log.initial.task.delay.ms", "0",
            "log.retention.check.interval.ms", "500",
            "log.cleaner.dedupe.buffer.size", "8000000",
            "controller.quorum.fetch.timeout.ms", "10000",
            "broker.session.timeout.ms", "15000");

    private static final String ORDERS = "orders.eu";
    private static final String JOBS = "jobs";
    /** JMX must quote it. */
    private static final String CLIENT_ID = "shop:1";

    private static final int RECORDS = 30;
    private static final Duration POLL = Duration.ofMillis(200);

    private final String servers;
    private final Admin admin;

    MeteredTraffic(String servers) {
        this.servers = servers;
        admin = Admin.create(config(Map.of()));
    }

    void run() throws ExecutionException, InterruptedException {
        patiently().until(() -> admin.describeCluster().nodes().get().size() == 3);
        configure();
        create(ORDERS, Map.of("min.insync.replicas", "3", "flush.messages", "1", "retention.bytes", "5000"));
        create(JOBS, Map.of("min.insync.replicas", "2"));
        var out = new StringSerializer();
        try (var producer = new KafkaProducer<>(config(Map.of()), out, out)) {
            send(producer, ORDERS);
        }
        try (var producer = new KafkaProducer<>(config(Map.of("transactional.id", "t")), out, out)) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, JOBS);
            producer.commitTransaction();
        }
        var in = new StringDeserializer();
        try (var consumer =
                new KafkaConsumer<>(config(Map.of("group.id", "g", "auto.offset.reset", "earliest")), in, in)) {
            consumer.subscribe(List.of(ORDERS));
            receive(() -> consumer.poll(POLL).count());
            consumer.commitSync();
        }
        try (var worker = new KafkaShareConsumer<>(config(Map.of("group.id", "workers")), in, in)) {
            worker.subscribe(List.of(JOBS));
            receive(() -> worker.poll(POLL).count());
            worker.commitSync();
        }
    }

    int activeController() throws ExecutionException, InterruptedException {
        return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }

    int groupCoordinator() throws ExecutionException, InterruptedException {
        return admin.describeConsumerGroups(List.of("g"))
                .all()
                .get()
                .get("g")
                .coordinator()
                .id();
    }

    private void configure() throws ExecutionException, InterruptedException {
        var quotas = Stream.of("producer_byte_rate", "consumer_byte_rate", "request_percentage")
                .map(key -> new ClientQuotaAlteration.Op(key, 1e8))
                .toList();
        var client = new ClientQuotaEntity(Map.of("user", "ANONYMOUS", "client-id", CLIENT_ID));
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(client, quotas)))
                .all()
                .get();
        var earliest =
                new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.GROUP, "workers"), List.of(earliest)))
                .all()
                .get();
    }

    /** Waits for the leaders, because a refused request would count too. */
    private void create(String topic, Map<String, String> configs) throws ExecutionException, InterruptedException {
        admin.createTopics(List.of(new NewTopic(topic, 3, (short) 3).configs(configs)))
                .all()
                .get();
        for (int partition = 0; partition < 3; partition++) {
            var end = Map.of(new TopicPartition(topic, partition), OffsetSpec.latest());
            patiently()
                    .ignoreExceptions()
                    .until(() -> !admin.listOffsets(end).all().get().isEmpty());
        }
    }

    private static void send(KafkaProducer<String, String> producer, String topic)
            throws ExecutionException, InterruptedException {
        for (int i = 0; i < RECORDS; i++) {
            producer.send(new ProducerRecord<>(topic, i % 3, "key", "value")).get();
        }
    }

    private static void receive(IntSupplier poll) {
        var received = new AtomicInteger();
        patiently().until(() -> received.addAndGet(poll.getAsInt()) >= RECORDS);
    }

    private static ConditionFactory patiently() {
        return Awaitility.await().atMost(Duration.ofMinutes(2)).pollInSameThread();
    }

    private Map<String, Object> config(Map<String, String> more) {
        var config = new HashMap<String, Object>(more);
        config.put("bootstrap.servers", servers);
        config.put("client.id", CLIENT_ID);
        return config;
    }

    @Override
    public void close() {
        admin.close();
    }
}
