package io.barnabas.storage.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads files without the page cache, through one buffer. They show what the disk has, and evict nothing. For one thread. */
public final class UncachedReads {
    private static final Logger LOG = LoggerFactory.getLogger(UncachedReads.class);
    private static final int BUFFER_BYTES = 3 * AlignedBuffers.BUFFER_BYTES;

    private final Disk disk;
    /** Null until it is needed. */
    private ByteBuffer aligned;

    public UncachedReads(Disk disk) {
        this.disk = disk;
    }

    /** One open file. */
    public final class Reader implements Closeable {
        private final DirectFile file;
        private final int blockBytes;

        private Reader(DirectFile file, int blockBytes) {
            this.file = file;
            this.blockBytes = blockBytes;
        }

        /** Like the method of a file channel. */
        public int read(ByteBuffer target, long position) throws IOException {
            int skipped = (int) (position % blockBytes);
            long blocks = ((long) skipped + target.remaining() + blockBytes - 1) / blockBytes;
            aligned.clear().limit((int) Math.min(BUFFER_BYTES, blocks * blockBytes));
            int bytes = Math.min(target.remaining(), file.read(aligned, position - skipped) - skipped);
            if (bytes <= 0) {
                return -1;
            }
            target.put(aligned.slice(skipped, bytes));
            return bytes;
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    /** Empty if the file system cannot do this. */
    public Optional<Reader> open(LeasedFile file, DirectReadBlocks blocks) {
        try {
            var direct = DirectFile.of(file, disk);
            return direct.isEmpty() ? Optional.empty() : tried(direct.get(), blocks);
        } catch (IOException e) {
            LOG.debug("{} is read through the page cache", file, e);
            return Optional.empty();
        }
    }

    /** Some file systems open a file for direct reads, and then refuse them. */
    private Optional<Reader> tried(DirectFile file, DirectReadBlocks blocks) throws IOException {
        boolean works = false;
        try {
            var blockBytes = blocks.bytes();
            if (blockBytes.isEmpty()) {
                return Optional.empty();
            }
            if (aligned == null) {
                aligned = ByteBuffer.allocateDirect(BUFFER_BYTES + AlignedBuffers.BUFFER_BYTES)
                        .alignedSlice(AlignedBuffers.BUFFER_BYTES);
            }
            var reader = new Reader(file, blockBytes.getAsInt());
            reader.read(ByteBuffer.allocate(1), 0);
            works = true;
            return Optional.of(reader);
        } finally {
            if (!works) {
                file.close();
            }
        }
    }
}
