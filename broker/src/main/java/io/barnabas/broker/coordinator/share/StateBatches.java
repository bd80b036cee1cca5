package io.barnabas.broker.coordinator.share;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Merges lists of batches. A list is in order if it ascends without overlaps and has no equal neighbours. */
final class StateBatches {
    private final List<StateBatch> merged = new ArrayList<>();
    private boolean keptFinished;

    private StateBatches() {}

    /**
     * The result of a merge.
     *
     * @param batches in order
     * @param keptFinished whether an offset stayed finished although it was also available with a higher count. Kafka
     *     would make it available again
     */
    record Merged(List<StateBatch> batches, boolean keptFinished) {}

    /** Puts any batches in order, and cuts off what is below the start offset. */
    static List<StateBatch> inOrder(List<StateBatch> batches, long startOffset) {
        if (batches.size() > 1) {
            int half = batches.size() / 2;
            return merge(
                            inOrder(batches.subList(0, half), startOffset),
                            inOrder(batches.subList(half, batches.size()), startOffset),
                            startOffset)
                    .batches();
        }
        return merge(batches, List.of(), startOffset).batches();
    }

    /** Merges two lists that are in order, and cuts off what is below the start offset. */
    static Merged merge(List<StateBatch> left, List<StateBatch> right, long startOffset) {
        var result = new StateBatches();
        int l = 0;
        int r = 0;
        long next = Math.max(0, startOffset);
        while (true) {
            l = skip(left, l, next);
            r = skip(right, r, next);
            var a = l < left.size() ? left.get(l) : null;
            var b = r < right.size() ? right.get(r) : null;
            if (a == null && b == null) {
                break;
            }
            long last = result.addPiece(a, b, next);
            if (last == Long.MAX_VALUE) {
                break;
            }
            next = last + 1;
        }
        return new Merged(Collections.unmodifiableList(result.merged), result.keptFinished);
    }

    private static int skip(List<StateBatch> batches, int from, long offset) {
        int i = from;
        while (i < batches.size()
                && batches.get(i).lastOffset() < Math.max(offset, batches.get(i).firstOffset())) {
            i++;
        }
        return i;
    }

    /** Adds the first offsets from {@code next} on for which neither batch begins or ends, and returns the last. */
    private long addPiece(StateBatch a, StateBatch b, long next) {
        if (a == null || b == null) {
            var only = a == null ? b : a;
            return add(Math.max(next, only.firstOffset()), only.lastOffset(), only.state(), only.deliveryCount());
        }
        long firstOfA = Math.max(next, a.firstOffset());
        long firstOfB = Math.max(next, b.firstOffset());
        if (firstOfA < firstOfB) {
            return add(firstOfA, Math.min(a.lastOffset(), firstOfB - 1), a.state(), a.deliveryCount());
        }
        if (firstOfB < firstOfA) {
            return add(firstOfB, Math.min(b.lastOffset(), firstOfA - 1), b.state(), b.deliveryCount());
        }
        boolean aWins =
                a.deliveryCount() == b.deliveryCount() ? a.state() > b.state() : a.deliveryCount() > b.deliveryCount();
        var winner = aWins ? a : b;
        var loser = aWins ? b : a;
        // A release that was repeated may arrive after the acceptance, which the client was already told of.
        boolean staysFinished = winner.state() == StateBatch.AVAILABLE && loser.state() >= StateBatch.ACKNOWLEDGED;
        keptFinished |= staysFinished;
        return add(
                firstOfA,
                Math.min(a.lastOffset(), b.lastOffset()),
                staysFinished ? loser.state() : winner.state(),
                winner.deliveryCount());
    }

    private long add(long first, long last, byte state, short deliveryCount) {
        var before = merged.isEmpty() ? null : merged.get(merged.size() - 1);
        if (before != null
                && before.lastOffset() + 1 == first
                && before.state() == state
                && before.deliveryCount() == deliveryCount) {
            merged.set(merged.size() - 1, new StateBatch(before.firstOffset(), last, state, deliveryCount));
        } else {
            merged.add(new StateBatch(first, last, state, deliveryCount));
        }
        return last;
    }
}
