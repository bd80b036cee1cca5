package io.barnabas.harness.migration;

/** Something that a cluster has told a user that it may do. The operation and the type have Kafka's names. */
public record ObservedPermission(String user, String operation, String type, String resource) {
    @Override
    public String toString() {
        return operation + " on " + type + " " + resource + " for " + user;
    }
}
