package io.barnabas.compat.age;

import java.nio.file.Path;
import java.util.Properties;

import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers;

/**
 * A Streams application with exactly-once processing, in a streams group, which counts {@link PageViews} in windows. Now
 * and then it is away for days. It then comes back without its state, and with a new transactional id.
 */
final class PageCounter implements Activity {
    static final String TOPIC = "counts";

    private static final int CYCLE_DAYS = 30;
    private static final int DAYS_AWAY = 3;

    private final AgingCluster cluster;
    private final Path stateDir;
    private KafkaStreams streams;

    PageCounter(AgingCluster cluster, Path stateDir) {
        this.cluster = cluster;
        this.stateDir = stateDir;
    }

    @Override
    public void live(int day) {
        if ((day + CYCLE_DAYS / 2) % CYCLE_DAYS < DAYS_AWAY) {
            end();
        } else if (streams == null) {
            streams = new KafkaStreams(topology(), settings());
            // A restart may outlast a transaction. The output shows whether the new thread continues at the right
            // place.
            streams.setUncaughtExceptionHandler(failure -> StreamThreadExceptionResponse.REPLACE_THREAD);
            streams.start();
        }
    }

    private Topology topology() {
        var builder = new StreamsBuilder();
        builder.<String, String>stream(PageViews.TOPIC)
                .groupBy((page, view) -> page, Grouped.as("pages"))
                .windowedBy(TimeWindows.ofSizeWithNoGrace(PageViews.window(cluster.time())))
                .aggregate(
                        () -> "0",
                        (page, view, before) -> view + " " + (countOf(before) + 1),
                        Materialized.as("windows"))
                .toStream((window, counted) -> window.key())
                .to(TOPIC);
        return builder.build();
    }

    private static long countOf(String counted) {
        return Long.parseLong(counted.substring(counted.lastIndexOf(' ') + 1));
    }

    private Properties settings() {
        var time = cluster.time();
        var settings = new Properties();
        settings.putAll(cluster.clientSettings());
        settings.put("application.id", GroupKind.id("counter"));
        settings.put("group.protocol", "streams");
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("replication.factor", 3);
        settings.put("commit.interval.ms", Math.min(time.day().toMillis(), 10_000));
        settings.put("producer.transaction.timeout.ms", 2 * time.sessionMs());
        settings.put("producer.batch.size", AgingCluster.BATCH_BYTES);
        settings.put("topic.internal.segment.bytes", AgingCluster.SEGMENT_BYTES);
        settings.put("repartition.purge.interval.ms", time.ms(1));
        settings.put(
                "windowstore.changelog.additional.retention.ms",
                time.retention().toMillis());
        settings.put("state.dir", stateDir.toString());
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("dsl.store.suppliers.class", InMemoryDslStoreSuppliers.class);
        settings.put("statestore.cache.max.bytes", 0);
        return settings;
    }

    @Override
    public void end() {
        if (streams != null) {
            streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
                    .withTimeout(AgingCluster.PATIENCE));
            streams = null;
        }
    }
}
