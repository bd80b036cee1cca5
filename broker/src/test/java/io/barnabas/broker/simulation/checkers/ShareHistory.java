package io.barnabas.broker.simulation.checkers;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/**
 * Checks what the members of one share group are told about one partition.
 *
 * <ul>
 *   <li>One leader never lets two members hold a record at once. Locks are not stored, so they end with a leader epoch.
 *   <li>A record never returns after its acceptance or rejection was confirmed: no fetch that is sent later gets it,
 *       also not from a former leader that has not heard of its successor.
 *   <li>Every record is delivered until a member finishes it.
 *   <li>If the group has a dead-letter topic, every record that no member accepted gets a letter.
 * </ul>
 */
public final class ShareHistory {
    /** Brokers count whole milliseconds. */
    private static final long ROUNDING_NS = 2_000_000;

    private final String name;
    private final long lockNs;
    private final int deliveryLimit;
    private final LongPredicate mayBeLost;
    private final Map<Long, Fate> fates = new HashMap<>();

    /**
     * A request and its response. The broker acted at some time in between, in one of these leader epochs.
     *
     * @param broker stands for the process that answered
     */
    public record Exchange(Object broker, long sentNs, long receivedNs, int firstEpoch, int lastEpoch) {
        private boolean hasSameLeaderAs(Exchange other) {
            return broker.equals(other.broker)
                    && Math.min(firstEpoch, other.firstEpoch) == Math.max(lastEpoch, other.lastEpoch);
        }
    }

    /** One delivery of a record to a member. */
    public final class Hold {
        private final String member;
        private final long offset;
        private final int deliveryCount;
        private final Exchange fetch;
        private final BooleanSupplier isConnected;
        /** The lock cannot have begun before this time. */
        private long lockedNs;

        private boolean isGivenUp;
        private boolean mayBeAccepted;

        private Hold(String member, long offset, int deliveryCount, Exchange fetch, BooleanSupplier isConnected) {
            this.member = member;
            this.offset = offset;
            this.deliveryCount = deliveryCount;
            this.fetch = fetch;
            this.isConnected = isConnected;
            this.lockedNs = fetch.sentNs;
        }

        public long offset() {
            return offset;
        }

        public int deliveryCount() {
            return deliveryCount;
        }

        private boolean isCertainAt(long nowNs) {
            return !isGivenUp && nowNs < lockedNs + lockNs - ROUNDING_NS && isConnected.getAsBoolean();
        }

        public void renewed(Exchange renewal) {
            if (isCertainAt(renewal.receivedNs)) {
                lockedNs = renewal.sentNs;
            }
        }

        /** Called before the member sends anything that may end its lock. */
        public void giveUp() {
            isGivenUp = true;
        }

        /** Called before the member sends an acceptance or a rejection. */
        public void finishing(boolean accepts) {
            giveUp();
            mayBeAccepted = accepts;
            fates.get(offset).attempts++;
        }

        /** Called when the broker says that the member did not hold what it wanted to finish. */
        public void refused() {
            mayBeAccepted = false;
            fates.get(offset).attempts--;
        }

        /** Called when the broker has confirmed the acceptance or rejection. */
        public void finished(Exchange confirmation) {
            var fate = fates.get(offset);
            fate.confirmations.add(confirmation);
            fate.holds.forEach(hold -> checkNoReturn(hold, confirmation));
        }

        @Override
        public String toString() {
            return "delivery " + deliveryCount + " to " + member + " in " + fetch;
        }
    }

    /** What has happened to one record. */
    private static final class Fate {
        private final List<Hold> holds = new ArrayList<>();
        private final List<Exchange> confirmations = new ArrayList<>();
        /** The acceptances and rejections that may have had an effect. */
        private int attempts;
    }

    /**
     * Begins the history of a partition.
     *
     * @param mayBeLost whether the record at an offset, or its state, may have been deleted or lost
     */
    ShareHistory(String name, long lockNs, int deliveryLimit, LongPredicate mayBeLost) {
        this.name = name;
        this.lockNs = lockNs;
        this.deliveryLimit = deliveryLimit;
        this.mayBeLost = mayBeLost;
    }

