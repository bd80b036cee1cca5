package io.barnabas.broker.tool.mirror.move;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.CommittedPosition;
import io.barnabas.broker.client.PendingOffsets;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.SourceGroups;
import io.barnabas.broker.tool.mirror.copy.GroupOffsetsSnapshot;
import io.barnabas.broker.tool.mirror.copy.MirrorSync;
import io.barnabas.protocol.TopicPartition;

/** Brings the offsets of groups here for the last time, and reads them back. */
final class GroupHandover {
    private final MirrorClusters migration;
    private final Set<String> keptGroups;

    GroupHandover(MirrorClusters migration, Set<String> keptGroups) {
        this.migration = migration;
        this.keptGroups = keptGroups;
    }

    /** A step for {@link StepRepeater}. */
    static void requireNoMembers(Client cluster, Set<String> topics, String where) {
        var members = SourceGroups.members(cluster, topics::contains);
        if (!members.isEmpty()) {
            throw StepRepeater.notYet(
                    "Groups still have members " + where + ": " + CutOverPhrases.some(members.keySet()) + ".");
        }
    }

    /**
     * A step for {@link StepRepeater}.
     *
     * @param ends where the partitions end on both sides
     * @return sentences about the groups whose offsets differ for a reason that waiting cannot remove
     */
    List<String> require(Set<String> topics, long turn, Map<TopicPartition, Long> ends) {
        var report = CopyConditions.requireComplete(new MirrorSync(migration).groupOffsets(topics, turn, true));
        var offsets = new GroupOffsetsSnapshot(migration, topics, PendingOffsets.WAIT);
        var warnings = requireDecided(offsets);
        for (var group : offsets.groups()) {
            var missing = new TreeMap<>(offsets.there(group));
            offsets.progressHere(group).forEach(missing::remove);
            offsets.here(group).forEach((place, here) -> {
                if (missing.containsKey(place) && missing.get(place).offset() == here.offset()) {
                    missing.remove(place);
                }
            });
            missing.forEach((place, there) -> {
                if (there.offset() <= ends.getOrDefault(place, -1L)) {
                    throw StepRepeater.notYet(subject(group, place, there) + " is not here."
                            + report.heldBack().stream()
                                    .filter(sentence -> sentence.contains(group))
                                    .findFirst()
                                    .map(sentence -> " " + sentence)
                                    .orElse(""));
                }
            });
            if (!missing.isEmpty()) {
                warnings.add(
                        subject(group, missing.firstKey(), missing.firstEntry().getValue())
                                + " is beyond the end of the partition, and was not copied.");
            }
        }
        return warnings;
    }

    private static String subject(String group, TopicPartition place, CommittedPosition there) {
        return "The offset " + there.offset() + " of the group " + group + " in " + place;
    }

    /**
     * Refuses a group that has read further here, unless the operator has named it. If it has moved early, the
     * source's offsets would repeat records. If it was a trial under the name of production, its own would skip some.
     *
     * @return sentences about the groups that do not get the offsets of the source
     */
    List<String> requireDecided(GroupOffsetsSnapshot offsets) {
        var ahead = offsets.groups().stream()
                .filter(group -> !offsets.progressHere(group).isEmpty())
                .toList();
        var open = ahead.stream().filter(group -> !keptGroups.contains(group)).toList();
        if (!open.isEmpty()) {
            throw CutOverPhrases.refusal(offsets.describeProgress(open.get(0))
                    + (open.size() == 1 ? "" : " So have " + CutOverPhrases.some(open.subList(1, open.size())) + ".")
                    + " If that was a trial, delete the group here with \"barnabas group delete\", or production would"
                    + " skip records. If its application has moved here already, add --keep-offsets " + open.get(0)
                    + ".");
        }
        var warnings = new ArrayList<>(offsets.blindSpots());
        ahead.forEach(
                group -> warnings.add("The group " + group + " keeps its offsets where it has read further here."));
        return warnings;
    }

    /** The groups that read some of these topics, and also topics that stay where they are. */
    static List<String> divided(Client cluster, Set<String> moving, Predicate<String> stays) {
        var groups = new ArrayList<String>();
        SourceGroups.lastOffsets(cluster, topic -> true, null).forEach((group, offsets) -> {
            var topics = offsets.keySet().stream()
                    .map(TopicPartition::topic)
                    .distinct()
                    .toList();
            var staying = topics.stream()
                    .filter(topic -> !moving.contains(topic) && stays.test(topic))
                    .toList();
            if (!staying.isEmpty() && topics.stream().anyMatch(moving::contains)) {
                groups.add("The group " + group + " also reads " + CutOverPhrases.some(staying)
                        + ", which this command leaves behind. A consumer reads from only one cluster.");
            }
        });
        return groups;
    }
}
