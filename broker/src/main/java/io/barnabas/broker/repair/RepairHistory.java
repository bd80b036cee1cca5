package io.barnabas.broker.repair;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.damage.DamageCause;
import io.barnabas.protocol.damage.RepairState;
import io.barnabas.storage.checkpoint.CheckpointText;
import io.barnabas.storage.damage.DamagedRange;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.dir.PartitionDirectory;
import io.barnabas.storage.file.OwnFile;
import io.barnabas.storage.segment.SegmentNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last repairs in one log directory. They are kept in a file there, because they may mean that its disk is failing,
 * and a new disk ends that. One thread adds to it, and any may read it.
 */
final class RepairHistory {
    static final long KEEP_MS = TimeUnit.DAYS.toMillis(7);

    private static final Logger LOG = LoggerFactory.getLogger(RepairHistory.class);
    private static final String FILE = OwnFile.REPAIRS.fileName();
    private static final int MAX_EVENTS = 100;
    private static final int FIELDS = 8;

    private final LogDirectory directory;
    private final Path file;
    private volatile List<DamageEvent> events = List.of();

    RepairHistory(LogDirectory directory) {
        this.directory = directory;
        this.file = directory.path().resolve(FILE);
    }

    void load() {
        try {
            var found = new ArrayList<DamageEvent>();
            for (var fields : CheckpointText.read(directory.disk(), file, FIELDS)) {
                found.add(parse(fields));
            }
            events = List.copyOf(found);
        } catch (IOException e) {
            LOG.warn("The earlier repairs in {} are not known: {}", directory, e.getMessage());
        }
    }

    private DamageEvent parse(String[] fields) throws IOException {
        var partition = new TopicPartition(fields[1], (int) CheckpointText.number(file, fields[2]));
        var range = new DamagedRange(
                CheckpointText.number(file, fields[3]),
                CheckpointText.number(file, fields[4]),
                CheckpointText.number(file, fields[5]),
                DamagedRange.NO_POSITION,
                DamageCause.withId(fields[6]).orElse(DamageCause.CHANGED_BYTES));
        var state = RepairState.withId(fields[7]).filter(RepairState::isOver).orElse(RepairState.REPAIRED);
        return event(partition, range, state, CheckpointText.number(file, fields[0]));
    }

    private DamageEvent event(TopicPartition partition, DamagedRange range, RepairState state, long endedMs) {
        var segment = directory
                .path()
                .resolve(PartitionDirectory.name(partition))
                .resolve(SegmentNames.name(range.segmentOffset(), SegmentNames.LOG));
        return new DamageEvent(partition, segment, range, state, "", endedMs);
    }

    List<DamageEvent> recent() {
        long oldestMs = directory.clock().nowMs() - KEEP_MS;
        return events.stream().filter(event -> event.sinceMs() > oldestMs).toList();
    }

    void add(TopicPartition partition, List<DamagedRange> ranges, RepairState state) {
        if (ranges.isEmpty()) {
            return;
        }
        var all = new ArrayList<>(recent());
        ranges.forEach(range ->
                all.add(event(partition, range, state, directory.clock().nowMs())));
        events = List.copyOf(all.subList(Math.max(0, all.size() - MAX_EVENTS), all.size()));
        try {
            CheckpointText.write(
                    directory.disk(),
                    file,
                    events.stream().map(RepairHistory::line).toList());
        } catch (IOException e) {
            LOG.warn("The repair of {} is forgotten at the next start: {}", partition, e.getMessage());
        }
    }

    private static String line(DamageEvent event) {
        var range = event.range();
        return event.sinceMs() + " " + event.partition().topic() + " "
                + event.partition().partition() + " " + range.segmentOffset() + " " + range.fromOffset() + " "
                + range.endOffset() + " " + range.cause().id() + " "
                + event.state().id();
    }
}
