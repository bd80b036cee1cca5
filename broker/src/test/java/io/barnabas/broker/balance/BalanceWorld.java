package io.barnabas.broker.balance;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.DirectoryIds;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DiskUsageRequest;
import io.barnabas.protocol.metadata.BrokerRegistrationChangeRecord;
import io.barnabas.protocol.metadata.ConfigRecord;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.metadata.PartitionRecord;
import io.barnabas.protocol.metadata.RegisterBrokerRecord;
import io.barnabas.protocol.metadata.TopicRecord;
import io.barnabas.protocol.metadata.UnregisterBrokerRecord;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A cluster with one topic around {@link BalanceRules}, without I/O. Time passes in seconds. */
final class BalanceWorld {
    static final int ABSENT_S = 100;
    static final int STABLE_S = 20;
    static final int PAUSE_S = 400;
    static final int MAX_MOVES = 2;
    static final long DISK_BYTES = 1_000_000;

    private static final Uuid TOPIC = new Uuid(9, 9);
    private static final BalanceSettings SETTINGS = new BalanceSettings(
            true, 1_000, ABSENT_S * 1_000L, STABLE_S * 1_000L, PAUSE_S * 1_000L, MAX_MOVES, 1, 85, 1);

    final List<Step> begun = new ArrayList<>();
    final List<Step> givenUp = new ArrayList<>();
    /** What fills the disk of a broker besides its replicas. */
    final Map<Integer, Long> otherBytes = new HashMap<>();
    /** The sizes of partitions that do not have {@link #partitionBytes}. */
    final Map<Integer, Long> sizes = new HashMap<>();

    long partitionBytes = 1_000;
    /** Whether reassignments finish within a second. */
    boolean copies = true;
    /** Whether brokers report their disks. */
    boolean reports = true;

    private BalanceRules rules = new BalanceRules();
    private MetadataImage image =
            MetadataImage.EMPTY.apply(new TopicRecord().name("t").topicId(TOPIC));
    private long nowMs = -5_000;
    private long epoch;

    /** Puts the replicas on the brokers 1 to n in turn. */
    BalanceWorld(int brokers, int partitions, int replicas) {
        for (int id = 1; id <= brokers; id++) {
            start(id);
        }
        for (int index = 0; index < partitions; index++) {
            var ids = new ArrayList<Integer>();
            for (int i = 0; i < replicas; i++) {
                ids.add(1 + (index + i) % brokers);
            }
            image = image.apply(new PartitionRecord()
                    .topicId(TOPIC)
                    .partitionId(index)
                    .replicas(ids)
                    .isr(ids)
                    .leader(ids.get(0)));
        }
    }

