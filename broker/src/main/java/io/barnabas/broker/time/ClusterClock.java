package io.barnabas.broker.time;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

import io.barnabas.storage.runtime.Clock;

/**
 * A broker's wall clock (decision 95). It follows the machine's clock, unless other nodes contradict that clock or have
 * not yet confirmed its last jump. Thread-safe.
 */
public final class ClusterClock implements Clock {
    /** Clocks that differ by no more agree. */
    public static final long TOLERANCE_MS = 60_000;

    private static final long UNKNOWN = Long.MIN_VALUE;

    private final Clock machine;
    private volatile Verdict verdict = new Verdict(Basis.UNDECIDED, UNKNOWN);

    private enum Basis {
        /** There is nobody to compare with. */
        ALONE,
        /** Two clocks have shown the offset. */
        AGREED,
        /** No two clocks agree. Data is dated by the latest and expires by the earliest, so none goes early. */
        UNDECIDED
    }

    /**
     * An offset is a time of day minus the steady time, and changes only if a clock leaps.
     *
     * @param offsetMs the agreed one, or else the highest of the other nodes
     * @param lowestMs the lowest offset of all nodes in the last round, if none is agreed
     */
    private record Verdict(Basis basis, long offsetMs, long lowestMs) {
        Verdict(Basis basis, long offsetMs) {
            this(basis, offsetMs, offsetMs);
        }
    }

    /**
     * What another node has told, as offsets from this node's steady time.
     *
     * @param agreedMs empty unless that node has found two clocks that agree
     */
    public record Reading(long machineMs, OptionalLong agreedMs) {}

    public ClusterClock(Clock machine) {
        this.machine = machine;
    }

    @Override
    public long nowMs() {
        long ownMs = machine.nowMs();
        var known = verdict;
        if (known.offsetMs == UNKNOWN) {
            return ownMs;
        }
        long otherMs = steadyMs() + known.offsetMs;
        if (known.basis == Basis.UNDECIDED) {
            return Math.max(ownMs, otherMs);
        }
        return agree(ownMs, otherMs) ? ownMs : otherMs;
    }

    @Override
    public long expiryLimitMs() {
        var known = verdict;
        if (known.basis != Basis.UNDECIDED) {
            return nowMs();
        }
        return known.lowestMs == UNKNOWN ? 0 : Math.min(machine.nowMs(), steadyMs() + known.lowestMs);
    }

    @Override
    public long unconfirmedMs() {
        return verdict.basis == Basis.AGREED ? Math.max(0, machine.nowMs() - nowMs()) : 0;
    }

    /** The clock of the machine. */
    public Clock machine() {
        return machine;
    }

    /** Empty unless two clocks have agreed. */
    public OptionalLong agreedMs() {
        return verdict.basis == Basis.AGREED ? OptionalLong.of(nowMs()) : OptionalLong.empty();
    }

    /** Whether another clock has confirmed that of the machine, which has not leapt since. */
    public boolean isConfirmed() {
        var known = verdict;
        return known.basis == Basis.AGREED && agree(ownOffsetMs(), known.offsetMs);
    }

    public synchronized void useMachine() {
        verdict = new Verdict(Basis.ALONE, UNKNOWN);
    }

    /** Ends {@link #useMachine}. */
    public synchronized void awaitOthers() {
        if (verdict.basis == Basis.ALONE) {
            verdict = new Verdict(Basis.UNDECIDED, UNKNOWN);
        }
    }

    /** Takes the first answers of a round. They let nothing expire, because two nodes may share a wrong clock. */
    public synchronized void bound(List<Reading> others) {
        if (verdict.basis != Basis.AGREED) {
            verdict = new Verdict(Basis.UNDECIDED, undecided(others).offsetMs, verdict.lowestMs);
        }
    }

    /** Adopts the time that most clocks show. The list has all answers of a round, and must not be empty. */
    public synchronized void compare(List<Reading> others) {
        var theirs = others.stream().map(Reading::machineMs).toList();
        long ownMs = ownOffsetMs();
        var clocks = new ArrayList<>(List.of(ownMs));
        if (verdict.basis == Basis.AGREED) {
            // The steady clock vouches for the last agreement, and wins a tie. It counts only beside another node's
            // clock.
            clocks.add(agree(ownMs, verdict.offsetMs) ? 1 : 0, verdict.offsetMs);
        }
        clocks.addAll(theirs);
        long mostVotes = 1;
        for (long offsetMs : clocks) {
            long votes = clocks.stream().filter(each -> agree(offsetMs, each)).count();
            if (votes > mostVotes && theirs.stream().anyMatch(each -> agree(offsetMs, each))) {
                mostVotes = votes;
                verdict = new Verdict(Basis.AGREED, offsetMs);
            }
        }
        if (verdict.basis != Basis.AGREED) {
            others.stream()
                    .flatMapToLong(other -> other.agreedMs.stream())
                    .min()
                    .ifPresentOrElse(
                            agreedMs -> verdict = new Verdict(Basis.AGREED, agreedMs),
                            () -> verdict = undecided(others));
        }
    }

    /** The lowest offset includes our own, so that a later leap of our clock cannot expire records early. */
    private Verdict undecided(List<Reading> others) {
        var offsets = others.stream().mapToLong(Reading::machineMs).summaryStatistics();
        return new Verdict(Basis.UNDECIDED, offsets.getMax(), Math.min(offsets.getMin(), ownOffsetMs()));
    }

    private long ownOffsetMs() {
        return machine.nowMs() - steadyMs();
    }

    private static boolean agree(long oneMs, long otherMs) {
        return Math.abs(oneMs - otherMs) <= TOLERANCE_MS;
    }

    @Override
    public long nanoTime() {
        return machine.nanoTime();
    }

    @Override
    public void sleep(long ms) throws InterruptedException {
        machine.sleep(ms);
    }
}
