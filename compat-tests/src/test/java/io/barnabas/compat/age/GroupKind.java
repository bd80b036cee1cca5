package io.barnabas.compat.age;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;

/** The kinds of groups that plain consumers form. {@link PageCounter} has a streams group. */
enum GroupKind {
    CLASSIC,
    CONSUMER,
    SHARE;

    private static final Duration POLL = Duration.ofMillis(50);

    /** A member of a group. It commits or acknowledges what it has polled. */
    record Member(Function<Duration, ConsumerRecords<String, String>> source, Runnable leaving)
            implements AutoCloseable {
        ConsumerRecords<String, String> poll() {
            return source.apply(POLL);
        }

        @Override
        public void close() {
            leaving.run();
        }
    }

    /**
     * Returns a group id with this beginning that is not in the partition of {@link Payments#GROUP}. Among the usual 50
     * partitions of {@code __consumer_offsets}, an application often has one to itself.
     */
    static String id(String name) {
        return partitionOf(name) == partitionOf(Payments.GROUP) ? id(name + "x") : name;
    }

    static int partitionOf(String group) {
        return Utils.abs(group.hashCode()) % ScaledSettings.INTERNAL_PARTITIONS;
    }

    /** The settings of a consumer in a classic group or a consumer group. */
    Map<String, Object> settings(String group, Timescale time) {
        var settings = new HashMap<String, Object>(
                Map.of("group.id", group, "group.protocol", name().toLowerCase(Locale.ROOT)));
        if (this == CLASSIC) {
            settings.put("session.timeout.ms", time.sessionMs());
            settings.put("heartbeat.interval.ms", 1_000);
        }
        return settings;
    }

    /** Lets a new group read the committed records from the beginning. Consumers say this themselves. */
    void prepare(AgingCluster cluster, String group) {
        configure(cluster, group, AlterConfigOp.OpType.SET);
    }

    void delete(AgingCluster cluster, String group) {
        var groups = List.of(group);
        cluster.change(
                admin -> this == SHARE
                        ? admin.deleteShareGroups(groups).all()
                        : admin.deleteConsumerGroups(groups).all(),
                GroupIdNotFoundException.class);
        configure(cluster, group, AlterConfigOp.OpType.DELETE);
    }

    private void configure(AgingCluster cluster, String group, AlterConfigOp.OpType type) {
        if (this == SHARE) {
            var changes = List.of(
                    new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), type),
                    new AlterConfigOp(new ConfigEntry("share.isolation.level", "read_committed"), type));
            var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
            cluster.change(admin ->
                    admin.incrementalAlterConfigs(Map.of(resource, changes)).all());
        }
    }

    Member join(AgingCluster cluster, String group, String topic) {
        var settings = cluster.clientSettings();
        settings.put("group.id", group);
        // A member polls only once a day.
        settings.put("max.poll.interval.ms", (int)
                cluster.time().of(2).plus(AgingCluster.PATIENCE).toMillis());
        if (this == SHARE) {
            var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
            consumer.subscribe(List.of(topic));
            return new Member(consumer::poll, consumer::close);
        }
        settings.putAll(settings(group, cluster.time()));
        settings.put("auto.commit.interval.ms", cluster.time().ms(1));
        var consumer = cluster.consumer(settings);
        consumer.subscribe(List.of(topic));
        return new Member(timeout -> pollAsMember(consumer, timeout), consumer::close);
    }

    /** A classic consumer joins only while it polls, and its new group would expire if it paused for a day. */
    private static ConsumerRecords<String, String> pollAsMember(
            KafkaConsumer<String, String> consumer, Duration timeout) {
        var records = consumer.poll(timeout);
        while (consumer.assignment().isEmpty() && records.isEmpty()) {
            records = consumer.poll(timeout);
        }
        return records;
    }
}
