package io.barnabas.broker.simulation.checkers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedMachine;
import io.barnabas.metadata.controller.CommittedMetadata;
import io.barnabas.metadata.controller.RecordBatchCodec;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.DirectoryIds;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.NoOpRecord;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Decides which committed records may disappear: those of which a fault has destroyed the last copy, and those that
 * the winner of an unclean election lacks, if the operator has allowed it. {@link CommittedRecords} demands all others. A copy
 * is in the store, or on the disk of a replica, whether its node runs or not. Like a topic, a replica is deleted when
 * that is ordered, although its files last a little longer (decision 19 of raft-metadata). The order must not take the
 * last copy.
 */
public final class DestroyedRecords {
    private final SimulatedCluster cluster;
    private final Crashes crashes;
    private final List<Listener> listeners = new ArrayList<>();
    private final List<Listener> electionListeners = new ArrayList<>();
    private final List<ChangeListener> changeListeners = new ArrayList<>();
    private final Set<String> uncleanTopics = new HashSet<>();
    private final Set<TopicIdPartition> uncleanOnce = new HashSet<>();
    /** Topics whose own min.insync.replicas was 1, as a job sets it for internal topics with two replicas. */
    private final Set<Uuid> topicsWithOneCopy = new HashSet<>();
    /** The metadata index at which each node's disk was last damaged. */
    private final Map<Integer, Long> damagedAt = new HashMap<>();
    /** The metadata index from which a reassignment has been about to remove a replica. */
    private final Map<Replica, Long> removingSince = new HashMap<>();
    /** The partition epoch in which a reassignment deleted a replica. An absent node still has its files. */
    private final Map<Replica, Integer> removedAt = new HashMap<>();

    /** Replicas that were added while their nodes were away. Until a node has said where it has one, it begins anew. */
    private final Set<Replica> unconfirmed = new HashSet<>();

    private MetadataImage image = MetadataImage.EMPTY;
    private MetadataImage previous = MetadataImage.EMPTY;

    private record Listener(Predicate<TopicIdPartition> partitions, LongConsumer ofOffset) {}

    /** Sees each change of a partition in the committed metadata. */
    public interface ChangeListener {
        void changed(MetadataImage image, TopicIdPartition id, PartitionImage was, PartitionImage now);
    }

    private record Replica(TopicIdPartition partition, int nodeId) {}

    public DestroyedRecords(SimulatedCluster cluster, Crashes crashes) {
        this.cluster = cluster;
        this.crashes = crashes;
    }

    /** Calls back with the first offset that one of these partitions loses. */
    public void listen(Predicate<TopicIdPartition> partitions, LongConsumer lostFrom) {
        listeners.add(new Listener(partitions, lostFrom));
    }

    /** Calls back with the log start of the winner, before the election's loss is announced. */
    void onUncleanElection(TopicIdPartition id, LongConsumer winnerStart) {
        electionListeners.add(new Listener(id::equals, winnerStart));
    }

    public void onChange(ChangeListener listener) {
        changeListeners.add(listener);
    }

    /** The metadata before the change that the listeners see. */
    MetadataImage previous() {
        return previous;
    }

    /** For the next election only. */
    public void allowUncleanElection(TopicIdPartition id) {
        uncleanOnce.add(id);
    }

    public void allowUncleanElections(String topic) {
        uncleanTopics.add(topic);
    }

    /** Lets a fault hit a disk. It explains only what was still there before it. */
    public void damage(SimulatedMachine machine, Runnable fault) {
        follow(cluster.newestImage());
        forgetRemovals();
        var partitions = partitions(image);
        partitions.values().removeIf(partition -> !partition.replicas().contains(machine.nodeId()));
        var before = cluster.allowsLoss() ? Map.<TopicIdPartition, Long>of() : assertNoneIsLost(partitions);
        damagedAt.put(machine.nodeId(), image.index());
        fault.run();
        if (!cluster.allowsLoss()) {
            // Where only the store has had records since an earlier loss, this fault has taken none.
            partitions
                    .keySet()
                    .removeIf(id -> Objects.equals(before.get(id), 0L)
                            && cluster.losses().isUnsettled(id::equals));
            acceptLosses(partitions);
        } else if (crashes.canDestroyAllCopies()) {
            partitions.forEach((id, partition) -> {
                cluster.losses().add(id, 0, 0, partition.leaderEpoch(), 0);
                announce(id, 0);
            });
        }
    }

