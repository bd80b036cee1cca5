package io.barnabas.broker.peer;

/** A kind of requests with its own connection to each node, so that they do not wait for requests of other kinds. */
public enum Lane {
    /** Small requests that must arrive soon, such as heartbeats and votes. */
    CONTROL,
    /** Transaction markers. The response waits until other replicas have them, which may take 30 s. */
    MARKERS,
    /** Calls to the share coordinator. The response waits until other replicas have the change. */
    SHARE_STATE,
    /** Records for dead-letter topics. They may be large, and wait for other replicas too. */
    DEAD_LETTERS,
    /** Reads and appends of the schema registry, which wait for new records or for other replicas. */
    SCHEMAS,
    /** The steps of backups and restores. A response may wait minutes for uploads. */
    BACKUP,
    /** The batches that a damaged replica needs from another. */
    REPAIR,
    /** Comparisons of the clocks. An answer may wait for the threads of long requests. */
    CLOCKS,
    /** Requests with large responses, or large requests: records and snapshots. */
    BULK
}
