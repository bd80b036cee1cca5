package io.barnabas.compat.releases;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.compat.mirror.Side;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A log that the release has repaired, and one with a record that no replica has. With several replicas, the repair has
 * copied a record. With one, it has rebuilt an index.
 */
final class DamagedLogs implements ReleasedState {
    static final TopicPartition DAMAGED = new TopicPartition("damaged", 0);
    static final String REPAIRED = "repaired";

    private static final int RECORDS = 9;
    private static final int PER_SEGMENT = 3;
    /** In the middle of a closed segment. */
    private static final int HOLE = 4;

    private static final String LOSS = "damaged 4 4 changed-bytes lost";
    private static final Map<String, String> CONFIGS = Map.of("segment.ms", "50000", "retention.ms", "-1");

    private final Side cluster;

    DamagedLogs(Side cluster) {
        this.cluster = cluster;
    }

    @Override
    public void create(BuildCommands release) throws Exception {
        cluster.createTopic(new NewTopic(DAMAGED.topic(), Optional.of(1), Optional.of((short) 1)).configs(CONFIGS));
        cluster.createTopic(REPAIRED, 1, CONFIGS);
        writeSegments(DAMAGED.topic());
        writeSegments(REPAIRED);
        changeRecord(DAMAGED.topic());
        if (isReplicated()) {
            changeRecord(REPAIRED);
        } else {
            Files.delete(segmentOfHole(REPAIRED, ".timeindex"));
        }
        var checked = damage(release, "check " + DAMAGED.topic() + " " + REPAIRED);
        assertTrue(checked.contains(LOSS), checked::toString);
        // A release lists a repair only a moment after its end, so its check may return without it.
        var rows = List.of(LOSS, repair());
        Side.await("the release lists " + rows, () -> rows.equals(damage(release, "list")));
    }

    /** The list is that of the whole cluster, so it would also show a false alarm. */
    @Override
    public void assertIntact(BuildCommands commands) throws Exception {
        assertEquals(List.of(LOSS, repair()), damage(commands, "list"));
        assertServesIntactRecords();
    }

    /** For an archive, because a repair is listed for only a week. The check reads all logs. */
    void assertIntactAtAnyAge(BuildCommands today) throws Exception {
        for (var verb : List.of("list", "check")) {
            var rows = damage(today, verb);
            rows.remove(repair());
            assertEquals(List.of(LOSS), rows, verb);
        }
        assertServesIntactRecords();
    }

    @Override
    public void finish(BuildCommands today) throws Exception {
        today.succeedWithText("damage give-up " + DAMAGED.topic() + " --yes");
        try (var consumer = consumer(DAMAGED)) {
            assertEquals(
                    values(IntStream.range(0, RECORDS).filter(offset -> offset != HOLE)), read(consumer, 0, RECORDS));
        }
    }

    private void assertServesIntactRecords() {
        try (var consumer = consumer(new TopicPartition(REPAIRED, 0))) {
            assertEquals(values(IntStream.range(0, RECORDS)), read(consumer, 0, RECORDS));
        }
        try (var consumer = consumer(DAMAGED)) {
            assertEquals(values(IntStream.range(0, HOLE)), read(consumer, 0, HOLE));
            var refusal = assertThrows(KafkaException.class, () -> consumer.poll(Side.PATIENCE));
            assertTrue(refusal.getMessage().contains("corrupt"), refusal::toString);
            assertEquals(values(IntStream.range(HOLE + 1, RECORDS)), read(consumer, HOLE + 1, RECORDS));
        }
    }

    private String repair() throws Exception {
        return REPAIRED + (isReplicated() ? " 4 4 changed-bytes" : " null null index") + " repaired";
    }

    private boolean isReplicated() throws Exception {
        return cluster.describe(REPAIRED).partitions().get(0).replicas().size() > 1;
    }

    /** After each start, a broker tries the repair again. */
    private List<String> damage(BuildCommands commands, String words) {
        var rows = new ArrayList<String>();
        Side.await("no repair is under way", () -> {
            rows.clear();
            for (var row : commands.run(2, "damage " + words + " --bootstrap-server " + cluster.servers())) {
                rows.add(Stream.of("topic", "firstOffset", "lastOffset", "cause", "state")
                        .map(field -> row.required(field).asText())
                        .collect(Collectors.joining(" ")));
            }
            return rows.stream().noneMatch(row -> row.matches(".* (repairing|waiting)"));
        });
        rows.sort(null);
        return rows;
    }

    /** Each record is a batch. Records that are far apart in time begin new segments. */
    private void writeSegments(String topic) throws Exception {
        long first = System.currentTimeMillis() - Duration.ofHours(1).toMillis();
        try (var producer = cluster.producer(Map.of())) {
            for (int offset = 0; offset < RECORDS; offset++) {
                long time = first + Duration.ofMinutes(offset / PER_SEGMENT).toMillis();
                producer.send(new ProducerRecord<>(topic, 0, time, "key", value(offset)))
                        .get();
            }
        }
    }

    private void changeRecord(String topic) throws Exception {
        var segment = segmentOfHole(topic, ".log");
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(Files.readString(segment, ISO_8859_1).indexOf(value(HOLE)));
            file.write('?');
        }
    }

    private Path segmentOfHole(String topic, String ending) throws Exception {
        var leader = cluster.describe(topic).partitions().get(0).leader();
        var name = topic + "-0/" + "%020d".formatted(HOLE - HOLE % PER_SEGMENT) + ending;
        return cluster.nodes().stream()
                .filter(node -> node.port() == leader.port())
                .flatMap(node -> node.dataDirs().stream())
                .map(dir -> dir.resolve(name))
                .filter(Files::exists)
                .findAny()
                .orElseThrow(() -> new IOException("The leader has no file " + name));
    }

    private KafkaConsumer<String, String> consumer(TopicPartition partition) {
        var consumer = Contents.consumer(cluster.servers(), Map.of());
        consumer.assign(List.of(partition));
        return consumer;
    }

    private static List<String> read(KafkaConsumer<String, String> consumer, long from, long end) {
        var partition = consumer.assignment().iterator().next();
        var values = new ArrayList<String>();
        consumer.seek(partition, from);
        Side.await(partition + " is read up to " + end, () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return consumer.position(partition) >= end;
        });
        return values;
    }

    private static List<String> values(IntStream offsets) {
        return offsets.mapToObj(DamagedLogs::value).toList();
    }

    private static String value(int offset) {
        return "record " + offset;
    }
}
