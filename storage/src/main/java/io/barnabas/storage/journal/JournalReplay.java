package io.barnabas.storage.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.storage.dir.LogDirectory;

/** Reads the journal that an unclean shutdown left in a directory. Used only while the broker starts. */
public final class JournalReplay {
    private final LogDirectory directory;
    private final Map<TopicIdPartition, List<Cut>> cuts = new HashMap<>();
    /** Where the replay of each file has ended. */
    private final Map<Path, FileEnd> ends = new HashMap<>();

    private long position;

    public JournalReplay(LogDirectory directory) {
        this.directory = directory;
    }

    /** Receives the batches of the journal, in the order in which they were written. */
    public interface Visitor {
        /** @param voidFrom batches at and above this offset were truncated later and must not be restored */
        void appended(TopicIdPartition partition, ByteBuffer batches, long voidFrom) throws IOException;
    }

    private record Cut(long position, long offset) {}

    private record FileEnd(long position, long sequence) {
        static final FileEnd NO_ENTRY = new FileEnd(JournalFile.HEADER_BYTES, EntriesBehindFlaw.ANY_SEQUENCE);
    }

    private interface Reader {
        void read(JournalEntry entry) throws IOException;
    }

    /** Reads the whole journal. Returns the number of entries. */
    public long run(Visitor visitor) throws IOException {
        var files = files(new ArrayList<>());
        readCuts(files);
        for (var path : files) {
            read(path, batchesTo(visitor));
        }
        return position;
    }

    /** Whether a file has entries with batches that the replay could not reach. Precondition: {@link #run} has returned. */
    public boolean hasEntriesBehindFlaws() throws IOException {
        var files = new ArrayList<Path>();
        files.addAll(files(files));
        for (var path : files) {
            try (var channel = directory.disk().open(path)) {
                if (search(path, channel).next() != null) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Like {@link #run}, but also visits the {@link EntriesBehindFlaw}, whose batches must not enter a log.
     *
     * @param damaged receives each intact batch of a damaged entry instead. Its partition may be wrong
     */
    public void runPastFlaws(Visitor visitor, Visitor damaged) throws IOException {
        var notBegun = new ArrayList<Path>();
        var files = files(notBegun);
        readCuts(files);
        for (var path : files) {
            read(path, batchesTo(visitor));
            readBehindFlaw(path, visitor, damaged);
        }
        for (var path : notBegun) {
            readBehindFlaw(path, visitor, damaged);
        }
    }

    private void readCuts(List<Path> files) throws IOException {
        position = 0;
        for (var path : files) {
            read(path, entry -> {
                if (entry.cutOffset() != JournalEntry.NO_CUT) {
                    cuts.computeIfAbsent(entry.partition(), partition -> new ArrayList<>())
                            .add(new Cut(position, entry.cutOffset()));
                }
            });
        }
        position = 0;
    }

    private Reader batchesTo(Visitor visitor) {
        return entry -> {
            if (entry.cutOffset() == JournalEntry.NO_CUT) {
                visitor.appended(entry.partition(), entry.batches(), voidFrom(entry.partition()));
            }
        };
    }

    private void readBehindFlaw(Path path, Visitor visitor, Visitor damaged) throws IOException {
        try (var channel = directory.disk().open(path)) {
            var search = search(path, channel);
            for (var found = search.next(); found != null; found = search.next()) {
                (found.isDamaged() ? damaged : visitor)
                        .appended(found.partition(), found.batches(), voidFrom(found.partition()));
            }
        }
    }

    private EntriesBehindFlaw search(Path path, FileChannel channel) throws IOException {
        var end = ends.getOrDefault(path, FileEnd.NO_ENTRY);
        return new EntriesBehindFlaw(channel, end.position, end.sequence);
    }

    private long voidFrom(TopicIdPartition partition) {
        long voidFrom = Long.MAX_VALUE;
        for (var cut : cuts.getOrDefault(partition, List.of())) {
            if (cut.position > position) {
                voidFrom = Math.min(voidFrom, cut.offset);
            }
        }
        return voidFrom;
    }

    /**
     * Deletes the journal. Precondition: its batches are durable in the logs' own files. The oldest file is deleted
     * first: if a crash interrupts this, the remaining files still have every truncation that came after their entries.
     */
    public void delete() throws IOException {
        var notBegun = new ArrayList<Path>();
        var byAge = files(notBegun);
        JournalFile.delete(directory.disk(), directory.path(), notBegun);
        JournalFile.delete(directory.disk(), directory.path(), byAge);
    }

    /**
     * The journal files that have been written to, oldest first.
     *
     * @param notBegun receives the other journal files
     */
    private List<Path> files(List<Path> notBegun) throws IOException {
        var bySequence = new TreeMap<Long, Path>();
        for (var name : directory.disk().list(directory.path())) {
            if (name.startsWith(JournalFile.PREFIX)) {
                var path = directory.path().resolve(name);
                try (var channel = directory.disk().open(path)) {
                    long sequence = sequence(channel);
                    if (sequence <= 0 || bySequence.putIfAbsent(sequence, path) != null) {
                        notBegun.add(path);
                    }
                }
            }
        }
        return new ArrayList<>(bySequence.values());
    }

    /** The sequence number of a file; 0 if the file was never used. */
    private static long sequence(FileChannel channel) throws IOException {
        var header = read(channel, 0, JournalFile.HEADER_BYTES);
        return header != null && header.getLong() == JournalFile.MAGIC ? header.getLong() : 0;
    }

    private void read(Path path, Reader reader) throws IOException {
        try (var channel = directory.disk().open(path)) {
            long sequence = sequence(channel);
            long end = channel.size();
            for (long at = JournalFile.HEADER_BYTES; ; ) {
                var start = read(channel, at, JournalEntry.START_BYTES);
                int sizeBytes = start == null ? 0 : JournalEntry.sizeBytes(start, sequence);
                if (sizeBytes == 0 || at + sizeBytes > end) {
                    return;
                }
                var bytes = read(channel, at, sizeBytes);
                var entry = bytes == null ? null : JournalEntry.read(bytes, sequence);
                if (entry == null) {
                    // What follows is an incomplete or damaged entry, or one from an earlier use of the file.
                    return;
                }
                position++;
                reader.read(entry);
                at += sizeBytes;
                ends.put(path, new FileEnd(at, sequence));
            }
        }
    }

    /** Returns null if the file ends too early. */
    static ByteBuffer read(FileChannel channel, long at, int sizeBytes) throws IOException {
        var bytes = ByteBuffer.allocate(sizeBytes);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, at + bytes.position()) < 0) {
                return null;
            }
        }
        return bytes.flip();
    }
}
