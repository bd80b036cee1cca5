package io.barnabas.storage.checkpoint;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.OwnFile;

/**
 * The newest cluster metadata that the logs of a log directory have followed. The file has three lines: the version of
 * its format, the id of the era and the index.
 */
public record MetadataPosition(String era, long index) {
    public static final String FILE = OwnFile.METADATA_POSITION.fileName();

    private static final Pattern FORMAT = Pattern.compile("0\\s+([\\w-]{1,64})\\s+(\\d{1,18})\\s*");

    /**
     * Empty if the directory has no such file.
     *
     * @throws DamagedFileException if the file has another format
     */
    public static Optional<MetadataPosition> read(Disk disk, Path logDirectory) throws IOException {
        var file = logDirectory.resolve(FILE);
        try {
            var parts = FORMAT.matcher(new String(disk.readAll(file), StandardCharsets.ISO_8859_1));
            if (!parts.matches()) {
                throw new DamagedFileException(file, "it does not have a version, an id and an offset");
            }
            return Optional.of(new MetadataPosition(parts.group(1), Long.parseLong(parts.group(2))));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Atomic and durable. */
    public void write(Disk disk, Path logDirectory) throws IOException {
        var text = "0\n" + era + "\n" + index + "\n";
        disk.replace(logDirectory.resolve(FILE), text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** For a directory that gets metadata with a new history on purpose. Durable. */
    public static void forget(Disk disk, Path logDirectory) throws IOException {
        if (disk.delete(logDirectory.resolve(FILE))) {
            disk.forceDirectory(logDirectory);
        }
    }
}