    /**
     * Called when a member receives a record.
     *
     * @param isConnected whether the connection of its session is still open at both ends
     */
    public Hold delivered(String member, long offset, int deliveryCount, Exchange fetch, BooleanSupplier isConnected) {
        var hold = new Hold(member, offset, deliveryCount, fetch, isConnected);
        var fate = fates.computeIfAbsent(offset, key -> new Fate());
        if (deliveryCount < 1 || deliveryCount > deliveryLimit) {
            fail(offset, "has an impossible count: " + hold);
        }
        for (var other : fate.holds) {
            if (fetch.hasSameLeaderAs(other.fetch)
                    && hold.isCertainAt(fetch.receivedNs)
                    && other.isCertainAt(fetch.receivedNs)) {
                fail(offset, "is held twice: " + other + ", and " + hold);
            }
        }
        fate.confirmations.forEach(confirmation -> checkNoReturn(hold, confirmation));
        fate.holds.add(hold);
        return hold;
    }

    private void checkNoReturn(Hold hold, Exchange confirmation) {
        var fetch = hold.fetch;
        // A new leader fences the old one before it hands out anything, so the order in time does not matter.
        boolean byLaterLeader = fetch.firstEpoch > confirmation.lastEpoch;
        boolean askedLater = fetch.sentNs >= confirmation.receivedNs;
        boolean stillLocked = fetch.hasSameLeaderAs(confirmation)
                && hold.isCertainAt(Math.max(fetch.receivedNs, confirmation.receivedNs));
        if (byLaterLeader || askedLater || stillLocked) {
            fail(hold.offset, "was finished in " + confirmation + ", but there is " + hold);
        }
    }

    /** Called with the offsets of all records when the brokers say that the group has no lag. */
    void complete(Collection<Long> offsets) {
        for (long offset : offsets) {
            var fate = fates.get(offset);
            if (fate == null) {
                fail(offset, "was never delivered");
            } else if (fate.attempts == 0 && fate.holds.stream().allMatch(hold -> hold.deliveryCount < deliveryLimit)) {
                fail(offset, "was not finished by any member, and did not return after " + fate.holds);
            }
        }
    }

    /** Called with the offsets that have a dead letter when the brokers say that the group has no lag. */
    void checkLetters(Set<Long> letters, LongPredicate mayBeCompacted) {
        fates.forEach((offset, fate) -> {
            boolean isPassedOver = fate.attempts == 0 && mayBeCompacted.test(offset);
            if (!letters.contains(offset)
                    && !isPassedOver
                    && fate.holds.stream().noneMatch(hold -> hold.mayBeAccepted)) {
                fail(offset, "has no dead letter after " + fate.holds);
            }
        });
    }

    /** When a member first got a record; empty if none has. */
    OptionalLong firstDeliveryNs() {
        return fates.values().stream()
                .mapToLong(fate -> fate.holds.isEmpty() ? Long.MAX_VALUE : fate.holds.get(0).fetch.receivedNs)
                .filter(timeNs -> timeNs < Long.MAX_VALUE)
                .min();
    }

    /** Whether the work on a record, from its first fetch to its acceptance, passes a test. */
    boolean hasWork(long offset, BiPredicate<Long, Long> fromAndToNs) {
        var fate = fates.get(offset);
        if (fate == null || fate.holds.isEmpty()) {
            return false;
        }
        // The letter of a rejected record is written after the confirmation.
        boolean hasEnded = !fate.confirmations.isEmpty() && fate.holds.stream().anyMatch(hold -> hold.mayBeAccepted);
        long endNs = hasEnded ? fate.confirmations.get(fate.confirmations.size() - 1).receivedNs : Long.MAX_VALUE;
        return fromAndToNs.test(fate.holds.get(0).fetch.sentNs, endNs);
    }

    private void fail(long offset, String what) {
        if (!mayBeLost.test(offset)) {
            throw new AssertionError("Offset " + offset + " of " + name + " " + what);
        }
    }
}
