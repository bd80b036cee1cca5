package io.barnabas.metadata.controller;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;

import io.barnabas.metadata.image.HeapWeight;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.MalformedMessageException;

/**
 * Encodes and decodes a whole image in pieces. The first piece is the {@code index (8 bytes)} and a batch of records as
 * {@link RecordBatchCodec} writes it, and each further piece is such a batch. The pieces have no checksum; the caller
 * must add one when it stores them. Stateless, any thread.
 */
public final class SnapshotCodec {
    private static final int RECORDS_PER_PIECE = 1_000;
    private static final long HEAP_BYTES_PER_PIECE = 1 << 20;

    private SnapshotCodec() {}

    /** Encodes an image. Each piece is encoded when it is read, so that a large image is never in memory twice. */
    public static Iterator<byte[]> encode(MetadataImage image) {
        var records = image.records().iterator();
        return new Iterator<>() {
            private boolean begun;

            @Override
            public boolean hasNext() {
                return !begun || records.hasNext();
            }

            @Override
            public byte[] next() {
                var batch = RecordBatchCodec.encode(take(records));
                if (begun) {
                    return batch;
                }
                begun = true;
                return ByteBuffer.allocate(Long.BYTES + batch.length)
                        .putLong(image.index())
                        .put(batch)
                        .array();
            }
        };
    }

    private static ArrayList<ApiMessage> take(Iterator<ApiMessage> records) {
        var taken = new ArrayList<ApiMessage>();
        long bytes = 0;
        while (taken.size() < RECORDS_PER_PIECE && bytes < HEAP_BYTES_PER_PIECE && records.hasNext()) {
            var record = records.next();
            taken.add(record);
            bytes += HeapWeight.of(record);
        }
        return taken;
    }

    /** @throws MalformedMessageException if these bytes are not a snapshot, or were written by a newer version */
    public static MetadataImage decode(Iterator<byte[]> pieces) {
        var first = pieces.hasNext() ? pieces.next() : new byte[0];
        if (first.length < Long.BYTES) {
            throw new MalformedMessageException(
                    "A metadata snapshot begins with a piece of only " + first.length + " bytes");
        }
        var image = MetadataImage.EMPTY.applyAll(
                RecordBatchCodec.decode(Arrays.copyOfRange(first, Long.BYTES, first.length)));
        while (pieces.hasNext()) {
            image = image.applyAll(RecordBatchCodec.decode(pieces.next()));
        }
        return image.at(ByteBuffer.wrap(first).getLong());
    }
}
