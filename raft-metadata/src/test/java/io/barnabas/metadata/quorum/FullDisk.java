package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;

/** A metadata directory on a disk of limited size. The files in the directory and the data of other programs count. */
final class FullDisk extends MetadataSpace {
    private final Path directory;
    private final long sizeBytes;
    private volatile long othersBytes;
    private volatile boolean isFullForOneWrite;
    private volatile Runnable beforeForce = () -> {};

    FullDisk(Path directory, long reserveBytes, long sizeBytes) {
        super(directory, reserveBytes);
        this.directory = directory;
        this.sizeBytes = sizeBytes;
    }

    /** Other programs fill the disk. */
    void fill() {
        othersBytes += usableBytes();
    }

    /** Other programs fill the disk, and delete their data just after the next write has failed. */
    void fillForOneWrite() {
        isFullForOneWrite = true;
    }

    /** Runs this before each fsync of a file. */
    void beforeForce(Runnable step) {
        beforeForce = step;
    }

    /** The other programs delete their data. */
    void free() {
        othersBytes = 0;
    }

    @Override
    long usableBytes() {
        return sizeBytes - othersBytes - usedBytes(directory);
    }

    private static long usedBytes(Path path) {
        try {
            if (!Files.isDirectory(path)) {
                return Files.size(path);
            }
            try (var found = Files.list(path)) {
                return found.mapToLong(FullDisk::usedBytes).sum();
            }
        } catch (NoSuchFileException e) {
            return 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    FileChannel channel(Path path, OpenOption... options) throws IOException {
        return new Limited(FileChannel.open(path, options));
    }

    private final class Limited extends ForwardingChannel {
        Limited(FileChannel channel) {
            super(channel);
        }

        @Override
        public int write(ByteBuffer from, long position) throws IOException {
            if (isFullForOneWrite) {
                isFullForOneWrite = false;
                throw new IOException("No space left on device");
            }
            long usable = usableBytes();
            long grows = position + from.remaining() - size();
            if (grows <= usable) {
                return super.write(from, position);
            }
            int fits = (int) (from.remaining() - grows + usable);
            if (fits <= 0) {
                throw new IOException("No space left on device");
            }
            int written = super.write(from.slice(from.position(), fits), position);
            from.position(from.position() + written);
            return written;
        }

        @Override
        public void force(boolean metaData) throws IOException {
            beforeForce.run();
            super.force(metaData);
        }
    }
}
