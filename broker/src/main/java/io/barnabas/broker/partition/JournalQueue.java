package io.barnabas.broker.partition;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Lets all that wait for a journal share its next fsync. One fsync runs at a time. Any thread.
 *
 * @param <T> what waits
 */
final class JournalQueue<T> {
    private final Executor threads;
    private final Function<List<T>, Runnable> commit;

    // Guarded by this object.
    private List<T> waiting = new ArrayList<>();
    private boolean commits;

    /** @param commit makes the records of a group durable, and returns what tells its members. Must not throw */
    JournalQueue(Executor threads, Function<List<T>, Runnable> commit) {
        this.threads = threads;
        this.commit = commit;
    }

    void add(T member) {
        synchronized (this) {
            waiting.add(member);
            if (commits) {
                return;
            }
            commits = true;
        }
        threads.execute(this::commitAll);
    }

    private void commitAll() {
        List<T> group;
        synchronized (this) {
            group = waiting;
            waiting = new ArrayList<>();
        }
        var tell = commit.apply(group);
        boolean hasMore;
        synchronized (this) {
            hasMore = !waiting.isEmpty();
            commits = hasMore;
        }
        // The next fsync runs while this thread sends the responses.
        if (hasMore) {
            threads.execute(this::commitAll);
        }
        tell.run();
    }
}
