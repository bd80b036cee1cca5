package io.barnabas.broker.tool.mirror.check;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** A copy of the key of a record. Its hash spreads numbered keys, which that of a buffer does not. */
final class RecordKey implements Comparable<RecordKey> {
    /** What a key and its entry in a set take on the heap, without its bytes. */
    private static final int OVERHEAD_BYTES = 96;

    private final byte[] bytes;
    private final int hash;

    RecordKey(ByteBuffer key) {
        bytes = new byte[key.remaining()];
        key.get(key.position(), bytes);
        var crc = new CRC32C();
        crc.update(bytes);
        hash = (int) crc.getValue();
    }

    int heapBytes() {
        return OVERHEAD_BYTES + bytes.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RecordKey that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public int compareTo(RecordKey other) {
        return Arrays.compare(bytes, other.bytes);
    }
}
