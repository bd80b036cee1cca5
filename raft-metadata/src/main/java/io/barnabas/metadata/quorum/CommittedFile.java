package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the last committed index when this node stops, and in a quorum of several also shortly after each change, as a number in the file {@code
 * committed}. At the next start, a log that ends before that index has lost entries. The log itself would not show this.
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
        var text = new String(DurableFiles.read(file), StandardCharsets.ISO_8859_1);
        try {
            return text.endsWith("\n") ? Long.parseLong(text.strip()) : 0;
        } catch (NumberFormatException e) {
            LOG.warn("{} is damaged, so this node cannot check whether the end of the metadata log is missing", file);
            return 0;
        }
    }

    /** Stores the last committed index. A failure is only logged, because the next start can do without it. */
    void write(long index) {
        try {
            space.replace(file, ByteBuffer.wrap((index + "\n").getBytes(StandardCharsets.ISO_8859_1)));
        } catch (IOException e) {
            LOG.warn("Cannot write {}: {}", file, e.toString());
        }
    }
}
