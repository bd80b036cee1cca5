package io.barnabas.broker.network.loop;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The right to run an event loop. The loop's own thread puts it down for each job, and a stand-in may pick it up
 * meanwhile. All that one holder did is visible to the next.
 */
final class EventLoopBaton {
    private static final long STOOD_IN = -2;

    /** Even while the own thread holds the baton, and odd while nobody does. It grows with each step. */
    private final AtomicLong state = new AtomicLong();

    /** Own thread only, while it holds the baton. Returns a mark for {@link #takeBack}. */
    long putDown() {
        return state.incrementAndGet();
    }

    /** Own thread only. Returns false if a stand-in has the baton, which must then {@link #handBack} it. */
    boolean takeBack(long mark) {
        return state.compareAndSet(mark, mark + 1);
    }

    /** Differs from an earlier value if the baton was moved since. */
    long mark() {
        return state.get();
    }

    static boolean liesDown(long mark) {
        return (mark & 1) == 1;
    }

    /** Picks the baton up as a stand-in, if it still lies where it was put down with this mark. */
    boolean standIn(long mark) {
        return liesDown(mark) && state.compareAndSet(mark, STOOD_IN);
    }

    /** Stand-in only. */
    void handBack(long mark) {
        state.set(mark + 1);
    }
}
