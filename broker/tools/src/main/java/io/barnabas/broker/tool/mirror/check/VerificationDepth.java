package io.barnabas.broker.tool.mirror.check;

/** How many of the records a {@link RecordVerification} compares. */
public enum VerificationDepth {
    /** Some batches of each partition, including the first and the last. */
    SAMPLES,
    /** All of the compacted topics, which can differ although no lag shows it; samples of the others. */
    COMPACTED_IN_FULL,
    /** All. */
    FULL
}
