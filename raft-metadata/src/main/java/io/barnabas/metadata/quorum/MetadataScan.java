package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the files of a running voter every hour, on the thread {@code metadata-scan}. Otherwise damage could gather on
 * all nodes until they restart. It never stops the node, whose memory may have the last whole copy, but asks for the
 * snapshots that replace the files. Thread-safe.
 */
final class MetadataScan implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataScan.class);
    private static final long INTERVAL_MS = TimeUnit.HOURS.toMillis(1);
    private static final long INTERVAL_WHILE_DAMAGED_MS = 10_000;
    private static final String OBSTACLE = "The node replaces the file with the next three changes of the metadata,"
            + " for example of a config. Do not stop it before that if it is the only voter, or if others are damaged.";

    private final FileRaftStorage storage;
    private final DamageHistory history;
    private final Runnable rewrite;
    private final Object passes = new Object();
    /** Guarded by {@link #passes}; null while the files are whole. */
    private RaftLogCorruptException finding;

    private volatile MetadataDamage damage;
    private Thread thread;
    private boolean isDue;
    private boolean closed;

    /** @param rewrite asks for snapshots */
    MetadataScan(FileRaftStorage storage, DamageHistory history, Runnable rewrite) {
        this.storage = storage;
        this.history = history;
        this.rewrite = rewrite;
    }

    synchronized void start() {
        thread = new Thread(this::run, "metadata-scan");
        thread.setDaemon(true);
        thread.start();
    }

    /** The damage that the files still had in the last pass. */
    Optional<MetadataDamage> damage() {
        return Optional.ofNullable(damage);
    }

    /** A follower would replace its own snapshot before it finds that the leader's is damaged. */
    boolean maySendSnapshot() {
        boolean isWhole = storage.snapshots().areAllWhole();
        if (!isWhole && damage == null) {
            synchronized (this) {
                isDue = true;
                notifyAll();
            }
        }
        return isWhole;
    }

    private void run() {
        try {
            while (awaitPass()) {
                pass();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @SuppressWarnings("WaitNotInLoop") // An early pass does no harm.
    private synchronized boolean awaitPass() throws InterruptedException {
        if (!closed && !isDue) {
            wait(damage == null ? INTERVAL_MS : INTERVAL_WHILE_DAMAGED_MS);
        }
        isDue = false;
        return !closed;
    }

    void pass() {
        synchronized (passes) {
            try {
                storage.vote().mend().ifPresent(history::addMended);
                storage.snapshots().scan();
                storage.log().scan();
                if (finding != null) {
                    history.addMended(finding);
                    finding = null;
                    damage = null;
                }
            } catch (RaftLogCorruptException e) {
                replaceFiles(e);
            } catch (IOException e) {
                if (DurableFiles.isBadSector(e)) {
                    replaceFiles(RaftLogCorruptException.ofBadSector(storage.directory(), e));
                } else {
                    LOG.error("The files of the metadata cannot be checked: {}", e.toString());
                }
            }
        }
    }

    private void replaceFiles(RaftLogCorruptException found) {
        if (finding == null) {
            LOG.error("{} {}", found.getMessage(), OBSTACLE);
            finding = found;
            damage = found.damage(System.currentTimeMillis(), OBSTACLE);
        }
        rewrite.run();
    }

    @Override
    public void close() {
        Thread ending;
        synchronized (this) {
            closed = true;
            ending = thread;
            notifyAll();
        }
        if (ending != null) {
            try {
                ending.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
