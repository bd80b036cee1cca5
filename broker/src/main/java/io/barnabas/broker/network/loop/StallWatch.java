package io.barnabas.broker.network.loop;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.netty.util.concurrent.FastThreadLocalThread;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a stand-in for each event loop whose thread is in the same job at two looks. It sleeps while no jobs run. */
public final class StallWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private final String name;
    private final List<IoLoop> loops = new CopyOnWriteArrayList<>();
    private final Thread thread;
    private volatile boolean sleeps = true;
    private volatile boolean isClosed;

    /** @param name the prefix of the names of the loops' threads */
    public StallWatch(String name) {
        this.name = name;
        thread = new Thread(this::watch, "watch-of-" + name);
        thread.setDaemon(true);
    }

    /** Precondition: no job has run yet. */
    public void add(IoLoop loop) {
        loops.add(loop);
    }

    /** Called after a loop has put its baton down. */
    void jobBegins() {
        if (sleeps) {
            wake();
        }
    }

    private synchronized void wake() {
        sleeps = false;
        if (thread.getState() != Thread.State.NEW) {
            LockSupport.unpark(thread);
            return;
        }
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            LOG.warn("A stalled write will hold up other clients, because no thread could be started", e);
        }
    }

    private void watch() {
        var seen = marks();
        while (!isClosed) {
            awaitNextLook();
            var now = marks();
            for (int i = 0; i < now.length; i++) {
                if (now[i] == seen[i] && EventLoopBaton.liesDown(now[i])) {
                    startStandIn(i, now[i]);
                }
            }
            boolean isQuiet = Arrays.equals(now, seen) && Arrays.stream(now).noneMatch(EventLoopBaton::liesDown);
            seen = isQuiet ? sleep(now) : now;
        }
    }

    /** A late {@link #wake} ends one wait early, and a job that has just begun would then look stalled. */
    private void awaitNextLook() {
        long dueNanos = System.nanoTime() + LOOK_NANOS;
        for (long leftNanos = LOOK_NANOS; leftNanos > 0 && !isClosed; leftNanos = dueNanos - System.nanoTime()) {
            LockSupport.parkNanos(leftNanos);
        }
    }

    /** Returns the marks when a job has begun. */
    private long[] sleep(long[] quiet) {
        sleeps = true;
        // A job that began just now has not seen the flag.
        while (sleeps && !isClosed && Arrays.equals(quiet, marks())) {
            LockSupport.park();
        }
        sleeps = false;
        return marks();
    }

    private long[] marks() {
        return loops.stream().mapToLong(IoLoop::mark).toArray();
    }

    private void startStandIn(int index, long mark) {
        try {
            var standIn =
                    new FastThreadLocalThread(() -> loops.get(index).standIn(mark), "stand-in-" + name + "-" + index);
            standIn.setDaemon(true);
            standIn.start();
        } catch (OutOfMemoryError e) {
            LOG.debug("No stand-in could be started; the next look tries again", e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
    }
}
