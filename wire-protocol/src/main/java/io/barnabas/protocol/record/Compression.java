package io.barnabas.protocol.record;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

import com.github.luben.zstd.RecyclingBufferPool;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import io.barnabas.protocol.NativeLibraries;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.xxhash.XXHashFactory;
import org.xerial.snappy.SnappyOutputStream;

/** The codecs of record batches, with Kafka's ids, names and levels. */
public enum Compression {
    NONE("none", 0, 0, 0),
    GZIP("gzip", Deflater.DEFAULT_COMPRESSION, Deflater.BEST_SPEED, Deflater.BEST_COMPRESSION),
    SNAPPY("snappy", 0, 0, 0),
    LZ4("lz4", 9, 1, 17),
    ZSTD("zstd", 3, -131072, 22);

    private static final Compression[] BY_ID = values();
    private static final int BUFFER_BYTES = 16 * 1024;
    private static final int GZIP_BUFFER_BYTES = 8 * 1024;

    private final String configName;
    private final int defaultLevel;
    private final int minLevel;
    private final int maxLevel;

    Compression(String configName, int defaultLevel, int minLevel, int maxLevel) {
        this.configName = configName;
        this.defaultLevel = defaultLevel;
        this.minLevel = minLevel;
        this.maxLevel = maxLevel;
    }

    /** @throws CorruptRecordsException if no codec has the id */
    public static Compression of(int id) {
        if (id < 0 || id >= BY_ID.length) {
            throw new CorruptRecordsException("Unknown compression type id: " + id);
        }
        return BY_ID[id];
    }

    /** The value of the lowest three bits of a batch's attributes. */
    public byte id() {
        return (byte) ordinal();
    }

    /** The name in {@code compression.type}. */
    public String configName() {
        return configName;
    }

    public int defaultLevel() {
        return defaultLevel;
    }

    public int minLevel() {
        return minLevel;
    }

    public int maxLevel() {
        return maxLevel;
    }

    /** Whether this codec has the level. A codec without levels accepts its default level. */
    public boolean accepts(int level) {
        return level == defaultLevel || level >= minLevel && level <= maxLevel;
    }

    /**
     * Returns the decompressed content of a buffer, from its position to its limit. The buffer's position does not
     * move. Close the stream, because zstd holds native memory until then. The stream throws {@link IOException} if the
     * data is damaged.
     */
    public InputStream decompress(ByteBuffer compressed) throws IOException {
        var in = compressed.slice();
        try {
            return switch (this) {
                case NONE -> new BufferInputStream(in);
                case GZIP -> new GZIPInputStream(new BufferInputStream(in), GZIP_BUFFER_BYTES);
                case SNAPPY -> new SnappyBlocks(in);
                case LZ4 -> new Lz4Frames(in);
                case ZSTD -> decompressZstd(in);
            };
        } catch (LinkageError e) {
            throw missing(e);
        }
    }

    private static InputStream decompressZstd(ByteBuffer in) throws IOException {
        var small = SmallZstdFrame.decompress(in);
        return small != null
                ? small
                : new ZstdInputStreamNoFinalizer(new BufferInputStream(in), RecyclingBufferPool.INSTANCE);
    }

    private LinkageError missing(LinkageError cause) {
        return new LinkageError(NativeLibraries.whyMissing(configName, cause), cause);
    }

    /**
     * Returns a stream that compresses into {@code out}. The compressed data is complete once the stream is closed.
     *
     * @param level between {@link #minLevel} and {@link #maxLevel}, or {@link #defaultLevel}; ignored by NONE and
     *     SNAPPY
     */
    public OutputStream compress(OutputStream out, int level) throws IOException {
        try {
            return compressed(out, level);
        } catch (LinkageError e) {
            throw missing(e);
        }
    }

    private OutputStream compressed(OutputStream out, int level) throws IOException {
        return switch (this) {
            case NONE -> out;
            case GZIP -> new BufferedOutputStream(new LevelledGzip(out, level), BUFFER_BYTES);
            case SNAPPY -> new SnappyOutputStream(out);
            case LZ4 ->
                new LZ4FrameOutputStream(
                        out,
                        LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB,
                        -1L,
                        lz4Compressor(level),
                        XXHashFactory.fastestInstance().hash32(),
                        LZ4FrameOutputStream.FLG.Bits.BLOCK_INDEPENDENCE);
            case ZSTD ->
                new BufferedOutputStream(
                        new ZstdOutputStreamNoFinalizer(out, RecyclingBufferPool.INSTANCE, level), BUFFER_BYTES);
        };
    }

    private static LZ4Compressor lz4Compressor(int level) {
        var factory = LZ4Factory.fastestInstance();
        return level == LZ4.defaultLevel ? factory.fastCompressor() : factory.highCompressor(level);
    }

    private static final class LevelledGzip extends GZIPOutputStream {
        LevelledGzip(OutputStream out, int level) throws IOException {
            super(out, GZIP_BUFFER_BYTES);
            def.setLevel(level);
        }
    }
}
