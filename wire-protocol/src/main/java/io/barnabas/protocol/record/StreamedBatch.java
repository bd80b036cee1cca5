package io.barnabas.protocol.record;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A batch that is written in pieces, so that only its header has to be in memory. */
public final class StreamedBatch {
    private final ByteBuffer start;
    private final Rest rest;

    /** Takes the bytes of a batch in their order. */
    public interface Sink {
        /** The piece is valid only during the call. */
        void take(ByteBuffer piece) throws IOException;
    }

    interface Rest {
        void writeTo(Sink sink) throws IOException;
    }

    /** @param start at least the header, from position 0 */
    StreamedBatch(ByteBuffer start, Rest rest) {
        this.start = start;
        this.rest = rest;
    }

    /** For a batch that is in memory, from the buffer's position to its limit. */
    public static StreamedBatch of(ByteBuffer batch) {
        return new StreamedBatch(batch.slice(), sink -> {});
    }

    public int sizeBytes() {
        return (int) RecordBatch.statedSizeBytes(start, 0);
    }

    public long maxTimestamp() {
        return start.getLong(RecordBatch.MAX_TIMESTAMP_AT);
    }

    /** Whether this batch is in memory and has the bytes of the other. */
    public boolean isSameAs(RecordBatch other) {
        return start.equals(other.bytes());
    }

    public void writeTo(Sink sink) throws IOException {
        sink.take(start.duplicate());
        rest.writeTo(sink);
    }
}
