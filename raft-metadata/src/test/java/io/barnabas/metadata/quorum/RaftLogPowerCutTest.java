package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.barnabas.harness.SeedRange;
import io.barnabas.metadata.quorum.PowerCutDisk.Loss;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Kills the writer of a log before each of its disk operations, and cuts the power. */
@Tag("slow")
class RaftLogPowerCutTest {
    /** Two of these fill a segment. */
    private static final String PADDING = " ".repeat(200);

    /** A change of the log, and the same change of a map of its entries. */
    private record Step(Predicate<FileRaftLog> onLog, Consumer<NavigableMap<Long, String>> onEntries) {}

    /** The entries before and after the step that was interrupted. */
    private record Expected(NavigableMap<Long, String> before, NavigableMap<Long, String> after) {}

    private static final List<Step> STEPS = List.of(
            append(1, "a"),
            append(2, "b"),
            append(3, "c", "d"),
            append(5, "e", "f"),
            append(7, "g", "h"),
            append(9, "i", "j"),
            append(11, "k"),
            new Step(
                    log -> log.truncateSuffix(5), entries -> entries.tailMap(6L).clear()),
            append(6, "F"),
            append(7, "G", "H"),
            append(9, "I", "J"),
            append(11, "K"),
            new Step(
                    log -> log.truncatePrefix(7), entries -> entries.headMap(7L).clear()),
            new Step(log -> log.reset(20), NavigableMap::clear),
            append(20, "t"));

    @TempDir
    Path home;

    private static Step append(long first, String... values) {
        var added = new TreeMap<Long, String>();
        for (var value : values) {
            added.put(first + added.size(), value);
        }
        var entries = new ArrayList<LogEntry>();
        added.forEach((index, value) -> entries.add(FileRaftLogTest.entry(index, value + PADDING)));
        return new Step(log -> log.appendEntries(entries) == entries.size(), all -> all.putAll(added));
    }

    @Test
    void onlyTheInterruptedChangeCanBeLost() throws IOException {
        cutAtEachOperation(home, Loss.ALL);
    }

    @Test
    void theLogOpensWhicheverUnsyncedChangesHaveReachedTheDisk() {
        SeedRange.of(1, 4)
                .forEach(seed -> cutAtEachOperation(home.resolve("s" + seed), Loss.some(new SplittableRandom(seed))));
    }

    private static void cutAtEachOperation(Path folder, Loss loss) throws IOException {
        boolean isInterrupted = true;
        for (int operations = 0; isInterrupted; operations++) {
            var root = folder.resolve("after-" + operations);
            Expected expected;
            try (var disk = new PowerCutDisk(root)) {
                expected = runSteps(disk, root, operations);
                isInterrupted = disk.hasRefused();
                disk.cutPower(loss);
            }
            var found = read(root);
            var context = "After " + operations + " operations, " + found + " is left of " + expected;
            var kept = new TreeMap<>(expected.before);
            kept.entrySet().retainAll(expected.after.entrySet());
            assertTrue(found.entrySet().containsAll(kept.entrySet()), context);
            found.entrySet().removeAll(expected.before.entrySet());
            assertTrue(expected.after.entrySet().containsAll(found.entrySet()), context);
        }
    }

    /** A follower acknowledges the entries that it finds in its log, without writing them again. */
    @Test
    void whatARestartedProcessFindsSurvivesAPowerCut() throws IOException {
        boolean isInterrupted = true;
        for (int operations = 0; isInterrupted; operations++) {
            var root = home.resolve("after-" + operations);
            NavigableMap<Long, String> found;
            try (var disk = new PowerCutDisk(root)) {
                runSteps(disk, root, operations);
                isInterrupted = disk.hasRefused();
                found = read(root, disk.startProcess(root, 0));
                disk.cutPower(Loss.ALL);
            }
            assertEquals(found, read(root), "After " + operations + " operations");
        }
    }

    private static Expected runSteps(PowerCutDisk disk, Path root, int operations) {
        var log = open(root, disk.startProcess(root, 0));
        disk.killProcessAfter(operations);
        var before = new TreeMap<Long, String>();
        var after = new TreeMap<Long, String>();
        for (var step : STEPS) {
            step.onEntries.accept(after);
            if (!step.onLog.test(log)) {
                assertTrue(disk.hasRefused(), () -> String.valueOf(log.failure()));
                break;
            }
            step.onEntries.accept(before);
        }
        log.shutdown();
        return new Expected(before, after);
    }

    /** The log has to create its directory, and the one above. */
    private static FileRaftLog open(Path root, MetadataSpace space) {
        return FileRaftLogTest.open(root.resolve("metadata/log"), space);
    }

    private static NavigableMap<Long, String> read(Path root) throws IOException {
        try (var disk = new PowerCutDisk(root)) {
            return read(root, disk.startProcess(root, 0));
        }
    }

    private static NavigableMap<Long, String> read(Path root, MetadataSpace space) {
        var log = open(root, space);
        var entries = new TreeMap<Long, String>();
        for (long index = log.getFirstLogIndex(); index <= log.getLastLogIndex(); index++) {
            entries.put(index, FileRaftLogTest.value(log.getEntry(index)).strip());
        }
        log.shutdown();
        return entries;
    }
}
