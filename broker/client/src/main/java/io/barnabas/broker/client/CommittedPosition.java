package io.barnabas.broker.client;

/**
 * What a group has committed for a partition.
 *
 * @param epoch the leader epoch of the last record that it has read, or -1
 * @param metadata never null
 */
public record CommittedPosition(long offset, int epoch, String metadata) {
    /** Clients take this for "no offset". */
    public static final CommittedPosition NONE = at(-1);

    public CommittedPosition {
        metadata = metadata == null ? "" : metadata;
    }

    public static CommittedPosition at(long offset) {
        return new CommittedPosition(offset, -1, "");
    }
}
