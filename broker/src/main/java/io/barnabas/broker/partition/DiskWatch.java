package io.barnabas.broker.partition;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Consumer;

import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.message.NodeReportResponse.HungDirectory;
import io.barnabas.protocol.message.NodeReportResponse.NodeHealth;
import io.barnabas.storage.dir.DiskState;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.runtime.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the {@link DiskState} of one directory (decision 94). It counts its looks instead of the time, so that a pause of
 * this process is not taken for one of the disk. Any thread.
 */
@SuppressWarnings("try") // An interrupted close must end the shutdown, as for the other parts.
public final class DiskWatch implements AutoCloseable {
    /** Its content means nothing. */
    public static final String PROBE_FILE = ".probe";

    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);
    private static final int LOOKS_PER_SESSION = 4;
    private static final int LOOKS_TO_RECOVER = 3 * LOOKS_PER_SESSION;

    private final Path directory;
    private final Disk disk;
    private final Threads.Pool thread;
    private final Timer timer;
    private final long lookMs;
    private volatile DiskState state = DiskState.WORKING;
    private volatile boolean isProbing;

    // Guarded by this object.
    private int probeLooks;
    private int missingLooks;
    private boolean isReported;
    private boolean isClosed;

    /** @param sessionMs {@code broker.session.timeout.ms} */
    public DiskWatch(Path directory, Disk disk, Threads threads, Timer timer, long sessionMs) {
        this.directory = directory;
        this.disk = disk;
        this.thread = threads.pool("disk-probe", 1);
        this.timer = timer;
        this.lookMs = Math.max(1, sessionMs / LOOKS_PER_SESSION);
    }

    /** Shows the state in the metrics, the doctor and the log. Only one watch of a directory should. */
    public synchronized void reportTo(Telemetry telemetry) {
        isReported = true;
        telemetry.gauge(
                "barnabas_log_directory_hung",
                "1 while a write or an fsync has been waiting for longer than broker.session.timeout.ms",
                () -> state == DiskState.HUNG ? 1 : 0,
                "logDirectory",
                directory.toString());
        telemetry.healthSource(this::addTo);
    }

    /** The listener gets the result of each look, and must not block. */
    public void start(Consumer<DiskState> listener) {
        timer.schedule(lookMs, () -> {
            if (look()) {
                start(listener);
                listener.accept(state);
            }
        });
    }

    /** Returns false after {@link #close}. */
    private synchronized boolean look() {
        if (isClosed) {
            return false;
        }
        probeLooks = isProbing ? probeLooks + 1 : 0;
        judge(probeLooks);
        if (probeLooks == 0) {
            isProbing = true;
            thread.execute(this::probe);
        }
        return true;
    }

    private void judge(int waitedLooks) {
        var before = state;
        if (waitedLooks >= LOOKS_PER_SESSION) {
            state = DiskState.HUNG;
        } else if (before.hasHung()) {
            missingLooks = waitedLooks > 0 || before == DiskState.HUNG ? LOOKS_TO_RECOVER : missingLooks - 1;
            state = missingLooks > 0 ? DiskState.RECOVERING : DiskState.WORKING;
        } else {
            state = waitedLooks > 0 ? DiskState.SLOW : DiskState.WORKING;
        }
        if (isReported && state == DiskState.HUNG && before != DiskState.HUNG) {
            LOG.warn(
                    "The disk of {} hangs: a write or an fsync has been waiting for {} ms",
                    directory,
                    waitedLooks * lookMs);
        } else if (isReported && before.hasHung() && !state.hasHung()) {
            LOG.info("The disk of {} works again", directory);
        }
    }

    /** A broker may write nothing for minutes, and most of its writes end in the page cache. */
    private void probe() {
        try (var file = disk.openOrCreate(directory.resolve(PROBE_FILE))) {
            file.write(ByteBuffer.allocate(1), 0);
            file.force(false);
        } catch (IOException e) {
            // A disk that fails does not hang. Whoever needs it finds the same error.
            LOG.debug("Cannot probe the disk of {}", directory, e);
        } finally {
            isProbing = false;
        }
    }

    private synchronized void addTo(NodeHealth health) {
        if (state.hasHung()) {
            health.hungDirectories()
                    .add(new HungDirectory()
                            .path(directory.toAbsolutePath().toString())
                            .waitedMs(state == DiskState.HUNG ? probeLooks * lookMs : 0));
        }
    }

    @Override
    public void close() throws InterruptedException {
        synchronized (this) {
            isClosed = true;
        }
        thread.close();
    }
}
