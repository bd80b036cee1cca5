package io.barnabas.broker.repair;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.time.Timer;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.UncachedReads;
import io.barnabas.storage.runtime.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread {@code log-scan} of one log directory. It slowly reads all its logs, again and again, because consumers read
 * by sendfile, so that the broker would never see most damage.
 */
@SuppressWarnings("try") // An interrupted close must end the shutdown, as for the other parts.
public final class LogScan implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogScan.class);
    private static final long TICK_MS = 250;
    private static final long SAVE_MS = TimeUnit.MINUTES.toMillis(1);
    private static final int MAX_STEP_BYTES = 1 << 20;

    private final LogDirectory directory;
    private final Partitions partitions;
    private final LogRepairs repairs;
    private final Pace pace;
    private final Timer timer;
    private final Threads.Pool thread;
    private final UncachedReads reads;
    private final LongAdder readBytes;

    /** Null until it is read from its file. */
    private volatile ScanPosition position;
    /** Null between the passes. */
    private LogCursor cursor;

    private long savedMs;
    private volatile boolean isClosed;

    /**
     * How much the scan may read.
     *
     * @param intervalMs the least time from the start of one pass to that of the next
     */
    public record Pace(long bytesPerSecond, long intervalMs) {}

    public LogScan(
            LogDirectory directory,
            Partitions partitions,
            LogRepairs repairs,
            Pace pace,
            Threads threads,
            Timer timer,
            LongAdder readBytes) {
        this.readBytes = readBytes;
        this.directory = directory;
        this.partitions = partitions;
        this.repairs = repairs;
        this.pace = pace;
        this.timer = timer;
        this.thread = threads.pool("log-scan", 1);
        this.reads = new UncachedReads(directory.disk());
    }

    public void startAfter(long delayMs) {
        timer.schedule(delayMs, this::post);
    }

    private synchronized void post() {
        if (!isClosed && directory.isOnline()) {
            thread.execute(this::tick);
        }
    }

    private void tick() {
        long pauseMs = SAVE_MS;
        try {
            pauseMs = work();
        } catch (RuntimeException e) {
            LOG.error("The scan of {} has failed, and will be tried again", directory, e);
        } finally {
            startAfter(pauseMs);
        }
    }

    /** Returns the pause that must follow. */
    private long work() {
        long nowMs = directory.clock().nowMs();
        if (position == null) {
            position = ScanPosition.read(directory);
        }
        if (cursor == null) {
            long waitMs = position.beganMs() + pace.intervalMs - nowMs;
            // A time in the future is from a clock that was wrong.
            if (position.log() == null && waitMs > 0 && waitMs <= pace.intervalMs) {
                return waitMs;
            }
            begin(nowMs);
        }
        long costBytes = readSome();
        var log = cursor.log().orElse(null);
        position = new ScanPosition(position.beganMs(), log == null ? nowMs : position.endedMs(), log, cursor.offset());
        if (log == null) {
            cursor = null;
        }
        if (log == null || directory.clock().steadyMs() - savedMs >= SAVE_MS) {
            savedMs = directory.clock().steadyMs();
            position.write(directory);
        }
        return Math.max(TICK_MS, (long) (1000.0 * costBytes / pace.bytesPerSecond));
    }

    private void begin(long nowMs) {
        var first = position.log();
        var logs = partitions.all().stream()
                .filter(partition -> partition.log().directory() == directory)
                .map(Partition::name)
                .filter(name -> first == null || ScanPosition.ORDER.compare(name, first) >= 0)
                .sorted(ScanPosition.ORDER)
                .toList();
        boolean goesOn = !logs.isEmpty() && logs.get(0).equals(first);
        cursor = new LogCursor(partitions, repairs, reads, logs, goesOn ? position.offset() : 0);
        if (first == null) {
            position = new ScanPosition(nowMs, position.endedMs(), null, 0);
        }
    }

    private long readSome() {
        long budget = Math.max(1, pace.bytesPerSecond / (1000 / TICK_MS));
        long before = cursor.readBytes();
        long costBytes = 0;
        while (costBytes < budget && cursor.log().isPresent() && !isClosed) {
            costBytes += cursor.step((int) Math.min(MAX_STEP_BYTES, budget - costBytes))
                    .costBytes();
        }
        readBytes.add(cursor.readBytes() - before);
        return costBytes;
    }

    public LogDirectory directory() {
        return directory;
    }

    /** When a pass last ended; 0 if that is not known. */
    public long endedMs() {
        var known = position;
        return known == null ? 0 : known.endedMs();
    }

    @Override
    public void close() throws InterruptedException {
        synchronized (this) {
            isClosed = true;
        }
        thread.close();
        if (position != null && position.log() != null && directory.isOnline()) {
            position.write(directory);
        }
    }
}
