package io.barnabas.broker.tool.mirror.move;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

import io.barnabas.broker.tool.mirror.FindingsVerdict;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.access.PermissionCheck;
import io.barnabas.broker.tool.mirror.copy.MirrorSync;
import io.barnabas.broker.tool.mirror.copy.SyncPhrases;
import io.barnabas.broker.tool.mirror.groups.GroupPositions;
import io.barnabas.broker.tool.mirror.groups.GroupWriteBack;
import io.barnabas.broker.tool.mirror.groups.LateCommits;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.mirror.MirrorFence;
import io.barnabas.protocol.mirror.MirrorTopicState;
import io.barnabas.protocol.schema.SchemaTopic;

/** {@code mirror back}: returns moved topics to the source, if their offsets can stay the same. */
public final class BackCommand {
    private final MirrorClusters migration;
    private final AlterMirrorCalls changes;
    private final BackRights rights;
    private final long quietMs;
    private final SourceWriteBack returning;
    private final Set<String> warnings = new HashSet<>();

    public BackCommand(MirrorClusters migration) {
        this(migration, StopSignal.SETTLING_MS);
    }

    /** Consumers count as stopped after so long without a commit. */
    public BackCommand(MirrorClusters migration, long quietMs) {
        this.quietMs = quietMs;
        this.migration = migration;
        this.changes = new AlterMirrorCalls(migration);
        this.rights = new BackRights(migration);
        this.returning = new SourceWriteBack(migration);
    }

    /** Under which an unfinished way back has written to the source. Such records are here already, and no late writes. */
    public static OptionalLong producerId(MirrorState withNotes, MirrorTopic topic) {
        return BackNote.of(withNotes, topic).stream()
                .mapToLong(BackNote::producerId)
                .filter(id -> id >= 0)
                .findFirst();
    }

    public void run(TopicChoice choice, boolean confirmed) {
        run(choice, CutOverOptions.DEFAULT_TIMEOUT_MS, confirmed);
    }

    /** The timeout is for each wait, such as for consumers to stop. */
    public void run(TopicChoice choice, long timeoutMs, boolean confirmed) {
        var waiting = new StepRepeater(migration, timeoutMs);
        var all = ChosenTopics.of(migration.stateWithNotes(), choice)
                .in(MirrorTopicState.MOVED, MirrorTopicState.CLOSED, MirrorTopicState.RETURNED);
        if (all.isEmpty()) {
            throw CutOverPhrases.refusal(
                    "None of these topics has moved, so their applications can go on at the source."
                            + " \"barnabas mirror cancel\" lifts a write block.");
        }
        var names = all.in(MirrorTopicState.MOVED, MirrorTopicState.CLOSED).names();
        if (!confirmed) {
            var rules = waiting.get(() -> BackRules.check(migration, look(names)));
            waiting.until(() -> requireNoObstacles(look(names), rules, choice));
            showPlan(names, rules.newRecords());
            return;
        }
        if (!names.isEmpty()) {
            try {
                begin(names, choice, waiting);
                complete(names, waiting);
            } catch (ApiException failure) {
                throw new ApiException(failure.error(), failure.getMessage() + "\n" + reopen(names));
            }
        }
        migration
                .output()
                .result(
                        Map.of("returned", List.copyOf(all.names())),
                        List.of(
                                "Back at the source, with the same offsets: " + all.words() + ".",
                                "Restart all clients with the address of the source. The topics stay here, closed to"
                                        + " producers."));
    }

    private void showPlan(SortedSet<String> names, long records) {
        var json = new LinkedHashMap<String, Object>();
        json.put("wouldReturn", List.copyOf(names));
        json.put("newRecords", records);
        var lines = names.isEmpty()
                ? List.of("The topics are back at the source already.")
                : List.of(
                        "This would close " + CutOverPhrases.topics(names) + " here, lift the write block, and write "
                                + CutOverPhrases.count(records, "new record")
                                + " and the offsets of groups to the source.",
                        "Nothing was changed. Stop the applications, and add --yes to do it.");
        migration.output().result(json, lines);
    }

