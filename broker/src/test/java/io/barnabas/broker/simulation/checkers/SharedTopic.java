package io.barnabas.broker.simulation.checkers;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;

/** A topic and the share group that consumes it. */
public final class SharedTopic {
    /** So high that faults alone do not use up the deliveries of a record. */
    public static final int DELIVERY_LIMIT = 25;

    private static final String STATE_TOPIC = "__share_group_state";

    private final Set<Integer> withoutState = new HashSet<>();
    private final List<Target> targets;
    private final List<ShareHistory> histories;
    private final EventQueue events;
    private final Losses losses;

    /**
     * Begins the histories of a group.
     *
     * @param targets by partition
     */
    public SharedTopic(SimulatedCluster cluster, List<Target> targets, long lockMs) {
        this.targets = targets;
        this.events = cluster.events();
        this.losses = cluster.losses();
        this.histories = targets.stream()
                .map(target -> new ShareHistory(
                        target.history().toString(),
                        TimeUnit.MILLISECONDS.toNanos(lockMs),
                        DELIVERY_LIMIT,
                        offset -> target.history().mayBeDeleted(offset) || isExcused(target.partition(), offset)))
                .toList();
    }

    /** Whether a loss has touched a record, or the state of its deliveries. */
    public boolean isExcused(int partition, long offset) {
        var id = targets.get(partition).id();
        Predicate<TopicIdPartition> related =
                other -> other.equals(id) || isState(other) || other.topic().equals(DeadLetterTopic.NAME);
        return losses.excuse(
                "deliveries",
                losses.include(id, offset)
                        || mayHaveLostStart(partition)
                        || deliveries(partition)
                                .hasWork(
                                        offset,
                                        (fromNs, toNs) ->
                                                losses.touch(related, events.msAt(fromNs), events.msAt(toNs))));
    }

    /** Whether a loss has touched the creation of the group's state. The group then begins again, or waits for an operator. */
    public boolean mayHaveLostStart(int partition) {
        long firstNs = deliveries(partition).firstDeliveryNs().orElse(events.nanoTime());
        return withoutState.contains(partition) || losses.touch(SharedTopic::isState, 0, events.msAt(firstNs));
    }

    /** The coordinator knows no start. A loss explains that, because the snapshots before the lost one may be pruned. */
    public void hasNoState(int partition) {
        if (losses.touchSince(Losses.inTopic(STATE_TOPIC), 0)) {
            withoutState.add(partition);
        }
    }

    private static boolean isState(TopicIdPartition id) {
        return id.topic().equals(GroupHistory.TOPIC) || id.topic().equals(STATE_TOPIC);
    }

    public static String groupOf(String topic) {
        return "share group of " + topic;
    }

    public String groupId() {
        return groupOf(name());
    }

    public String name() {
        return targets.get(0).topic();
    }

    public Uuid id() {
        return targets.get(0).topicId();
    }

    public int partitionCount() {
        return targets.size();
    }

    public PartitionHistory records(int partition) {
        return targets.get(partition).history();
    }

    public ShareHistory deliveries(int partition) {
        return histories.get(partition);
    }

    /** Checks that the group has finished all records. Precondition: a reader has read them all. */
    public void complete() {
        for (var target : targets) {
            deliveries(target.partition())
                    .complete(target.history().knownOffsets().stream()
                            .filter(offset -> !target.history().mayBeRemoved(offset))
                            .toList());
        }
    }

    /** Checks that the records that the group gave up have letters. Precondition: as for {@link #complete}. */
    public void checkLetters(DeadLetterTopic letters) {
        for (var target : targets) {
            deliveries(target.partition())
                    .checkLetters(letters.offsetsOf(target.partition()), target.history()::mayBeRemoved);
        }
    }
}
