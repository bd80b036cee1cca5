package io.barnabas.storage.remote;

import io.barnabas.protocol.tier.UploadIndexData.PartEntry;

/**
 * Whole batches in the object store. {@code UploadIndexData} describes the fields.
 *
 * @param upload the name of its upload
 */
public record UploadedPart(
        String upload,
        String key,
        long position,
        int sizeBytes,
        int crc,
        long firstOffset,
        long endOffset,
        long firstTimestampMs,
        long maxTimestampMs) {
    /** A part is larger only if it is a single batch. */
    public static final int MAX_BYTES = 8 << 20;

    static UploadedPart of(String upload, long firstOffset, PartEntry entry) {
        return new UploadedPart(
                upload,
                entry.key(),
                entry.position(),
                entry.sizeBytes(),
                entry.crc(),
                firstOffset,
                entry.endOffset(),
                entry.firstTimestampMs(),
                entry.maxTimestampMs());
    }
}
