package io.barnabas.compat.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.cluster.TieredStorage;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchResponseData;

/**
 * Measures what a broker needs to upload segments to a directory, and to serve them from there. The writes and the
 * deletions between these two steps are not measured. Each run has a new topic, so no read comes from a broker's cache.
 */
final class Tiering {
    static final String NAME = "tiering";

    private static final int RECORDS = 256;
    private static final int RECORD_BYTES = 1024;
    private static final int BATCH_BYTES =
            RawProduce.batch(RECORDS, RECORD_BYTES).sizeInBytes();
    private static final int BATCHES_PER_SEGMENT = 480;
    private static final long SEGMENT_BYTES = (long) BATCHES_PER_SEGMENT * BATCH_BYTES;
    private static final int SEGMENTS = 4;
    private static final int WARM_UP_LIMIT_S = 60;
    private static final Duration READ_LIMIT = Duration.ofMinutes(2);

    private final Path home;
    private final Figures figures;
    private final WarmUp warmUp;
    /** The batches of the closed segments. */
    private final int batches;

    private int topics;

    Tiering(Path home, double scale, Figures figures) {
        this.home = home;
        this.figures = figures;
        warmUp = new WarmUp(Duration.ofSeconds((int) (WARM_UP_LIMIT_S * scale)));
        batches = BATCHES_PER_SEGMENT * (int) Math.ceil(SEGMENTS * scale);
    }

    void run(Product baseline, int rounds) throws Exception {
        try (var other = started(baseline);
                var ours = started(Product.BARNABAS)) {
            var contenders = List.of(other, ours);
            for (var contender : contenders) {
                warmUp.repeat(NAME, contender, () -> once(contender, new Figures(baseline)));
            }
            for (int round = 0; round < rounds; round++) {
                for (var contender : Bench.inTurn(contenders, round)) {
                    once(contender, figures);
                }
            }
        }
    }

    private Contender started(Product product) throws IOException {
        var settings = new HashMap<>(TieredStorage.in(storeOf(product)));
        settings.putAll(Map.of(
                "log.initial.task.delay.ms", "0",
                "log.retention.check.interval.ms", "500",
                "log.segment.delete.delay.ms", "0",
                "remote.log.manager.task.interval.ms", "500",
                "remote.delete.delay.ms", "0"));
        return Contender.started(product, home.resolve(product.name()), settings);
    }

    private Path storeOf(Product product) {
        return home.resolve("store-" + product);
    }

    private void once(Contender contender, Figures into) throws Exception {
        var topic = NAME + "-" + ++topics;
        fill(contender, topic);
        long end = (long) batches * RECORDS;
        try (var admin = Topics.admin(contender)) {
            measure("upload", contender, into, () -> {
                set(admin, topic, "remote.log.copy.disable", "false");
                Failover.await("the upload", () -> offset(admin, topic, OffsetSpec.latestTiered()) >= end - 1);
            });
            set(admin, topic, "local.retention.bytes", "1");
            Failover.await("the local retention", () -> offset(admin, topic, OffsetSpec.earliestLocal()) >= end);
        }
        awaitDeletion(contender.dataDir().resolve(topic + "-0"));
        measure("read", contender, into, () -> read(contender, topic, end));
        Growth.deleteTopic(topic, contender);
        awaitDeletion(storeOf(contender.product()));
    }

    private void fill(Contender contender, String topic) throws Exception {
        var configs = Map.of(
                "remote.storage.enable", "true",
                "remote.log.copy.disable", "true",
                "segment.bytes", Long.toString(SEGMENT_BYTES));
        Topics.create(contender, topic, 1, configs);
        var frame =
                RawConnection.frame(RawProduce.request(topic, 0, RawProduce.batch(RECORDS, RECORD_BYTES)), (short) 9);
        try (var connection = contender.connect()) {
            // One more batch closes the last segment.
            for (int i = 0; i <= batches; i++) {
                connection.send(frame);
                connection.receive();
            }
        }
    }

    private void measure(String step, Contender contender, Figures into, WarmUp.Run run) throws Exception {
        BackedMemory.touch();
        double before = contender.cpu().withoutJitS();
        long beganNanos = System.nanoTime();
        run.once();
        double seconds = (System.nanoTime() - beganNanos) / 1e9;
        double cpuS = contender.cpu().withoutJitS() - before;
        double gib = (double) batches * BATCH_BYTES / (1 << 30);
        var name = NAME + "-" + step;
        into.add(name + ", " + Load.Unit.GIB.cpu, contender.product(), cpuS / gib);
        into.add(name + ", " + Load.Unit.GIB.rate, contender.product(), gib / seconds);
        System.out.printf(Locale.ROOT, "%s %s: %.3f %s%n", name, contender.product(), cpuS / gib, Load.Unit.GIB.cpu);
    }

    /** A response may be empty while the broker downloads. */
    private static void read(Contender contender, String topic, long end) throws IOException {
        long deadline = System.nanoTime() + READ_LIMIT.toNanos();
        try (var connection = contender.connect()) {
            for (long offset = 0; offset < end; ) {
                connection.send(RawConnection.frame(RawFetch.request(topic, offset, 1 << 20), RawFetch.VERSION));
                FetchResponseData answer = RawConnection.decode(connection.receive(), (short) 1, RawFetch.VERSION);
                var partition = answer.responses().get(0).partitions().get(0);
                if (partition.errorCode() != 0 || System.nanoTime() > deadline) {
                    throw new IllegalStateException(
                            contender.product() + " stops at offset " + offset + ", error " + partition.errorCode());
                }
                offset += (long) (partition.records().sizeInBytes() / BATCH_BYTES) * RECORDS;
            }
        }
    }

    /** Waits until the segments in a folder are gone, so that no measurement pays for their deletion. */
    private static void awaitDeletion(Path folder) throws Exception {
        // Kafka's indexes of the active segment are sparse files of 20 MiB.
        Failover.await("deletions in " + folder, () -> Contender.bytes(folder.toFile()) < SEGMENT_BYTES / 4);
    }

    private static void set(Admin admin, String topic, String key, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
                .all()
                .get();
    }

    private static long offset(Admin admin, String topic, OffsetSpec which) throws Exception {
        var partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, which))
                .partitionResult(partition)
                .get()
                .offset();
    }
}
