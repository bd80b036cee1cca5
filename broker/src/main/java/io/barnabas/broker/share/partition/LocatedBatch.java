package io.barnabas.broker.share.partition;

/**
 * A record batch of the log, and its place in the file.
 *
 * @param isAborted whether it belongs to an aborted transaction that the group must not see
 */
record LocatedBatch(long baseOffset, long lastOffset, boolean isAborted, int position, int endPosition) {}
