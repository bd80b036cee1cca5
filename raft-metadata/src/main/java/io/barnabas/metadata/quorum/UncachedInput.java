package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Reads what the disk has of a file. The page cache could keep a whole copy of a damaged file until the next boot. */
final class UncachedInput extends InputStream {
    /** A multiple of the block size of all usual file systems. */
    private static final int BUFFER_BYTES = 64 << 10;

    private final FileChannel channel;
    private final ByteBuffer buffer =
            ByteBuffer.allocateDirect(2 * BUFFER_BYTES).alignedSlice(BUFFER_BYTES);
    private boolean isAtEnd;

    private UncachedInput(FileChannel channel) {
        this.channel = channel;
    }

    /** Uses the page cache if the file system allows nothing else. */
    static InputStream open(Path file) throws IOException {
        FileChannel channel = null;
        try {
            channel = FileChannel.open(file, StandardOpenOption.READ, direct());
            var input = new UncachedInput(channel);
            input.fill();
            return input;
        } catch (IOException | UnsupportedOperationException | ReflectiveOperationException e) {
            if (channel != null) {
                channel.close();
            }
            return Files.newInputStream(file);
        }
    }

    /** The option is not a part of Java SE. */
    private static OpenOption direct() throws ReflectiveOperationException {
        return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                .getField("DIRECT")
                .get(null);
    }

    /** A short read ends the input, because the next one would not begin at a block. */
    private void fill() throws IOException {
        isAtEnd = channel.read(buffer.clear().limit(BUFFER_BYTES)) < BUFFER_BYTES;
        buffer.flip();
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (!buffer.hasRemaining() && !isAtEnd) {
            fill();
        }
        int bytes = Math.min(length, buffer.remaining());
        buffer.get(target, offset, bytes);
        return bytes == 0 && length > 0 ? -1 : bytes;
    }

    @Override
    public int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
