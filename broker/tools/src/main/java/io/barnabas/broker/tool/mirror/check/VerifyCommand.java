package io.barnabas.broker.tool.mirror.check;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.barnabas.broker.text.Size;
import io.barnabas.broker.tool.mirror.FindingsVerdict;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.access.PermissionCheck;
import io.barnabas.broker.tool.mirror.access.UnverifiedIdentities;
import io.barnabas.broker.tool.mirror.copy.LastSync;
import io.barnabas.broker.tool.mirror.copy.MigrationAudit;
import io.barnabas.broker.tool.mirror.copy.MirrorSync;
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
        var audit = new MigrationAudit(migration, state, choice);
        var originals = audit.originals();
        var missing = originals.withoutCopy(state, choice);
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
        var followed = names(topics, topic -> LogBoundsComparison.isMirrored(topic) && originals.hasOriginalOf(topic));
        var groups = new GroupComparison(migration, followed);
        var verification = new RecordVerification(migration);
        var findings = new FirstDifferences();
        var others = new FirstDifferences();
        verification.all(names(topics, topic -> true), depth).forEach(findings::add);
        topics.stream()
                .filter(topic -> topic.state() == MirrorTopicState.STOPPED.code())
                .forEach(topic ->
                        others.add(CopyDifference.of(topic.name(), "Its copy has stopped. " + topic.reason())));
        for (var late : audit.lateRecords(audit.movedWithOriginal(originals))) {
            if (!migration.accepts(late.finding(state))) {
                others.add(CopyDifference.at(
                        late.place(),
                        late.from(),
                        "The topic moved at that offset, but the source goes on to " + late.to() + "."));
            }
        }
        missing.forEach(name -> others.add(
                CopyDifference.of(name, "It has no copy. \"barnabas mirror sync\" makes one, or says why it cannot.")));
        ConfigComparison.run(migration, followed, others);
        groups.run(others);

        var risks = new ArrayList<>(audit.missedRecords());
        risks.addAll(audit.lateChanges(originals));
        risks.addAll(audit.missingWriteBlocks(originals));
        risks.addAll(groups.findings());
        risks.addAll(audit.droppedTopics(originals));
        risks.addAll(choice.unmatched(Stream.concat(names(topics, topic -> true).stream(), missing.stream())
                .toList()));
        risks.addAll(new MirrorSync(migration).conflicts(followed));
        LastSync.failure(state).ifPresent(risks::add);
        var permissions = new PermissionCheck(migration);
        risks.addAll(permissions.now(new TreeSet<>(followed)));
        var verdict = new FindingsVerdict(migration, risks);
        // A wrong record matters more than anything that a sync can mend.
        var differences = Stream.concat(findings.all().stream(), others.all().stream())
                .limit(FirstDifferences.MOST)
                .toList();
        show(topics, depth, verification.tally(), differences, groups, permissions, verdict);
        return differences.isEmpty() && verdict.isClear();
    }

    private static List<String> names(List<MirrorTopic> topics, Predicate<MirrorTopic> kind) {
        return topics.stream().filter(kind).map(MirrorTopic::name).toList();
    }

    private void show(
            List<MirrorTopic> topics,
            VerificationDepth depth,
            VerificationProgress tally,
            List<CopyDifference> differences,
            GroupComparison groups,
            PermissionCheck permissions,
            FindingsVerdict verdict) {
        boolean isEqual = differences.isEmpty() && verdict.isClear();
        var following = groups.following();
        var reach = new VerifiedOffsetsReport(topics);
        int partitions = topics.stream().mapToInt(MirrorTopic::partitionCount).sum();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("equal", isEqual);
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
        // Programs read this field whenever the copy is not equal.
        json.put(
                "difference",
                Stream.concat(
                                differences.stream().map(VerifyCommand::json),
                                verdict.open().stream().map(text -> json(null, -1, -1, text)))
                        .findFirst()
                        .orElse(null));
        json.put("differences", differences.stream().map(VerifyCommand::json).toList());
        json.put("problems", verdict.open());
        var unverified = permissions.unverifiedIdentities();
        json.put(UnverifiedIdentities.JSON_FIELD, unverified.orElse(null));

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
            lines.add("The offsets of " + count(following.size(), "group") + " still change at the source, or wait"
                    + " for the copy or an open transaction. A cut-over copies them.");
        }
        unverified.ifPresent(lines::addAll);
        lines.addAll(verdict.accepted());
        differences.forEach(difference -> lines.add(difference.sentence()));
        if (differences.size() == FirstDifferences.MOST) {
            lines.add("The list ends after " + FirstDifferences.MOST + " differences.");
        }
        lines.addAll(verdict.open());
        if (isEqual) {
            lines.add(reach.verdict(depth));
        }
        migration.output().result(json, lines);
    }

    private static Map<String, Object> json(CopyDifference difference) {
        return json(difference.topic(), difference.partition(), difference.offset(), difference.sentence());
    }

    private static Map<String, Object> json(String topic, int partition, long offset, String text) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("topic", topic);
        json.put("partition", partition < 0 ? null : partition);
        json.put("offset", offset < 0 ? null : offset);
        json.put("text", text);
        return json;
    }

    private static String count(long number, String thing) {
        return number + " " + thing + (number == 1 ? "" : "s");
    }
}
