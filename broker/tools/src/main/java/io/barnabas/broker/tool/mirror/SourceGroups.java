package io.barnabas.broker.tool.mirror;

import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.CommittedPosition;
import io.barnabas.broker.client.GroupAdmin;
import io.barnabas.broker.client.PendingOffsets;
import io.barnabas.broker.client.RetryWindow;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;

/**
 * The groups of either cluster. Applications wait while a cut-over asks, so all coordinators are asked at the same
 * time, each about many groups. Methods that read throw ApiException rather than leave out a group that the user may
 * describe. Other groups may be another tenant's, and must not keep this one from moving.
 */
public final class SourceGroups {
    private static final String OFFSETS_OF = "The offsets of the group";

    /**
     * What one look at groups has found.
     *
     * @param offsets without the groups that have none
     * @param refused the groups that the user may not describe
     */
    public record Seen(
            SortedMap<String, SortedMap<TopicPartition, CommittedPosition>> offsets, SortedSet<String> refused) {}

    private SourceGroups() {}

    /** Without DESCRIBE on the cluster, brokers list only the groups that the user may describe. */
    public static boolean mayHideGroups(Client client) {
        var rights = ReportedOperations.onCluster(client);
        return rights.areTold()
                ? rights.lacks(AclOperation.DESCRIBE)
                : client.groups().refusesUnknownGroups();
    }

    public static boolean hasMembers(ListedGroup group) {
        return !group.groupState().equalsIgnoreCase("Empty")
                && !group.groupState().equalsIgnoreCase("Dead");
    }

    /** Like {@link #look}, and does not wait for transactions: an application that runs nearly always has one. */
    public static SortedMap<String, SortedMap<TopicPartition, CommittedPosition>> lastOffsets(
            Client client, Predicate<String> topics, Collection<String> groups) {
        return look(client, topics, groups, PendingOffsets.TAKE_OLD).offsets();
    }

    /**
     * The offsets on some topics of the groups that may be described.
     *
     * @param groups null for all
     */
    public static Seen look(
            Client client, Predicate<String> topics, Collection<String> groups, PendingOffsets pending) {
        var admin = client.groups();
        return look(admin, topics, groups == null ? admin.listComplete().keySet() : groups, pending);
    }

    private static Seen look(
            GroupAdmin admin, Predicate<String> topics, Collection<String> groups, PendingOffsets pending) {
        var results = admin.offsets().committed(groups, topics, pending, RetryWindow.USUAL_MS);
        // A group that was deleted meanwhile, or a share group, has no offsets.
        results.takeFailed(ErrorCode.GROUP_ID_NOT_FOUND);
        results.found().values().removeIf(Map::isEmpty);
        var refused = results.takeFailed(ErrorCode.GROUP_AUTHORIZATION_FAILED);
        return new Seen(results.orThrow(OFFSETS_OF), refused);
    }

    /** How many members each group has that reads some of these topics, or may do so. Empty groups are left out. */
    public static SortedMap<String, Integer> members(Client client, Predicate<String> topics) {
        var admin = client.groups();
        var described = admin.readers(admin.listComplete().values().stream()
                .filter(SourceGroups::hasMembers)
                .toList());
        SortedMap<String, Integer> readers = new TreeMap<>();
        SortedMap<String, Integer> unclear = new TreeMap<>();
        var onHiddenTopics = described.takeFailed(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        onHiddenTopics.forEach(group -> unclear.put(group, 1));
        // A group that had members a moment ago has not been deleted, but has changed its protocol.
        described.takeFailed(ErrorCode.GROUP_ID_NOT_FOUND).forEach(group -> unclear.put(group, 1));
        described.takeFailed(ErrorCode.GROUP_AUTHORIZATION_FAILED);
        described.orThrow("The members of the group").forEach((group, seen) -> {
            if (seen.members() > 0 && seen.topics().isEmpty()) {
                unclear.put(group, seen.members());
            } else if (seen.members() > 0 && seen.topics().stream().anyMatch(topics)) {
                readers.put(group, seen.members());
            }
        });
        // If the members do not say what they read, as during a rebalance, their offsets may.
        var offsets = look(admin, topic -> true, unclear.keySet(), PendingOffsets.TAKE_OLD)
                .offsets();
        unclear.keySet()
                .removeIf(group -> offsets.containsKey(group)
                        ? offsets.get(group).keySet().stream()
                                .map(TopicPartition::topic)
                                .noneMatch(topics)
                        : onHiddenTopics.contains(group));
        readers.putAll(unclear);
        return readers;
    }
}
