package io.barnabas.broker.tool.mirror.check;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

import io.barnabas.broker.client.LogBound;
import io.barnabas.broker.text.Size;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.copy.SourceTopicListing;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.mirror.MirrorTopicState;

/**
 * The command {@code mirror verify}. Besides the records, it compares the configs and the groups of the topics that are
 * still mirrored; those of the others are no longer meant to be equal.
 */
public final class VerifyCommand {
    private final MirrorClusters migration;

    public VerifyCommand(MirrorClusters migration) {
        this.migration = migration;
    }

    /** Prints the result, and returns whether there is no difference. */
    public boolean run(TopicChoice choice, VerificationDepth depth) {
        var state = MirrorClusters.existing(migration.stateWithNotes());
        var missing = new SourceTopicListing(migration.source().metadata(null)).withoutCopy(state, choice);
        var topics = state.topics().stream()
                .filter(topic -> choice.matches(topic.name()))
                .toList();
        if (topics.isEmpty() && missing.isEmpty()) {
            throw new ApiException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    choice.isAll()
                            ? "The mirror has no topics yet."
                            : "No topic of the mirror matches " + choice.text() + ".");
        }
        var groups = new GroupComparison(migration, names(topics, LogBoundsComparison::isMirrored));
        var verification = new RecordVerification(migration);
        var findings = new FirstDifferences();
        verification.run(names(topics, topic -> true), depth).ifPresent(findings::add);
        // A wrong record matters more than anything that a sync can mend.
        if (findings.first().isEmpty()) {
            compareEnds(topics, findings);
            missing.forEach(name -> findings.add(CopyDifference.of(
                    name, "It has no copy. \"barnabas mirror sync\" makes one, or says why it cannot.")));
        }
        if (findings.first().isEmpty()) {
            ConfigComparison.run(migration, names(topics, LogBoundsComparison::isMirrored), findings);
            groups.run(findings);
        }
        show(topics, depth, verification.tally(), findings.first(), groups);
        return findings.first().isEmpty();
    }

    private static List<String> names(List<MirrorTopic> topics, Predicate<MirrorTopic> kind) {
        return topics.stream().filter(kind).map(MirrorTopic::name).toList();
    }

    /** Finds records of the source that the copy will never get. */
    private void compareEnds(List<MirrorTopic> topics, FirstDifferences findings) {
        Map<String, MirrorTopic> moved = new TreeMap<>();
        for (var topic : topics) {
            var state = MirrorTopicState.of(topic.state());
            if (state == MirrorTopicState.STOPPED) {
                findings.add(CopyDifference.of(topic.name(), "Its copy has stopped. " + topic.reason()));
            } else if (state == MirrorTopicState.MOVED) {
                moved.put(topic.name(), topic);
            }
        }
        migration
                .source()
                .partitions()
                .bounds(moved.keySet(), LogBound.HIGH_WATERMARK)
                .forEach((place, end) -> {
                    long movedAt = Math.max(
                            0, LogBoundsComparison.at(moved.get(place.topic()).movedAtOffsets(), place));
                    if (end > movedAt) {
                        findings.add(CopyDifference.at(
                                place, movedAt, "The topic has moved there, but the source goes on to " + end + "."));
                    }
                });
    }

    private void show(
            List<MirrorTopic> topics,
            VerificationDepth depth,
            VerificationProgress tally,
            Optional<CopyDifference> difference,
            GroupComparison groups) {
        var following = groups.following();
        var reach = new VerifiedOffsetsReport(topics);
        int partitions = topics.stream().mapToInt(MirrorTopic::partitionCount).sum();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("equal", difference.isEmpty());
        json.put("full", depth == VerificationDepth.FULL);
        json.put("topics", topics.size());
        json.put("partitions", partitions);
        json.put("comparedOffsets", tally.offsets());
        json.put("comparedBytes", tally.bytes());
        json.put("comparedUpToDetach", reach.upToDetach());
        json.put("comparedUpToCutOver", reach.upToCutOver());
        json.put("uncopiedOffsets", tally.uncopied());
        json.put("groupsBehind", following);
        json.put("refusedGroups", groups.refused());
        json.put("difference", difference.map(VerifyCommand::json).orElse(null));

        var lines = new ArrayList<String>();
        lines.add("Compared " + count(tally.offsets(), "offset") + " (" + new Size(tally.bytes()) + ") in "
                + count(partitions, "partition") + " of " + count(topics.size(), "topic") + ".");
        if (tally.uncopied() > 0) {
            lines.add("The source has " + count(tally.uncopied(), "offset") + " more, which are not copied yet.");
        }
        lines.addAll(reach.omissions());
        if (!groups.refused().isEmpty()) {
            lines.add("The source's user may not describe these groups, so they were not compared: "
                    + String.join(", ", groups.refused()) + ".");
        }
        if (!following.isEmpty()) {
            lines.add("The offsets of " + count(following.size(), "group") + " still change at the source, or are ahead"
                    + " of the copy. A cut-over copies them.");
        }
        lines.add(difference.map(CopyDifference::sentence).orElseGet(() -> reach.verdict(depth)));
        migration.output().result(json, lines);
    }

    private static Map<String, Object> json(CopyDifference difference) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("topic", difference.topic());
        json.put("partition", difference.partition() < 0 ? null : difference.partition());
        json.put("offset", difference.offset() < 0 ? null : difference.offset());
        json.put("text", difference.sentence());
        return json;
    }

    private static String count(long number, String thing) {
        return number + " " + thing + (number == 1 ? "" : "s");
    }
}
