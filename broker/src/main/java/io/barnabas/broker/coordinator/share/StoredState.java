package io.barnabas.broker.coordinator.share;

import java.util.List;

/**
 * What the coordinator stores for a share partition.
 *
 * @param startOffset -1 until the leader has chosen one
 * @param deliveryCompleteCount the finished offsets from the start offset on; -1 if that is not known
 * @param batches ascending, without overlaps, none below the start offset
 */
public record StoredState(
        int stateEpoch, int leaderEpoch, long startOffset, int deliveryCompleteCount, List<StateBatch> batches) {
    /** Stands for a key that is not initialized. */
    public static final StoredState NONE = new StoredState(0, 0, -1, -1, List.of());
}
