package io.barnabas.broker.simulation;

/** What a seed of {@link EverythingSimulation} may turn on: features, then operations, then faults. */
enum Ingredient {
    TRANSACTIONS,
    COMPACTION,
    CLASSIC_GROUPS,
    CONSUMER_GROUPS,
    SHARE_GROUPS,
    STREAMS_GROUPS,
    TIERING,
    /** Needs tiering. One of the backups is restored into a new cluster. */
    BACKUPS,
    FSYNC,
    SEVERAL_DIRECTORIES,
    OLD_FEATURE_LEVELS,
    /** The schema registry. */
    SCHEMAS,

    JOBS,
    REPAIRS,
    REASSIGNMENTS,
    RESTARTS,
    CHANGED_CONFIGS,
    RECREATED_TOPICS,
    /** Needs backups. Topics are restored into the running cluster, under other names. */
    RESTORES,

    POWER_CUTS,
    LOST_DISKS,
    LOST_NODES,
    STORE_OUTAGES,
    /** Needs backups. */
    DAMAGED_OBJECTS,
    FULL_DISKS,
    BAD_DISKS,
    BAD_NETWORK,
    /** The rules of {@code barnabas fault}. */
    FAULT_RULES;

    boolean isFault() {
        return compareTo(POWER_CUTS) >= 0;
    }
}
