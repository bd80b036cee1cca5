package io.barnabas.harness.migration;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Writes and commits at the source that began after the cut-over had ended, which later commands must report. Clients
 * cannot tell whether the cut-over has seen an earlier one; if it has not, the checks of records and groups find that.
 */
final class LateActivity {
    private final Set<ObservedRecord> sent = new HashSet<>();
    private final Set<Map.Entry<ObservedGroup, ObservedRecord>> processed = new HashSet<>();
    private final List<BrokenPromise> unfetched = new ArrayList<>();
    private boolean hasMoved;

    boolean isLate(ClusterRole cluster) {
        return hasMoved && cluster == ClusterRole.SOURCE;
    }

    void sending(ObservedRecord record) {
        if (hasMoved) {
            sent.add(record);
        }
    }

    void acknowledged(ObservedRecord record) {
        if (sent.remove(record)) {
            unfetched.add(new BrokenPromise(
                    "Exit code 0 despite a late write: " + record,
                    List.of("late-records", "uncopied-topics"),
                    record.topic()));
        }
    }

    void processed(ObservedGroup group, ObservedRecord record) {
        // An acknowledgement of a share group need not move its start offset.
        if (hasMoved && !group.isShareGroup()) {
            processed.add(Map.entry(group, record));
        }
    }

    void committed(ObservedGroup group, ObservedRecord record) {
        if (processed.remove(Map.entry(group, record))) {
            unfetched.add(new BrokenPromise(
                    "Exit code 0 despite a late commit: " + record + ", by " + group.name(),
                    List.of("late-commits", "repeated-records"),
                    group.name()));
        }
    }

    List<BrokenPromise> toReportBy(String line) {
        return line.matches("mirror (status|verify|finish).*") ? List.copyOf(unfetched) : List.of();
    }

    void ran(String line, CommandAnswer answer) {
        if (answer.code() == 0 && line.matches("mirror (cut-over|back) .*--yes.*")) {
            hasMoved = line.startsWith("mirror cut-over");
        }
        // Even one that was killed may have done its work.
        if (!hasMoved || line.matches("mirror fetch-late .*--yes.*")) {
            sent.clear();
            processed.clear();
            unfetched.clear();
        }
    }
}
