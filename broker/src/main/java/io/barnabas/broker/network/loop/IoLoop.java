package io.barnabas.broker.network.loop;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

import io.barnabas.broker.job.IoJob;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop that also runs jobs, but is not held up by them. It runs only as many as fit into a short time. If one
 * stalls, a stand-in runs the loop until the job has ended. See decisions/0001.
 *
 * <p>During a job, its thread does not count as the loop's thread. So the job posts what it wants done with a
 * connection, and cannot touch one at the same time as the stand-in.
 */
public final class IoLoop extends SingleThreadIoEventLoop {
    private static final Logger LOG = LoggerFactory.getLogger(IoLoop.class);

    private final EventLoopBaton baton = new EventLoopBaton();
    private final StallWatch watch;
    /** Only the own thread adds jobs. A stand-in sends them elsewhere. */
    private final Queue<IoJob> jobs = new ConcurrentLinkedQueue<>();

    private final Runnable runJobs = this::runJobs;
    private final Semaphore handedBack = new Semaphore(0);
    private volatile Thread standIn;

    // Written by the own thread only.
    private boolean isPosted;
    private IoJob running;

    // Of the baton's holder.
    private long spentNanos;
    private boolean isWantedBack;

    public IoLoop(IoEventLoopGroup parent, Executor threads, IoHandlerFactory handlers, StallWatch watch) {
        super(parent, threads, handlers);
        this.watch = watch;
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return super.inEventLoop(thread) ? running == null : thread != null && thread == standIn;
    }

    @Override
    protected void run() {
        ((IoThread) Thread.currentThread()).loop(this);
        super.run();
    }

    @Override
    protected int runIo() {
        spentNanos = 0;
        return super.runIo();
    }

    /** Own thread only, also during a job. Runs the job after the current I/O events. */
    public void add(IoJob job) {
        jobs.add(job);
        if (standIn != null) {
            // The stand-in may be asleep, and the running job may stall again.
            sendJobsElsewhere();
        } else if (!isPosted) {
            isPosted = true;
            execute(runJobs);
        }
    }

    private void runJobs() {
        long nowNanos = System.nanoTime();
        for (var job = jobs.poll(); job != null; job = jobs.poll()) {
            if (!TurnBudget.allows(job.expectedNanos(), spentNanos)) {
                job.runElsewhere();
                continue;
            }
            long beganNanos = nowNanos;
            runHere(job);
            nowNanos = System.nanoTime();
            spentNanos += nowNanos - beganNanos;
        }
        isPosted = false;
    }

    private void runHere(IoJob job) {
        running = job;
        long mark = baton.putDown();
        watch.jobBegins();
        guarded(job);
        if (!baton.takeBack(mark)) {
            execute(() -> isWantedBack = true);
            handedBack.acquireUninterruptibly();
        }
        running = null;
    }

    long mark() {
        return baton.mark();
    }

    /** Runs the loop on the calling thread until the job with this mark has ended. */
    void standIn(long mark) {
        if (!baton.standIn(mark)) {
            return;
        }
        standIn = Thread.currentThread();
        guarded(() -> {
            var ended = running.stalls();
            turns();
            ended.run();
        });
        // The loop must also run if the job could not be told.
        turns();
        isWantedBack = false;
        standIn = null;
        baton.handBack(mark);
        handedBack.release();
    }

    private void turns() {
        while (!isWantedBack) {
            guarded(this::turn);
        }
    }

    private void turn() {
        sendJobsElsewhere();
        runIo();
        runAllTasks(TurnBudget.NANOS);
    }

    private void sendJobsElsewhere() {
        for (var job = jobs.poll(); job != null; job = jobs.poll()) {
            job.runElsewhere();
        }
    }

    /** The baton must be passed on whatever happens, or the loop would stand still for ever. */
    private static void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error e) {
            LOG.error("A step of an event loop failed unexpectedly", e);
        }
    }
}