    void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowMs += 1_000;
            for (var partition : partitions()) {
                if (copies
                        && partition.isReassigning()
                        && partition.addingReplicas().stream().allMatch(this::isUp)) {
                    settle(partition, Reassignments.target(partition));
                }
            }
            image.cluster().brokers().stream()
                    .filter(broker -> reports && broker.isActive())
                    .forEach(broker -> rules.report(usage(broker.id())));
            var steps = rules.decide(image, SETTINGS, nowMs).steps();
            for (var step : steps) {
                var request = step.request();
                assertEquals(partition(request.partition()).partitionEpoch(), request.partitionEpoch());
            }
            steps.forEach(this::take);
        }
    }

    private void take(Step step) {
        var request = step.request();
        if (request.cancels()) {
            givenUp.add(step);
            cancel(request.partition());
        } else {
            begun.add(step);
            reassign(request.partition(), request.target());
        }
        rules.accepted(step);
    }

    private DiskUsageRequest usage(int broker) {
        var topic = new DiskUsageRequest.TopicUsage().name("t");
        for (var partition : partitions()) {
            if (holds(partition, broker)) {
                topic.replicas()
                        .add(new DiskUsageRequest.ReplicaUsage()
                                .partition(partition.partition())
                                .sizeBytes(size(partition)));
            }
        }
        var directory = new DiskUsageRequest.LogDirUsage()
                .totalBytes(DISK_BYTES)
                .freeBytes(DISK_BYTES - usedBytes(broker))
                .topics(List.of(topic));
        return new DiskUsageRequest().brokerId(broker).logDirs(List.of(directory));
    }

    private static boolean holds(PartitionImage partition, int broker) {
        return partition.replicas().contains(broker)
                && !partition.addingReplicas().contains(broker);
    }

    private long size(PartitionImage partition) {
        return sizes.getOrDefault(partition.partition(), partitionBytes);
    }

    long usedBytes(int broker) {
        return otherBytes.getOrDefault(broker, 0L)
                + partitions().stream()
                        .filter(partition -> holds(partition, broker))
                        .mapToLong(this::size)
                        .sum();
    }

    void reassign(int index, List<Integer> target) {
        var partition = partition(index);
        var removing = without(partition.replicas(), target);
        var replicas = Stream.concat(target.stream(), removing.stream()).toList();
        change(
                partition,
                withReplicas(replicas)
                        .addingReplicas(without(target, partition.replicas()))
                        .removingReplicas(removing));
    }

    void cancel(int index) {
        var partition = partition(index);
        settle(partition, without(partition.replicas(), partition.addingReplicas()));
    }

    private void settle(PartitionImage partition, List<Integer> replicas) {
        change(partition, withReplicas(replicas).addingReplicas(List.of()).removingReplicas(List.of()));
        elect();
    }

    private static PartitionChangeRecord withReplicas(List<Integer> replicas) {
        return new PartitionChangeRecord()
                .replicas(replicas)
                .directories(Collections.nCopies(replicas.size(), DirectoryIds.UNASSIGNED));
    }

    private static List<Integer> without(List<Integer> all, List<Integer> others) {
        return all.stream().filter(id -> !others.contains(id)).toList();
    }

    private void change(PartitionImage partition, PartitionChangeRecord change) {
        image = image.apply(change.topicId(TOPIC).partitionId(partition.partition()));
    }

    private void elect() {
        for (var partition : partitions()) {
            var isr = partition.replicas().stream()
                    .filter(id -> holds(partition, id) && isUp(id))
                    .toList();
            int leader = isr.isEmpty() ? PartitionImage.NO_LEADER : isr.get(0);
            var nextIsr = isr.isEmpty() ? partition.isr() : isr;
            if (leader != partition.leader() || !nextIsr.equals(partition.isr())) {
                change(partition, new PartitionChangeRecord().isr(nextIsr).leader(leader));
            }
        }
    }

    void start(int id) {
        image = image.apply(new RegisterBrokerRecord()
                .brokerId(id)
                .brokerEpoch(++epoch)
                .fenced(false)
                .rack(null)
                .logDirs(List.of(new Uuid(id, 500))));
        changed(id);
    }

    void stop(int id) {
        image = image.apply(changeOf(id).fenced((byte) 1));
        changed(id);
    }

    void unregister(int id) {
        image = image.apply(new UnregisterBrokerRecord()
                .brokerId(id)
                .brokerEpoch(image.cluster().broker(id).epoch()));
        changed(id);
    }

    void cordon(int id) {
        image = image.apply(changeOf(id).cordonedLogDirs(List.of(new Uuid(id, 500))));
    }

    private BrokerRegistrationChangeRecord changeOf(int id) {
        return new BrokerRegistrationChangeRecord()
                .brokerId(id)
                .brokerEpoch(image.cluster().broker(id).epoch());
    }

    private void changed(int id) {
        rules.observe(image.cluster(), Set.of(id), SETTINGS, nowMs);
        elect();
    }

    void set(String key, String value) {
        set(ResourceType.BROKER, "", key, value);
    }

    void setForTopic(String key, String value) {
        set(ResourceType.TOPIC, "t", key, value);
    }

    private void set(ResourceType type, String name, String key, String value) {
        image = image.apply(new ConfigRecord()
                .resourceType(type.id())
                .resourceName(name)
                .name(key)
                .value(value));
    }

    void replaceController() {
        rules = new BalanceRules();
    }

    Status status() {
        return rules.status();
    }

    List<Integer> silentBrokers() {
        return rules.silentBrokers();
    }

    private boolean isUp(int id) {
        return image.cluster().isActive(id);
    }

    List<PartitionImage> partitions() {
        return image.topics().byId(TOPIC).partitions();
    }

    PartitionImage partition(int index) {
        return partitions().get(index);
    }

    List<PartitionImage> moving() {
        return partitions().stream().filter(PartitionImage::isReassigning).toList();
    }

    int replicasOn(int broker) {
        return image.topics().replicasOn(broker);
    }
}
