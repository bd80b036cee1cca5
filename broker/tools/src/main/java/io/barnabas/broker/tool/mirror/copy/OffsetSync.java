package io.barnabas.broker.tool.mirror.copy;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.CommittedPosition;
import io.barnabas.broker.client.PendingOffsets;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.broker.tool.mirror.copy.SyncReport.Copied;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeMirrorResponse.LedPartition;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.mirror.MirrorCommits;

/** Copies the committed offsets of groups once. */
final class OffsetSync {
    /** Clients take this for "no offset". Unlike OffsetDelete, a commit is refused if its turn has passed. */
    private static final CommittedPosition NONE = new CommittedPosition(-1, -1, "");

    private final MirrorClusters migration;
    private final SyncReport report;
    private final long turn;
    private final SortedMap<String, SortedMap<TopicPartition, CommittedPosition>> changes = new TreeMap<>();

    /** The turn must have been read before this is called, so that no older offsets go out under a newer one. */
    OffsetSync(MirrorClusters migration, SyncReport report, long turn) {
        this.migration = migration;
        this.report = report;
        this.turn = turn;
    }

    /**
     * Copies the offsets on some topics.
     *
     * @param isLast whether the source is quiet. Then it waits for open transactions, commits also what is unchanged,
     *     so that it does not expire early, and takes back copies of offsets that the source no longer has
     */
    void run(List<MirrorTopic> copies, boolean isLast) {
        if (copies.isEmpty()) {
            return;
        }
        var names = copies.stream().map(MirrorTopic::name).collect(Collectors.toCollection(TreeSet::new));
        var offsets =
                new GroupOffsetsSnapshot(migration, names, isLast ? PendingOffsets.WAIT : PendingOffsets.LEAVE_OUT);
        if (!isLast) {
            report.warnings().addAll(offsets.blindSpots());
        }
        offsets.groups().forEach(group -> plan(group, offsets, isLast));
        if (!changes.isEmpty()) {
            keepToOriginals(migration.source(), copies, offsets.state());
            offsets.groups().stream().filter(offsets::hasMembersHere).forEach(this::holdBackActive);
            holdBackAhead(offsets.state());
        }
        offsets.remember(migration, changes);
        commit();
    }

    private void plan(String group, GroupOffsetsSnapshot offsets, boolean isLast) {
        var here = offsets.here(group);
        var wanted = new TreeMap<>(offsets.there(group));
        if (isLast) {
            // A group that was deleted at the source must begin anew here too.
            here.keySet().forEach(place -> wanted.putIfAbsent(place, NONE));
        } else {
            wanted.entrySet().removeIf(offset -> offset.getValue().equals(here.get(offset.getKey())));
        }
        var progress = offsets.progressHere(group);
        if (!progress.isEmpty()) {
            progress.forEach(wanted::remove);
            report.holdBack(
                    group,
                    offsets.describeProgress(group) + " No sync rewinds it. Give consumers that try the copy another"
                            + " group id.");
        }
        if (!wanted.isEmpty()) {
            changes.put(group, wanted);
        }
    }

    /** The offsets on a successor with the same name mean other records. */
    private void keepToOriginals(Client source, List<MirrorTopic> copies, MirrorState state) {
        var originals = new SourceTopicListing(
                source.metadata(copies.stream().map(MirrorTopic::name).toList()));
        var intact = copies.stream()
                .filter(copy -> originals.hasOriginalOf(copy) && MirrorSync.isStillCopying(state, copy))
                .map(MirrorTopic::name)
                .collect(Collectors.toSet());
        changes.values().forEach(offsets -> offsets.keySet().removeIf(place -> !intact.contains(place.topic())));
        changes.values().removeIf(Map::isEmpty);
    }

    private void holdBackActive(String group) {
        if (changes.remove(group) != null) {
            report.holdBack(group, hasMembers(group));
        }
    }

    private static String hasMembers(String group) {
        return "The offsets of the group " + group + " are not copied, because it has members here. Give consumers that"
                + " try the copy another group id.";
    }

    /** A consumer at an offset that we do not have would be reset, and skip or repeat records. */
    private void holdBackAhead(MirrorState state) {
        changes.forEach((group, offsets) -> {
            var ahead = offsets.keySet().stream()
                    .filter(place -> offsets.get(place).offset() > end(state, place))
                    .toList();
            if (!ahead.isEmpty()) {
                var first = ahead.get(0);
                report.holdBack(
                        group,
                        "The group " + group + " is ahead of the copy in "
                                + SyncPhrases.count(ahead.size(), "partition")
                                + ", where its offsets wait: " + first + " has the offset "
                                + offsets.get(first).offset()
                                + (end(state, first) < 0
                                        ? ", and no leader here."
                                        : ", and ends here at " + end(state, first) + "."));
                offsets.keySet().removeAll(Set.copyOf(ahead));
            }
        });
        changes.values().removeIf(Map::isEmpty);
    }

    private static long end(MirrorState state, TopicPartition place) {
        return state.led(place.topic(), place.partition())
                .map(LedPartition::highWatermark)
                .orElse(-1L);
    }

    private void commit() {
        Map<ErrorCode, List<String>> failed = new EnumMap<>(ErrorCode.class);
        var offsets = migration.target().groups().offsets();
        offsets.commit(changes, MirrorCommits.memberId(turn)).forEach((group, error) -> {
            switch (error) {
                case NONE -> report.count(Copied.OFFSETS, changes.get(group).size());
                case UNKNOWN_MEMBER_ID, REBALANCE_IN_PROGRESS -> report.holdBack(group, hasMembers(group));
                case ILLEGAL_GENERATION ->
                    report.holdBack(
                            group,
                            "The offsets of the group " + group
                                    + " are not copied, because a later command has changed the mirror.");
                default ->
                    failed.computeIfAbsent(error, same -> new ArrayList<>()).add(group);
            }
        });
        failed.forEach((error, groups) -> report.problems()
                .add("The offsets of " + SyncPhrases.some(groups) + " are not copied: " + error.message()
                        + (error == ErrorCode.COORDINATOR_NOT_AVAILABLE
                                ? " Groups need as many brokers as offsets.topic.replication.factor says."
                                : "")));
    }
}
