package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

import com.alipay.sofa.jraft.entity.LogId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names the last entry that was forced to the disk, so that a log which has lost it is not taken for one whose last
 * append a crash has interrupted. The file {@code log-end} holds its index and term (int64 each) and their CRC-32C. It
 * is overwritten before an append is acknowledged, but forced only when the node stops: after a power cut it may name an
 * earlier entry, and never a later one. Used by one thread at a time.
 */
final class LogEndFile {
    static final String NAME = "log-end";

    private static final Logger LOG = LoggerFactory.getLogger(LogEndFile.class);
    private static final int ID_BYTES = 2 * Long.BYTES;

    private final Path file;
    private final MetadataSpace space;
    private LogId last = new LogId();

    LogEndFile(Path directory, MetadataSpace space) {
        this.file = directory.resolve(NAME);
        this.space = space;
    }

    /** Returns index 0 if the file is missing or torn. */
    LogId read() throws IOException {
        var content = ByteBuffer.wrap(DurableFiles.readIfAble(file));
        boolean isSound = content.limit() >= ID_BYTES + Integer.BYTES && content.getInt(ID_BYTES) == crcOf(content);
        last = isSound ? new LogId(content.getLong(), content.getLong()) : new LogId();
        return last;
    }

    /** A failure is only logged, because the earlier entry is still a true one. */
    void reached(LogId entry) {
        last = entry.copy();
        try {
            write(false);
        } catch (IOException e) {
            LOG.debug("Cannot write {}", file, e);
        }
    }

    /** A failure is only logged, as in {@link #reached}. */
    void force() {
        try {
            write(true);
            DurableFiles.force(space, file.getParent());
        } catch (IOException e) {
            LOG.debug("Cannot force {}", file, e);
        }
    }

    /** Must return before the log loses the entries after an index. */
    void lowerTo(long index) throws IOException {
        if (index < last.getIndex() && Files.exists(file)) {
            last = new LogId(index, last.getTerm());
            write(true);
        }
    }

    private void write(boolean isForced) throws IOException {
        var content = ByteBuffer.allocate(ID_BYTES + Integer.BYTES);
        content.putLong(last.getIndex()).putLong(last.getTerm()).putInt(crcOf(content));
        try (var channel = space.openOrCreate(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            space.write(channel, content.flip(), 0);
            if (isForced) {
                channel.force(false);
            }
        }
    }

    private static int crcOf(ByteBuffer content) {
        var crc = new CRC32C();
        crc.update(content.slice(0, ID_BYTES));
        return (int) crc.getValue();
    }
}
