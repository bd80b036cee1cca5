package io.barnabas.broker.simulation.checkers;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.protocol.TopicIdPartition;

/**
 * The committed records that faults have destroyed, and what the checkers have excused because of that. A loss touches
 * only the work of its own time: from the commit of its first record until all replicas agree on a log again.
 */
public final class Losses {
    private static final long UNSETTLED = Long.MAX_VALUE;

    private final EventQueue events;
    private final List<Loss> losses = new ArrayList<>();
    private final Map<String, Integer> excused = new TreeMap<>();

    private static final class Loss {
        private final TopicIdPartition partition;
        private final long offset;
        private final long count;
        private final int leaderEpoch;
        private final long fromMs;
        private long untilMs = UNSETTLED;
        /** The epoch in which the replicas agreed again. One that was removed meanwhile may still be in an earlier one. */
        private int settledEpoch;

        private Loss(TopicIdPartition partition, long offset, long count, int leaderEpoch, long fromMs) {
            this.partition = partition;
            this.offset = offset;
            this.count = count;
            this.leaderEpoch = leaderEpoch;
            this.fromMs = fromMs;
        }

        /** Only later leaders decide which records count, until their followers have caught up. */
        private boolean precedes(ReplicaView view) {
            return view.leaderEpoch() > leaderEpoch
                    && (view.leads() || (untilMs < view.timeMs() && settledEpoch <= view.leaderEpoch()));
        }
    }

    public Losses(EventQueue events) {
        this.events = events;
    }

    /**
     * Notes the loss of so many offsets from one on.
     *
     * @param leaderEpoch the last one that may have had them
     * @param fromMs when the first of them was committed
     */
    void add(TopicIdPartition partition, long offset, long count, int leaderEpoch, long fromMs) {
        losses.add(new Loss(partition, offset, count, leaderEpoch, fromMs));
    }

    /** The replicas of these partitions agree on a log again. */
    void settle(Predicate<TopicIdPartition> partitions, ToIntFunction<TopicIdPartition> leaderEpochs) {
        for (var loss : losses) {
            if (loss.untilMs == UNSETTLED && partitions.test(loss.partition)) {
                loss.untilMs = events.nowMs();
                loss.settledEpoch = leaderEpochs.applyAsInt(loss.partition);
            }
        }
    }

    public static Predicate<TopicIdPartition> inTopic(String topic) {
        return partition -> partition.topic().equals(topic);
    }

    /** Whether clients may still hear of lost records. */
    boolean isUnsettled(Predicate<TopicIdPartition> partitions) {
        return touch(partitions, UNSETTLED, UNSETTLED);
    }

    /** Whether work that was under way between these times may have depended on lost records. */
    public boolean touch(Predicate<TopicIdPartition> partitions, long fromMs, long toMs) {
        for (var loss : losses) {
            if (loss.fromMs <= toMs && fromMs <= loss.untilMs && partitions.test(loss.partition)) {
                return true;
            }
        }
        return false;
    }

    public boolean touchSince(Predicate<TopicIdPartition> partitions, long fromMs) {
        return touch(partitions, fromMs, events.nowMs());
    }

    /** Whether a replica could have had no lost record below an offset. */
    boolean spare(TopicIdPartition partition, ReplicaView view, long endOffset) {
        for (var loss : losses) {
            if (loss.partition.equals(partition) && loss.offset < endOffset && !loss.precedes(view)) {
                return false;
            }
        }
        return true;
    }

    /** Whether a record that was committed at this offset is lost. Another may have taken its place. */
    public boolean include(TopicIdPartition partition, long offset) {
        return losses.stream()
                .anyMatch(loss ->
                        loss.partition.equals(partition) && loss.offset <= offset && offset < loss.offset + loss.count);
    }

    /** Whether a batch lies where records were lost, and is old enough to be one of them. */
    boolean mayInclude(TopicIdPartition partition, long endOffset, int leaderEpoch) {
        for (var loss : losses) {
            if (loss.partition.equals(partition) && loss.offset < endOffset && leaderEpoch <= loss.leaderEpoch) {
                return true;
            }
        }
        return false;
    }

    /** Counts something that is not demanded if a loss has touched it. Returns whether it has. */
    public boolean excuse(String what, boolean isTouched) {
        if (isTouched) {
            excused.merge(what, 1, Integer::sum);
        }
        return isTouched;
    }

    @Override
    public String toString() {
        var lost = new TreeMap<String, Long>();
        losses.forEach(loss -> lost.merge(loss.partition.topicPartition().toString(), loss.count, Long::sum));
        return (lost.isEmpty() ? "lost nothing" : "lost offsets " + lost)
                + (excused.isEmpty() ? ", excused nothing" : ", excused " + excused);
    }
}
