package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.zip.CRC32C;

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

    /** Returns the pieces. Throws if one of them is damaged. */
    static List<byte[]> read(Path file) throws IOException {
        if (!Files.exists(file)) {
            throw corrupt(file, "is missing");
        }
        try (var channel = FileChannel.open(file)) {
            long magic = next(file, channel, Long.BYTES).getLong();
            if (magic == MAGIC_OF_ONE_PIECE) {
                int crc = next(file, channel, Integer.BYTES).getInt();
                return List.of(piece(file, channel, channel.size() - channel.position(), crc));
            }
            if (magic != MAGIC) {
                throw corrupt(file, "is damaged");
            }
            var pieces = new ArrayList<byte[]>();
            while (true) {
                var head = next(file, channel, HEAD_BYTES);
                int length = head.getInt();
                int crc = head.getInt();
                if (length == END && crc == 0 && channel.position() == channel.size()) {
                    return pieces;
                }
                pieces.add(piece(file, channel, length, crc));
            }
        }
    }

    private static byte[] piece(Path file, FileChannel channel, long length, int crc) throws IOException {
        var piece = next(file, channel, length).array();
        if (crcOf(piece) != crc) {
            throw corrupt(file, "is damaged");
        }
        return piece;
    }

    private static ByteBuffer next(Path file, FileChannel channel, long length) throws IOException {
        if (length < 0 || length > channel.size() - channel.position()) {
            throw corrupt(file, "is damaged");
        }
        var bytes = ByteBuffer.allocate((int) length);
        while (bytes.hasRemaining() && channel.read(bytes) >= 0) {
            // A read may return fewer bytes than asked for.
        }
        return bytes.flip();
    }

    private static RaftLogCorruptException corrupt(Path file, String what) {
        return new RaftLogCorruptException(
                "The metadata snapshot " + file + " " + what + ". " + RaftLogCorruptException.REMEDY);
    }

    private static int crcOf(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes, 0, bytes.length);
        return (int) crc.getValue();
    }
}
