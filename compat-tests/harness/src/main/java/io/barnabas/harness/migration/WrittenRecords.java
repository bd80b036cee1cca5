package io.barnabas.harness.migration;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The first promise: every acknowledged record is there afterwards, once. */
final class WrittenRecords {
    /** Includes those without an answer, which may be there or not, but not the aborted ones. */
    private final Set<ObservedRecord> sent = new HashSet<>();

    private final Map<ObservedRecord, ClusterRole> acknowledged = new LinkedHashMap<>();

    void sending(ObservedRecord record) {
        sent.add(record);
    }

    void acknowledged(ClusterRole cluster, ObservedRecord record) {
        acknowledged.put(record, cluster);
    }

    void aborted(ObservedRecord record) {
        sent.remove(record);
    }

    boolean mayBeRead(ObservedRecord record) {
        return sent.contains(record);
    }

    List<BrokenPromise> compare(List<ObservedRecord> log) {
        var broken = new ArrayList<BrokenPromise>();
        var found = new HashSet<ObservedRecord>();
        for (var record : log) {
            if (!found.add(record)) {
                broken.add(BrokenPromise.inexcusable("Stored twice: " + record));
            }
            if (!mayBeRead(record)) {
                broken.add(BrokenPromise.inexcusable("Stored, but never committed: " + record));
            }
        }
        acknowledged.forEach((record, cluster) -> {
            if (!found.contains(record)) {
                var risks = cluster == ClusterRole.SOURCE
                        ? List.of("missed-records", "late-records", "uncopied-topics")
                        : List.of("uncopied-topics");
                broken.add(new BrokenPromise("Lost: " + record + ", from the " + cluster, risks, record.topic()));
            }
        });
        return broken;
    }
}
