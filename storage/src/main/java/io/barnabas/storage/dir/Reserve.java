package io.barnabas.storage.dir;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;

import io.barnabas.storage.file.ForceFailedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps some space of a log directory free, so that the broker can still delete data and write its own records when
 * clients have filled the disk. If the free space falls below the reserve, the broker refuses records of clients. If it
 * falls below half of the reserve, the broker also refuses records of its own topics.
 *
 * <p>Both limits are 1/32 higher than that, to leave room for appends that have already begun. Records are accepted
 * again when the free space is a quarter above the limit. The free space is read from the file system only when the
 * bytes staged since the last time may have reached a limit. Thread-safe.
 */
public final class Reserve {
    /**
     * Value of {@code log.dir.min.free.bytes} that reserves 1% of the file system, but at most 64 MiB, and at least 16
     * MiB or 10% of the file system, whichever is less.
     */
    public static final long AUTOMATIC = -1;

    private static final long MAX_DEFAULT_BYTES = 64L << 20;
    private static final long MIN_DEFAULT_BYTES = 16L << 20;
    private static final long MAX_BYTES = Long.MAX_VALUE / 2;
    private static final Logger LOG = LoggerFactory.getLogger(Reserve.class);
    /** A file system counts as full below this size, because a full one may still report a few free blocks. */
    private static final long NOTHING_BYTES = 64 << 10;

    /** Leaves room for what arrives while the last uploads are committed. */
    private static final int SHORT_RESERVES = 15;

    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** How much free space there is: {@code LOW} refuses records of clients, {@code NONE} refuses all records. */
    private enum Room {
        ENOUGH,
        LOW,
        NONE
    }

    private final LogDirectory directory;
    private volatile Room room = Room.ENOUGH;
    private volatile Runnable whenChanged = () -> {};
    /** Set when a write found no space, until a check finds some. */
    private volatile boolean exhausted;

    private volatile boolean isShort;
    private volatile long saidNanos;
    private volatile long wantedBytes;
    /** Number of bytes that can be staged before the file system must be asked again. */
    private final AtomicLong leftBytes = new AtomicLong(Long.MAX_VALUE);
    /** Number of bytes that are staged but not written. The file system still reports them as free. */
    private final AtomicLong unwrittenBytes = new AtomicLong();

    private final AtomicLong freeingBytes = new AtomicLong();

    Reserve(LogDirectory directory) {
        this.directory = directory;
    }

    /** Sets what is called when {@link #refusesClients} or {@link #refusesAll} changes, on any thread. Must not block. */
    public void whenChanged(Runnable listener) {
        whenChanged = listener;
    }

    /** Whether records that clients send are refused. */
    public boolean refusesClients() {
        return room != Room.ENOUGH;
    }

    /** Whether the free space is so near the reserve that tiered logs should give up their local copies. */
    public boolean isShort() {
        return isShort || refusesClients();
    }

    /** The bytes of segments that tiered logs have given up, and whose files are not deleted yet. */
    public long freeingBytes() {
        return freeingBytes.get();
    }

    /** Adds to the {@link #freeingBytes}, until the result is run. */
    public Runnable freeing(long bytes) {
        freeingBytes.addAndGet(bytes);
        return () -> {
            // Otherwise the disk would count as full, with nothing left to free, until the next regular check.
            if (bytes > 0 && refusesClients()) {
                check(wantedBytes);
            }
            freeingBytes.addAndGet(-bytes);
        };
    }

    /**
     * Counts bytes that a log is about to write, including new files and index entries. The caller must call {@link
     * #written} later. Reads the free space only if a limit is near.
     */
    public void staged(long bytes) {
        unwrittenBytes.addAndGet(bytes);
        if (leftBytes.addAndGet(-bytes) < 0) {
            checkAgain();
        }
    }

    /** Subtracts staged bytes that were written or dropped. */
    public void written(long bytes) {
        unwrittenBytes.addAndGet(-bytes);
    }

    /**
     * How many bytes a compaction may write. It frees space, so it gets a quarter of the reserve even if all records are
     * refused. Reads the free space.
     */
    public long roomToCompact() {
        return roomAbove(keptBytes -> keptBytes / 4);
    }

    /** How many bytes the broker may write without refusing more records than it does now. Reads the free space. */
    public long roomToCopy() {
        return roomAbove(keptBytes -> limitBytes(refusesClients() ? keptBytes / 2 : keptBytes, false));
    }

    /**
     * How many bytes a repair may write that makes a log larger by so many. An operator may have deleted the segments to get
     * space. So above the reserve it leaves the reserve again, or ten times the growth, but at most a tenth of the disk.
     */
    public long roomToGrow(long growthBytes) throws IOException {
        long tenthBytes = directory.disk().totalBytes(directory.path()) / 10;
        return roomAbove(
                keptBytes -> limitBytes(keptBytes, true) + Math.min(tenthBytes, Math.max(keptBytes, 10 * growthBytes)));
    }

    private long roomAbove(LongUnaryOperator partOfReserve) {
        try {
            long freeBytes = directory.disk().usableBytes(directory.path()) - unwrittenBytes.get();
            return freeBytes - partOfReserve.applyAsLong(keptBytes());
        } catch (IOException e) {
            LOG.debug("Cannot read the free space of {}", directory, e);
            return Long.MAX_VALUE;
        }
    }

