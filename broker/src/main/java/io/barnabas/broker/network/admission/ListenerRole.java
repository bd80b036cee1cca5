package io.barnabas.broker.network.admission;

/** Who connects to a listener. */
public enum ListenerRole {
    CLIENTS,
    /** Other nodes and clients: a controller listener, or the only listener of a broker. */
    SHARED,
    /** The inter-broker listener of a broker that also has others. As in Kafka, it ignores {@code max.connections}. */
    INTER_BROKER
}
