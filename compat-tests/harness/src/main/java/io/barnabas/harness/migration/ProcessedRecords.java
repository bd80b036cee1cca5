package io.barnabas.harness.migration;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The second promise, for one group: it skips no record, and gets none again whose commit was acknowledged. A share
 * group moves with its start offsets, so it may also repeat what lay behind a record that it had not finished.
 */
final class ProcessedRecords {
    private final ObservedGroup group;
    private final Set<ObservedRecord> processed = new LinkedHashSet<>();
    /** With the number of moves before the commit. */
    private final Map<ObservedRecord, Integer> committed = new HashMap<>();

    private final List<RepeatedDelivery> repeats = new ArrayList<>();
    /** What was committed at each move of the group. */
    private final List<Set<ObservedRecord>> moves = new ArrayList<>();

    private boolean hasWorkedAside;
    private ClusterRole cluster = ClusterRole.SOURCE;

    private record RepeatedDelivery(
            ObservedRecord record, ClusterRole cluster, List<Set<ObservedRecord>> movesSinceCommit) {
        boolean wasBehindUnfinished(List<ObservedRecord> log) {
            var earlier = log.stream()
                    .filter(record::isBeside)
                    .takeWhile(other -> !other.equals(record))
                    .toList();
            return movesSinceCommit.stream().anyMatch(finished -> !finished.containsAll(earlier));
        }
    }

    ProcessedRecords(ObservedGroup group) {
        this.group = group;
    }

    void processed(ClusterRole at, ObservedRecord record) {
        delivered(at, record);
        processed.add(record);
    }

    void delivered(ClusterRole at, ObservedRecord record) {
        if (at != cluster) {
            cluster = at;
            moves.add(Set.copyOf(committed.keySet()));
        }
        var movesBefore = committed.remove(record);
        if (movesBefore != null) {
            repeats.add(new RepeatedDelivery(record, at, List.copyOf(moves.subList(movesBefore, moves.size()))));
        }
    }

    /** Counts against a skip, but not as a repeat. */
    void processedAside(ObservedRecord record) {
        processed.add(record);
        hasWorkedAside = true;
    }

    /** A start offset that is fetched late moves the group once more. */
    void fetchedLate() {
        if (hasWorkedAside) {
            moves.add(Set.copyOf(committed.keySet()));
        }
    }

    void reopen(ObservedRecord record) {
        committed.remove(record);
    }

    void committed(ObservedRecord record) {
        committed.put(record, moves.size());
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
