package io.barnabas.broker.simulation.everything;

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
    /** Retention and DeleteRecords. */
    DELETIONS,
    /** Producers, transactional ids and committed offsets expire. */
    EXPIRY,
    ACLS,
    QUOTAS,

    JOBS,
    REPAIRS,
    REASSIGNMENTS,
    RESTARTS,
    CHANGED_CONFIGS,
    RECREATED_TOPICS,
    UNCLEAN_ELECTIONS,
    /** Needs backups. Topics are restored into the running cluster, under other names. */
    RESTORES,

    /** Of one node at a time. */
    CRASHES,
    /** Of any number of nodes. */
    POWER_CUTS,
    LOST_DISKS,
    LOST_NODES,
    STORE_OUTAGES,
    /** Needs backups. */
    DAMAGED_OBJECTS,
    /** See {@link DamagedFiles}. */
    DAMAGED_FILES,
    FULL_DISKS,
    BAD_DISKS,
    /** Writes or only fsyncs wait, on one node or on all. */
    HUNG_DISKS,
    BAD_NETWORK,
    SLOW_LINKS,
    /** A minority of the nodes is cut off from the others, but not from the clients. */
    ISOLATION,
    LATE_REQUESTS,
    WRONG_CLOCKS,
    /** One clock at a time is wrong by weeks. */
    CLOCK_LEAPS,
    /** See {@link Ambushes}. */
    AMBUSHES,
    /** See {@link LoneFaults}. */
    LONE_FAULTS,
    /** The rules of {@code barnabas fault}. */
    FAULT_RULES;

    boolean isFault() {
        return compareTo(CRASHES) >= 0;
    }

    /** Whether it brings clients of its own, which make a run slow. */
    boolean hasClients() {
        return compareTo(BACKUPS) <= 0 || this == SCHEMAS;
    }
}
