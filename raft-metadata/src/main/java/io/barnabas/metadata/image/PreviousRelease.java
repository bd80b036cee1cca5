package io.barnabas.metadata.image;

import java.util.Map;

/** The release to which each node can return, until an operator raises a feature level above what that supports. */
public final class PreviousRelease {
    public static final String NAME = "0.6.0";

    private static final Map<String, Integer> HIGHEST_LEVELS = Map.of(
            "metadata.version", 33,
            "kraft.version", 1,
            "transaction.version", 2,
            "group.version", 1,
            "eligible.leader.replicas.version", 1,
            "share.version", 2,
            "streams.version", 1,
            "barnabas.version", 2);

    private PreviousRelease() {}

    /** Returns 0 for a feature that it does not know. */
    public static int highestLevel(String feature) {
        return HIGHEST_LEVELS.getOrDefault(feature, 0);
    }
}
