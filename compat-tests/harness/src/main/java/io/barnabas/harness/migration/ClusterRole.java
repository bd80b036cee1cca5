package io.barnabas.harness.migration;

/** One of the two clusters of a migration. It keeps its role on the way back. */
public enum ClusterRole {
    SOURCE,
    TARGET
}
