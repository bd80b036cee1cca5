package io.barnabas.broker.tool.assess;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClusterAdmin;
import io.barnabas.broker.client.RetryWindow;
import io.barnabas.broker.tool.assess.AssessmentReport.Section;
import io.barnabas.broker.tool.mirror.SourceGroups;
import io.barnabas.broker.tool.mirror.groups.GroupConfigCopy;
import io.barnabas.broker.tool.mirror.groups.HandoverNotes;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ListGroupsResponse;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;

/** Looks at the groups. Each broker is asked about those that it has listed, so no coordinator is looked up. */
final class GroupSurvey {

    private final Client source;
    private final AssessmentReport report;
    private final Set<Integer> brokers;

    GroupSurvey(Client source, AssessmentReport report, Set<Integer> brokers) {
        this.source = source;
        this.report = report;
        this.brokers = brokers;
    }

    void run() {
        report.figure("groups", null);
        var listed = list();
        Map<String, ListedGroup> groups = new TreeMap<>();
        listed.values().forEach(response -> response.groups().forEach(group -> groups.put(group.groupId(), group)));
        report.figure("groups", groups.size());
        report.add(
                Section.CONTENTS,
                AssessmentReport.count(groups.size(), "group") + ", "
                        + named(groups, SourceGroups::hasMembers).size() + " with members.");
        var shares = named(
                groups,
                group -> group.groupType().equalsIgnoreCase("share")
                        || group.protocolType().equals("share"));
        report.add(
                Section.DIFFERENCES,
                shares.isEmpty() || source.supports(ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS, 0)
                        ? "These share groups go on at their start offsets, and get later records again that they had finished"
                        : "The source does not tell the start offsets of these share groups. They must finish all records before the cut-over",
                shares);
        report.add(
                Section.DIFFERENCES,
                "These groups are of Kafka Connect. Move their internal topics together with the workers",
                named(groups, group -> group.protocolType().equals("connect")));
        report.add(Section.RIGHTS, "DESCRIBE on these groups, to copy their offsets", refused(listed));
        report.add(
                Section.RIGHTS,
                "DESCRIBE_CONFIGS on these groups, to copy their configs",
                GroupConfigCopy.refusedAt(source, shares));
        if (groups.size() > HandoverNotes.MOST_HASHES) {
            report.add(
                    Section.DIFFERENCES,
                    "With over " + HandoverNotes.MOST_HASHES
                            + " groups, a late commit shows only until its group has read past it here.");
        }
    }

    private Map<Integer, ListGroupsResponse> list() {
        var attempts = new RetryWindow(source.clock(), RetryWindow.USUAL_MS);
        Map<Integer, ListGroupsResponse> listed;
        do {
            listed = ClusterAdmin.requireAll(brokers, source.groups().listAt(brokers));
        } while (listed.values().stream()
                        .anyMatch(response -> response.errorCode() == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code())
                && attempts.another());
        listed.values().forEach(response -> Client.check(response.errorCode(), null));
        return listed;
    }

    private static List<String> named(Map<String, ListedGroup> groups, Predicate<ListedGroup> kind) {
        return groups.values().stream().filter(kind).map(ListedGroup::groupId).toList();
    }

    /** A user who may describe the cluster sees the names of all groups, but not their offsets. */
    private Set<String> refused(Map<Integer, ListGroupsResponse> listed) {
        Set<String> refused = new TreeSet<>();
        listed.forEach((broker, list) -> refused.addAll(source.groups().hiddenAt(broker, list.groups())));
        return refused;
    }
}
