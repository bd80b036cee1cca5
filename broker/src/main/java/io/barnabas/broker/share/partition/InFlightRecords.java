package io.barnabas.broker.share.partition;

import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.coordinator.share.StateBatch;
import io.barnabas.broker.share.letters.DeadLetters;
import io.barnabas.broker.share.letters.DeadLetters.Cause;
import io.barnabas.broker.share.partition.InFlightRange.State;
import io.barnabas.broker.share.partition.InFlightRange.Storage;
import io.barnabas.broker.share.state.ShareStates;
import io.barnabas.broker.share.state.ShareStates.Outcome;
import io.barnabas.protocol.ErrorCode;

/**
 * The state of each offset of a share partition, from its start offset to the last one that was handed out. These are
 * rules without I/O, for one thread. Times are milliseconds of a clock that never goes back.
 *
 * <p>The start moves only over offsets that no later leader can deliver, because an acknowledgement below the start is
 * confirmed without a write. There is one write at a time; it has all changes since the one before.
 */
final class InFlightRecords {
    /** No offset, or no time. */
    static final long NEVER = Long.MAX_VALUE;

    private static final Outcome NOTHING_HELD = new Outcome(
            ErrorCode.INVALID_RECORD_STATE,
            "Batch record not found. The request batch offsets are not found in the cache.");
    private static final Outcome FIRST_NOT_HANDED_OUT = new Outcome(
            ErrorCode.INVALID_REQUEST, "Batch record not found. The first offset in request is past acquired records.");
    private static final Outcome LAST_NOT_HANDED_OUT = new Outcome(
            ErrorCode.INVALID_REQUEST, "Batch record not found. The last offset in request is past acquired records.");
    private static final Outcome NOT_ACQUIRED = new Outcome(
            ErrorCode.INVALID_RECORD_STATE,
            "The batch cannot be acknowledged. The batch is not in the acquired state.");
    private static final Outcome HELD_BY_OTHER =
            new Outcome(ErrorCode.INVALID_RECORD_STATE, "Member is not the owner of batch record");
    private static final Outcome NO_RENEWAL =
            new Outcome(ErrorCode.INVALID_RECORD_STATE, "Renewing acquisition locks is not enabled for the group.");

    /** Ascending, and without holes from {@link #start} to {@link #end}. */
    private final List<InFlightRange> ranges = new ArrayList<>();

    private long start;
    private long end;
    private long storedStart;
    private long writingStart;

    /**
     * Restores a stored state.
     *
     * @param storedStart {@link ShareStates#NO_OFFSET} if this leader has chosen {@code start}
     */
    InFlightRecords(long storedStart, long start, List<StateBatch> stored, ShareRules rules) {
        this.storedStart = storedStart;
        this.start = start;
        this.end = start;
        for (var batch : stored) {
            long first = Math.max(end, batch.firstOffset());
            if (first <= batch.lastOffset()) {
                extendTo(first);
                var range = new InFlightRange(first, batch.lastOffset(), stateOf(batch.state()), batch.deliveryCount());
                // The cause is not stored.
                range.cause = range.deliveries >= rules.deliveryLimit() ? Cause.DELIVERY_LIMIT : Cause.REJECTED;
                ranges.add(range);
                end = range.last + 1;
            }
        }
        tidy();
    }

    private static State stateOf(byte stored) {
        return switch (stored) {
            case StateBatch.ACKNOWLEDGED -> State.ACKNOWLEDGED;
            case StateBatch.ARCHIVING -> State.ARCHIVING;
            case StateBatch.ARCHIVED -> State.ARCHIVED;
            default -> State.AVAILABLE;
        };
    }

    long start() {
        return start;
    }

    /** The offset after the last one that was handed out. */
    long end() {
        return end;
    }

    long storedStart() {
        return storedStart;
    }

    /** The lowest offset that a member can acquire once the log has it; {@link #NEVER} if there is none. */
    long nextOffset(ShareRules rules) {
        if (storedStart < 0) {
            // Another leader would choose another start, and skip what this one has handed out.
            return NEVER;
        }
        for (var range : ranges) {
            if (range.isFree()) {
                return range.first;
            }
        }
        return end - start < rules.maxLocks() ? end : NEVER;
    }

