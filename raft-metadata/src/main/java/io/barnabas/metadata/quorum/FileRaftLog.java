package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.codec.LogEntryDecoder;
import com.alipay.sofa.jraft.entity.codec.LogEntryEncoder;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.barnabas.metadata.quorum.MetadataDamage.Kind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the Raft log in files of our own (see {@link RaftSegment}). Entries are on the disk when an append returns.
 * After a failed write, the log accepts no more entries, because it is not known what is on the disk. On a full disk,
 * an append waits if {@link MetadataSpace} has no space left. JRaft appends on one thread and reads on several.
 * Heartbeats and metrics read, too, so neither an append nor the truncation after a snapshot holds the lock of the
 * readers, which is this object, while it waits for the disk.
 */
final class FileRaftLog implements LogStorage {
    static final long SEGMENT_BYTES = 16L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(FileRaftLog.class);

    /** How long an append waits before it tries again on a full disk. */
    private static final long SPACE_WAIT_MS = 500;

    private final Path directory;
    private final MetadataSpace space;
    private final long segmentBytes;
    private final Watcher watcher;
    /** Held during each change, and taken before the lock of this object. */
    private final Object changing = new Object();

    private final TreeMap<Long, RaftSegment> segments = new TreeMap<>();
    private LogEntryEncoder encoder;
    private LogEntryDecoder decoder = LogEntryV2CodecFactory.getInstance().decoder();
    /** JRaft's record of the voters, taken from the log and the snapshot. */
    private ConfigurationManager configurations;
    /**
     * The index of the first entry. It may lie inside the first segment if JRaft has truncated the beginning of the
     * log.
     */
    private long firstIndex = 1;
    /** JRaft asks for the last entry with each heartbeat, because it wants to know its term. */
    private LogEntry lastRead;

    private IOException failure;
    /** Guarded by {@link #changing}. */
    private boolean closing;

    /** Hears of changes of the log's end, one at a time, and of damage. */
    interface Watcher {
        /** The entry is on the disk, and not acknowledged yet. */
        default void appended(LogId last) {}

        /** The entries after this one are about to be removed. */
        default void truncates(long lastIndexKept) throws IOException {}

        /** A reader needs an entry that is damaged. Called once, under the lock of the readers. */
        default void damaged(RaftLogCorruptException damage) {}
    }

    FileRaftLog(Path directory, MetadataSpace space, long segmentBytes) {
        this(directory, space, segmentBytes, new Watcher() {});
    }

    /** @param segmentBytes a new segment begins when the last one has reached this size, at the latest */
    FileRaftLog(Path directory, MetadataSpace space, long segmentBytes, Watcher watcher) {
        this.watcher = watcher;
        this.directory = directory;
        this.space = space;
        this.segmentBytes = segmentBytes;
    }

    /**
     * Opens the files. Must be called before {@link #init}, because JRaft does not shut down well when that fails.
     *
     * @param forcedIndex the entries up to this one are known to have been written completely
     * @throws RaftLogCorruptException with path and position
     */
    synchronized void open(long forcedIndex) throws IOException {
        DurableFiles.makeDirectory(space, directory);
        try {
            openSegments(forcedIndex);
            DurableFiles.force(space, directory);
        } catch (IOException | RuntimeException e) {
            closeSegments();
            throw e;
        }
    }

    @Override
    public synchronized boolean init(LogStorageOptions options) {
        encoder = options.getLogEntryCodecFactory().encoder();
        decoder = options.getLogEntryCodecFactory().decoder();
        configurations = options.getConfigurationManager();
        try {
            for (var segment : segments.values()) {
                for (long index = segment.firstIndex(); index <= segment.lastIndex(); index++) {
                    if (segment.isConfiguration(index)) {
                        configurations.add(configuration(read(index)));
                    }
                }
            }
            return true;
        } catch (IOException e) {
            return failed("be read", e);
        }
    }

    /** Why a call failed; null if none has. */
    synchronized IOException failure() {
        return failure;
    }

