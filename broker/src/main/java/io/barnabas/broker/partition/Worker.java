package io.barnabas.broker.partition;

import java.util.ArrayList;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import io.barnabas.broker.job.IoJob;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.store.GroupCommit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes all changes to one partition. It runs one task at a time, in the order in which they were posted, but not
 * always on the same thread. If an I/O thread posts a task to an idle worker whose work is short, the same thread also
 * runs it. A produce request then needs no hand-off, and all requests that this thread reads in one turn are appended
 * together. Otherwise a thread of the partition's log directory runs it.
 *
 * <p>When all waiting tasks have run (a "drain"), the worker writes the log once, flushes it if that is due, and
 * completes the waiting responses. Requests that arrive meanwhile share the next write. See decisions/0001.
 */
public final class Worker implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);
    private static final Task RUNNING = new Task(() -> {});

    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long NO_DRAIN = Long.MIN_VALUE;

    private final TopicPartition name;
    private final Workers workers;
    private final Drain drain = new Drain();
    /** The task posted last; null if no task is posted or running. */
    private final AtomicReference<Task> newest = new AtomicReference<>();

    /** There are two if a replica was deleted and created again in one drain. */
    private final ArrayList<Partition> touched = new ArrayList<>(0);
    /** Actions that may wait for a disk. They run once the drain is committed. */
    private final ArrayList<Runnable> last = new ArrayList<>(0);

    private volatile LogDirThreads lane;
    private volatile Thread owner;
    /** Without the wait for the journal. */
    private final DrainEstimate estimate = new DrainEstimate();

    /** When the current drain began to run, or to wait for a thread of the lane. */
    private volatile long beganNanos = NO_DRAIN;

    Worker(TopicPartition name, Workers workers, LogDirThreads lane) {
        this.name = name;
        this.workers = workers;
        this.lane = lane;
    }

    /** Posts a task; it runs after those posted before. Any thread; never blocks. */
    @Override
    public void execute(Runnable task) {
        var posted = new Task(task);
        Task before;
        do {
            before = newest.get();
            posted.older = before;
        } while (!newest.compareAndSet(before, posted));
        if (before == null) {
            workers.jobs().execute(drain);
        }
    }

    /** True on the thread that is running this worker's tasks now. */
    public boolean isOwner() {
        return owner == Thread.currentThread();
    }

    /** Whether the current drain has taken more than a second so far. Any thread. */
    public boolean isStalled() {
        long sinceNanos = beganNanos;
        return sinceNanos != NO_DRAIN && workers.nanoTime() - sinceNanos > STALLED_NANOS;
    }

    /** Throws if the calling thread is not running a task of this worker. */
    public void assertOwner() {
        if (!isOwner()) {
            throw new IllegalStateException(this + " is not owned by " + Thread.currentThread());
        }
    }

    /** Owner only. From now on, the threads of this directory do what the I/O threads do not. */
    void writesTo(LogDirectory directory) {
        lane = workers.laneOf(directory);
    }

    /** Owner only. Notes that a partition has staged appends, which must be written at the end of the drain. */
    void touch(Partition partition) {
        touched.add(partition);
    }

    /** Owner only: runs an action that may wait for a disk, once the whole drain is written and committed. */
    void runLast(Runnable action) {
        last.add(action);
    }

    private void runTasks() {
        owner = Thread.currentThread();
        beganNanos = workers.nanoTime();
        for (Task task = inOrder(newest.getAndSet(RUNNING)); task != null; task = task.older) {
            run(task.action);
        }
    }

    private boolean mustWait() {
        for (int i = 0; i < touched.size(); i++) {
            if (touched.get(i).writing().flushesWrites()) {
                return true;
            }
        }
        return !last.isEmpty();
    }

    private void commit() {
        owner = Thread.currentThread();
        boolean awaitsJournal = false;
        for (int i = 0; i < touched.size(); i++) {
            awaitsJournal |= write(touched.get(i));
        }
        estimate.add(workers.nanoTime() - beganNanos);
        if (awaitsJournal) {
            owner = null;
            lane.journal(this);
        } else {
            end();
        }
    }

    /**
     * Writes the partition's staged records. Returns true if they must become durable before they are committed;
     * otherwise commits them.
     */
    private boolean write(Partition partition) {
        try {
            if (partition.writing().writeStaged()) {
                return true;
            }
            partition.commitWritten(Set.of());
        } catch (RuntimeException | Error e) {
            LOG.error("The appends to {} were not committed because of an unexpected failure", partition, e);
        }
        return false;
    }

    /** Called by the lane for a worker that waits for the journal. */
    void addTo(GroupCommit commit) {
        owner = Thread.currentThread();
        forEachTouched(partition -> partition.writing().addTo(commit));
        owner = null;
    }

    /**
     * Called by the lane after {@link #addTo}.
     *
     * @param durable the log directories whose journaled records are now on stable storage
     */
    void journaled(Set<LogDirectory> durable) {
        owner = Thread.currentThread();
        forEachTouched(partition -> partition.commitWritten(durable));
        if (last.isEmpty()) {
            end();
        } else {
            // These actions may wait for the disk, and this thread has yet to answer for other partitions.
            owner = null;
            lane.execute(name, this::end);
        }
    }

    private void forEachTouched(Consumer<Partition> step) {
        for (int i = 0; i < touched.size(); i++) {
            var partition = touched.get(i);
            run(() -> step.accept(partition));
        }
    }

    private void end() {
        owner = Thread.currentThread();
        touched.clear();
        if (!last.isEmpty()) {
            last.forEach(this::run);
            last.clear();
        }
        beganNanos = NO_DRAIN;
        owner = null;
        if (!newest.compareAndSet(RUNNING, null)) {
            // More tasks were posted meanwhile. They get a drain of their own, so that others have their turn.
            workers.jobs().execute(drain);
        }
    }

    private void run(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error e) {
            LOG.error("A task of {} failed unexpectedly", this, e);
        }
    }

    /** Reverses the chain, so that the oldest task comes first, and drops the marker RUNNING. */
    private static Task inOrder(Task newest) {
        Task ordered = null;
        for (Task task = newest; task != null && task != RUNNING; ) {
            Task older = task.older;
            task.older = ordered;
            ordered = task;
            task = older;
        }
        return ordered;
    }

    @Override
    public String toString() {
        return "the worker of " + name;
    }

    private final class Drain implements IoJob {
        @Override
        public long expectedNanos() {
            return lane.isSlow() ? Long.MAX_VALUE : estimate.nanos();
        }

        @Override
        public void run() {
            runTasks();
            if (mustWait()) {
                owner = null;
                lane.execute(name, Worker.this::commit);
            } else {
                commit();
            }
        }

        @Override
        public void runElsewhere() {
            beganNanos = workers.nanoTime();
            lane.execute(name, () -> {
                runTasks();
                commit();
            });
        }

        @Override
        public Runnable stalls() {
            return lane.stalls(name);
        }
    }

    private static final class Task {
        private final Runnable action;
        private Task older;

        private Task(Runnable action) {
            this.action = action;
        }
    }
}
