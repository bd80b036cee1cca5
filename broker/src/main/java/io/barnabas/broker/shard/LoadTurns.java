package io.barnabas.broker.shard;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Decides which of the loading shards may read its next chunk, so that they fit into the heap together.
 *
 * <p>While a log is replayed, its shard is as large as it once was, until the tombstones follow. The shards may have had
 * their peaks at different times. So when they hold much, only the shard that began first goes on. Any thread.
 */
final class LoadTurns {
    private final Executor readers;
    private final int maxReads;
    private final long maxHeldBytes;
    private final Set<Turn> turns = new LinkedHashSet<>();
    private int reads;
    private long heldBytes;

    /**
     * @param maxReads how many chunks may be in memory
     * @param maxHeldBytes how much the loading shards may hold before they take turns
     */
    LoadTurns(Executor readers, int maxReads, long maxHeldBytes) {
        this.readers = readers;
        this.maxReads = maxReads;
        this.maxHeldBytes = maxHeldBytes;
    }

    /**
     * Begins the load of a shard.
     *
     * @param shardBytes called by the thread that asks for a read
     * @param rejected called if the readers do not take a read
     */
    synchronized Turn begin(LongSupplier shardBytes, Consumer<Throwable> rejected) {
        var turn = new Turn(shardBytes, rejected);
        turns.add(turn);
        return turn;
    }

    /** Runs the reads of one shard. Each call shows that the chunk before it has been replayed. */
    final class Turn implements Executor {
        private final LongSupplier shardBytes;
        private final Consumer<Throwable> rejected;
        private Runnable waitingRead;
        private boolean isReading;
        private long bytes;

        private Turn(LongSupplier shardBytes, Consumer<Throwable> rejected) {
            this.shardBytes = shardBytes;
            this.rejected = rejected;
        }

        @Override
        public void execute(Runnable read) {
            advance(this, read, shardBytes.getAsLong());
        }

        void end() {
            advance(this, null, 0);
        }
    }

    /** @param read null if the load has ended */
    private void advance(Turn turn, Runnable read, long bytes) {
        var due = new ArrayList<Runnable>();
        synchronized (this) {
            if (!turns.contains(turn)) {
                return;
            }
            reads -= turn.isReading ? 1 : 0;
            heldBytes += bytes - turn.bytes;
            turn.isReading = false;
            turn.bytes = bytes;
            turn.waitingRead = read;
            if (read == null) {
                turns.remove(turn);
            }
            takeDue(due);
        }
        due.forEach(Runnable::run);
    }

    private void takeDue(List<Runnable> due) {
        for (var turn : turns) {
            var read = turn.waitingRead;
            if (read != null && reads < maxReads) {
                turn.waitingRead = null;
                turn.isReading = true;
                reads++;
                due.add(() -> submit(turn, read));
            }
            if (heldBytes > maxHeldBytes) {
                return;
            }
        }
    }

    private void submit(Turn turn, Runnable read) {
        try {
            readers.execute(read);
        } catch (RuntimeException | Error e) {
            turn.rejected.accept(e);
        }
    }
}