    /**
     * The latest voters according to the log and the snapshot, in ascending order; empty if there is neither. Valid
     * only right after the start of the node.
     */
    List<Integer> voters() {
        return NodeNames.idsOf(configurations.getLastConfiguration().getConf().getPeers());
    }

    /** The newest configurations on the disk, the newest first. That of the snapshot has the snapshot's last id. */
    synchronized List<ConfigurationEntry> lastConfigurations(int count) {
        var found = new ArrayList<ConfigurationEntry>();
        var snapshot = configurations.getSnapshot();
        long first = Math.max(firstIndex, snapshot.getId().getIndex() + 1);
        for (var segment : segments.descendingMap().values()) {
            long lowest = Math.max(first, segment.firstIndex());
            for (long index = segment.lastIndex(); index >= lowest && found.size() < count; index--) {
                if (segment.isConfiguration(index)) {
                    var entry = getEntry(index);
                    if (entry == null) {
                        return List.of();
                    }
                    found.add(configuration(entry));
                }
            }
        }
        if (found.size() < count && !snapshot.isEmpty()) {
            found.add(snapshot);
        }
        return found;
    }

    /** The last entry on the disk, which may be that of the snapshot. */
    synchronized LogId lastEntry() {
        long index =
                Math.max(getLastLogIndex(), configurations.getSnapshot().getId().getIndex());
        return new LogId(index, termOf(index));
    }

    /** Whether a directory contains any log file. */
    static boolean existsIn(Path directory) throws IOException {
        return Files.isDirectory(directory) && !files(directory).isEmpty();
    }

    private static List<Path> files(Path directory) throws IOException {
        try (var found = Files.list(directory)) {
            return found.filter(file -> file.toString().endsWith(RaftSegment.ENDING))
                    .sorted()
                    .toList();
        }
    }

    private void openSegments(long forcedIndex) throws IOException {
        var files = files(directory);
        for (int i = 0; i < files.size(); i++) {
            var segment = RaftSegment.open(space, files.get(i), i == files.size() - 1, forcedIndex);
            var before = segments.lastEntry();
            segments.put(segment.firstIndex(), segment);
            if (before != null && before.getValue().lastIndex() + 1 != segment.firstIndex()) {
                throw new RaftLogCorruptException(
                        directory,
                        Kind.MISSING_FILE,
                        "The metadata log is damaged: " + segment.path() + " does not follow entry "
                                + before.getValue().lastIndex() + ", the last one before it.");
            }
        }
        firstIndex = segments.isEmpty() ? 1 : segments.firstKey();
    }

    /** The term of an entry that the log has. Unlike {@link #termOf}, this works before {@link #init}. */
    synchronized long storedTerm(long index) throws IOException {
        return read(index).getId().getTerm();
    }

    /** Checks what the disk has of all files. A finding does not stop the log. */
    void scan() throws IOException {
        try {
            checkSegments();
        } catch (IOException e) {
            // The log may have been truncated meanwhile. Only this second look makes appends wait.
            synchronized (changing) {
                checkSegments();
            }
        }
    }

    private void checkSegments() throws IOException {
        var sizes = new LinkedHashMap<RaftSegment, Long>();
        synchronized (this) {
            segments.values().forEach(segment -> sizes.put(segment, segment.sizeBytes()));
        }
        for (var each : sizes.entrySet()) {
            each.getKey().check(each.getValue());
        }
    }

    private static ConfigurationEntry configuration(LogEntry entry) {
        var now = new Configuration(entry.getPeers(), entry.getLearners());
        var before = entry.getOldPeers() == null
                ? new Configuration()
                : new Configuration(entry.getOldPeers(), entry.getOldLearners());
        return new ConfigurationEntry(entry.getId().copy(), now, before);
    }

    @Override
    public synchronized long getFirstLogIndex() {
        return firstIndex;
    }

    @Override
    public synchronized long getLastLogIndex() {
        return segments.isEmpty()
                ? firstIndex - 1
                : segments.lastEntry().getValue().lastIndex();
    }

