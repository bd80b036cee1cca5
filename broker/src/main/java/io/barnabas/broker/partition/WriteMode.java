package io.barnabas.broker.partition;

/**
 * Who may add records to a partition. It changes only together with the leader epoch. In all modes but
 * {@link #WRITABLE}, the topic's retention is off.
 */
public enum WriteMode {
    /** Clients and coordinators. */
    WRITABLE(null),
    /** Only {@link MirrorReplica}. The log has the leader epochs of the source, and none of this cluster. */
    MIRRORED("is a read-only copy from another cluster. It can be changed after 'barnabas mirror cut-over' or"
            + " 'barnabas mirror detach'"),
    /** Only coordinators, so that open transactions can end. */
    CLOSED("is read-only, because 'barnabas mirror back' has returned it to the cluster that it came from"),
    /** Only the built-in schema registry, which appends like a coordinator. */
    REGISTRY("is written only by the built-in schema registry. Others can write it after 'barnabas schema release'");

    private final String refusal;

    WriteMode(String refusal) {
        this.refusal = refusal;
    }

    /** Tells a client why it cannot change this topic; null if it can. */
    public String refusal(String topic) {
        return refusal == null ? null : "Topic " + topic + " " + refusal + ".";
    }
}
