package io.barnabas.broker.share.partition;

import java.util.List;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.wire.Chunk;
import io.barnabas.protocol.wire.RecordBytes;

/**
 * What a fetch gets from one share partition.
 *
 * @param records whole batches, from the first acquired offset to the last. They must be sent, or given to {@link
 *     #drop}
 */
public record DeliveredRecords(ErrorCode error, List<AcquiredRange> acquired, RecordBytes records) {
    public static final DeliveredRecords NOTHING = failed(ErrorCode.NONE);

    public static DeliveredRecords failed(ErrorCode error) {
        return new DeliveredRecords(error, List.of(), RecordBytes.EMPTY);
    }

    /** Releases the files of records that are not sent. */
    public static void drop(RecordBytes records) {
        for (var chunk : records.chunks()) {
            if (chunk instanceof Chunk.FileRange range) {
                range.source().release();
            }
        }
    }
}
