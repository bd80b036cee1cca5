package io.barnabas.broker.partition;

import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.move.Swaps;
import io.barnabas.storage.store.LogMove;

/** Replaces the log of a {@link Partition} by its copy in another log directory. Used by the partition's worker. */
final class FutureLogSwap {
    private final Partition partition;
    /** The swap to make at the end of the current drain; null if there is none. */
    private LogSwapOrder swap;

    FutureLogSwap(Partition partition) {
        this.partition = partition;
    }

    /** Worker only. Replaces the log by its copy at the end of this drain, when all written records are committed. */
    void swapAtEnd(LogMove move, Swaps.Answer answer) {
        partition.worker().assertOwner();
        swap = new LogSwapOrder(move, answer);
        partition.worker().runLast(this::swap);
    }

    private void swap() {
        var order = swap;
        swap = null;
        try {
            var next = order.move.source() == partition.log()
                    ? order.move.swap(partition.clock().nowMs())
                    : null;
            if (next != null) {
                partition.replaceLog(next);
                partition.worker().writesTo(next.directory());
            }
            order.answer.swapped(next != null);
        } catch (StorageException | RuntimeException | Error e) {
            order.answer.failed(e);
        }
    }

    private record LogSwapOrder(LogMove move, Swaps.Answer answer) {}
}
