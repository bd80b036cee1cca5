package io.barnabas.storage.producer;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Completes the last five batches of each producer in a ledger. After a restart, the ledger may lack some of them,
 * because a snapshot holds only the last batch of each producer. Only the ledger's owner uses this class.
 */
public final class EarlierBatches {
    /** How many batches of each producer are remembered. */
    public static final int MAX = ProducerState.BATCHES;

    private final Map<Long, ProducerState> lacking = new HashMap<>();

    EarlierBatches(Collection<ProducerState> producers) {
        for (var state : producers) {
            if (state.lacksBatches()) {
                lacking.put(state.producerId(), state);
            }
        }
    }

    /** The fields of a batch header that a ledger remembers. */
    public record Batch(
            long producerId,
            short producerEpoch,
            int lastSequence,
            long lastOffset,
            int lastOffsetDelta,
            long maxTimestampMs) {}

    /** Whether a batch of the producer could be missing. */
    public boolean areMissingOf(long producerId) {
        return lacking.containsKey(producerId);
    }

    /** Whether a batch at or above an offset could be missing. */
    public boolean areMissingFrom(long offset) {
        for (var state : lacking.values()) {
            if (state.oldestOffset() > offset) {
                return true;
            }
        }
        return false;
    }

    /**
     * Adds a batch if it comes right before the oldest known one of its producer; ignores any other. Precondition:
     * batches are passed newest first.
     */
    public void add(Batch batch) {
        var state = lacking.get(batch.producerId());
        if (state != null && state.isRightAfter(batch)) {
            state.addEarlier(batch);
            if (!state.lacksBatches()) {
                lacking.remove(batch.producerId());
            }
        }
    }
}