    /** Lets a process be killed. That takes no record, except for a copy that only {@link #servesDespiteInjury} has counted. */
    public void kill(SimulatedMachine machine, Runnable kill) {
        var partitions = partitions(image);
        partitions
                .entrySet()
                .removeIf(
                        each -> cluster.allowsLoss() || !servesDespiteInjury(machine, each.getKey(), each.getValue()));
        var before = assertNoneIsLost(partitions);
        kill.run();
        partitions.keySet().removeAll(before.keySet());
        acceptLosses(partitions);
    }

    /** Returns {@link #shortOnDisks}. */
    private Map<TopicIdPartition, Long> assertNoneIsLost(Map<TopicIdPartition, PartitionImage> partitions) {
        var ends = shortOnDisks(partitions);
        ends.forEach((id, end) -> assertTrue(
                endInStore(id) >= cluster.committed().end(id),
                () -> "The brokers have deleted all copies of " + id + " from offset " + end + ": "
                        + partitions.get(id)));
        return ends;
    }

    private void acceptLosses(Map<TopicIdPartition, PartitionImage> partitions) {
        shortOnDisks(partitions).forEach((id, end) -> {
            cluster.events()
                    .log(id + " was committed up to " + cluster.committed().end(id) + ". The disks have it up to " + end
                            + ", and the store up to " + endInStore(id));
            assertTrue(
                    crashes.canDestroyAllCopies()
                            || (topicsWithOneCopy.contains(id.topicId()) && crashes.canDestroyOneCopy())
                            || partitions.get(id).oldReplicas().size() == 1,
                    () -> id + " was committed with too few copies");
            cluster.committed()
                    .destroyed(id, end, endInStore(id), partitions.get(id).leaderEpoch());
            announce(id, Math.max(end, endInStore(id)));
        });
    }

    private long endInStore(TopicIdPartition id) {
        return image.tiers()
                .pointer(id.topicId(), id.topicPartition().partition())
                .endOffset();
    }

    /** The partitions of which no disk has all committed records, each with the end of its best copy. */
    private Map<TopicIdPartition, Long> shortOnDisks(Map<TopicIdPartition, PartitionImage> partitions) {
        var ends = new LinkedHashMap<TopicIdPartition, Long>();
        partitions.keySet().forEach(id -> ends.put(id, 0L));
        for (var machine : cluster.machines()) {
            var here = ends.keySet().stream()
                    .filter(id -> partitions.get(id).replicas().contains(machine.nodeId()))
                    .filter(id -> mayHaveRecords(new Replica(id, machine.nodeId())))
                    .toList();
            if (!here.isEmpty()) {
                try (var disk = new DiskContents(cluster, machine)) {
                    for (var id : here) {
                        ends.merge(id, disk.end(id, cluster.committed()), Math::max);
                        if (servesDespiteInjury(machine, id, partitions.get(id))) {
                            ends.merge(id, disk.endBehindPromisedCut(id, cluster.committed()), Math::max);
                        }
                    }
                }
            }
            ends.entrySet()
                    .removeIf(end -> end.getValue() >= cluster.committed().endWithUnread(end.getKey()));
        }
        return ends;
    }

    /** A start may cut a log off at a damaged file. While its node runs, the later files are still a copy. */
    private boolean servesDespiteInjury(SimulatedMachine machine, TopicIdPartition id, PartitionImage partition) {
        return cluster.committed().injured().isUnhealed(machine.nodeId(), id)
                && machine.node().isServing()
                && machine.node().partition(id.topicPartition()) != null
                && partition.isr().contains(machine.nodeId());
    }

