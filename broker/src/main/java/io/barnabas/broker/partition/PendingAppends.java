package io.barnabas.broker.partition;

import java.util.ArrayDeque;

import io.barnabas.protocol.ErrorCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The appends to a partition that wait until their records are written or committed. Used by the partition's worker. */
final class PendingAppends {
    private static final Logger LOG = LoggerFactory.getLogger(PendingAppends.class);

    private final Partition partition;

    /** Null until the first append. Most partitions use one of their three queues at most. */
    private ArrayDeque<Append> appends;

    /** How many of the last appends have come since {@link #awaitFollowers}. */
    private int fresh;

    PendingAppends(Partition partition) {
        this.partition = partition;
    }

    /** @param lastOffset the offset of the last record */
    void add(long lastOffset, Completion done) {
        if (appends == null) {
            appends = new ArrayDeque<>(1);
        }
        var append = new Append(lastOffset, done);
        if (!isEmpty() && lastOffset < appends.peek().lastOffset) {
            // A batch that was sent again need not wait for the appends after it.
            appends.addFirst(append);
        } else {
            appends.add(append);
            fresh = Math.min(fresh + 1, appends.size());
        }
    }

    /** Tells the new appends that the leader has written them. */
    void awaitFollowers() {
        if (fresh == 1 && !isEmpty()) {
            appends.peekLast().done.awaitsFollowers();
        } else if (fresh > 1) {
            for (var newest = appends.descendingIterator(); fresh > 0 && newest.hasNext(); fresh--) {
                newest.next().done.awaitsFollowers();
            }
        }
        fresh = 0;
    }

    /** Completes the appends whose records are all below this offset. */
    void completeBelow(long offset) {
        while (!isEmpty() && appends.peek().lastOffset < offset) {
            finish(appends.poll(), ErrorCode.NONE);
        }
    }

    boolean isEmpty() {
        return appends == null || appends.isEmpty();
    }

    void failAll(ErrorCode error) {
        while (!isEmpty()) {
            finish(appends.poll(), error);
        }
    }

    /** Calls one callback. Catches its exceptions, so that the other callbacks are still called. */
    private void finish(Append append, ErrorCode error) {
        try {
            append.done.complete(error);
        } catch (RuntimeException | Error e) {
            LOG.error("A client may get no response to its append to {}, which ended with {}", partition, error, e);
        }
    }

    private record Append(long lastOffset, Completion done) {}
}
