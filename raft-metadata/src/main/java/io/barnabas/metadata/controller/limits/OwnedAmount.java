package io.barnabas.metadata.controller.limits;

import java.util.HashMap;
import java.util.Map;

/**
 * What one user holds of one kind, as it was last counted, with all that the user has asked to add since. Counting asks the
 * authorizer about every name in the cluster, so it is repeated only before a refusal. Only the controller's thread uses it.
 */
final class OwnedAmount {
    private static final long NEVER = -2;
    private static final long EARLIER = -1;

    long configBytes;
    long topics;
    long partitions;
    final Map<Integer, Integer> replicas = new HashMap<>();

    private long countedAtIndex = NEVER;

    boolean isKnown() {
        return countedAtIndex != NEVER;
    }

    boolean isExactAt(long index) {
        return countedAtIndex == index;
    }

    /** Begins to count the image with this index. */
    void restart(long index) {
        configBytes = 0;
        topics = 0;
        partitions = 0;
        replicas.clear();
        countedAtIndex = index;
    }

    /** Adds what may never be committed. */
    void add(OwnedAmount more) {
        configBytes += more.configBytes;
        topics += more.topics;
        partitions += more.partitions;
        more.replicas.forEach((broker, count) -> replicas.merge(broker, count, Integer::sum));
        if (isKnown() && (more.configBytes != 0 || more.partitions != 0)) {
            countedAtIndex = EARLIER;
        }
    }
}
