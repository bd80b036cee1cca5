package io.barnabas.broker.simulation.checkers;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.record.RecordBatch;

/**
 * Checks that a group's coordinator returns the last offset that was committed. Each commit has an offset of its own. Two
 * that overlap in time may take effect in either order. No client may hear of a commit before its record is committed.
 */
public final class CommittedOffsets {
    /** How long a request whose connection has ended may still wait in the network or in a broker. */
    private static final long MAX_LATE_MS = 20_000;

    private static final long NONE = -1;

    private final EventQueue events;
    private final Losses losses;
    private final String groupId;
    private final Map<Integer, List<Commit>> commits = new HashMap<>();
    private final Map<String, Commit> byMetadata = new HashMap<>();
    private boolean mayExpire;
    private int comparisons;

    /** One request of a member. */
    public final class Commit {
        private final String metadata;
        private final long offset;
        private final long sentMs = events.nowMs();
        /** It has no effect after this time. */
        private long endedMs = Long.MAX_VALUE;

        private boolean isAcknowledged;
        private boolean isRefused;
        private boolean isStored;

        private Commit(int partition, long offset) {
            this.offset = offset;
            this.metadata = "<" + groupId + " " + partition + " " + offset + ">";
        }

        /** The checker finds the commit's record by this text. */
        public String metadata() {
            return metadata;
        }

        private void checkIsStored(String told) {
            if (!isStored && !losses.excuse("committed offsets", isTouched(this))) {
                throw new AssertionError(
                        "A coordinator has " + told + " " + metadata + ", whose record is not committed");
            }
        }

        public long offset() {
            return offset;
        }

        public void answered(ErrorCode error) {
            endedMs = events.nowMs();
            isAcknowledged = error == ErrorCode.NONE;
            if (isAcknowledged) {
                checkIsStored("acknowledged");
            }
            isRefused = switch (error) {
                case UNKNOWN_MEMBER_ID, STALE_MEMBER_EPOCH, ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS -> true;
                default -> false;
            };
        }

        public void unanswered() {
            endedMs = events.nowMs() + MAX_LATE_MS;
        }

        @Override
        public String toString() {
            return offset + (isAcknowledged ? " (acknowledged)" : isRefused ? " (refused)" : " (in doubt)");
        }
    }

    CommittedOffsets(SimulatedCluster cluster, String groupId) {
        this.events = cluster.events();
        this.losses = cluster.losses();
        this.groupId = groupId;
        cluster.committed().listenToTopic(GroupHistory.TOPIC, this::noteStored);
    }

    private void noteStored(RecordBatch batch) {
        for (var record : batch.records()) {
            var value = record.value() == null
                    ? ""
                    : StandardCharsets.ISO_8859_1
                            .decode(record.value().duplicate())
                            .toString();
            int start = value.indexOf("<" + groupId + " ");
            if (start >= 0) {
                byMetadata.get(value.substring(start, value.indexOf('>', start) + 1)).isStored = true;
            }
        }
    }

    public Commit begin(int partition) {
        var all = commits.computeIfAbsent(partition, first -> new ArrayList<>());
        var commit = new Commit(partition, all.size() + 1);
        all.add(commit);
        byMetadata.put(commit.metadata, commit);
        return commit;
    }

    /** The group has had no member for longer than its offsets are kept. */
    public void mayExpire() {
        mayExpire = true;
    }

    public boolean hasCompared() {
        return comparisons > 0;
    }

    /** Checks what the rightful coordinator has answered to a request of this time. */
    public void fetched(int partition, long offset, long askedMs) {
        var all = commits.getOrDefault(partition, List.of());
        long newestMs = all.stream()
                .filter(commit -> commit.isAcknowledged && commit.endedMs < askedMs)
                .mapToLong(commit -> commit.sentMs)
                .max()
                .orElse(Long.MIN_VALUE);
        var current = all.stream().filter(commit -> commit.endedMs >= newestMs).toList();
        boolean isRight = offset == NONE
                ? newestMs == Long.MIN_VALUE || mayExpire
                : current.stream().anyMatch(commit -> commit.offset == offset && !commit.isRefused);
        all.stream().filter(commit -> commit.offset == offset).forEach(commit -> commit.checkIsStored("returned"));
        comparisons += isRight && offset != NONE ? 1 : 0;
        // Compaction may have removed the offsets before a lost one, so any of them may be missing.
        if (!isRight && !losses.excuse("committed offsets", current.stream().anyMatch(this::isTouched))) {
            throw new AssertionError("Group " + groupId + " has offset " + offset + " for partition " + partition
                    + ", not one of " + current);
        }
    }

    private boolean isTouched(Commit commit) {
        // A commit that has timed out is still in the log, and may be committed much later.
        return losses.touch(
                Losses.inTopic(GroupHistory.TOPIC),
                commit.sentMs,
                commit.isAcknowledged ? commit.endedMs : Long.MAX_VALUE);
    }
}
