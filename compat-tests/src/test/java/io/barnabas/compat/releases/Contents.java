package io.barnabas.compat.releases;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

import io.barnabas.compat.programs.Waiting;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Reads what a cluster stores, as Kafka's clients see it. Each fact has a name and a value. */
final class Contents {
    /** Topics whose names begin like this are compacted. Only the last record of each key counts. */
    static final String COMPACTED = "compacted";

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int SHOWN = 10;

    private Contents() {}

    static void assertSame(Map<String, String> before, Map<String, String> after) {
        var all = new TreeMap<>(before);
        all.putAll(after);
        var differences = all.keySet().stream()
                .filter(name -> !all.get(name).equals(before.get(name)) || !after.containsKey(name))
                .map(name -> name + " was " + before.get(name) + " and is " + after.get(name))
                .toList();
        assertEquals(
                List.of(),
                differences.stream().limit(SHOWN).toList(),
                differences.size() + " of " + all.size() + " facts differ");
    }

    /** Records, topics, configs, features and committed offsets. */
    static Map<String, String> all(Admin admin, String servers) throws ExecutionException, InterruptedException {
        var facts = records(admin, servers);
        facts.put("cluster id", admin.describeCluster().clusterId().get());
        admin.describeFeatures()
                .featureMetadata()
                .get()
                .finalizedFeatures()
                .forEach((name, range) -> facts.put("feature " + name, Short.toString(range.maxVersionLevel())));
        var resources = new ArrayList<>(List.of(
                new ConfigResource(ConfigResource.Type.BROKER, ""),
                new ConfigResource(ConfigResource.Type.BROKER, "1")));
        for (var topic : admin.listTopics().names().get()) {
            resources.add(new ConfigResource(ConfigResource.Type.TOPIC, topic));
        }
        for (var group : admin.listGroups().all().get()) {
            var id = group.groupId();
            facts.put("group " + id, group.type() + " " + group.protocol());
            resources.add(new ConfigResource(ConfigResource.Type.GROUP, id));
            if (group.type().equals(Optional.of(GroupType.SHARE))) {
                continue;
            }
            admin.listConsumerGroupOffsets(id)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .forEach((partition, offset) -> facts.put("offset of " + id + " in " + partition, "" + offset));
        }
        admin.describeConfigs(resources).all().get().forEach((resource, config) -> config.entries().stream()
                .filter(Contents::isStored)
                .forEach(entry -> facts.put(
                        "config " + entry.name() + " of " + resource.type() + " " + resource.name(), entry.value())));
        return facts;
    }

    private static boolean isStored(ConfigEntry entry) {
        return entry.source().name().startsWith("DYNAMIC_");
    }

    /**
     * The ids of the topics, the ends of their partitions, and their records in both isolation levels. A consumer cannot
     * get past the hole of {@link DamagedLogs}, which therefore reads that log itself.
     */
    static Map<String, String> records(Admin admin, String servers) throws ExecutionException, InterruptedException {
        var facts = new TreeMap<String, String>();
        var partitions = new ArrayList<TopicPartition>();
        for (var topic : admin.describeTopics(admin.listTopics().names().get())
                .allTopicNames()
                .get()
                .values()) {
            facts.put("topic " + topic.name(), topic.topicId().toString());
            topic.partitions().forEach(each -> partitions.add(new TopicPartition(topic.name(), each.partition())));
        }
        for (var isolation : List.of("read_committed", "read_uncommitted")) {
            try (var consumer = consumer(servers, Map.of("isolation.level", isolation))) {
                var starts = consumer.beginningOffsets(partitions);
                var ends = consumer.endOffsets(partitions);
                partitions.forEach(
                        each -> facts.put(isolation + " range " + each, starts.get(each) + ".." + ends.get(each)));
                var readable = partitions.stream()
                        .filter(each -> !each.equals(DamagedLogs.DAMAGED))
                        .toList();
                consumer.assign(readable);
                Waiting.until("all records are read, up to " + ends, PATIENCE, () -> {
                    consumer.poll(Duration.ofMillis(100))
                            .forEach(record -> facts.put(isolation + " " + place(record), content(record)));
                    return readable.stream().allMatch(each -> consumer.position(each) >= ends.get(each));
                });
            }
        }
        return facts;
    }

    private static String place(ConsumerRecord<String, String> record) {
        return record.topic() + "-" + record.partition()
                + (record.topic().startsWith(COMPACTED) ? " key " + record.key() : " offset " + record.offset());
    }

    private static String content(ConsumerRecord<String, String> record) {
        var text = new StringBuilder(record.key() + "=" + record.value());
        record.headers().forEach(header -> text.append(" " + header.key() + ":" + new String(header.value(), UTF_8)));
        return text + " at " + record.offset() + " " + record.timestampType() + " " + record.timestamp() + " epoch "
                + record.leaderEpoch();
    }

    static void writeOneRecordToEach(String servers, String topic, int partitions)
            throws ExecutionException, InterruptedException {
        try (var producer = producer(servers, Map.of())) {
            for (int partition = 0; partition < partitions; partition++) {
                producer.send(new ProducerRecord<>(topic, partition, "key", "value"))
                        .get();
            }
        }
    }

    static KafkaProducer<String, String> producer(String servers, Map<String, ?> settings) {
        var all = new HashMap<String, Object>(settings);
        all.put("bootstrap.servers", servers);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    static KafkaConsumer<String, String> consumer(String servers, Map<String, ?> settings) {
        var all = new HashMap<String, Object>(settings);
        all.putAll(Map.of(
                "bootstrap.servers",
                servers,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false,
                "max.poll.records",
                100_000,
                "fetch.max.wait.ms",
                50));
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }
}
