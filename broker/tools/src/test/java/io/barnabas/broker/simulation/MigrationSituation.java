package io.barnabas.broker.simulation;

/** What must really come about in some runs of {@link MigrationSimulation}. */
enum MigrationSituation {
    CLASSIC_MEMBER_COMMITS,
    CONSUMER_MEMBER_COMMITS,
    ASSIGNED_READER_COMMITS,
    SHARE_WORKER_ACKNOWLEDGES,
    RARE_WRITE,
    LONG_TRANSACTION,
    ABANDONED_TRANSACTION,
    REFUSED_WRITE,
    LATE_RECORDS,
    LATE_COMMITS,
    MISSED_RECORDS,
    PERMISSIONS_DIFFER,
    COMMAND_KILLED,
    NODE_KILLED,
    FINISHED,
    WENT_BACK,
    NOTHING_ACCEPTED
}
