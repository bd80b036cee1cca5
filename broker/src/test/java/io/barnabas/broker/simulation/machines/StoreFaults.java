package io.barnabas.broker.simulation.machines;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

import io.barnabas.broker.simulation.machines.SimulatedStore.StoreCall;

/** Decides what becomes of each call of a {@link SimulatedStore}. */
public final class StoreFaults {
    public static final int ALL_NODES = 0;

    /** What becomes of a call. */
    public enum Fate {
        WORKS,
        REFUSED,
        /** The thread waits for its timeout, and the call has no effect. */
        HANGS,
        FAILS_AFTER_ITS_EFFECT,
        /** A put fails, and takes effect later. A get fails after some bytes. */
        BREAKS_OFF,
        /** A get returns too few bytes, or wrong ones, without an error. */
        GARBLED
    }

    private record Outage(int nodeId, long untilNs, Fate fate) {}

    private record Trap(Predicate<StoreCall> springsAt, Function<StoreCall, Fate> action) {}

    private final EventQueue events;
    private final List<Outage> outages = new ArrayList<>();
    private final List<Trap> traps = new ArrayList<>();
    private double failingShare;
    private long lastHitNs = Long.MIN_VALUE;

    StoreFaults(EventQueue events) {
        this.events = events;
    }

    /** From now on, this share of all calls fails, each in a way of its own. */
    public void failSome(double share) {
        failingShare = share;
    }

    /** For some time, all calls of a node are refused or hang. */
    public void outage(int nodeId, long ms) {
        var fate = events.chance(0.5) ? Fate.REFUSED : Fate.HANGS;
        events.log("store: " + fate + " for " + ms + " ms, for " + (nodeId == ALL_NODES ? "all" : "node " + nodeId));
        outages.add(new Outage(nodeId, events.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms), fate));
    }

    /** Lets an action decide the fate of the next call of some kind. It runs inside the caller's task. */
    public void once(Predicate<StoreCall> springsAt, Function<StoreCall, Fate> action) {
        traps.add(new Trap(springsAt, action));
    }

    public void end() {
        events.log("store: works");
        failingShare = 0;
        outages.clear();
        traps.clear();
    }

    /** Whether a call has met an outage within this time. */
    public boolean hadOutageWithin(long ms) {
        return lastHitNs > events.nanoTime() - TimeUnit.MILLISECONDS.toNanos(ms);
    }

    Fate of(StoreCall call) {
        for (var outage : outages) {
            boolean isHit = outage.nodeId == ALL_NODES
                    || outage.nodeId == call.process().nodeId();
            if (isHit && events.nanoTime() < outage.untilNs) {
                lastHitNs = events.nanoTime();
                return outage.fate;
            }
        }
        for (var trap : traps) {
            if (trap.springsAt.test(call)) {
                traps.remove(trap);
                return trap.action.apply(call);
            }
        }
        if (failingShare == 0 || !events.chance(failingShare)) {
            return Fate.WORKS;
        }
        var fate = Fate.values()[(int) events.between(1, Fate.values().length - 1)];
        events.log("store: " + call + " " + fate);
        return fate;
    }
}
