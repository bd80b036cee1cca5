package io.barnabas.broker.client.admin;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

import io.barnabas.broker.text.Table;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;
import io.barnabas.protocol.message.NodeReportResponse.GroupRebalance;

/** Shows groups and their rebalances as text, for the admin endpoint and for {@code barnabas group rebalances}. */
public final class RebalanceTables {
    public static final int DEFAULT_LIMIT = 1_000;
    /** The limits save memory: all rows are held in memory, and each is as long as the longest. */
    public static final int HIGHEST_LIMIT = 10_000;

    private static final int MAX_ID_CHARS = 200;
    private static final String CUT = "...";

    private RebalanceTables() {}

    /**
     * A row for each group, with its latest rebalance.
     *
     * @param rebalances those of each group, oldest first
     * @param absent gives the state of a group that has rebalanced but is not listed
     */
    public static String ofGroups(
            Map<String, ListedGroup> listed,
            Map<String, List<GroupRebalance>> rebalances,
            UnaryOperator<String> absent,
            int limit) {
        var ids = new TreeSet<>(listed.keySet());
        ids.addAll(rebalances.keySet());
        var table = new Table("group", "protocol", "state", "rebalances", "lastBegan", "durationMs", "lastCause");
        for (String id : ids.stream().limit(limit).toList()) {
            var group = listed.get(id);
            var entries = rebalances.getOrDefault(id, List.of());
            var last = entries.isEmpty() ? null : entries.get(entries.size() - 1);
            table.row(
                    shortened(id),
                    group == null ? null : group.groupType(),
                    group == null ? absent.apply(id) : group.groupState(),
                    entries.size(),
                    last == null ? null : Instant.ofEpochMilli(last.beganMs()),
                    last == null ? null : duration(last),
                    last == null ? null : cause(last));
        }
        var text = String.join("\n", table.lines());
        int leftOff = ids.size() - limit;
        return leftOff <= 0
                ? text
                : text + "\nNot shown: " + leftOff + " more. The limit is " + limit + ", and can be raised to "
                        + HIGHEST_LIMIT + ".";
    }

    /** A row for each rebalance of a group. */
    public static String ofOneGroup(List<GroupRebalance> rebalances) {
        var table = new Table("began", "durationMs", "outcome", "protocol", "generation", "members", "cause", "detail");
        for (var entry : rebalances) {
            table.row(
                    Instant.ofEpochMilli(entry.beganMs()),
                    duration(entry),
                    entry.outcome(),
                    entry.protocol().isEmpty() ? null : entry.protocol(),
                    entry.generation(),
                    entry.membersBefore() + "->" + entry.members(),
                    cause(entry),
                    entry.detail());
        }
        return String.join("\n", table.lines());
    }

    /** The sentence for a group without rebalances, after a subject such as "This broker". */
    public static String noneSeen(String subject, String groupId) {
        return subject + " has seen no rebalance of group " + Table.visible(shortened(groupId)) + " since it started.";
    }

    private static String shortened(String groupId) {
        return groupId.length() <= MAX_ID_CHARS ? groupId : groupId.substring(0, MAX_ID_CHARS - CUT.length()) + CUT;
    }

    private static String cause(GroupRebalance entry) {
        return entry.cause() + (entry.furtherCauses() == 0 ? "" : " (+" + entry.furtherCauses() + ")");
    }

    /** Null while the rebalance is under way. */
    private static Long duration(GroupRebalance entry) {
        return entry.durationMs() < 0 ? null : Long.valueOf(entry.durationMs());
    }
}
