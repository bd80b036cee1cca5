package io.barnabas.broker.client.producer;

import io.barnabas.protocol.record.Compression;

/**
 * The settings of a {@link TopicWriter}.
 *
 * @param acks 0, 1 or {@link #ACKS_ALL}
 * @param idempotent whether brokers recognize a batch that is sent again; needs {@link #ACKS_ALL}
 * @param level the level of the compression
 */
public record WriterSettings(
        int acks,
        boolean idempotent,
        Compression compression,
        int level,
        RecordPartitioner partitioner,
        Sizes sizes,
        Retries retries) {

    /** The leader responds when all in-sync replicas have the records. */
    public static final int ACKS_ALL = -1;

    /**
     * The limits in bytes.
     *
     * @param batchBytes no batch is larger before compression, unless it has only one record
     * @param requestBytes no request has more bytes of records, so a larger record is not written
     * @param bufferBytes the memory for records that are not acknowledged yet
     */
    public record Sizes(int batchBytes, int requestBytes, long bufferBytes) {}

    /**
     * The limits of waiting and retrying.
     *
     * @param count how often a batch is sent again after a temporary error
     * @param backoffMs the pause before a batch is sent again
     * @param requestMs how long a leader waits for its followers
     * @param deliveryMs a record that is not acknowledged after this time is given up
     * @param blockMs how long a new record waits for its topic and for room in the buffer
     */
    public record Retries(int count, long backoffMs, int requestMs, long deliveryMs, long blockMs) {}
}
