package io.barnabas.broker.registry.store;

import java.nio.ByteBuffer;

import io.barnabas.broker.registry.state.RegistryImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ReadSchemaLogResponse;
import io.barnabas.protocol.record.RecordBatches;

/** The image of a log up to an offset, with what the leader needs to continue there. See {@code ReadSchemaLogResponse}. */
record ReplayedLog(Uuid topicId, RegistryImage image, long offset, int lastEpoch, long version) {
    /** A small compressed batch of another writer could otherwise fill the heap. */
    private static final int MAX_RECORD_BYTES = 16 << 20;

    static ReplayedLog startOf(Uuid topicId) {
        return new ReplayedLog(topicId, RegistryImage.EMPTY, 0, -1, -1);
    }

    ReplayedLog with(ReadSchemaLogResponse read) {
        var next = image;
        for (var batch : new RecordBatches(ByteBuffer.wrap(read.batches()))) {
            try (var cursor = batch.cursor()) {
                cursor.limitHeap(MAX_RECORD_BYTES);
                while (cursor.advance()) {
                    if (cursor.offset() >= offset) {
                        next = next.apply(cursor.offset(), bytesOf(cursor.key()), bytesOf(cursor.value()));
                    }
                    cursor.limitHeap(MAX_RECORD_BYTES);
                }
            }
        }
        return new ReplayedLog(topicId, next, read.nextOffset(), read.lastEpoch(), read.logVersion());
    }

    /** This log after one more record, which the leader of this epoch appends. */
    ReplayedLog with(byte[] key, byte[] value, int leaderEpoch) {
        return new ReplayedLog(topicId, image.apply(offset, key, value), offset + 1, leaderEpoch, version);
    }

    static byte[] bytesOf(ByteBuffer buffer) {
        if (buffer == null) {
            return null;
        }
        var bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        return bytes;
    }
}
