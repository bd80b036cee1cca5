package io.barnabas.compat.cluster;

/** What a node of a cluster is. */
public enum Role {
    BROKER,
    CONTROLLER,
    BOTH
}