    @Override
    public synchronized LogEntry getEntry(long index) {
        if (index < firstIndex || index > getLastLogIndex()) {
            return null;
        }
        try {
            if (lastRead == null || lastRead.getId().getIndex() != index) {
                lastRead = read(index);
            }
            return lastRead;
        } catch (IOException e) {
            failed("be read", e);
            return null;
        }
    }

    @Override
    @Deprecated
    public long getTerm(long index) {
        var entry = getEntry(index);
        return entry == null ? 0 : entry.getId().getTerm();
    }

    /** The term of an entry, which may also be the last one of the snapshot; 0 if this node does not have it. */
    long termOf(long index) {
        var snapshot = configurations.getSnapshot().getId();
        return snapshot.getIndex() == index ? snapshot.getTerm() : getTerm(index);
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    /** Appends all entries, or none after a failure; JRaft then stops the node. Waits while the disk is full. */
    @Override
    public int appendEntries(List<LogEntry> entries) {
        synchronized (changing) {
            return appendAll(entries);
        }
    }

    private int appendAll(List<LogEntry> entries) {
        if (entries.isEmpty() || failure() != null) {
            return 0;
        }
        try {
            List<RaftSegment.NewEntry> encoded = new ArrayList<>(entries.size());
            long next = getLastLogIndex() + 1;
            for (int i = 0; i < entries.size(); i++) {
                var entry = entries.get(i);
                if (entry.getId().getIndex() != next + i) {
                    throw new IOException(
                            "entry " + entry.getId().getIndex() + " cannot follow entry " + (next + i - 1));
                }
                encoded.add(new RaftSegment.NewEntry(
                        encoder.encode(entry), entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION));
            }
            append(next, encoded);
            watcher.appended(entries.get(entries.size() - 1).getId());
            return entries.size();
        } catch (IOException | RuntimeException e) {
            failed("be written", e);
            return 0;
        }
    }

    private void append(long index, List<RaftSegment.NewEntry> encoded) throws IOException {
        RaftSegment segment = null;
        while (true) {
            try {
                // A retry must overwrite the torn bytes, although a snapshot may have completed their segment
                // meanwhile.
                if (segment == null || !segments.containsValue(segment)) {
                    segment = segmentFor(index);
                }
                segment.write(encoded, space);
                synchronized (this) {
                    segment.written(encoded);
                }
                return;
            } catch (MetadataDiskFullException e) {
                if (closing) {
                    throw e;
                }
                space.logFull(e);
                awaitSpace();
            }
        }
    }

    private void awaitSpace() throws IOException {
        try {
            changing.wait(SPACE_WAIT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for space");
        }
    }

    /** Makes appends on a full disk fail from now on, instead of waiting for space. */
    void closing() {
        synchronized (changing) {
            closing = true;
            changing.notifyAll();
        }
    }

    private RaftSegment segmentFor(long index) throws IOException {
        if (segments.isEmpty() || isComplete(segments.lastEntry().getValue())) {
            var created = RaftSegment.create(space, directory, index);
            synchronized (this) {
                segments.put(index, created);
            }
        }
        return segments.lastEntry().getValue();
    }

    /** A segment whose beginning a snapshot has replaced must end, or it could not be deleted until it is full. */
    private boolean isComplete(RaftSegment last) {
        return last.sizeBytes() >= segmentBytes || last.firstIndex() < getFirstLogIndex();
    }

    /**
     * Deletes segments that end before an index. If the index is inside a segment, only {@link #firstIndex} changes.
     * This change is lost when the log is opened again, but JRaft repeats the truncation after it has loaded its
     * snapshot.
     */
    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        synchronized (changing) {
            try {
                for (var oldest = takeOldest(firstIndexKept); oldest != null; oldest = takeOldest(firstIndexKept)) {
                    oldest.delete(space);
                }
                return true;
            } catch (IOException e) {
                return failed("be shortened", e);
            }
        }
    }

    /** Hides the entries before an index from readers. Returns the first segment if it has no others; otherwise null. */
    private synchronized RaftSegment takeOldest(long firstIndexKept) {
        firstIndex = Math.max(firstIndex, firstIndexKept);
        return !segments.isEmpty() && isBefore(firstIndexKept, getLastLogIndex())
                ? segments.pollFirstEntry().getValue()
                : null;
    }

    /**
     * Whether all entries of the first file are before an index. An empty last file is kept if the next entry belongs
     * to it.
     */
    private boolean isBefore(long firstIndexKept, long lastIndex) {
        var segment = segments.firstEntry().getValue();
        boolean awaitsNext = segment.firstIndex() == lastIndex + 1 && firstIndexKept <= lastIndex + 1;
        return segment.lastIndex() < firstIndexKept && !awaitsNext;
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        synchronized (changing) {
            return mayTruncate(lastIndexKept) && deleteAfter(lastIndexKept);
        }
    }

    /** JRaft takes an entry that cannot be read for one of another term, and would remove all after it. */
    private boolean mayTruncate(long lastIndexKept) {
        if (failure() instanceof RaftLogCorruptException) {
            return false;
        }
        try {
            watcher.truncates(lastIndexKept);
            return true;
        } catch (IOException e) {
            return failed("be shortened", e);
        }
    }

    private synchronized boolean deleteAfter(long lastIndexKept) {
        lastRead = null;
        try {
            while (!segments.isEmpty() && segments.lastKey() > lastIndexKept) {
                segments.lastEntry().getValue().delete(space);
                segments.pollLastEntry();
            }
            if (!segments.isEmpty()) {
                segments.lastEntry().getValue().truncateAfter(lastIndexKept);
            }
            firstIndex = Math.min(firstIndex, lastIndexKept + 1);
            return true;
        } catch (IOException e) {
            return failed("be shortened", e);
        }
    }

    /**
     * Drops all entries. The log continues at {@code nextIndex}, right after the end of a snapshot. An empty file
     * records that index; JRaft's own storage would write an artificial entry instead.
     */
    @Override
    public boolean reset(long nextIndex) {
        synchronized (changing) {
            return mayTruncate(0) && restartAt(nextIndex);
        }
    }

    private synchronized boolean restartAt(long nextIndex) {
        lastRead = null;
        try {
            if (nextIndex <= 0) {
                throw new IOException("a log cannot continue at entry " + nextIndex);
            }
            while (!segments.isEmpty()) {
                segments.lastEntry().getValue().delete(space);
                segments.pollLastEntry();
            }
            segments.put(nextIndex, RaftSegment.create(space, directory, nextIndex));
            firstIndex = nextIndex;
            return true;
        } catch (IOException e) {
            return failed("be restarted", e);
        }
    }

    /** Closes the files. {@link #getLastLogIndex} still returns the last entry afterwards. */
    @Override
    public void shutdown() {
        synchronized (changing) {
            synchronized (this) {
                firstIndex = getLastLogIndex() + 1;
                closeSegments();
            }
        }
    }

    private void closeSegments() {
        for (var segment : segments.values()) {
            try {
                segment.close();
            } catch (IOException e) {
                LOG.warn("Cannot close {}", segment.path(), e);
            }
        }
        segments.clear();
    }

    private LogEntry read(long index) throws IOException {
        var segment = segments.floorEntry(index).getValue();
        var entry = decoder.decode(segment.entry(index));
        if (entry == null || entry.getId().getIndex() != index) {
            throw new RaftLogCorruptException(
                    segment.path(),
                    Kind.CHANGED_BYTES,
                    "The metadata log is damaged: entry " + index + " in " + segment.path() + " has the wrong index.");
        }
        return entry;
    }

    private synchronized boolean failed(String what, Exception e) {
        if (e instanceof MetadataDiskFullException) {
            LOG.error("The metadata log in {} cannot {}: {}", directory, what, e.getMessage());
        } else {
            LOG.error("The metadata log in {} cannot {}: {}", directory, what, e.getMessage(), e);
        }
        if (failure == null) {
            failure = e instanceof IOException io ? io : new IOException(e);
            if (e instanceof RaftLogCorruptException damage) {
                watcher.damaged(damage);
            }
        }
        return false;
    }
}
