package io.barnabas.storage.store;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.PartitionLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Slowly flushes the logs that take days to fill a segment. Until a flush, a start cannot tell damage in their records
 * from a power loss. Busy logs are left to their next roll, because an fsync would delay their appends. For one thread.
 */
public final class QuietLogFlush implements Runnable {
    public static final long PERIOD_MS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(QuietLogFlush.class);
    private static final long MAX_QUIET_BYTES_PER_PERIOD = 16 << 20;
    /** On a Mac, a log's first flush takes about 70 ms. */
    private static final long MAX_NANOS_PER_PERIOD = TimeUnit.SECONDS.toNanos(2);

    /** A log that had records to flush at the last run, and its size then. */
    private record UnflushedLog(long sizeBytes, long sinceRun) {}

    private final LogStore store;
    private Map<TopicPartition, UnflushedLog> unflushed = Map.of();
    private long runs;

    public QuietLogFlush(LogStore store) {
        this.store = store;
    }

    @Override
    public void run() {
        runs++;
        var before = unflushed;
        unflushed = new HashMap<>();
        var quiet = new ArrayList<PartitionLog>();
        for (var log : store.logs()) {
            if (log.view().logEndOffset() > log.recoveryPoint()) {
                var last = before.get(log.partition());
                unflushed.put(log.partition(), new UnflushedLog(log.sizeBytes(), last == null ? runs : last.sinceRun));
                if (last != null && Math.abs(log.sizeBytes() - last.sizeBytes) <= MAX_QUIET_BYTES_PER_PERIOD) {
                    quiet.add(log);
                }
            }
        }
        quiet.sort(Comparator.comparingLong(log -> before.get(log.partition()).sinceRun));
        long beganNanos = store.clock().nanoTime();
        for (int i = 0; i < quiet.size() && store.clock().nanoTime() - beganNanos < MAX_NANOS_PER_PERIOD; i++) {
            flush(quiet.get(i));
        }
    }

    private void flush(PartitionLog log) {
        unflushed.remove(log.partition());
        try {
            log.flushUnlessFull(store.clock().nowMs());
        } catch (StorageException e) {
            LOG.debug("{} is not flushed: its directory is offline, or there is no space", log, e);
        }
    }
}
