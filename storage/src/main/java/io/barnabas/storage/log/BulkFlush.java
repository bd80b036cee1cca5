package io.barnabas.storage.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.FileFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the small files of many logs durable with two syncs of their file system, so that {@link PartitionLog#close}
 * only has to force their records. If a step fails, nothing counts as durable, and closing forces each file.
 */
public final class BulkFlush {
    private static final Logger LOG = LoggerFactory.getLogger(BulkFlush.class);

    private BulkFlush() {}

    /**
     * Precondition: the logs do not change any more.
     *
     * @param minLogs nothing is done unless so many logs have records that are not flushed
     */
    public static void beforeClosing(
            LogDirectory directory, List<PartitionLog> logs, int minLogs, IntConsumer percentDone) {
        var changed = logs.stream()
                .filter(log -> log.recoveryPoint() < log.view().logEndOffset() && !log.hasUnwritten())
                .toList();
        try {
            if (changed.size() >= minLogs
                    && directory.isOnline()
                    && directory.disk().canForceFileSystem(directory.path())) {
                LOG.info("Closing {}: syncing its file system for {} changed partitions", directory, changed.size());
                flush(directory, onFileSystemOf(directory, changed), percentDone);
            }
        } catch (IOException e) {
            LOG.warn(
                    "The files in {} cannot be synced together, so each one is forced. {}",
                    directory,
                    FileFailure.explain(e, directory.path()));
        }
    }

    /** The directory of a partition may be a link to another disk. */
    private static List<LogState> onFileSystemOf(LogDirectory directory, List<PartitionLog> logs) throws IOException {
        long device = directory.disk().device(directory.path());
        var found = new ArrayList<LogState>();
        for (var log : logs) {
            if (directory.disk().device(log.path()) == device) {
                found.add(log.state());
            }
        }
        return found;
    }

    private static void flush(LogDirectory directory, List<LogState> logs, IntConsumer percentDone) throws IOException {
        int steps = 0;
        for (var log : logs) {
            log.chain.active().closeIndexes();
            log.epochs.writeDraft();
            percentDone.accept(++steps * 50 / logs.size());
        }
        directory.disk().forceFileSystem(directory.path());
        for (var log : logs) {
            log.epochs.installDraft();
            log.producers.takeSnapshot(log.chain.nextOffset(), false);
            percentDone.accept(++steps * 50 / logs.size());
        }
        directory.disk().forceFileSystem(directory.path());
        for (var log : logs) {
            log.chain.active().indexesForced();
            log.epochs.draftForced();
            log.topicId.nameForced();
            log.flusher.lastNamesForced();
        }
    }
}