    /** Throws with all obstacles that the operator has not accepted. It changes nothing. */
    private FindingsVerdict requireNoObstacles(ChosenTopics topics, BackRules rules, TopicChoice choice) {
        var findings = new ArrayList<>(rules.obstacles());
        if (!topics.isEmpty()) {
            BackRules.collect(findings, () -> rights.require(topics).ifPresent(this::warnOnce));
            findings.addAll(new GroupWriteBack(migration).obstacles(topics.names()));
            // While the way back is under way, the offsets at the source may be ours.
            var inUse = topics.where(topic -> topic.state() == MirrorTopicState.MOVED.code()
                    || BackNote.of(topics.state(), topic).isEmpty());
            findings.addAll(new LateCommits(migration).repeats(inUse.topics()));
            findings.addAll(choice.unmatched(MirrorSync.namesHere(migration)));
            findings.addAll(new PermissionCheck(migration).beforeBack(topics.names()));
            findings.addAll(TopicsLeftBehind.find(migration, topics.state(), choice, this::warnOnce));
        }
        var verdict = new FindingsVerdict(migration, findings);
        verdict.requireClear();
        verdict.accepted().forEach(this::warnOnce);
        returning.newTimestamps(topics).ifPresent(this::warnOnce);
        warnOfSchemas(topics);
        return verdict;
    }

    private void warnOfSchemas(ChosenTopics returned) {
        var schemas = new ChosenTopics(returned.state(), returned.state().topics())
                .in(MirrorTopicState.MOVED)
                .where(topic -> topic.name().equals(SchemaTopic.NAME));
        if (returned.names().contains(SchemaTopic.NAME)) {
            warnOnce(
                    "Start the source's schema registry only after _schemas is back. The built-in one here becomes read-only;"
                            + " if the way back fails, \"barnabas schema take-over\" lets it write again.");
        } else if (!SourceWriteBack.withNewRecords(schemas).isEmpty()) {
            warnOnce(
                    "--topics leaves _schemas here, so the source's schema registry lacks what was registered since the cut-over.");
        }
    }

    private void warnOnce(String sentence) {
        if (warnings.add(sentence)) {
            migration.output().warn(sentence);
        }
    }

    /** Closes the topics here, and notes that the source may change. */
    private void begin(Set<String> names, TopicChoice choice, StepRepeater waiting) {
        waiting.until(() -> {
            var topics = look(names);
            requireNoObstacles(topics, BackRules.check(migration, topics), choice);
        });
        waiting.until(() -> requireStoppedConsumers(names));
        waiting.until(() -> {
            // In a turn, so that a request that arrives late cannot close what has been opened again.
            changes.send(
                    MirrorAction.CLOSE,
                    look(names).in(MirrorTopicState.MOVED),
                    changes.nextTurn(),
                    (request, topic) -> {});
            long turn = changes.nextTurn();
            var topics = closed(names);
            // Applications may have written or committed since the first look.
            requireNoObstacles(topics, BackRules.check(migration, topics), choice)
                    .remember();
            changes.send(MirrorAction.NOTE, notBegun(topics), turn, BackNote.BEGUN::addTo);
        });
    }

    /** A consumer with assign() is no member, so only its commits show it. */
    private void requireStoppedConsumers(Set<String> names) {
        GroupHandover.requireNoMembers(migration.target(), names, "here");
        var before = GroupPositions.at(migration.target(), names);
        if (before.isEmpty()) {
            return;
        }
        migration.output().progress("No group may commit here for " + quietMs / 1_000 + " s.");
        migration.clock().pause(quietMs);
        if (migration.clock().isInterrupted()) {
            throw CutOverPhrases.refusal("Interrupted.");
        }
        var committing = GroupPositions.at(migration.target(), names);
        committing.entrySet().removeAll(before.entrySet());
        if (!committing.isEmpty()) {
            throw StepRepeater.notYet("Groups still commit here: " + SyncPhrases.some(committing.keySet()) + ".");
        }
    }

