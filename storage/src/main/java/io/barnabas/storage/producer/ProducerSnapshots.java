package io.barnabas.storage.producer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

import io.barnabas.storage.file.Disk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@code %020d.snapshot} files of one partition directory. The directory is listed when it is first needed. */
final class ProducerSnapshots {
    private static final Logger LOG = LoggerFactory.getLogger(ProducerSnapshots.class);
    private static final String SUFFIX = ".snapshot";
    private static final String DELETED_SUFFIX = ".deleted";
    private static final int DIGITS = 20;

    private final Disk disk;
    private Path directory;
    private TreeSet<Long> offsets;

    ProducerSnapshots(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /** The snapshots of another directory. */
    ProducerSnapshots in(Path otherDirectory) {
        return new ProducerSnapshots(disk, otherDirectory);
    }

    TieredFile tieredFile() {
        return new TieredFile(disk, directory);
    }

    /** Makes a snapshot durable, if there is one at this offset. */
    void force(long offset) throws IOException {
        if (offsets().contains(offset) && disk.exists(file(offset))) {
            try (var channel = disk.open(file(offset))) {
                Disk.force(channel);
            }
        }
    }

    void moveTo(Path newDirectory) {
        directory = newDirectory;
        offsets = null;
    }

    private TreeSet<Long> offsets() throws IOException {
        if (offsets == null) {
            offsets = offsetsIn(disk.isDirectory(directory) ? disk.list(directory) : List.of());
        }
        return offsets;
    }

    private TreeSet<Long> offsetsIn(Collection<String> names) throws IOException {
        var found = new TreeSet<Long>();
        for (var name : names) {
            var offset = offsetOf(name);
            if (offset.isPresent()) {
                // Earlier releases wrote the digits of the JVM's language, such as Arabic ones.
                if (name.charAt(0) > '9') {
                    disk.rename(directory.resolve(name), file(offset.getAsLong()));
                }
                found.add(offset.getAsLong());
            }
        }
        return found;
    }

    private static OptionalLong offsetOf(String name) {
        if (!name.endsWith(SUFFIX)) {
            return OptionalLong.empty();
        }
        try {
            return OptionalLong.of(Long.parseLong(name.substring(0, name.length() - SUFFIX.length())));
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    private Path file(long offset) {
        var digits = Long.toString(offset);
        return directory.resolve("0".repeat(DIGITS - digits.length()) + digits + SUFFIX);
    }

    OptionalLong latest() throws IOException {
        return offsets().isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(offsets().last());
    }

    OptionalLong oldest() throws IOException {
        return offsets().isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(offsets().first());
    }

    void write(long offset, Collection<ProducerState> producers, boolean durable) throws IOException {

        var content = ByteBuffer.wrap(SnapshotCodec.encode(producers));
        try (var channel = disk.openOrCreate(file(offset))) {
            channel.truncate(0);
            while (content.hasRemaining()) {
                channel.write(content);
            }
            if (durable) {
                Disk.force(channel);
            }
        }
        if (offsets != null) {
            offsets.add(offset);
        }
    }

    /** Frees the list of the files, until it is needed again. */
    void forgetListing() {
        offsets = null;
    }

    /** The newest readable snapshot; deletes damaged ones. Empty if there is none. */
    Optional<Loaded> loadLatest() throws IOException {
        while (!offsets().isEmpty()) {
            long offset = offsets().last();
            if (!disk.exists(file(offset))) {
                // A recovery has deleted it with its segment, or a person has.
                offsets().remove(offset);
                continue;
            }
            var bytes = disk.readAll(file(offset));
            try {
                return Optional.of(new Loaded(offset, SnapshotCodec.decode(bytes)));
            } catch (IOException e) {
                LOG.warn(
                        "Deleting the damaged producer snapshot {}: {}. An older snapshot or the log replaces it",
                        file(offset),
                        e.getMessage());
                delete(offset);
            }
        }
        return Optional.empty();
    }

    /** The newest readable snapshot above one offset, and at or below another. Deletes nothing. */
    Optional<Loaded> load(long aboveOffset, long upToOffset) throws IOException {
        for (long offset : offsets().descendingSet()) {
            if (offset <= aboveOffset) {
                break;
            }
            if (offset <= upToOffset) {
                try {
                    return Optional.of(new Loaded(offset, SnapshotCodec.decode(disk.readAll(file(offset)))));
                } catch (IOException e) {
                    LOG.debug("Skipping the damaged producer snapshot {}", file(offset), e);
                }
            }
        }
        return Optional.empty();
    }

    record Loaded(long offset, List<ProducerState> producers) {}

    void delete(long offset) throws IOException {
        if (offsets().remove(offset)) {
            disk.delete(file(offset));
        }
    }

    /** Deletes a snapshot that another instance may have written, so the directory is listed again afterwards. */
    void drop(long offset) throws IOException {
        disk.delete(file(offset));
        offsets = null;
    }

    /** Deletes the snapshots at or below {@code aboveOffset} and those above {@code upToOffset}. */
    void keepWithin(long aboveOffset, long upToOffset) throws IOException {
        for (long offset : new ArrayList<>(offsets())) {
            if (offset > upToOffset || offset <= aboveOffset) {
                delete(offset);
            }
        }
    }

    void deleteBefore(long offset) throws IOException {
        for (long old : new ArrayList<>(offsets().headSet(offset))) {
            delete(old);
        }
    }

    /**
     * Deletes the snapshots above an offset, durably. If one reappeared after a power loss, it would describe records
     * that others have replaced since.
     */
    void cutAbove(long offset) throws IOException {
        var cut = List.copyOf(offsets().tailSet(offset, false));
        for (long each : cut) {
            delete(each);
        }
        if (!cut.isEmpty()) {
            disk.forceDirectory(directory);
        }
    }

    /**
     * Deletes the snapshots that belong to no segment. Keeps the newest one if no segment is newer, because a clean
     * shutdown wrote it.
     */
    void deleteStray(Collection<Long> segmentBases, Collection<String> fileNames) throws IOException {
        offsets = offsetsIn(fileNames);
        var stray = new TreeSet<>(offsets);
        stray.removeAll(segmentBases);
        long newestBase = segmentBases.stream().mapToLong(Long::longValue).max().orElse(-1);
        if (!stray.isEmpty() && stray.last() >= newestBase) {
            stray.pollLast();
        }
        for (long offset : stray) {
            delete(offset);
        }
    }

    /**
     * Renames a snapshot to {@code .deleted}, so that it can be deleted later. Returns its new path; empty if there is
     * no such snapshot.
     */
    Optional<Path> retire(long offset) throws IOException {
        if (!offsets().remove(offset)) {
            return Optional.empty();
        }
        var from = file(offset);
        if (!disk.exists(from)) {
            return Optional.empty();
        }
        var to = from.resolveSibling(from.getFileName() + DELETED_SUFFIX);
        disk.rename(from, to);
        return Optional.of(to);
    }
}
