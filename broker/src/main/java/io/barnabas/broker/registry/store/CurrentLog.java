package io.barnabas.broker.registry.store;

/** A log that was read up to the high watermark of this leader. */
record CurrentLog(SchemaLeader leader, ReplayedLog log, int maxBatchBytes) {}
