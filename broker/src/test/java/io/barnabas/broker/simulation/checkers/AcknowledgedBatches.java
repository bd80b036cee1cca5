package io.barnabas.broker.simulation.checkers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

import io.barnabas.broker.simulation.machines.SimulatedNode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.checkpoint.OffsetCheckpoint;
import io.barnabas.storage.checkpoint.PartitionMetadataFile;
import io.barnabas.storage.dir.PartitionDirectory;
import io.barnabas.storage.file.OwnFile;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.segment.SegmentNames;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/**
 * The acknowledged batches of a partition with one replica. It searches the files for their bytes, so it knows without the
 * recovery which of them a start must keep.
 */
public final class AcknowledgedBatches {
    private static final int EPOCH_POSITION = 12;
    private static final int MAGIC_POSITION = 16;
    private static final int CHECKED_POSITION = 21;

    private final TopicPartition partition;
    private final boolean hasJournal;

    /** By base offset, with one character for each byte. */
    private final NavigableMap<Long, String> batches = new TreeMap<>();

    /** The batches that consumers must get. */
    private final NavigableSet<Long> owed = new TreeSet<>();

    /** The intact batches behind bytes that a power loss may have torn. A start may put them into a stray log. */
    private final Set<Long> behindTear = new TreeSet<>();

    /** The batches whose response a crash has taken, since the last acknowledged one. */
    private final Set<Long> unanswered = new TreeSet<>();

    public AcknowledgedBatches(TopicPartition partition, boolean hasJournal) {
        this.partition = partition;
        this.hasJournal = hasJournal;
    }

    /** Takes a batch as the log has it. */
    public void add(SimulatedDisk disk, long baseOffset, ByteBuffer stored) {
        assertNull(batches.put(baseOffset, text(stored)), partition + " gives out offset " + baseOffset + " again");
        owed.add(baseOffset);
        // A log has no gaps, so an acknowledgement also promises the batches before it.
        if (!unanswered.isEmpty()) {
            intactIn(disk, directory()).stream().filter(unanswered::contains).forEach(owed::add);
            unanswered.clear();
        }
    }

    /** Takes a batch that the log may have, although its producer got no response. */
    public void addUnanswered(long baseOffset, ByteBuffer stored) {
        batches.put(baseOffset, text(stored));
        unanswered.add(baseOffset);
    }

    public Path directory() {
        return SimulatedNode.LOG_DIR.resolve(PartitionDirectory.name(partition));
    }

    /** Lets a fault or an operator change the files. That explains the loss of the batches that it hits, and of no other. */
    public void change(SimulatedDisk disk, Runnable fault) {
        var before = intactIn(disk, directory());
        fault.run();
        var after = intactIn(disk, directory());
        before.stream().filter(offset -> !after.contains(offset)).forEach(offset -> {
            owed.remove(offset);
            behindTear.remove(offset);
        });
        after.stream().filter(offset -> !before.contains(offset)).forEach(owed::add);
    }

    /** Called before the first start after a power loss. */
    public void lostPower(SimulatedDisk disk, boolean isJournalDamaged) {
        var intact = intactIn(disk, directory());
        boolean isReplayed = hasJournal && !isJournalDamaged;
        // Without its id, the log may be that of a deleted topic.
        boolean hasTopicId = isReplayed || hasTopicId(disk);
        long from = recoveryPoint(disk);
        var journalled = intactIn(filesOf(disk, journalFiles(disk)));
        if (isReplayed) {
            // A last file that was cut short ends the log too, and the journal's batches do not fit behind it.
            from = Math.min(from, intact.stream().max(Long::compare).orElse(0L));
            intact.addAll(owed);
        }
        batches.tailMap(from, true).keySet().stream()
                .dropWhile(offset -> hasTopicId && intact.contains(offset))
                .forEach(offset -> {
                    if (owed.remove(offset) && (intact.contains(offset) || journalled.contains(offset))) {
                        behindTear.add(offset);
                    }
                });
    }

    /**
     * Called before the first start after a kill. If both the length and the content of a batch have changed, it may look just
     * like a torn one with other batches in a record.
     */
    public void wasKilled(SimulatedDisk disk) {
        var file = segmentsIn(disk, directory()).stream().reduce("", (earlier, later) -> later);
        var bytes = StandardCharsets.ISO_8859_1.encode(file);
        batches.tailMap(recoveryPoint(disk), true).forEach((offset, batch) -> {
            int at = file.indexOf(batch.substring(EPOCH_POSITION, CHECKED_POSITION)) - EPOCH_POSITION;
            if (at >= 0
                    && at + RecordBatch.statedSizeBytes(bytes, at) > file.length()
                    && !file.contains(batch.substring(MAGIC_POSITION))) {
                behindTear.addAll(owed.tailSet(offset));
                owed.tailSet(offset).clear();
            }
        });
    }

