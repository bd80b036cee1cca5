package io.barnabas.storage.remote;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.LeasedFile;
import io.barnabas.storage.file.OpenFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files of a {@link PartCache}, in the first log directory that works. A failure never takes that offline. */
final class CacheFiles {
    private static final Logger LOG = LoggerFactory.getLogger(CacheFiles.class);
    private static final String SUFFIX = ".barnabas-part";
    private static final int MAX_OPEN = 256;

    private final List<LogDirectory> directories;
    /** Apart from those of the logs, so that unread responses keep at most half as many parts as the cache has. */
    private final Map<LogDirectory, OpenFiles> open = new HashMap<>();

    private final int maxOpen;
    private final Set<LogDirectory> prepared = new HashSet<>();
    private long count;

    CacheFiles(List<LogDirectory> directories, long cacheBytes) {
        maxOpen = (int) Math.max(2, Math.min(MAX_OPEN, cacheBytes / UploadedPart.MAX_BYTES));
        this.directories = directories;
    }

    private LogDirectory directory() {
        return directories.stream().filter(LogDirectory::isOnline).findFirst().orElse(directories.get(0));
    }

    /** Whether the logs need the space. Does not block. */
    boolean areUnwelcome() {
        return directory().reserve().refusesClients();
    }

    synchronized LeasedFile newFile() throws IOException {
        var directory = directory();
        directory.ensureOnline();
        var folder = directory.path().resolve(LogDirectory.REMOTE_CACHE);
        deleteLeftovers(directory);
        // Each time, because an operator may have deleted the cache.
        directory.disk().createDirectories(folder);
        return open.computeIfAbsent(directory, first -> new OpenFiles(first.disk(), maxOpen))
                .file(folder.resolve(count++ + SUFFIX));
    }

    /** Deletes the files of an earlier process. */
    synchronized void deleteLeftovers() throws IOException {
        for (var directory : directories) {
            if (directory.isOnline()) {
                deleteLeftovers(directory);
            }
        }
    }

    private void deleteLeftovers(LogDirectory directory) throws IOException {
        var folder = directory.path().resolve(LogDirectory.REMOTE_CACHE);
        if (!prepared.contains(directory) && directory.disk().isDirectory(folder)) {
            for (var name : directory.disk().list(folder)) {
                if (name.endsWith(SUFFIX)) {
                    directory.disk().delete(folder.resolve(name));
                }
            }
        }
        prepared.add(directory);
    }

    /** Responses that have a lease can still read the file. */
    static void delete(LeasedFile file) {
        try {
            file.delete();
        } catch (IOException e) {
            LOG.warn("Cannot delete the downloaded records in {}: {}", file, e.getMessage());
        }
        file.discard();
    }
}
