package io.barnabas.broker.controlplane.quorum;

import java.util.List;

import io.barnabas.metadata.image.BarnabasVersion;

/**
 * The feature levels that this broker supports (KIP-584). All but the last are those of Apache Kafka, because clients
 * use them to choose protocols.
 */
public final class SupportedFeatures {
    public static final List<Range> ALL = List.of(
            new Range("metadata.version", (short) 7, (short) 33),
            new Range("kraft.version", (short) 0, (short) 1),
            new Range("transaction.version", (short) 0, (short) 2),
            new Range("group.version", (short) 0, (short) 1),
            new Range("eligible.leader.replicas.version", (short) 0, (short) 1),
            new Range("share.version", (short) 0, (short) 2),
            new Range("streams.version", (short) 0, (short) 1),
            new Range(BarnabasVersion.FEATURE, (short) 0, BarnabasVersion.HIGHEST));

    private SupportedFeatures() {}

    /** A feature and its range, both ends included. */
    public record Range(String name, short lowest, short highest) {}
}
