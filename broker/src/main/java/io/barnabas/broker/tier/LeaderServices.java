package io.barnabas.broker.tier;

import io.barnabas.storage.file.Throttle;

/**
 * What the leaders of one broker share. Each kind of work has threads of its own, so that calls that hang delay only
 * their kind.
 *
 * @param ticker one thread, which never waits for the store
 */
record LeaderServices(
        StoreThreads ticker,
        StoreThreads copiers,
        StoreThreads checkers,
        StoreThreads scrubber,
        StoreThreads repairers,
        StoreThreads expirers,
        StoreThreads restarters,
        StoreThreads downloaders,
        StoreThreads restorers,
        PointerCommits commits,
        ClusterMark mark,
        RetentionNotes retention,
        Throttle copyQuota) {}
