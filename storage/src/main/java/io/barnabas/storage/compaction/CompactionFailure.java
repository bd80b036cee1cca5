package io.barnabas.storage.compaction;

/**
 * Why the last compaction of a log has failed.
 *
 * @param lacksSpace false for damaged batches and unexpected errors
 * @param retryMs when it is tried again
 */
public record CompactionFailure(boolean lacksSpace, String message, long retryMs) {}
