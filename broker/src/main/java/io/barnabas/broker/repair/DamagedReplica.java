package io.barnabas.broker.repair;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.damage.RepairState;
import io.barnabas.storage.damage.DamagedRange;
import io.barnabas.storage.damage.LogDamage;
import io.barnabas.storage.log.DamagedSegments;
import io.barnabas.storage.segment.SegmentNames;

/** A replica that is damaged or suspect, between the attempts to repair it. {@link LogRepairs} guards it. */
final class DamagedReplica {
    final Partition partition;
    /** Offsets in the segments that the next attempt reads through. */
    final Set<Long> suspects = new TreeSet<>();

    final UnreadSegments unread = new UnreadSegments();
    /** For the next attempt. */
    final List<GiveUpOrder> orders = new ArrayList<>();

    /** Whether a read has failed since the last attempt began. */
    boolean isSuspected;
    /** The attempts since the last one that has mended something. */
    int fruitlessAttempts;
    /** Null unless it waits for its next attempt. */
    Timer.Deadline pause;

    ReplicaRepair.Outcome last = ReplicaRepair.Outcome.NONE;
    /** The damage that the last attempt has left. */
    LogDamage left = LogDamage.NONE;

    private final long sinceMs;

    /** @param done completes when an attempt has taken the order, whatever came of it */
    record GiveUpOrder(long fromOffset, long endOffset, CompletableFuture<Void> done) {
        boolean includes(DamagedRange range) {
            return fromOffset <= range.fromOffset() && range.endOffset() <= endOffset;
        }
    }

    DamagedReplica(Partition partition) {
        this.partition = partition;
        this.sinceMs = partition.clock().nowMs();
    }

    LogDamage damage() {
        return partition.log().view().damage();
    }

    boolean isWhole() {
        return new DamagedSegments(partition.log()).isWhole() && unread.isEmpty();
    }

    boolean hidesProducers() {
        return new DamagedSegments(partition.log()).hidesProducers();
    }

    List<DamageEvent> events() {
        var path = partition.log().path();
        var lost = LogDamage.NONE.with(last.lost());
        return damage().ranges().stream()
                .map(range -> {
                    var state = state(range, lost);
                    return new DamageEvent(
                            partition.name(),
                            path.resolve(SegmentNames.name(range.segmentOffset(), SegmentNames.LOG)),
                            range,
                            state,
                            obstacle(state),
                            sinceMs);
                })
                .toList();
    }

    private String obstacle(RepairState state) {
        if (state == RepairState.LOST && hidesProducers()) {
            return "Idempotent producers and read_committed consumers of this replica are blocked too.";
        }
        return state == RepairState.WAITING ? last.obstacle() : "";
    }

    private RepairState state(DamagedRange range, LogDamage lost) {
        if (lost.firstBetween(range.fromOffset(), range.endOffset()).isPresent()) {
            return RepairState.LOST;
        }
        return left.includes(range) ? RepairState.WAITING : RepairState.REPAIRING;
    }
}
