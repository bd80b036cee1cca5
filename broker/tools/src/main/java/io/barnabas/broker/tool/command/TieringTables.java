package io.barnabas.broker.tool.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.TieringReport;
import io.barnabas.broker.text.Size;
import io.barnabas.broker.text.Table;
import io.barnabas.broker.tool.mirror.copy.SyncPhrases;

/** What {@code barnabas topic describe} adds for a tiered topic. */
record TieringTables(TieringReport report) {
    private static final int MOST_PROBLEMS = 5;

    /** Adds nothing for a topic that is not tiered. */
    void addTo(Map<String, Object> json) {
        if (!report.partitions().isEmpty()) {
            var rows = table().maps();
            var partitions = List.copyOf(report.partitions().values());
            for (int i = 0; i < rows.size(); i++) {
                rows.get(i).put("problem", partitions.get(i).problem());
            }
            json.put("tiering", rows);
            json.put(
                    "backupAgeMs",
                    report.backupAgeMs().isPresent() ? report.backupAgeMs().getAsLong() : null);
        }
    }

    List<String> lines() {
        var lines = new ArrayList<String>();
        if (!report.partitions().isEmpty()) {
            lines.add("");
            lines.addAll(table().lines());
            lines.add("");
            lines.addAll(problems());
            lines.add(backup());
        }
        return lines;
    }

    private List<String> problems() {
        var failing = report.partitions().values().stream()
                .filter(each -> each.problem() != null)
                .toList();
        var lines = new ArrayList<String>();
        failing.stream()
                .limit(MOST_PROBLEMS)
                .forEach(each -> lines.add("Partition " + each.index() + ": " + Table.visible(each.problem())));
        if (failing.size() > MOST_PROBLEMS) {
            lines.add("... and " + (failing.size() - MOST_PROBLEMS) + " more; --json has all");
        }
        return lines;
    }

    private String backup() {
        var ageMs = report.backupAgeMs();
        return ageMs.isEmpty()
                ? "The cluster has no backup."
                : "The last backup was made " + SyncPhrases.duration(ageMs.getAsLong() / 1_000) + " ago.";
    }

    private Table table() {
        var table = new Table("partition", "localSize", "remoteSize", "localStart", "tieredEnd", "uploadLag");
        for (var partition : report.partitions().values()) {
            table.row(
                    partition.index(),
                    new Size(partition.localBytes()),
                    new Size(partition.remoteBytes()),
                    partition.localStartOffset(),
                    partition.tieredEndOffset(),
                    new Size(partition.uploadLagBytes()));
        }
        return table;
    }
}
