package io.barnabas.harness.migration;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The second promise, for one group: it skips no record, and gets none again whose commit was acknowledged. A share
 * group moves with its start offsets, so it may also repeat what lay behind a record that it had not finished.
 */
final class ProcessedRecords {
    private final ObservedGroup group;
    private final Set<ObservedRecord> processed = new LinkedHashSet<>();
    private final Set<ObservedRecord> committed = new HashSet<>();
    private final List<RepeatedDelivery> repeats = new ArrayList<>();
    private Set<ObservedRecord> committedAtMove = Set.of();
    private ClusterRole cluster = ClusterRole.SOURCE;

    private record RepeatedDelivery(ObservedRecord record, ClusterRole cluster, Set<ObservedRecord> committedAtMove) {
        boolean wasBehindUnfinished(List<ObservedRecord> log) {
            return committedAtMove.contains(record)
                    && log.stream()
                            .filter(record::isBeside)
                            .takeWhile(other -> !other.equals(record))
                            .anyMatch(other -> !committedAtMove.contains(other));
        }
    }

    ProcessedRecords(ObservedGroup group) {
        this.group = group;
    }

    void processed(ClusterRole at, ObservedRecord record) {
        if (at != cluster) {
            cluster = at;
            committedAtMove = Set.copyOf(committed);
        }
        processed.add(record);
        if (committed.remove(record)) {
            repeats.add(new RepeatedDelivery(record, at, committedAtMove));
        }
    }

    /** Counts against a skip, but not as a repeat. */
    void processedAside(ObservedRecord record) {
        processed.add(record);
    }

    void reopen(ObservedRecord record) {
        committed.remove(record);
    }

    void committed(ObservedRecord record) {
        committed.add(record);
    }

    Stream<ObservedRecord> unread(List<ObservedRecord> log) {
        return log.stream().filter(record -> record.topic().equals(group.topic()) && !processed.contains(record));
    }

    List<BrokenPromise> compare(List<ObservedRecord> log, WrittenRecords written) {
        var broken = new ArrayList<BrokenPromise>();
        unread(log).forEach(record -> broken.add(harm("Skipped: " + record, "uncopied-groups")));
        processed.stream()
                .filter(record -> !written.mayBeRead(record))
                .forEach(record -> broken.add(harm("Read, but never committed: " + record, "uncopied-groups")));
        for (var repeat : repeats) {
            if (!group.isShareGroup() || !repeat.wasBehindUnfinished(log)) {
                broken.add(harm(
                        "Repeated: " + repeat.record + " at the " + repeat.cluster,
                        "repeated-records",
                        "late-commits",
                        "uncopied-groups"));
            }
        }
        return broken;
    }

    private BrokenPromise harm(String what, String... risks) {
        return new BrokenPromise(what + ", by " + group.name(), List.of(risks), group.name());
    }
}
