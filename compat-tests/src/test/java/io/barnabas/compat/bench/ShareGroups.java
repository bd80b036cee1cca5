package io.barnabas.compat.bench;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** What the measurements of share groups have in common. */
final class ShareGroups {
    static final int PARTITIONS = 6;
    static final Duration POLL = Duration.ofMillis(100);
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final int RECORD_BYTES = 100;
    private static final String RESET = "share.auto.offset.reset";

    private ShareGroups() {}

    /** Creates a topic with records in batches of the producer's default size. */
    static void fill(Contender contender, String topic, int records) throws Exception {
        Topics.create(contender, topic, PARTITIONS);
        ClientProduce.produce(contender, topic, records, RECORD_BYTES, Map.of());
    }

    /** Lets groups begin with the first record, and waits until the broker knows it. */
    static void beginAtEarliest(Contender contender, List<String> groups) throws Exception {
        var earliest = new AlterConfigOp(new ConfigEntry(RESET, "earliest"), AlterConfigOp.OpType.SET);
        var changes = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
        groups.forEach(group -> changes.put(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(earliest)));
        try (var admin = Topics.admin(contender)) {
            admin.incrementalAlterConfigs(changes).all().get();
            Failover.await(
                    "the configs of the groups",
                    () -> admin.describeConfigs(changes.keySet()).all().get().values().stream()
                            .allMatch(config -> config.get(RESET).value().equals("earliest")));
        }
    }

    /** Creates a consumer with default settings, except for the given ones. */
    static KafkaShareConsumer<byte[], byte[]> consumer(
            Contender contender, String group, Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.put("bootstrap.servers", contender.bootstrapServers());
        all.put("group.id", group);
        return new KafkaShareConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** Polls until there are records, and returns their number. */
    static int awaitRecords(KafkaShareConsumer<byte[], byte[]> consumer) {
        long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        while (System.nanoTime() < deadlineNanos) {
            int count = consumer.poll(POLL).count();
            if (count > 0) {
                return count;
            }
        }
        throw new IllegalStateException("A share consumer gets no records");
    }
}
