package io.barnabas.storage.damage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.storage.damage.BatchesBehindDamage.Place;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class BatchesBehindDamageTest {
    private static final int READ_BYTES = 128 << 10;

    @Test
    void aBatchBehindZerosIsFoundWhereverAReadEnds() throws IOException {
        for (int zeros = READ_BYTES - 100; zeros < READ_BYTES + 100; zeros++) {
            var batch = new RecordBatchBuilder().append(0, null, new byte[8]).build();
            var file = ByteBuffer.allocate(zeros + batch.remaining());
            assertEquals(Optional.empty(), search(file));

            file.position(zeros).put(batch).putLong(zeros, 7);
            assertEquals(Optional.of(new Place(zeros, 7)), search(file));
        }
    }

    private static Optional<Place> search(ByteBuffer file) throws IOException {
        WholeBatches.Reads reads = (into, position) -> {
            int bytes = into.remaining();
            into.put(file.slice((int) position, bytes));
            return bytes;
        };
        return new BatchesBehindDamage(reads, file.capacity(), 0).after(new Place(0, 0), 0);
    }
}
