package io.barnabas.storage.store;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;

import io.barnabas.storage.checkpoint.CleanShutdown;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.log.BulkFlush;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shuts down all log directories cleanly and at the same time: flushes and closes every log, and writes the checkpoints
 * and the clean shutdown marker. A directory without enough space gets no marker, and the next start recovers it. Used
 * only while the broker stops. Precondition: no log is in use or moving.
 */
final class StoreClose {
    private static final Logger LOG = LoggerFactory.getLogger(StoreClose.class);

    private final LogStore store;
    private final LogStoreConfig config;
    private final long brokerEpoch;
    private final Clock clock;

    StoreClose(LogStore store, LogStoreConfig config, long brokerEpoch, Clock clock) {
        this.store = store;
        this.config = config;
        this.brokerEpoch = brokerEpoch;
        this.clock = clock;
    }

    void run() {
        var online = store.online();
        Parallel.forEach("log-dir-closing", online.size(), online, this::close);
    }

    private void close(LogDirectory directory) {
        var open = ConcurrentHashMap.<PartitionLog>newKeySet();
        open.addAll(store.logsIn(directory));
        // A copy whose truncation ran out of space does not match its state in memory. It is not closed cleanly, and
        // the log is copied again.
        var closing = open.stream().filter(log -> !log.isPartlyTruncated()).toList();
        var progress = new ClosingProgress(directory, closing.size());
        BulkFlush.beforeClosing(directory, closing, config.bulkFlushLogs(), progress::smallFilesWritten);
        Parallel.forEach("log-closing-" + directory, config.recoveryThreadsPerDir(), closing, log -> {
            log.close(clock.nowMs());
            open.remove(log);
            progress.partitionDone();
        });
        if (directory.isOnline()) {
            try {
                finish(directory, closing, open.isEmpty());
            } catch (IOException e) {
                var failure = directory.failUnlessFull("Cannot finish the clean shutdown", e);
                LOG.warn("{}. The next start recovers the logs there", failure.getMessage());
            }
        }
        open.forEach(PartitionLog::abandon);
    }

    private void finish(LogDirectory directory, List<PartitionLog> closing, boolean whole) throws IOException {
        if (whole) {
            store.journal(directory).close();
        } else {
            store.journal(directory).abandon();
        }
        store.checkpoints(directory).write(closing);
        if (whole) {
            CleanShutdown.mark(directory.disk(), directory.path(), brokerEpoch);
        } else {
            LOG.warn("Log directory {} has no space for a clean shutdown; the next start recovers its logs", directory);
        }
    }
}