    private boolean mayHaveRecords(Replica replica) {
        return !removedAt.containsKey(replica) && !unconfirmed.contains(replica);
    }

    private void announce(TopicIdPartition id, long offset) {
        tell(listeners, id, offset);
    }

    private static void tell(List<Listener> some, TopicIdPartition id, long offset) {
        some.stream()
                .filter(listener -> listener.partitions.test(id))
                .forEach(listener -> listener.ofOffset.accept(offset));
    }

    /** Called with the newest metadata after each event. */
    public void follow(MetadataImage next) {
        if (next.index() > image.index() + 1) {
            followSkipped(next.index());
        }
        if (next.index() != image.index()) {
            advance(next);
        }
    }

    /** A new controller applies several batches in one event. They may remove a replica and add it again. */
    private void followSkipped(long endIndex) {
        var batches = cluster.quorum().committedAfter(0);
        var metadata = new CommittedMetadata();
        for (int index = 1; index < endIndex && index <= batches.size(); index++) {
            metadata.apply(index, batches.get(index - 1));
            if (index > image.index()) {
                advance(metadata.image());
            }
        }
    }

    private void advance(MetadataImage next) {
        var before = partitions(image);
        previous = image;
        image = next;
        next.topics().all().stream()
                .filter(topic -> "1"
                        .equals(next.configs()
                                .of(ResourceType.TOPIC, topic.name())
                                .get("min.insync.replicas")))
                .forEach(topic -> topicsWithOneCopy.add(topic.id()));
        partitions(next).forEach((id, now) -> {
            var was = before.getOrDefault(id, now);
            if (!was.equals(now)) {
                changed(id, was, now);
            }
        });
    }

    private void changed(TopicIdPartition id, PartitionImage was, PartitionImage now) {
        cluster.events()
                .log(id.topicPartition() + ": leader " + now.leader() + " in epoch " + now.leaderEpoch() + ", replicas "
                        + now.replicas() + ", adding " + now.addingReplicas() + ", ISR " + now.isr() + ", ELR "
                        + now.elr());
        if (now.recovering()
                && now.leader() >= 0
                && now.leader() != was.leader()
                && (uncleanOnce.remove(id)
                        || uncleanTopics.contains(id.topicPartition().topic()))) {
            forgetRemovals();
            acceptUncleanElection(id, now);
        } else if (now.recovering() && now.leader() >= 0 && now.leader() != was.leader()) {
            // The best of the replicas may have let lost offsets expire, like the winner of an unclean election.
            try (var disk = new DiskContents(cluster, cluster.machine(now.leader()))) {
                tell(electionListeners, id, disk.start(id));
            }
        }
        for (int nodeId : now.replicas()) {
            if (!now.directoryOf(nodeId).equals(DirectoryIds.LOST)) {
                unconfirmed.remove(new Replica(id, nodeId));
            } else if (!was.replicas().contains(nodeId) || isAddedAgain(nodeId, was, now)) {
                unconfirmed.add(new Replica(id, nodeId));
            }
        }
        changeListeners.forEach(listener -> listener.changed(image, id, was, now));
        var removed = was.replicas().stream()
                .filter(nodeId -> !now.replicas().contains(nodeId) || isAddedAgain(nodeId, was, now))
                .toList();
        removed.stream()
                .filter(nodeId -> !now.replicas().contains(nodeId))
                .forEach(nodeId -> removedAt.put(new Replica(id, nodeId), now.partitionEpoch()));
        if (!removed.isEmpty() && !cluster.allowsLoss()) {
            forgetRemovals();
            checkRemoval(id, now, removed);
        }
        removingSince
                .keySet()
                .removeIf(replica ->
                        replica.partition.equals(id) && !now.removingReplicas().contains(replica.nodeId));
        now.removingReplicas().forEach(nodeId -> removingSince.putIfAbsent(new Replica(id, nodeId), image.index()));
    }

