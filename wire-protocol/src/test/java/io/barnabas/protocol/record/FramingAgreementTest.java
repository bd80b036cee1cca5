package io.barnabas.protocol.record;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPOutputStream;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream.FLG;
import net.jpountz.xxhash.XXHashFactory;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyOutputStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Clients frame compressed records in different ways. We must read what Apache Kafka's clients read, and reject what
 * they reject.
 */
class FramingAgreementTest {
    private static final int COUNT = 40;
    private static final byte[] RECORDS = records();

    private interface Codec {
        OutputStream over(OutputStream out) throws IOException;
    }

    private static byte[] records() {
        var batch = RandomRecords.batch(Compression.NONE, 0, RandomRecords.of(new Random(3), COUNT, 0));
        return Arrays.copyOfRange(batch.array(), RecordBatch.HEADER_SIZE_BYTES, batch.limit());
    }

    private static byte[] written(Codec codec, byte[] content) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = codec.over(bytes)) {
            out.write(content);
        }
        return bytes.toByteArray();
    }

    private static byte[] joined(byte[]... parts) {
        var bytes = new ByteArrayOutputStream();
        for (var part : parts) {
            bytes.writeBytes(part);
        }
        return bytes.toByteArray();
    }

    private static byte[] with(byte[] data, int at, int... values) {
        var changed = data.clone();
        for (int i = 0; i < values.length; i++) {
            changed[at + i] = (byte) values[i];
        }
        return changed;
    }

    private static byte[] without(byte[] data, int lastBytes) {
        return Arrays.copyOf(data, data.length - lastBytes);
    }

    private static byte[] first(byte[] data) {
        return Arrays.copyOf(data, data.length / 3);
    }

    private static byte[] rest(byte[] data) {
        return Arrays.copyOfRange(data, data.length / 3, data.length);
    }

    private static byte[] bytes(int... values) {
        return with(new byte[values.length], 0, values);
    }

    private final List<String> differences = new ArrayList<>();

    /** Checks data that common clients write. It must be readable. */
    private void common(Compression codec, String name, byte[] data) {
        assertTrue(ours(codec, data), codec + ", " + name);
        compare(codec, name, data);
    }

    /** Checks unusual or invalid data. We must treat it as Kafka's clients do. */
    private void odd(Compression codec, String name, byte[] data) {
        compare(codec, name, data);
    }

    private void compare(Compression codec, String name, byte[] data) {
        boolean theirs = theirs(codec, data);
        boolean ours = ours(codec, data);
        if (theirs != ours) {
            differences.add(codec + ", " + name + ": Kafka reads it " + theirs + ", we read it " + ours);
        }
    }

    private static RecordBatch batch(Compression codec, byte[] data) {
        var batch = ByteBuffer.allocate(RecordBatch.HEADER_SIZE_BYTES + data.length);
        batch.putInt(RecordBatch.LENGTH_AT, batch.limit() - RecordBatch.LOG_OVERHEAD_BYTES)
                .put(RecordBatch.MAGIC_AT, RecordBatch.MAGIC)
                .putShort(RecordBatch.ATTRIBUTES_AT, codec.id())
                .putInt(RecordBatch.LAST_OFFSET_DELTA_AT, COUNT - 1)
                .putInt(RecordBatch.COUNT_AT, COUNT)
                .put(RecordBatch.HEADER_SIZE_BYTES, data);
        return new RecordBatch().wrap(batch, 0);
    }

    private static boolean theirs(Compression codec, byte[] data) {
        var batch = MemoryRecords.readableRecords(batch(codec, data).bytes())
                .batches()
                .iterator()
                .next();
        int count = 0;
        try (var records = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
            while (records.hasNext()) {
                records.next();
                count++;
            }
            return count == COUNT;
        } catch (RuntimeException | Error e) {
            return false;
        }
    }

    private static boolean ours(Compression codec, byte[] data) {
        return isReadable(batch(codec, data));
    }

    private static boolean isReadable(RecordBatch batch) {
        try (var record = batch.walk()) {
            while (record.advance()) {}
            return true;
        } catch (CorruptRecordsException e) {
            return false;
        }
    }

    private void none() {
        assertEquals(List.of(), differences, () -> String.join("\n", differences));
    }

    private static void assertRefused(Compression codec, byte[] data) {
        assertFalse(ours(codec, data));
    }

    private void everywhere(Compression codec, byte[] common) {
        odd(codec, "nothing", new byte[0]);
        odd(codec, "zeros", new byte[50]);
        odd(codec, "text", "this is not compressed at all".getBytes());
        odd(codec, "records without compression", RECORDS);
        odd(codec, "cut off", without(common, common.length / 2));
        odd(codec, "one byte too few", without(common, 1));
        odd(codec, "one byte too many", joined(common, bytes(0)));
        for (int i = 0; i < 5; i++) {
            odd(codec, "only " + i + " bytes", Arrays.copyOf(common, i));
        }
    }

    @Test
    void gzip() throws IOException {
        var common = written(GZIPOutputStream::new, RECORDS);
        common(Compression.GZIP, "java.util.zip", common);
        everywhere(Compression.GZIP, common);
        var deflated = Arrays.copyOfRange(common, 10, common.length);
        odd(Compression.GZIP, "with a file name", joined(with(common, 3, 8), new byte[0]));
        odd(
                Compression.GZIP,
                "with a file name that is there",
                joined(with(Arrays.copyOf(common, 10), 3, 8), bytes('a', 0), deflated));
        odd(Compression.GZIP, "with a wrong header checksum", with(common, 3, 2));
        odd(Compression.GZIP, "reserved flags", with(common, 3, 0xe0));
        odd(Compression.GZIP, "another method", with(common, 2, 7));
        var open = new ByteArrayOutputStream();
        var neverClosed = new GZIPOutputStream(open, true);
        neverClosed.write(RECORDS);
        neverClosed.flush();
        odd(Compression.GZIP, "never closed", open.toByteArray());
        assertRefused(Compression.GZIP, open.toByteArray());
        odd(Compression.GZIP, "deflate without gzip", deflated);
        odd(Compression.GZIP, "of nothing", written(GZIPOutputStream::new, new byte[0]));
        odd(
                Compression.GZIP,
                "two members",
                joined(written(GZIPOutputStream::new, first(RECORDS)), written(GZIPOutputStream::new, rest(RECORDS))));
        none();
    }

    @Test
    void snappy() throws IOException {
        var common = written(SnappyOutputStream::new, RECORDS);
        common(Compression.SNAPPY, "xerial", common);
        everywhere(Compression.SNAPPY, common);
        common(Compression.SNAPPY, "a bare block, as librdkafka and sarama write it", Snappy.compress(RECORDS));
        common(Compression.SNAPPY, "version 1 with the wrong byte order", with(common, 8, 1, 0, 0, 0, 1, 0, 0, 0));
        common(Compression.SNAPPY, "version 0", with(common, 8, 0, 0, 0, 0, 0, 0, 0, 0));
        common(Compression.SNAPPY, "version -1", with(common, 8, -1, -1, -1, -1, -1, -1, -1, -1));
        for (int more = 1; more < 5; more++) {
            odd(Compression.SNAPPY, more + " bytes more", joined(common, new byte[more]));
        }
        var header = Arrays.copyOf(common, 16);
        odd(Compression.SNAPPY, "only the header", header);
        var part = written(SnappyOutputStream::new, first(RECORDS));
        var other = written(SnappyOutputStream::new, rest(RECORDS));
        odd(Compression.SNAPPY, "two streams", joined(part, other));
        odd(Compression.SNAPPY, "two streams, the second of version 0", joined(part, with(other, 8, 0, 0, 0, 0)));
        odd(Compression.SNAPPY, "two headers", joined(header, common));
        odd(
                Compression.SNAPPY,
                "an empty block first",
                joined(header, new byte[4], Arrays.copyOfRange(common, 16, common.length)));
        odd(Compression.SNAPPY, "half a magic number behind it", joined(common, Arrays.copyOf(common, 6)));
        odd(Compression.SNAPPY, "the magic number of something else behind it", joined(common, with(header, 5, 0)));
        var block = Snappy.compress(RECORDS);
        odd(Compression.SNAPPY, "framed as Hadoop does", joined(int32(RECORDS.length), int32(block.length), block));
        var stream = joined(
                bytes(0xff, 6, 0, 0, 's', 'N', 'a', 'P', 'p', 'Y', 1),
                bytes(RECORDS.length + 4, RECORDS.length + 4 >> 8, RECORDS.length + 4 >> 16),
                new byte[4],
                RECORDS);
        odd(Compression.SNAPPY, "Google's framing format", stream);
        assertRefused(Compression.SNAPPY, stream);
        none();
    }

    private static byte[] int32(int value) {
        return ByteBuffer.allocate(4).putInt(value).array();
    }

    private static byte[] lz4(byte[] content, FLG.Bits... bits) throws IOException {
        return written(
                out -> new LZ4FrameOutputStream(out, LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB, content.length, bits),
                content);
    }

    /** Changes the flag byte of an LZ4 frame and corrects the checksum. */
    private static byte[] reflagged(byte[] frame, int flags, int descriptor) {
        int hash = XXHashFactory.fastestInstance().hash32().hash(bytes(flags, descriptor), 0, 2, 0);
        return with(frame, 4, flags, descriptor, hash >> 8);
    }

    @Test
    void lz4() throws IOException {
        var common = lz4(RECORDS, FLG.Bits.BLOCK_INDEPENDENCE);
        common(Compression.LZ4, "independent blocks", common);
        everywhere(Compression.LZ4, common);
        common(Compression.LZ4, "content size", lz4(RECORDS, FLG.Bits.BLOCK_INDEPENDENCE, FLG.Bits.CONTENT_SIZE));
        common(
                Compression.LZ4,
                "checksums",
                lz4(RECORDS, FLG.Bits.BLOCK_INDEPENDENCE, FLG.Bits.BLOCK_CHECKSUM, FLG.Bits.CONTENT_CHECKSUM));
        for (int flags = 0; flags < 256; flags++) {
            odd(Compression.LZ4, "flags " + Integer.toHexString(flags), reflagged(common, flags, common[5]));
        }
        for (int descriptor = 0; descriptor < 256; descriptor++) {
            odd(
                    Compression.LZ4,
                    "block descriptor " + Integer.toHexString(descriptor),
                    reflagged(common, common[4], descriptor));
        }
        assertRefused(Compression.LZ4, reflagged(common, common[4] & ~0x20, common[5]));
        odd(Compression.LZ4, "a wrong header checksum", with(common, 6, common[6] + 1));
        odd(Compression.LZ4, "the legacy format", with(common, 0, 0x02, 0x21, 0x4c, 0x18));
        odd(Compression.LZ4, "without end mark", without(common, 4));
        odd(Compression.LZ4, "of nothing", lz4(new byte[0], FLG.Bits.BLOCK_INDEPENDENCE));
        odd(
                Compression.LZ4,
                "two frames",
                joined(
                        lz4(first(RECORDS), FLG.Bits.BLOCK_INDEPENDENCE),
                        lz4(rest(RECORDS), FLG.Bits.BLOCK_INDEPENDENCE)));
        odd(Compression.LZ4, "a skippable frame first", joined(bytes(0x50, 0x2a, 0x4d, 0x18, 1, 0, 0, 0, 9), common));
        none();
    }

    @Test
    @Tag("slow")
    void zstd() throws IOException {
        var common = written(ZstdOutputStream::new, RECORDS);
        common(Compression.ZSTD, "a stream", common);
        everywhere(Compression.ZSTD, common);
        common(Compression.ZSTD, "one call, with the content's size", Zstd.compress(RECORDS));
        for (int level : new int[] {-5, 1, 19, 22}) {
            common(
                    Compression.ZSTD,
                    "a stream of level " + level,
                    written(out -> new ZstdOutputStream(out, level), RECORDS));
        }
        common(
                Compression.ZSTD,
                "with a checksum",
                written(out -> new ZstdOutputStream(out).setChecksum(true), RECORDS));
        var skippable = bytes(0x50, 0x2a, 0x4d, 0x18, 1, 0, 0, 0, 9);
        odd(Compression.ZSTD, "a skippable frame first", joined(skippable, common));
        odd(Compression.ZSTD, "only a skippable frame", skippable);
        odd(Compression.ZSTD, "two frames", joined(Zstd.compress(first(RECORDS)), Zstd.compress(rest(RECORDS))));
        odd(Compression.ZSTD, "of nothing", Zstd.compress(new byte[0]));
        odd(Compression.ZSTD, "a legacy format", with(common, 0, 0x27));
        odd(Compression.ZSTD, "a window of 2 GiB", written(out -> new ZstdOutputStream(out).setLong(31), RECORDS));
        for (int descriptor = 0; descriptor < 256; descriptor++) {
            odd(Compression.ZSTD, "descriptor " + Integer.toHexString(descriptor), with(common, 4, descriptor));
        }
        none();
    }

    @Test
    void directAndHeapBuffersAreRead() throws IOException {
        for (var codec : Compression.values()) {
            var batch = RandomRecords.batch(codec, codec.defaultLevel(), RandomRecords.of(new Random(1), COUNT, 0));
            var direct = RandomRecords.direct(batch);
            assertTrue(isReadable(new RecordBatch().wrap(direct, direct.position())));
            assertTrue(isReadable(new RecordBatch().wrap(batch.order(ByteOrder.BIG_ENDIAN), 0)));
        }
    }

    @Test
    @SuppressWarnings("deprecation")
    void theReleasedCheckOfTheFramingStillTellsReadableFromUnreadable() throws IOException {
        var common = written(GZIPOutputStream::new, RECORDS);
        assertTrue(batch(Compression.GZIP, common).hasCommonFraming());
        assertFalse(batch(Compression.GZIP, without(common, 9)).hasCommonFraming());
    }
}
