package io.barnabas.broker.partition;

import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.store.GroupCommit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that may wait for one log directory. If its disk stalls, only these are used up. Workers whose records
 * must be durable share one fsync here. Any thread.
 */
final class LogDirThreads {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirThreads.class);
    private static final String JOURNAL = "the journal";

    private final Executor threads;
    private final SlowWrites writes;
    /** Of the one thread that commits. */
    private final GroupCommit commit;

    private final JournalQueue<Worker> awaitingJournal =
            new JournalQueue<>(work -> execute(JOURNAL, work), this::commitAll);

    LogDirThreads(Executor threads, SlowWrites writes, GroupCommit commit) {
        this.threads = threads;
        this.writes = writes;
        this.commit = commit;
    }

    /** Whether a write took so long a moment ago that no I/O thread should try one. */
    boolean isSlow() {
        return writes.areSlow();
    }

    /** Notes a write that stalls on an I/O thread. The result must be run when it has ended. */
    Runnable stalls(Object subject) {
        return writes.stalls(subject);
    }

    /**
     * Runs the work on this thread if no other one accepts it. Otherwise the tasks of its worker would wait forever.
     *
     * @param subject what the work writes to, for the log
     */
    void execute(Object subject, Runnable work) {
        var begun = new AtomicBoolean();
        Runnable once = () -> {
            if (begun.compareAndSet(false, true)) {
                writes.watch(subject, work);
            }
        };
        try {
            threads.execute(once);
        } catch (RejectedExecutionException stopped) {
            LOG.debug("The work for {} is dropped, because the broker has stopped", subject);
        } catch (RuntimeException | Error e) {
            LOG.error(
                    "No thread accepts the work for {}, so {} waits for the disk", subject, Thread.currentThread(), e);
            once.run();
        }
    }

    /** Makes the written records of a worker durable, together with those of all others that wait by then. */
    void journal(Worker worker) {
        awaitingJournal.add(worker);
    }

    private Runnable commitAll(List<Worker> group) {
        group.forEach(worker -> worker.addTo(commit));
        var durable = makeDurable();
        return () -> group.forEach(worker -> worker.journaled(durable));
    }

    private Set<LogDirectory> makeDurable() {
        try {
            return commit.run();
        } catch (RuntimeException | Error e) {
            LOG.error("Records could not be made durable because of an unexpected failure", e);
            return Set.of();
        }
    }
}