    /** One batch of the metadata may remove an absent node's replica, and begin a reassignment that adds it. */
    private static boolean isAddedAgain(int nodeId, PartitionImage was, PartitionImage now) {
        return now.addingReplicas().contains(nodeId)
                && was.replicas().contains(nodeId)
                && (was.removingReplicas().contains(nodeId)
                        || !was.addingReplicas().contains(nodeId))
                && now.directoryOf(nodeId).equals(DirectoryIds.LOST);
    }

    /** The last leader may go on for a while, so this counts as a loss even if the new one has all records so far. */
    private void acceptUncleanElection(TopicIdPartition id, PartitionImage now) {
        try (var disk = new DiskContents(cluster, cluster.machine(now.leader()))) {
            long end = removedAt.containsKey(new Replica(id, now.leader())) ? 0 : disk.end(id, cluster.committed());
            cluster.events().log(id + " has an unclean election, which keeps the records up to " + end);
            tell(electionListeners, id, disk.start(id));
            cluster.committed().destroyed(id, end, endInStore(id), now.leaderEpoch() - 1);
            announce(id, Math.max(end, endInStore(id)));
        }
    }

    /** The remaining replicas must have all records, unless a fault has hit them while the removal was under way. */
    private void checkRemoval(TopicIdPartition id, PartitionImage now, List<Integer> removed) {
        long orderedAt = removed.stream()
                .mapToLong(nodeId -> removingSince.computeIfAbsent(new Replica(id, nodeId), atOnce -> lastRollCall()))
                .max()
                .orElseThrow();
        if (now.isr().stream().anyMatch(nodeId -> damagedAt.getOrDefault(nodeId, -1L) >= orderedAt)) {
            acceptLosses(Map.of(id, now));
        } else {
            assertNoneIsLost(Map.of(id, now));
        }
    }

    /** Where the controller last took a request that removes replicas at once. */
    private long lastRollCall() {
        var batches = cluster.quorum().committedAfter(0);
        for (int index = (int) Math.min(image.index(), batches.size()); index > 0; index--) {
            if (RecordBatchCodec.decode(batches.get(index - 1)).stream().anyMatch(NoOpRecord.class::isInstance)) {
                return index;
            }
        }
        return image.index();
    }

    /** Called at intervals. */
    public void review() {
        forgetRemovals();
        cluster.losses().settle(this::isWhole, this::leaderEpoch);
    }

    private int leaderEpoch(TopicIdPartition id) {
        var topic = image.topics().byId(id.topicId());
        return topic == null
                ? 0
                : topic.partition(id.topicPartition().partition()).leaderEpoch();
    }

    /** Once a node has heard of the removal, any log that it has is a new replica. It copies even before it serves. */
    private void forgetRemovals() {
        removedAt.entrySet().removeIf(removal -> {
            var id = removal.getKey().partition;
            var machine = cluster.machine(removal.getKey().nodeId);
            var replica = machine.node().partition(id.topicPartition());
            return machine.isUp() && replica != null && replica.leadership().partitionEpoch() > removal.getValue();
        });
    }

    private boolean isWhole(TopicIdPartition id) {
        var topic = image.topics().byId(id.topicId());
        if (topic == null) {
            return true;
        }
        var partition = topic.partition(id.topicPartition().partition());
        return partition.isr().containsAll(partition.replicas())
                && partition.replicas().stream()
                        .allMatch(nodeId -> cluster.machine(nodeId).node().isServing());
    }

    /** All partitions of all topics. */
    public static Map<TopicIdPartition, PartitionImage> partitions(MetadataImage image) {
        var all = new LinkedHashMap<TopicIdPartition, PartitionImage>();
        for (var topic : image.topics().all()) {
            topic.partitions()
                    .forEach(partition ->
                            all.put(new TopicIdPartition(topic.id(), topic.name(), partition.partition()), partition));
        }
        return all;
    }
}
