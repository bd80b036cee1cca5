package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the last committed index when this node stops, and in a quorum of several also shortly after each change, as a number in the file {@code
 * committed}. At the next start, a log that ends before that index has lost entries. The log itself would not show this.
 *
 * <p>A changed digit would make the node apply entries that are not committed. Earlier releases allow only white space
 * after the number, so its CRC-32C follows as 32 spaces and tabs.
 */
final class CommittedFile {
    static final String NAME = "committed";

    private static final Logger LOG = LoggerFactory.getLogger(CommittedFile.class);

    private final Path file;
    private final MetadataSpace space;

    CommittedFile(Path directory, MetadataSpace space) {
        this.file = directory.resolve(NAME);
        this.space = space;
    }

    /** The last committed index; 0 if it is not known, so that any log is accepted. */
    long read() throws IOException {
        if (!Files.exists(file)) {
            return 0;
        }
        var text = new String(DurableFiles.readIfAble(file), StandardCharsets.ISO_8859_1);
        try {
            long index = Long.parseLong(text.strip());
            if (text.equals(line(index)) || text.equals(index + "\n")) {
                return index;
            }
        } catch (NumberFormatException e) {
            LOG.debug("{} has no number", file, e);
        }
        LOG.warn("{} is damaged. This node starts without it, and learns the committed index again", file);
        return 0;
    }

    private static String line(long index) {
        var crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(index).flip());
        var line = new StringBuilder().append(index);
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            line.append((crc.getValue() >> bit & 1) == 0 ? ' ' : '\t');
        }
        return line.append('\n').toString();
    }

    /** Stores the last committed index. A failure is only logged, because the next start can do without it. */
    void write(long index) {
        try {
            space.replace(file, ByteBuffer.wrap(line(index).getBytes(StandardCharsets.ISO_8859_1)));
        } catch (IOException e) {
            LOG.warn("Cannot write {}: {}", file, e.toString());
        }
    }
}
