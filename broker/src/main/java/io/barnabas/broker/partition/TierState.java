package io.barnabas.broker.partition;

import io.barnabas.protocol.tier.TierPointer;

/** What the metadata says about a tiered partition, and the way to its uploaded records. */
public record TierState(TierSettings settings, TierPointer pointer, RemoteLogs remote) {}
