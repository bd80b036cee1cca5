package io.barnabas.broker.handler.data;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.barnabas.broker.handler.data.FetchCall.FetchLimits;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.runtime.Clock;

/**
 * One pass over the targets of a Fetch request, in their order, until its maximum size is found. The first target that
 * has records returns at least one batch, however large. The pass stops where it might wait for a disk, and goes on
 * with a thread of that log directory. Used by one thread at a time.
 */
final class FetchPass implements FetchReader.ReadGate {
    private final RequestContext context;
    private final List<FetchTarget> targets;
    private final FetchLimits limits;
    private final boolean mayWait;
    private final FetchReader reader;
    private final Clock clock;
    private final List<FetchedPartition> found;
    private long nowNs;
    private int leftBytes;
    private long foundBytes;
    private int copiedBytes;
    private long loadedBytes;

    /** The directory to which the current thread belongs. */
    private Optional<LogDirectory> own = Optional.empty();
    /** The directory of the current target, if its records may not be in the page cache. */
    private Optional<LogDirectory> cold = Optional.empty();

    /** @param mayWait whether the request waits if this pass finds less than its minimum */
    FetchPass(
            RequestContext context,
            List<FetchTarget> targets,
            FetchLimits limits,
            boolean mayWait,
            FetchReader reader,
            Clock clock) {
        this.context = context;
        this.targets = targets;
        this.limits = limits;
        this.mayWait = mayWait;
        this.reader = reader;
        this.clock = clock;
        found = new ArrayList<>(targets.size());
        leftBytes = limits.maxBytes();
    }

    List<FetchedPartition> found() {
        return found;
    }

    /** Like {@link #readOn}, on a thread that may wait for the disk of this directory. */
    Optional<LogDirectory> readOnIn(LogDirectory directory, ColdReads coldReads) {
        own = Optional.of(directory);
        return readOn(coldReads);
    }

    /** Returns the directory for which the next target has to wait; empty if the pass is complete. */
    Optional<LogDirectory> readOn(ColdReads coldReads) {
        nowNs = clock.nanoTime();
        try {
            while (found.size() < targets.size()) {
                cold = Optional.empty();
                var one = reader.read(context, targets.get(found.size()), limits, leftBytes, foundBytes == 0, this);
                if (one == null) {
                    return cold;
                }
                found.add(one);
                if (cold.isPresent()) {
                    loadedBytes += coldReads.prepare(one, mayWait ? limits.minBytes() - foundBytes : 0);
                    nowNs = clock.nanoTime();
                }
                count(one);
            }
            return Optional.empty();
        } catch (RuntimeException | Error e) {
            drop();
            throw e;
        }
    }

    /** Releases the records that were found. */
    void drop() {
        found.forEach(FetchedPartition::drop);
        found.clear();
    }

    @Override
    public boolean mayRead(Partition partition, FetchTarget target) {
        var log = partition.log();
        var view = log.view();
        if (partition.pageCache().expectsHit(view, target.offset(), nowNs)
                || (leftBytes == 0 && foundBytes > 0)
                || target.offset() >= FetchReader.end(view, limits.fetcher().isolation())) {
            return true;
        }
        cold = Optional.of(log.directory());
        return cold.equals(own);
    }

    private void count(FetchedPartition one) {
        if (one.sizeBytes() > 0) {
            foundBytes += one.sizeBytes();
            copiedBytes += one.isInMemory() ? one.sizeBytes() : 0;
            boolean isFull = copiedBytes >= FetchReader.MAX_COPIED_BYTES || loadedBytes >= ColdReads.RESPONSE_BYTES;
            leftBytes = isFull ? 0 : Math.max(0, leftBytes - one.sizeBytes());
        }
    }
}
