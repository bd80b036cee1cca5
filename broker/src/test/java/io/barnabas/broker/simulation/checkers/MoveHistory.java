package io.barnabas.broker.simulation.checkers;

import java.util.List;

import io.barnabas.broker.simulation.machines.BrokerFates;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.metadata.controller.CommittedMetadata;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;

/** Follows the committed metadata batch by batch, and checks each move of replicas that it finds there. */
public final class MoveHistory {
    private final SimulatedCluster cluster;
    private final int maxMoves;
    private final int maxDown;
    private final CommittedMetadata metadata = new CommittedMetadata();
    private int batches;
    private int begun;
    private long lastChangeNs;

    /**
     * Begins with the first batch.
     *
     * @param maxMoves how many partitions may move at once
     * @param maxDown how many brokers may be down when a move begins
     */
    public MoveHistory(SimulatedCluster cluster, int maxMoves, int maxDown) {
        this.cluster = cluster;
        this.maxMoves = maxMoves;
        this.maxDown = maxDown;
    }

    /** How many moves have begun. */
    public int begun() {
        return begun;
    }

    /** When the replicas of a partition last changed, or their order. */
    public long lastChangeNs() {
        return lastChangeNs;
    }

    /** Checks what was committed since the last call. */
    public void check() {
        for (var batch : cluster.quorum().committedAfter(batches)) {
            var before = metadata.image();
            metadata.apply(++batches, batch);
            check(before, metadata.image());
        }
    }

    private void check(MetadataImage before, MetadataImage after) {
        int moving = 0;
        int begunBefore = begun;
        for (var topic : after.topics().all()) {
            var earlier = before.topics().byId(topic.id());
            for (var partition : topic.partitions()) {
                moving += partition.isReassigning() && partition.leader() != PartitionImage.NO_LEADER ? 1 : 0;
                var was = earlier == null ? partition : earlier.partition(partition.partition());
                if (!was.replicas().equals(partition.replicas())) {
                    changed(topic.name() + "-" + partition.partition(), was, partition, before);
                }
            }
        }
        // A move without a leader copies nothing and takes no place. It may go on at any time.
        check(
                begun == begunBefore || moving <= maxMoves,
                moving + " partitions move at once, but the limit is " + maxMoves);
    }

    private void changed(String name, PartitionImage was, PartitionImage now, MetadataImage before) {
        cluster.events().log(name + ": replicas " + was.replicas() + " become " + now.replicas());
        lastChangeNs = cluster.events().nanoTime();
        check(
                now.replicas().size() - now.removingReplicas().size() == BrokerFates.REPLICAS,
                name + " gets another number of replicas: " + now);
        var added = now.replicas().stream()
                .filter(id -> !was.replicas().contains(id))
                .toList();
        if (!added.isEmpty()) {
            begun++;
            var down = down(before);
            check(down.size() <= maxDown, name + " begins to move while the brokers " + down + " are down");
            check(
                    added.stream().allMatch(before.cluster()::isActive),
                    name + " moves to a broker that is down: " + added);
        }
    }

    /** The fenced brokers that have replicas. One that is only getting its first ones is missed by nobody. */
    private static List<Integer> down(MetadataImage image) {
        return image.topics().all().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.replicas().stream()
                        .filter(id -> !partition.addingReplicas().contains(id)))
                .distinct()
                .filter(id -> image.cluster().broker(id).fenced())
                .toList();
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
