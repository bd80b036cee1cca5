package io.barnabas.broker.share.partition;

import java.util.Objects;

import io.barnabas.broker.share.letters.DeadLetters.Cause;

/** Neighbouring offsets of a {@link InFlightRecords} about which everything is the same. */
final class InFlightRange {
    enum State {
        AVAILABLE,
        ACQUIRED,
        ACKNOWLEDGED,
        ARCHIVING,
        /** Stored as archiving, while the letters are being written. */
        LETTERING,
        ARCHIVED,
        /** Archived, because the log has nothing to deliver here. Any leader would find that out again. */
        SKIPPED
    }

    /** Whether the share coordinator has the last change. */
    enum Storage {
        STORED,
        CHANGED,
        WRITING
    }

    long first;
    long last;
    State state;
    Storage storage = Storage.STORED;
    short deliveries;

    /**
     * The holder of the lock. It stays while its acknowledgement is being stored, because a failed write gives the lock
     * back.
     */
    String member;

    long acquiredMs;
    long deadlineMs;

    /** How many offsets were first delivered together with these. Failing records come in fractions of that. */
    long portion;

    Cause cause;

    InFlightRange(long first, long last, State state, short deliveries) {
        this.first = first;
        this.last = last;
        this.state = state;
        this.deliveries = deliveries;
        this.portion = size();
    }

    long size() {
        return last - first + 1;
    }

    boolean isFree() {
        return state == State.AVAILABLE && member == null;
    }

    boolean isHeldBy(String memberId) {
        return state == State.ACQUIRED && member.equals(memberId);
    }

    boolean isFinished() {
        return state == State.ACKNOWLEDGED || state == State.ARCHIVED || state == State.SKIPPED;
    }

    /** Whether no later leader can deliver these offsets. */
    boolean isFinishedForGood() {
        return state == State.SKIPPED || (isFinished() && storage == Storage.STORED);
    }

    void change(State next) {
        state = next;
        storage = Storage.CHANGED;
    }

    /** Ends this range before an offset, and returns the rest. */
    InFlightRange splitAt(long offset) {
        var rest = new InFlightRange(offset, last, state, deliveries);
        rest.storage = storage;
        rest.member = member;
        rest.acquiredMs = acquiredMs;
        rest.deadlineMs = deadlineMs;
        rest.portion = portion;
        rest.cause = cause;
        last = offset - 1;
        return rest;
    }

    boolean isLike(InFlightRange other) {
        if (state != other.state
                || storage != other.storage
                || deliveries != other.deliveries
                || !Objects.equals(member, other.member)) {
            return false;
        }
        if (member == null && isFinished()) {
            return true;
        }
        return portion == other.portion
                && cause == other.cause
                && (member == null || (acquiredMs == other.acquiredMs && deadlineMs == other.deadlineMs));
    }
}