    /** Called before each start. What the last file has lost at its end leaves no hole. */
    public void forgetLostEnd(SimulatedDisk disk) {
        var files = segmentsIn(disk, directory());
        var last = files.isEmpty() ? "" : files.get(files.size() - 1);
        batches.descendingKeySet().stream()
                .filter(offset -> last.contains(batches.get(offset).substring(MAGIC_POSITION)))
                .findFirst()
                .ifPresent(found -> batches.tailMap(found, false)
                        .keySet()
                        .removeIf(offset -> !owed.contains(offset) && !behindTear.contains(offset)));
    }

    private boolean hasTopicId(SimulatedDisk disk) {
        try {
            return PartitionMetadataFile.read(disk, directory()).isPresent();
        } catch (IOException e) {
            return false;
        }
    }

    private long recoveryPoint(SimulatedDisk disk) {
        try {
            return OffsetCheckpoint.read(disk, SimulatedNode.LOG_DIR.resolve("recovery-point-offset-checkpoint"))
                    .getOrDefault(partition, 0L);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Checks the log that a start has made, and forgets the batches outside of it. */
    public void checkBounds(SimulatedDisk disk, LogView log) {
        for (var stray : disk.filesIn(SimulatedNode.LOG_DIR, "-stray")) {
            // The doctor names no other stray log.
            if (disk.exists(stray.resolve(OwnFile.SET_ASIDE.fileName()))) {
                intactIn(disk, stray).stream()
                        .filter(offset -> offset >= log.logEndOffset())
                        .forEach(behindTear::remove);
            }
        }
        owed.addAll(behindTear);
        behindTear.clear();
        batches.keySet().removeIf(offset -> offset < log.logStartOffset() || offset >= log.logEndOffset());
        assertEquals(
                List.of(),
                owed.stream().filter(offset -> !batches.containsKey(offset)).toList(),
                partition + " has the offsets from " + log.logStartOffset() + " to " + log.logEndOffset()
                        + ", and has lost intact batches");
    }

    /** An operator gives up a range that the broker calls lost. */
    public void giveUp(long fromOffset, long endOffset) {
        assertEquals(Set.of(), owed.subSet(fromOffset, endOffset), partition + " calls intact batches lost");
        batches.subMap(fromOffset, endOffset).clear();
    }

    /**
     * The offsets at which a consumer does not get its batch, or is not told that this is lost.
     *
     * @param fetch the records from an offset on; empty for an error
     */
    public List<Long> misread(LongFunction<Optional<ByteBuffer>> fetch) {
        return batches.keySet().stream()
                .filter(offset -> fetch.apply(offset)
                        .map(records -> !isBatch(text(records), offset))
                        .orElse(owed.contains(offset)))
                .toList();
    }

    private static List<String> segmentsIn(SimulatedDisk disk, Path directory) {
        return filesOf(disk, disk.exists(directory) ? disk.filesIn(directory, SegmentNames.LOG) : List.of());
    }

    public static List<Path> journalFiles(SimulatedDisk disk) {
        return disk.filesIn(SimulatedNode.LOG_DIR, "").stream()
                .filter(file -> file.getFileName().toString().startsWith(OwnFile.JOURNAL.prefix()))
                .toList();
    }

    private static List<String> filesOf(SimulatedDisk disk, List<Path> files) {
        return files.stream()
                .map(file -> text(ByteBuffer.wrap(disk.content(file).orElseThrow())))
                .toList();
    }

    private Set<Long> intactIn(SimulatedDisk disk, Path directory) {
        return intactIn(segmentsIn(disk, directory));
    }

    private Set<Long> intactIn(List<String> files) {
        return batches.keySet().stream()
                .filter(offset -> files.stream().anyMatch(file -> file.contains(batches.get(offset))))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** No checksum covers the offset and the leader epoch. If a fault changes only these, the records may still be served. */
    private boolean isBatch(String records, long offset) {
        int from = owed.contains(offset) ? 0 : MAGIC_POSITION;
        return records.startsWith(batches.get(offset).substring(from), from);
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.ISO_8859_1.decode(bytes.duplicate()).toString();
    }
}