    /** The offset up to which a fetch has to read to find so many free ones. */
    long offsetAfterFree(int count) {
        long missing = count;
        for (var range : ranges) {
            if (range.isFree()) {
                if (range.size() >= missing) {
                    return range.first + missing;
                }
                missing -= range.size();
            }
        }
        return end + missing;
    }

    /** When the first lock runs out; {@link #NEVER} if there is no lock. */
    long nextDeadlineMs() {
        long deadlineMs = NEVER;
        for (var range : ranges) {
            if (range.state == State.ACQUIRED) {
                deadlineMs = Math.min(deadlineMs, range.deadlineMs);
            }
        }
        return deadlineMs;
    }

    /** The range with this offset, which is not below the start; null if the offset was never handed out. */
    InFlightRange rangeAt(long offset) {
        return offset >= end ? null : ranges.get(indexOf(offset));
    }

    /** Locks offsets for a member. Precondition: they are free. */
    void lock(String memberId, List<AcquiredRange> taken, ShareRules rules, long nowMs) {
        for (var one : taken) {
            for (var range : cut(one.firstOffset(), one.lastOffset())) {
                range.state = State.ACQUIRED;
                range.member = memberId;
                range.acquiredMs = nowMs;
                range.deadlineMs = nowMs + rules.lockMs();
                if (range.deliveries == 0) {
                    range.portion = one.size();
                }
                range.deliveries = one.deliveryCount();
            }
        }
        tidy();
    }

    /** Takes back locks of which the member never learned. This delivery does not count. */
    void unlock(String memberId, List<AcquiredRange> taken) {
        for (var one : taken) {
            for (var range : cut(one.firstOffset(), one.lastOffset())) {
                if (range.isHeldBy(memberId) && range.deliveries == one.deliveryCount()) {
                    range.state = State.AVAILABLE;
                    range.member = null;
                    range.deliveries--;
                }
            }
        }
        tidy();
    }

    /** Archives the free ones of these offsets, because the log has nothing to deliver there. */
    void skip(long first, long last) {
        for (var range : cut(first, last)) {
            if (range.isFree()) {
                range.change(State.SKIPPED);
            }
        }
        tidy();
    }

    /**
     * Forgets the offsets below the start of the log, whatever their state. Only those that await their letters hold the
     * start back, and then nothing between them and the log is handed out.
     */
    void startAtLeastAt(long logStartOffset) {
        if (logStartOffset <= start) {
            return;
        }
        long next = Math.min(logStartOffset, firstAwaitingLetter());
        if (next > start) {
            cut(start, next - 1).clear();
            start = next;
        }
        skip(start, logStartOffset - 1);
    }

    private long firstAwaitingLetter() {
        for (var range : ranges) {
            if (range.state == State.ARCHIVING || range.state == State.LETTERING) {
                return range.first;
            }
        }
        return NEVER;
    }

    /** Whether a member may acknowledge all these offsets, which are ascending. */
    Outcome check(String memberId, List<AcknowledgedRange> acknowledgements, ShareRules rules) {
        long checkedUpTo = start;
        for (var one : acknowledgements) {
            if (one.lastOffset() < start) {
                continue;
            }
            if (ranges.isEmpty()) {
                return NOTHING_HELD;
            }
            if (one.lastOffset() >= end) {
                return one.firstOffset() >= end ? FIRST_NOT_HANDED_OUT : LAST_NOT_HANDED_OUT;
            }
            long first = Math.max(start, one.firstOffset());
            if (first < checkedUpTo) {
                return NOT_ACQUIRED;
            }
            for (int i = indexOf(first); i < ranges.size() && ranges.get(i).first <= one.lastOffset(); i++) {
                if (!ranges.get(i).isHeldBy(memberId)) {
                    return ranges.get(i).state == State.ACQUIRED ? HELD_BY_OTHER : NOT_ACQUIRED;
                }
            }
            if (one.type() == AcknowledgedRange.RENEW && !rules.allowsRenewal()) {
                return NO_RENEWAL;
            }
            checkedUpTo = one.lastOffset() + 1;
        }
        return Outcome.DONE;
    }

    int rangeCount() {
        return ranges.size();
    }

