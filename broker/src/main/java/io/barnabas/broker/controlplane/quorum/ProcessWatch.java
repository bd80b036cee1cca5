package io.barnabas.broker.controlplane.quorum;

import java.net.ConnectException;
import java.util.function.BooleanSupplier;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.peer.Lifelines;
import io.barnabas.broker.peer.Lifelines.Lifeline;
import io.barnabas.broker.time.Timer;
import io.barnabas.metadata.controller.BrokerProcesses.Observations;
import io.barnabas.storage.runtime.Clock;

/**
 * Watches the process of a node, by a connection that stays open. When a process is killed, the system closes its
 * connections and refuses new ones within a fraction of a second. But so does a proxy that restarts. A process therefore
 * counts as ended only if its connection closes, the next ones are refused, and there is no sign of life all that time.
 * A process that hangs, or whose network has failed, does not count as ended; nor does a process to which this node
 * could never connect, or one whose port answers but fails the TLS handshake or the login. Any thread.
 */
final class ProcessWatch implements AutoCloseable {
    static final long RETRY_MS = 1_000;

    /**
     * Meanwhile a running node has several chances to connect to this one. Attempts are counted instead of the time, so
     * that a pause of this process does not count.
     */
    private static final int REFUSALS = 9;

    private static final long SOON_MS = 100;
    /** So many attempts after the loss of a connection follow each other soon. */
    private static final int EARLY_ATTEMPTS = 30;
    /** The pause after a connection that was closed at once. It is shorter than the refusals take. */
    private static final long AFTER_SHORT_LINE_MS = 300;

    private final int nodeId;
    private final HostPort address;
    private final Lifelines.Connector lifelines;
    private final BooleanSupplier mayBeAlive;
    private final Timer timer;
    private final Clock clock;
    private final Runnable onEnd;
    private volatile Observations observations = Observations.NOTHING;
    /** Null while there is no connection. */
    private volatile Lifeline line;
    /** When an attempt last failed, although an earlier one had succeeded. */
    private volatile long failedMs = Observations.NEVER;

    // Guarded by this object.
    private boolean reached;
    private long reachedMs;
    private int failures;
    private int refusals;
    private boolean closed;

    /**
     * @param mayBeAlive whether there is a sign of life, or this node could not notice one now; it must not block
     * @param onEnd called when {@link #observations} shows that the process has ended. Called again if the process is
     *     restarted and ends again
     */
    ProcessWatch(
            int nodeId,
            HostPort address,
            Lifelines.Connector lifelines,
            BooleanSupplier mayBeAlive,
            Timer timer,
            Clock clock,
            Runnable onEnd) {
        this.nodeId = nodeId;
        this.address = address;
        this.lifelines = lifelines;
        this.mayBeAlive = mayBeAlive;
        this.timer = timer;
        this.clock = clock;
        this.onEnd = onEnd;
        connect();
    }

    /** When this node last saw the process running and saw that it had ended, in steady time. */
    Observations observations() {
        var seen = observations;
        return seen.endedMs() != Observations.NEVER && mayBeAlive.getAsBoolean()
                ? new Observations(seen.lostMs(), Observations.NEVER)
                : seen;
    }

    boolean hasEnded() {
        return observations().endedMs() != Observations.NEVER;
    }

    boolean isConnected() {
        return line != null;
    }

    /** Whether an address that has worked does not work now, or did not a short time ago. */
    boolean wasInterruptedWithin(long ms) {
        long lastMs = failedMs;
        return line == null && observations.lostMs() != Observations.NEVER
                || lastMs != Observations.NEVER && clock.steadyMs() - lastMs < ms;
    }

    private void connect() {
        synchronized (this) {
            if (closed) {
                return;
            }
        }
        lifelines.connect(nodeId, address).whenComplete((next, failure) -> {
            if (failure == null) {
                reached(next);
            } else {
                failed(CompletableFutures.unwrap(failure));
            }
        });
    }

    private void reached(Lifeline next) {
        synchronized (this) {
            if (closed) {
                next.close();
                return;
            }
            reached = true;
            reachedMs = clock.steadyMs();
            failures = 0;
            refusals = 0;
            line = next;
            observations = new Observations(observations.lostMs(), Observations.NEVER);
        }
        next.ended().thenRun(this::lost);
    }

    private synchronized void lost() {
        if (closed) {
            return;
        }
        line = null;
        observations = new Observations(clock.steadyMs(), Observations.NEVER);
        timer.schedule(clock.steadyMs() - reachedMs > RETRY_MS ? 0 : AFTER_SHORT_LINE_MS, this::connect);
    }

    private void failed(Throwable failure) {
        boolean isGone = failure instanceof ConnectException && !mayBeAlive.getAsBoolean();
        boolean ends;
        synchronized (this) {
            if (closed) {
                return;
            }
            failures = Math.min(failures + 1, EARLY_ATTEMPTS);
            refusals = reached && isGone ? Math.min(refusals + 1, REFUSALS + 1) : 0;
            ends = refusals == REFUSALS;
            if (refusals <= REFUSALS) {
                observations = new Observations(observations.lostMs(), ends ? clock.steadyMs() : Observations.NEVER);
            }
            failedMs = reached ? clock.steadyMs() : Observations.NEVER;
            boolean isUrgent = reached && failures < EARLY_ATTEMPTS || refusals > 0 && refusals < REFUSALS;
            timer.schedule(isUrgent ? SOON_MS : RETRY_MS, this::connect);
        }
        if (ends) {
            onEnd.run();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (line != null) {
            line.close();
        }
    }
}
