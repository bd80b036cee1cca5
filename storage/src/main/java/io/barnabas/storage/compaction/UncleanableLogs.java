package io.barnabas.storage.compaction;

/**
 * The logs of a directory that could not be compacted because of damage or an unexpected error.
 *
 * @param bytes size of their dirty segments
 */
public record UncleanableLogs(int count, long bytes) {}