    /** How many ranges acknowledgements would add. Precondition: they have passed {@link #check}. */
    int splitsBy(List<AcknowledgedRange> acknowledgements) {
        int splits = 0;
        long lastBorder = start;
        for (var one : acknowledgements) {
            splits += one.firstOffset() != lastBorder && isInsideRange(one.firstOffset()) ? 1 : 0;
            lastBorder = one.lastOffset() + 1;
            splits += isInsideRange(lastBorder) ? 1 : 0;
        }
        return splits;
    }

    private boolean isInsideRange(long offset) {
        return offset > start && offset < end && rangeAt(offset).first != offset;
    }

    /**
     * Applies acknowledgements that have passed {@link #check}.
     *
     * @return whether they may be confirmed only after the next write
     */
    boolean acknowledge(List<AcknowledgedRange> acknowledgements, ShareRules rules, long nowMs) {
        boolean needsWrite = false;
        for (var one : acknowledgements) {
            for (var range : cut(one.firstOffset(), one.lastOffset())) {
                switch (one.type()) {
                    case AcknowledgedRange.ACCEPT -> range.change(State.ACKNOWLEDGED);
                    case AcknowledgedRange.RELEASE -> release(range, rules);
                    case AcknowledgedRange.REJECT -> giveUp(range, Cause.REJECTED, rules);
                    case AcknowledgedRange.RENEW -> range.deadlineMs = nowMs + rules.lockMs();
                    default -> range.change(State.ARCHIVED);
                }
                needsWrite |= one.type() != AcknowledgedRange.RENEW;
            }
        }
        tidy();
        return needsWrite;
    }

    private static void release(InFlightRange range, ShareRules rules) {
        if (range.deliveries >= rules.deliveryLimit()) {
            giveUp(range, Cause.DELIVERY_LIMIT, rules);
        } else {
            range.change(State.AVAILABLE);
        }
    }

    private static void giveUp(InFlightRange range, Cause cause, ShareRules rules) {
        range.change(rules.hasDeadLetters() ? State.ARCHIVING : State.ARCHIVED);
        range.cause = cause;
    }

    /** Ends the locks that have run out, and returns how many offsets they had. */
    long expire(ShareRules rules, long nowMs) {
        long expired = 0;
        for (var range : ranges) {
            if (range.state == State.ACQUIRED && range.deadlineMs <= nowMs) {
                expired += range.size();
                release(range, rules);
                range.member = null;
            }
        }
        tidy();
        return expired;
    }

    /** Ends all locks of a member, also those that a failed write would give back to it. */
    void releaseAll(String memberId, ShareRules rules, long nowMs) {
        for (var range : ranges) {
            if (range.isHeldBy(memberId)) {
                release(range, rules);
                range.member = null;
            } else if (memberId.equals(range.member)) {
                range.deadlineMs = nowMs;
            }
        }
        tidy();
    }

    /** Whether there is something to write. */
    boolean hasChanges() {
        for (var range : ranges) {
            if (range.storage == Storage.CHANGED) {
                return true;
            }
        }
        return start > storedStart;
    }

    /** Returns all changes, with the start that they lead to. {@link #endWrite} must come before the next call. */
    ShareStates.Change beginWrite(int stateEpoch, int leaderEpoch) {
        writingStart = start;
        long finished = 0;
        var batches = new ArrayList<StateBatch>();
        for (var range : ranges) {
            boolean isChanged = range.storage == Storage.CHANGED;
            if (isChanged) {
                range.storage = Storage.WRITING;
            }
            if (range.isFinished() && range.first == writingStart) {
                writingStart = range.last + 1;
                continue;
            }
            finished += range.isFinished() ? range.size() : 0;
            if (isChanged) {
                batches.add(toStore(range));
            }
        }
        int completeCount = (int) Math.min(finished, Integer.MAX_VALUE);
        return new ShareStates.Change(stateEpoch, leaderEpoch, writingStart, completeCount, batches);
    }

