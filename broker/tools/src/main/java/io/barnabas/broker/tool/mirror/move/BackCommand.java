package io.barnabas.broker.tool.mirror.move;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;

import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.mirror.MirrorTopicState;

/** {@code mirror back}: returns moved topics to the source, if their offsets can stay the same. */
public final class BackCommand {
    private final MirrorClusters migration;
    private final AlterMirrorCalls changes;
    private final BackRights rights;
    private final SourceWriteBack returning;

    public BackCommand(MirrorClusters migration) {
        this.migration = migration;
        this.changes = new AlterMirrorCalls(migration);
        this.rights = new BackRights(migration);
        this.returning = new SourceWriteBack(migration);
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
            long records = waiting.get(() -> new BackRules(migration).require(notBegun(look(names))));
            waiting.get(() -> rights.require(look(names))).ifPresent(migration.output()::warn);
            waiting.get(() -> returning.newTimestamps(look(names))).ifPresent(migration.output()::warn);
            showPlan(names, records);
            return;
        }
        if (!names.isEmpty()) {
            begin(names, waiting);
            complete(names, waiting);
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

    /** Closes the topics here, and notes that the source may change. If that fails, they are open again. */
    private void begin(Set<String> names, StepRepeater waiting) {
        var rules = new BackRules(migration);
        try {
            waiting.until(() -> rules.require(notBegun(look(names)).in(MirrorTopicState.MOVED)));
            var doubt = waiting.get(() -> rights.require(look(names)));
            doubt.ifPresent(migration.output()::warn);
            waiting.until(() -> GroupHandover.requireNoMembers(migration.target(), names, "here"));
            waiting.until(() -> {
                changes.send(MirrorAction.CLOSE, look(names).in(MirrorTopicState.MOVED));
                long turn = changes.nextTurn();
                var topics = notBegun(closed(names));
                rules.require(topics);
                // Applications may have written or committed since the first look.
                rights.require(topics)
                        .filter(text -> !doubt.equals(Optional.of(text)))
                        .ifPresent(migration.output()::warn);
                changes.send(MirrorAction.NOTE, topics, turn, BackNote.BEGUN::addTo);
            });
        } catch (ApiException failure) {
            throw new ApiException(failure.error(), failure.getMessage() + " " + reopen(names));
        }
    }

    /** Returns a sentence that says where the topics stand. */
    private String reopen(Set<String> names) {
        try {
            return StepRepeater.toUndo(migration).get(() -> {
                long turn = changes.nextTurn();
                var topics = look(names);
                var untouched = notBegun(topics);
                changes.send(MirrorAction.REOPEN, untouched.in(MirrorTopicState.CLOSED), turn, (request, topic) -> {});
                return untouched.topics().size() == topics.topics().size()
                        ? "The source is unchanged, and applications can go on here."
                        : "Some topics are on their way back, and stay closed here. Their write block may be gone.";
            });
        } catch (ApiException e) {
            return "The topics may be closed here; run the command again. " + e.getMessage();
        }
    }

    private void complete(Set<String> names, StepRepeater waiting) {
        var fence = "The write block at the source may be gone.";
        try {
            waiting.until(
                    () -> new SourceFence(migration).requireLifted(look(names).names()));
            fence = "Any write block at the source is gone, so producers can write there.";
            var timestamps = waiting.get(() -> returning.newTimestamps(underWay(names)));
            waiting.until(() -> {
                long turn = changes.nextTurn();
                returning.requireProducers(underWay(names), turn);
            });
            waiting.until(() -> returning.requireRecords(underWay(names)));
            waiting.until(() -> returning.requireOffsets(underWay(names).names()));
            waiting.until(() ->
                    changes.send(MirrorAction.RETURN, underWay(names), AlterMirrorCalls.ANY_TURN, BackNote::removeIn));
            timestamps.ifPresent(migration.output()::warn);
        } catch (ApiException e) {
            throw new ApiException(
                    e.error(),
                    e.getMessage() + " " + fence + " The topics are closed here, and have all their records."
                            + " Run the command again to go on, or \"barnabas mirror finish\" to stay here.");
        }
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
