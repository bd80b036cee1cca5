package io.barnabas.broker.client.producer;

import java.nio.ByteBuffer;
import java.util.List;

import io.barnabas.broker.client.connection.WaitDeadline;
import io.barnabas.protocol.record.Header;
import io.barnabas.protocol.record.RecordBatchBuilder;

/**
 * A record that waits to be acknowledged.
 *
 * @param number by which the user knows it, such as the number of its line
 * @param expiry when it is given up
 */
record PendingRecord(
        long number, long timestamp, ByteBuffer key, ByteBuffer value, List<Header> headers, WaitDeadline expiry) {
    /** The most that length, attributes, timestamp and offset can take. Kafka's producer reckons with the same. */
    private static final int FRAMING_BYTES = 21;
    /** About what the objects of a record take on the heap. */
    private static final int OBJECT_BYTES = 160;

    PendingRecord expiringAt(WaitDeadline deadline) {
        return new PendingRecord(number, timestamp, key, value, headers, deadline);
    }

    /** The record takes no more than this in an uncompressed batch. */
    long sizeBytes() {
        return FRAMING_BYTES + RecordBatchBuilder.contentBytes(key, value, headers);
    }

    long heapBytes() {
        return sizeBytes() + OBJECT_BYTES * (1L + headers.size());
    }
}