    private static StateBatch toStore(InFlightRange range) {
        byte state =
                switch (range.state) {
                    case AVAILABLE, ACQUIRED -> StateBatch.AVAILABLE;
                    case ACKNOWLEDGED -> StateBatch.ACKNOWLEDGED;
                    case ARCHIVING, LETTERING -> StateBatch.ARCHIVING;
                    case ARCHIVED, SKIPPED -> StateBatch.ARCHIVED;
                };
        // A range that was acquired again before its release was written stores that release.
        int deliveries = range.state == State.ACQUIRED ? range.deliveries - 1 : range.deliveries;
        return new StateBatch(range.first, range.last, state, (short) deliveries);
    }

    /** Ends a write. If it failed, acknowledged records are locked again, and other changes are written again. */
    void endWrite(boolean isStored) {
        for (var range : ranges) {
            if (range.storage != Storage.WRITING) {
                continue;
            }
            boolean isAcknowledgement = range.member != null && range.state != State.ACQUIRED;
            range.storage = isStored || isAcknowledgement ? Storage.STORED : Storage.CHANGED;
            if (isAcknowledgement && isStored) {
                range.member = null;
            } else if (isAcknowledgement) {
                range.state = State.ACQUIRED;
            }
        }
        if (isStored) {
            storedStart = writingStart;
        }
        tidy();
    }

    /** Returns the offsets whose letters are due. If there are any, {@link #endLetters} must come next. */
    List<DeadLetters.Range> beginLetters() {
        var due = new ArrayList<DeadLetters.Range>(0);
        for (var range : ranges) {
            if (range.state == State.ARCHIVING && range.storage == Storage.STORED) {
                range.state = State.LETTERING;
                due.add(new DeadLetters.Range(range.first, range.last, range.deliveries, range.cause));
            }
        }
        return due;
    }

    void endLetters() {
        for (var range : ranges) {
            if (range.state == State.LETTERING) {
                range.change(State.ARCHIVED);
            }
        }
        tidy();
    }

    /**
     * Describes the window.
     *
     * @param toWallMs what turns a time of this class into the time of day
     */
    ShareSnapshot snapshot(ShareKey key, ShareRules rules, long toWallMs) {
        long inFlight = 0;
        long redeliveries = 0;
        for (var range : ranges) {
            boolean isHeld = range.state == State.ACQUIRED;
            inFlight += isHeld ? range.size() : 0;
            if (isHeld ? range.deliveries > 1 : (range.state == State.AVAILABLE && range.deliveries > 0)) {
                redeliveries += range.size();
            }
        }
        var first = rangeAt(start);
        boolean isBlocked = first != null && first.state == State.ACQUIRED;
        return new ShareSnapshot(
                key,
                start,
                end,
                inFlight,
                redeliveries,
                end - start >= rules.maxLocks(),
                first == null ? 0 : first.deliveries,
                isBlocked ? first.member : null,
                isBlocked ? first.acquiredMs + toWallMs : -1);
    }

    /** The ranges that cover exactly these offsets, without those below the start. */
    private List<InFlightRange> cut(long first, long last) {
        if (last < start) {
            return List.of();
        }
        extendTo(last + 1);
        int from = borderAt(Math.max(first, start));
        return ranges.subList(from, borderAt(last + 1));
    }

    private void extendTo(long offset) {
        if (offset > end) {
            ranges.add(new InFlightRange(end, offset - 1, State.AVAILABLE, (short) 0));
            end = offset;
        }
    }

    /** Makes a range begin at this offset, and returns its index. */
    private int borderAt(long offset) {
        if (offset == end) {
            return ranges.size();
        }
        int index = indexOf(offset);
        var range = ranges.get(index);
        if (range.first == offset) {
            return index;
        }
        ranges.add(index + 1, range.splitAt(offset));
        return index + 1;
    }

    private int indexOf(long offset) {
        int low = 0;
        int high = ranges.size() - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (ranges.get(middle).last < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Moves the start, and joins neighbours that are alike. */
    private void tidy() {
        int kept = 0;
        for (int i = 0; i < ranges.size(); i++) {
            var range = ranges.get(i);
            if (kept == 0 && range.isFinishedForGood()) {
                start = range.last + 1;
            } else if (kept > 0 && ranges.get(kept - 1).isLike(range)) {
                ranges.get(kept - 1).last = range.last;
            } else {
                ranges.set(kept++, range);
            }
        }
        if (kept < ranges.size()) {
            ranges.subList(kept, ranges.size()).clear();
        }
    }
}
