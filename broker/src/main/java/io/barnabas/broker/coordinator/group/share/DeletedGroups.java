package io.barnabas.broker.coordinator.group.share;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The last epochs of the share groups that were deleted most recently. A leader tells new state from the one that it
 * has loaded by the state epoch, so a group must not repeat those of an earlier group with its id.
 */
final class DeletedGroups {
    private static final int MAX_GROUPS = 1_000;

    /** By the hash of the id, because ids may be long. A collision only raises an epoch without need. */
    private final Map<Integer, Integer> epochs = new LinkedHashMap<>();

    void add(String groupId, int epoch) {
        int highest = Math.max(epoch, lastEpoch(groupId));
        epochs.remove(groupId.hashCode());
        // The next group must not begin so high that its epoch could overflow.
        if (highest < Integer.MAX_VALUE / 2) {
            epochs.put(groupId.hashCode(), highest);
        }
        if (epochs.size() > MAX_GROUPS) {
            epochs.remove(epochs.keySet().iterator().next());
        }
    }

    /** Returns 0 if no such group is known. */
    int lastEpoch(String groupId) {
        return epochs.getOrDefault(groupId.hashCode(), 0);
    }
}
