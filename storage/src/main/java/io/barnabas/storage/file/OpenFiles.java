package io.barnabas.storage.file;

import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The limited set of files that one store keeps open. A file is opened at its first lease and needs no descriptor
 * before. It stays open until it is discarded, or until the set exceeds its limit and closes it; recently used files
 * get a second chance. Files under lease are never closed, so the limit may be exceeded by as many files as are being
 * read or written at that moment. Responses, whose leases last until a client has read them, may therefore keep only half
 * of the limit open. Thread-safe.
 */
public final class OpenFiles {
    private final Disk disk;
    private final int limit;
    /** A queue, from which a discarded file can be removed without a search. Guarded by itself. */
    private final Set<LeasedFile> candidates = new LinkedHashSet<>();

    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger inResponses = new AtomicInteger();
    private final RecordCache cache = new RecordCache();

    /**
     * @param limit files to keep open at most when none is under lease, at least 1
     */
    public OpenFiles(Disk disk, int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("limit must be at least 1, not " + limit);
        }
        this.disk = new SparingDisk(disk, this::closeUnused);
        this.limit = limit;
    }

    /** A handle for a file that may not exist yet. Opens nothing. */
    public LeasedFile file(Path path) {
        return file(path.getParent(), path.getFileName().toString());
    }

    /** Like {@link #file(Path)}. The handles of a directory share its path. */
    public LeasedFile file(Path directory, String name) {
        // The first segments of all logs have the same names.
        return new LeasedFile(this, directory, name.intern());
    }

    /**
     * The disk, to open other files too. If there is no descriptor left for one, unused files of this set are closed.
     */
    public Disk disk() {
        return disk;
    }

    RecordCache cache() {
        return cache;
    }

    private void closeUnused() {
        closeDownTo(0);
    }

    private void closeDownTo(int wanted) {
        // Each file is tried twice, because the first attempt only clears the mark of a recently used file.
        for (int attempts = 2 * candidateCount(); attempts > 0 && open.get() > wanted; attempts--) {
            var candidate = pollCandidate();
            if (candidate == null) {
                return;
            }
            if (!candidate.tryEvict()) {
                addCandidate(candidate);
            }
        }
    }

    private int candidateCount() {
        synchronized (candidates) {
            return candidates.size();
        }
    }

    private void addCandidate(LeasedFile file) {
        synchronized (candidates) {
            candidates.add(file);
        }
    }

    private LeasedFile pollCandidate() {
        synchronized (candidates) {
            if (candidates.isEmpty()) {
                return null;
            }
            var oldest = candidates.iterator().next();
            candidates.remove(oldest);
            return oldest;
        }
    }

    /** How many files of this set have a descriptor now. */
    public int openCount() {
        return open.get();
    }

    void opened(LeasedFile file, boolean fresh) {
        if (fresh) {
            open.incrementAndGet();
        }
        addCandidate(file);
        closeDownTo(limit);
    }

    /** Counts one more file that responses keep open. Returns false if there are too many. */
    boolean addToResponses() {
        if (inResponses.incrementAndGet() <= (limit + 1) / 2) {
            return true;
        }
        removeFromResponses();
        return false;
    }

    void removeFromResponses() {
        inResponses.decrementAndGet();
    }

    void closed() {
        open.decrementAndGet();
    }

    void forget(LeasedFile file) {
        synchronized (candidates) {
            candidates.remove(file);
        }
    }
}
