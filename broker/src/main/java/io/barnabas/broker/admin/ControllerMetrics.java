package io.barnabas.broker.admin;

import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.KafkaMetric;
import io.barnabas.broker.telemetry.MetricSink;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.quorum.QuorumState;

/**
 * Metrics of the whole cluster, under Kafka's names. As in Kafka, every controller reports the same counts, so a
 * dashboard must show their maximum and not their sum. Only {@code activecontrollercount} differs: it is 1 on the
 * active controller.
 */
public final class ControllerMetrics {
    private static final KafkaMetric REGISTRATION = BeanType.CONTROLLER
            .by("broker")
            .intGauge("BrokerRegistrationState", "10: fenced, 20: in controlled shutdown, 30: active");

    private final int nodeId;
    private final Supplier<MetadataImage> image;
    private final Supplier<QuorumState> quorum;

    private ControllerMetrics(int nodeId, Supplier<MetadataImage> image, Supplier<QuorumState> quorum) {
        this.nodeId = nodeId;
        this.image = image;
        this.quorum = quorum;
    }

    public static void register(
            Telemetry telemetry, int nodeId, Supplier<MetadataImage> image, Supplier<QuorumState> quorum) {
        var metrics = new ControllerMetrics(nodeId, image, quorum);
        telemetry.declareFixed(metrics::ofCluster);
        telemetry.declareFixed(metrics::ofQuorum);
        telemetry.declare(metrics::ofBrokers);
    }

    private void ofCluster(MetricSink sink) {
        count(sink, "GlobalTopicCount", "Topics of the cluster", () -> image.get()
                .topics()
                .size());
        count(sink, "GlobalPartitionCount", "Partitions of the cluster", partitions(partition -> true));
        count(
                sink,
                "OfflinePartitionsCount",
                "Partitions without a leader",
                partitions(partition -> partition.leader() == PartitionImage.NO_LEADER));
        count(
                sink,
                "PreferredReplicaImbalanceCount",
                "Partitions whose leader is not their first replica",
                partitions(
                        partition -> partition.leader() != partition.replicas().get(0)));
        count(sink, "ActiveBrokerCount", "Brokers that are not fenced", brokers(broker -> !broker.fenced()));
        count(
                sink,
                "FencedBrokerCount",
                "Brokers that are registered but fenced, usually because they are not running",
                brokers(BrokerImage::fenced));
        count(
                sink,
                "ControlledShutdownBrokerCount",
                "Brokers that are shutting down",
                brokers(BrokerImage::inControlledShutdown));
        sink.add(
                BeanType.CONTROLLER.longGauge(
                        "LastAppliedRecordOffset", "Last entry of the metadata log that is applied"),
                () -> image.get().index());
    }

    private void ofBrokers(MetricSink sink) {
        for (var broker : image.get().cluster().brokers()) {
            int state = broker.fenced() ? 10 : broker.inControlledShutdown() ? 20 : 30;
            sink.add(REGISTRATION, () -> state, Integer.toString(broker.id()));
        }
    }

    private void ofQuorum(MetricSink sink) {
        var raft = BeanType.RAFT;
        DoubleSupplier leader = () -> quorum.get().leaderId();
        count(
                sink,
                "ActiveControllerCount",
                "1 on the active controller, 0 on the others",
                () -> quorum.get().leaderId() == nodeId ? 1 : 0);
        sink.add(
                BeanType.CONTROLLER.longGauge("LastCommittedRecordOffset", "Last committed entry of the metadata log"),
                () -> quorum.get().committedIndex());
        sink.add(BeanType.server("MetadataLoader").intGauge("CurrentControllerId", "The active controller"), leader);
        sink.add(raft.attribute("current-leader", Integer.class, "Node id of the active controller, or -1"), leader);
        sink.add(raft.attribute("current-epoch", Integer.class, "Epoch of the active controller"), () -> quorum.get()
                .term());
        sink.add(
                raft.attribute("high-watermark", Long.class, "Committed records of the metadata log"),
                () -> quorum.get().committedIndex() + 1);
        sink.add(
                raft.attribute("log-end-offset", Long.class, "Records in this node's copy of the metadata log"),
                () -> quorum.get().lastIndex() + 1);
        sink.add(
                raft.attribute("number-of-voters", Integer.class, "Controllers that have a vote"),
                () -> quorum.get().voters().size());
        Supplier<String> role = () -> state(nodeId, quorum.get());
        if (sink.isPage()) {
            sink.add(
                    raft.by("state").attribute("current-state", "Always 1; the label is the role of this node"),
                    () -> 1,
                    role.get());
        } else {
            sink.text(raft.attribute("current-state", String.class, "The role of this node"), role);
        }
    }

    private DoubleSupplier partitions(Predicate<PartitionImage> condition) {
        return () -> image.get().topics().all().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(condition)
                .count();
    }

    private DoubleSupplier brokers(Predicate<BrokerImage> condition) {
        return () -> image.get().cluster().brokers().stream().filter(condition).count();
    }

    private static String state(int nodeId, QuorumState quorum) {
        if (quorum.leaderId() == nodeId) {
            return "leader";
        }
        if (!quorum.voters().contains(nodeId)) {
            return "observer";
        }
        return quorum.leaderId() < 0 ? "unattached" : "follower";
    }

    private static void count(MetricSink sink, String name, String help, DoubleSupplier count) {
        sink.add(BeanType.CONTROLLER.intGauge(name, help), count);
    }
}
