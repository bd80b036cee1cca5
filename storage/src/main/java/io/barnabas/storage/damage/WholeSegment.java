package io.barnabas.storage.damage;

/**
 * What is remembered of a damaged segment from the time when it was whole.
 *
 * @param sizeBytes tells its file from a copy that is older than a compaction; 0 if it is not known
 * @param compactionReach that of its log, whose checkpoint goes back to the damage
 */
public record WholeSegment(long sizeBytes, long compactionReach) {}