    private void complete(Set<String> names, StepRepeater waiting) {
        waiting.until(() -> new SourceFence(migration).requireLifted(look(names).names()));
        waiting.until(() -> {
            // One turn for all: a topic that was opened meanwhile may have more records, and must not count as
            // returned.
            long turn = changes.nextTurn();
            returning.requireProducers(underWay(names), turn);
            var topics = underWay(names);
            returning.requireRecords(topics);
            new GroupWriteBack(migration).require(topics.names());
            changes.send(MirrorAction.RETURN, topics, turn, BackNote::removeIn);
        });
    }

    /** Gives producers a cluster after a failure, and returns sentences that say which. This one has all records. */
    private String reopen(Set<String> names) {
        try {
            return StepRepeater.toUndo(migration).get(() -> {
                long turn = changes.nextTurn();
                changes.send(
                        MirrorAction.REOPEN,
                        look(names).in(MirrorTopicState.CLOSED),
                        turn,
                        (request, topic) -> request.forced(true));
                var topics = look(names);
                for (var place : topics.places()) {
                    if (topics.state()
                            .led(place.topic(), place.partition())
                            .filter(led -> !led.writable())
                            .isPresent()) {
                        throw StepRepeater.notYet(place + " takes no writes here yet.");
                    }
                }
                return whereToWrite(names, topics);
            });
        } catch (ApiException e) {
            return "The topics may be closed here. Run the command again: it returns them, or opens them here. "
                    + e.getMessage();
        }
    }

    private static String whereToWrite(Set<String> names, ChosenTopics open) {
        var returned = new TreeSet<>(names);
        returned.removeAll(open.names());
        if (returned.isEmpty() && notBegun(open).names().equals(names)) {
            return "The source is unchanged, and applications can go on here.";
        }
        var sentences = new ArrayList<String>();
        if (!returned.isEmpty()) {
            sentences.add(
                    "Back at the source, where producers must write now: " + CutOverPhrases.topics(returned) + ".");
        }
        if (!open.isEmpty()) {
            sentences.add("This cluster has all records of " + open.words()
                    + " and takes writes, so applications can go on here."
                    + " Keep them from the source, whose write block "
                    + (open.with(MirrorFence.SET).isEmpty() ? "is" : "may be")
                    + " gone. A later \"barnabas mirror back\" writes only what the source still lacks.");
        }
        return String.join(" ", sentences);
    }

    /** Leaves out what another command has returned or copied anew meanwhile. */
    private ChosenTopics look(Set<String> names) {
        var state = MirrorClusters.existing(migration.stateWithNotes());
        return new ChosenTopics(state, state.topics())
                .in(MirrorTopicState.MOVED, MirrorTopicState.CLOSED)
                .where(topic -> names.contains(topic.name()));
    }

    /** The topics, once their ends can no longer change. */
    private ChosenTopics closed(Set<String> names) {
        var topics = look(names);
        topics.requireKnownEverywhere();
        for (var place : topics.places()) {
            var led = topics.led(place);
            if (led.writable() || led.highWatermark() < led.logEnd()) {
                throw StepRepeater.notYet(place + " still takes or replicates writes here.");
            }
        }
        return topics;
    }

    /** Applications may run at the source again once a topic has returned, so nothing is written for it after that. */
    private ChosenTopics underWay(Set<String> names) {
        var topics = closed(names);
        return topics.where(topic -> BackNote.of(topics.state(), topic).isPresent());
    }

    private static ChosenTopics notBegun(ChosenTopics topics) {
        return topics.where(topic -> BackNote.of(topics.state(), topic).isEmpty());
    }
}
