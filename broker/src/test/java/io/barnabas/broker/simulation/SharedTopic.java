package io.barnabas.broker.simulation;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.barnabas.protocol.Uuid;

/** A topic and the share group that consumes it. */
final class SharedTopic {
    /** So high that faults alone do not use up the deliveries of a record. */
    static final int DELIVERY_LIMIT = 25;

    private final List<Target> targets;
    private final List<ShareHistory> histories;
    private boolean mayHaveLost;

    /**
     * Begins the histories of a group.
     *
     * @param targets by partition
     */
    SharedTopic(SimulatedCluster cluster, List<Target> targets, long lockMs) {
        this.targets = targets;
        this.histories = targets.stream()
                .map(target -> new ShareHistory(
                        target.history().toString(),
                        TimeUnit.MILLISECONDS.toNanos(lockMs),
                        DELIVERY_LIMIT,
                        offset -> mayHaveLost || target.history().mayBeDeleted(offset)))
                .toList();
        cluster.destroyed()
                .listen(
                        id -> id.topicId().equals(id())
                                || id.topicPartition().topic().equals(DeadLetterTopic.NAME)
                                || id.topicPartition().topic().startsWith("__"),
                        offset -> mayHaveLost = true);
    }

    static String groupOf(String topic) {
        return "share group of " + topic;
    }

    String groupId() {
        return groupOf(name());
    }

    String name() {
        return targets.get(0).topic();
    }

    Uuid id() {
        return targets.get(0).topicId();
    }

    int partitionCount() {
        return targets.size();
    }

    PartitionHistory records(int partition) {
        return targets.get(partition).history();
    }

    ShareHistory deliveries(int partition) {
        return histories.get(partition);
    }

    /** Whether the cluster may have lost committed records, of this topic, its letters or the coordinators. */
    boolean mayHaveLost() {
        return mayHaveLost;
    }

    /** Checks that the group has finished all records. Precondition: a reader has read them all. */
    void complete() {
        for (var target : targets) {
            deliveries(target.partition()).complete(target.history().knownOffsets());
        }
    }

    /** Checks that the records that the group gave up have letters. Precondition: as for {@link #complete}. */
    void checkLetters(DeadLetterTopic letters) {
        for (var target : targets) {
            deliveries(target.partition()).checkLetters(letters.offsetsOf(target.partition()));
        }
    }
}
