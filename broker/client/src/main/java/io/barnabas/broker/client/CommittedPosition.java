package io.barnabas.broker.client;

/**
 * What a group has committed for a partition.
 *
 * @param epoch the leader epoch of the last record that it has read, or -1
 * @param metadata never null
 */
public record CommittedPosition(long offset, int epoch, String metadata) {
    public CommittedPosition {
        metadata = metadata == null ? "" : metadata;
    }
}