    /** Whether the broker's own records, such as offset commits, are refused too. */
    public boolean refusesAll() {
        return room == Room.NONE;
    }

    /**
     * Whether an operation failed because the disk is full. The system's error message may be in another language, so
     * this also checks the free space. A failed force never counts as a full disk: the system had already accepted the
     * data it could not write.
     */
    public boolean caused(IOException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ForceFailedException) {
                return false;
            }
            var words = String.valueOf(cause.getMessage());
            if (words.contains("No space left on device") || words.contains("Disk quota exceeded")) {
                return true;
            }
        }
        try {
            return directory.disk().usableBytes(directory.path()) < NOTHING_BYTES;
        } catch (IOException e) {
            return false;
        }
    }

    /** Refuses all records from now on, because an append found no space, until a {@link #check} finds some. */
    public void exhausted() {
        exhausted = true;
        if (room != Room.NONE) {
            change(Room.NONE);
            saidNanos = directory.clock().nanoTime();
            LOG.warn(
                    "The disk of log directory {} is full. Until there is space, producers get KAFKA_STORAGE_ERROR "
                            + "and retry, and consumer groups can neither take new members nor commit offsets. Free some "
                            + "space, or shorten the retention of topics",
                    directory);
        }
    }

    /**
     * Reads the free space and logs changes. While the broker refuses records, it logs this once a minute.
     *
     * @param wantedBytes size of the reserve, 0 for none, or {@link #AUTOMATIC}
     */
    public synchronized void check(long wantedBytes) {
        this.wantedBytes = wantedBytes;
        look();
    }

    /** Like {@link #refusesAll}, but reads the free space first. For a change that could not be undone without space. */
    public synchronized boolean refusesAllNow() {
        look();
        return refusesAll();
    }

    private synchronized void checkAgain() {
        if (leftBytes.get() < 0) {
            look();
        }
    }

    private void look() {
        try {
            // The order matters: bytes that are written between these two calls are counted twice rather than not at
            // all.
            long stagedBytes = unwrittenBytes.get();
            long freeBytes = directory.disk().usableBytes(directory.path());
            long keptBytes = keptBytes();
            long soonFreeBytes = Math.max(0, freeBytes - stagedBytes);
            isShort = soonFreeBytes - keptBytes < SHORT_RESERVES * Math.min(keptBytes, MAX_DEFAULT_BYTES);
            say(next(soonFreeBytes, keptBytes), soonFreeBytes, keptBytes);
            leftBytes.set(leftBytes(soonFreeBytes, keptBytes));
        } catch (IOException e) {
            leftBytes.set(Long.MAX_VALUE);
            LOG.debug("Cannot read the free space of {}", directory, e);
        }
    }

    private long keptBytes() throws IOException {
        if (wantedBytes != AUTOMATIC) {
            return Math.min(wantedBytes, MAX_BYTES);
        }
        long totalBytes = directory.disk().totalBytes(directory.path());
        long leastBytes = Math.min(MIN_DEFAULT_BYTES, totalBytes / 10);
        return Math.min(MAX_DEFAULT_BYTES, Math.max(leastBytes, totalBytes / 100));
    }

    /** Number of bytes that can be written before the next limit is reached. */
    private long leftBytes(long freeBytes, long keptBytes) {
        if (keptBytes == 0 || room == Room.NONE) {
            return Long.MAX_VALUE;
        }
        return freeBytes - limitBytes(room == Room.ENOUGH ? keptBytes : keptBytes / 2, false);
    }

    private Room next(long freeBytes, long keptBytes) {
        var now = room;
        if (exhausted && freeBytes < NOTHING_BYTES) {
            return Room.NONE;
        }
        exhausted = false;
        if (freeBytes < limitBytes(keptBytes / 2, now == Room.NONE)) {
            return Room.NONE;
        }
        return freeBytes < limitBytes(keptBytes, now != Room.ENOUGH) ? Room.LOW : Room.ENOUGH;
    }

    private static long limitBytes(long keptBytes, boolean already) {
        return keptBytes + (already ? keptBytes / 4 : keptBytes / 32);
    }

    private void change(Room next) {
        if (next != room) {
            room = next;
            whenChanged.run();
        }
    }

    private void say(Room next, long freeBytes, long keptBytes) {
        var before = room;
        change(next);
        long nowNanos = directory.clock().nanoTime();
        if (next == Room.ENOUGH) {
            if (before != Room.ENOUGH) {
                LOG.info("Log directory {} has {} bytes free again and accepts records", directory, freeBytes);
            }
        } else if (next != before || nowNanos - saidNanos >= REPEAT_NANOS) {
            saidNanos = nowNanos;
            LOG.warn(
                    "The disk of log directory {} is {}: {} bytes are free, and log.dir.min.free.bytes reserves {}. "
                            + "{} refused with KAFKA_STORAGE_ERROR, which producers retry. Free some space, or shorten the "
                            + "retention of topics",
                    directory,
                    next == Room.LOW ? "almost full" : "full",
                    freeBytes,
                    keptBytes,
                    next == Room.LOW
                            ? "Until there is more, records of clients are"
                            : "Until there is more, all records, including the offset commits of consumer groups, are");
        }
    }
}
