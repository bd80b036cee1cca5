package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The repairs of a node's metadata, which may mean that its disk is failing. Each has a folder {@code damaged-<time in
 * ms>} with the files that were set aside, and the file {@code finding}: one line each for the kind of damage, the file,
 * and the sentence of the log. Only an operator deletes these folders. Thread-safe.
 */
final class DamageHistory {
    private static final Logger LOG = LoggerFactory.getLogger(DamageHistory.class);
    private static final String PREFIX = "damaged-";
    private static final String FINDING = "finding";
    private static final long REPORT_MS = TimeUnit.DAYS.toMillis(7);

    private final Path directory;
    private final MetadataSpace space;
    private final List<MetadataDamage> all = new CopyOnWriteArrayList<>();

    DamageHistory(Path directory, MetadataSpace space) {
        this.directory = directory;
        this.space = space;
    }

    void load() throws IOException {
        try (var found = Files.list(directory)) {
            found.filter(path -> path.getFileName().toString().startsWith(PREFIX))
                    .forEach(this::read);
        }
        all.sort(Comparator.comparingLong(MetadataDamage::sinceMs));
    }

    private void read(Path folder) {
        try {
            var lines = Files.readAllLines(folder.resolve(FINDING));
            long sinceMs = Long.parseLong(folder.getFileName().toString().substring(PREFIX.length()));
            all.add(new MetadataDamage(Path.of(lines.get(1)), MetadataDamage.Kind.valueOf(lines.get(0)), sinceMs, ""));
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            LOG.debug("{} does not tell of a repair", folder, e);
        }
    }

    /** Returns a new folder for the damaged files. */
    synchronized Path add(RaftLogCorruptException finding) throws IOException {
        long nowMs = System.currentTimeMillis();
        while (Files.exists(directory.resolve(PREFIX + nowMs))) {
            nowMs++;
        }
        var damage = finding.damage(nowMs, "");
        all.add(damage);
        var folder = directory.resolve(PREFIX + nowMs);
        DurableFiles.makeDirectory(space, folder);
        var text = damage.kind() + "\n" + damage.file() + "\n" + finding.getMessage() + "\n";
        space.replace(folder.resolve(FINDING), ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
        return folder;
    }

    /** Logs and remembers damage that the node has repaired without other nodes. */
    void addMended(RaftLogCorruptException finding) {
        LOG.warn("{} This node has written its metadata again. Its disk may be failing", finding.getMessage());
        try {
            add(finding);
        } catch (IOException e) {
            LOG.warn("This repair is forgotten at the next start: {}", e.toString());
        }
    }

    /**
     * The repairs of the last 7 days, the oldest first.
     *
     * @param obstacle what the last one waits for; empty if it is over
     */
    List<MetadataDamage> recent(String obstacle) {
        long oldestMs = System.currentTimeMillis() - REPORT_MS;
        var known = List.copyOf(all);
        return known.stream()
                .map(each -> each.equals(known.get(known.size() - 1)) ? each.waitingFor(obstacle) : each)
                .filter(each -> !each.isRepaired() || each.sinceMs() > oldestMs)
                .toList();
    }
}
