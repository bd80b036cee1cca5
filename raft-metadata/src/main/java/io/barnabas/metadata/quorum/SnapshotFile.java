package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

import io.barnabas.metadata.quorum.MetadataDamage.Kind;

/**
 * Reads and writes the file of a snapshot. It begins with "BARNIMG2". For each piece of the listener follow its length
 * and CRC-32C (int32 each) and its bytes, and after the last one the length −1 and a CRC of 0. The checksums are
 * necessary because JRaft has none.
 *
 * <p>Earlier versions wrote "BARNIMG1", the CRC-32C and the bytes of a single piece. Such a file is still read.
 */
final class SnapshotFile {
    static final String NAME = "image";
    private static final long MAGIC = 0x4241524e494d4732L;
    private static final long MAGIC_OF_ONE_PIECE = 0x4241524e494d4731L;
    private static final int HEAD_BYTES = 2 * Integer.BYTES;
    private static final int END = -1;

    private SnapshotFile() {}

    static void write(MetadataSpace space, Path file, Iterator<byte[]> pieces) throws IOException {
        try (var channel = space.channel(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            write(channel, ByteBuffer.allocate(Long.BYTES).putLong(MAGIC));
            while (pieces.hasNext()) {
                var piece = pieces.next();
                write(
                        channel,
                        ByteBuffer.allocate(HEAD_BYTES + piece.length)
                                .putInt(piece.length)
                                .putInt(crcOf(piece))
                                .put(piece));
            }
            write(channel, ByteBuffer.allocate(HEAD_BYTES).putInt(END).putInt(0));
            channel.force(true);
        }
    }

    private static void write(FileChannel channel, ByteBuffer filled) throws IOException {
        filled.flip();
        while (filled.hasRemaining()) {
            channel.write(filled, channel.size());
        }
    }

    /** Opens a file for reading. */
    interface Opener {
        InputStream open(Path file) throws IOException;
    }

    /** Returns the pieces. Throws if one of them is damaged. */
    static List<byte[]> read(Path file) throws IOException {
        var pieces = new ArrayList<byte[]>();
        read(file, Files::newInputStream, pieces::add);
        return pieces;
    }

    /** Like {@link #read(Path)}, but keeps only one piece at a time. */
    static void check(Path file, Opener opener) throws IOException {
        read(file, opener, piece -> {});
    }

    private static void read(Path file, Opener opener, Consumer<byte[]> pieces) throws IOException {
        if (!Files.exists(file)) {
            throw corrupt(file, Kind.MISSING_FILE);
        }
        long sizeBytes = Files.size(file);
        try (var in = opener.open(file)) {
            long magic = next(file, in, Long.BYTES).getLong();
            if (magic == MAGIC_OF_ONE_PIECE) {
                int crc = next(file, in, Integer.BYTES).getInt();
                pieces.accept(checked(file, in.readAllBytes(), crc));
                return;
            }
            if (magic != MAGIC) {
                throw corrupt(file, Kind.CHANGED_BYTES);
            }
            while (true) {
                var head = next(file, in, HEAD_BYTES);
                int length = head.getInt();
                int crc = head.getInt();
                if (length == END && crc == 0 && in.read() < 0) {
                    return;
                }
                if (length < 0 || length > sizeBytes) {
                    throw corrupt(file, Kind.CHANGED_BYTES);
                }
                pieces.accept(checked(file, next(file, in, length).array(), crc));
            }
        }
    }

    private static byte[] checked(Path file, byte[] piece, int crc) throws IOException {
        if (crcOf(piece) != crc) {
            throw corrupt(file, Kind.CHANGED_BYTES);
        }
        return piece;
    }

    private static ByteBuffer next(Path file, InputStream in, int length) throws IOException {
        var bytes = new byte[length];
        if (in.readNBytes(bytes, 0, length) < length) {
            throw corrupt(file, Kind.CUT_SHORT);
        }
        return ByteBuffer.wrap(bytes);
    }

    static RaftLogCorruptException corrupt(Path file, Kind kind) {
        var what = kind == Kind.MISSING_FILE ? " is missing." : " is damaged.";
        return new RaftLogCorruptException(file, kind, "The metadata snapshot " + file + what);
    }

    private static int crcOf(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes, 0, bytes.length);
        return (int) crc.getValue();
    }
}
