package io.barnabas.broker.tool.mirror.move;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.barnabas.broker.client.PendingOffsets;
import io.barnabas.broker.tool.mirror.CommandOutput;
import io.barnabas.broker.tool.mirror.HaltReason;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.copy.GroupOffsetsSnapshot;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.message.DescribeMirrorResponse;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.mirror.MirrorFence;
import io.barnabas.protocol.mirror.MirrorTopicState;

/** {@code mirror cut-over}: ends the copy of topics, and lets producers write here. */
public final class CutOver {
    private final MirrorClusters migration;
    private final CommandOutput output;

    /** When the source became quiet, and when the fence took effect. Empty if this command did not see it happen. */
    private record Times(Optional<Long> quietSinceMs, Optional<Long> fencedSinceMs) {
        static final Times UNKNOWN = new Times(Optional.empty(), Optional.empty());
    }

    public CutOver(MirrorClusters migration) {
        this.migration = migration;
        this.output = migration.output();
    }

    /** Throws an ApiException with a sentence if the topics have not moved, or are not writable yet. */
    public void run(CutOverOptions options, boolean confirmed) {
        var waiting = new StepRepeater(migration, options.timeoutMs());
        var chosen = ChosenTopics.of(migration.stateWithNotes(), options.topics());
        var toMove = toMove(chosen, options);
        boolean isForced = options.writers() == WriterExclusion.LOST;
        if (!toMove.isEmpty()) {
            requireNewProducers(chosen.state(), options);
            warnBeforehand(toMove, options, waiting);
        }
        var json = new LinkedHashMap<String, Object>();
        if (!isForced && !toMove.isEmpty()) {
            var offsets =
                    waiting.get(() -> new GroupOffsetsSnapshot(migration, toMove.names(), PendingOffsets.TAKE_OLD));
            var warnings =
                    waiting.get(() -> new GroupHandover(migration, options.keptGroups()).requireDecided(offsets));
            // A cut-over that runs says this with its result.
            if (!confirmed) {
                warnings.forEach(output::warn);
            }
            json.put("refusedGroups", offsets.refused());
        }
        if (isForced || !chosen.where(MirrorTopic::forced).isEmpty()) {
            var losses = new PossibleLosses(toMove.where(topic -> isForced));
            losses.sentences().forEach(output::warn);
            // Once a topic has moved, nobody knows any more how far the source had come.
            json.put("missingRecords", isForced && !toMove.isEmpty() ? losses.records() : null);
        }
        if (!confirmed) {
            json.put("wouldMove", List.copyOf(toMove.names()));
            output.result(json, plan(toMove, options));
            return;
        }
        Supplier<ChosenTopics> look = () -> toMove(ChosenTopics.of(migration.state(), options.topics()), options);
        var times = Times.UNKNOWN;
        if (isForced) {
            force(waiting, look);
        } else if (!toMove.isEmpty()) {
            times = move(options, waiting, look);
        }
        var moved = open(options, waiting, json);
        report(moved, toMove.isEmpty(), times, json);
    }

    /** Those that have still to move. Applications would switch for all, so none is left out in silence. */
    private static ChosenTopics toMove(ChosenTopics chosen, CutOverOptions options) {
        var changed = chosen.in(MirrorTopicState.DETACHED, MirrorTopicState.CLOSED, MirrorTopicState.RETURNED);
        if (!changed.isEmpty()) {
            throw CutOverPhrases.refusal(
                    "No longer a copy of the source, after a rehearsal or the way back: " + changed.words()
                            + ". Copy them anew with \"barnabas mirror recopy\", or leave them out with --topics.");
        }
        var stopped = chosen.in(MirrorTopicState.STOPPED);
        if (!stopped.isEmpty() && options.writers() != WriterExclusion.LOST) {
            var first = stopped.topics().get(0);
            throw CutOverPhrases.refusal("The copy of " + first.name() + " has stopped. " + first.reason()
                    + " Copy it anew with \"barnabas mirror recopy\", leave it out with --topics, or use --force.");
        }
        return chosen.in(MirrorTopicState.COPYING, MirrorTopicState.STOPPED);
    }

    private static void requireNewProducers(MirrorState state, CutOverOptions options) {
        if (state.newest().hadProducers() && !options.producersRestarted()) {
            throw CutOverPhrases.refusal(
                    "This cluster had producers before the mirror began. One that still runs may have the "
                            + "id of a copied producer, and its records would be dropped as duplicates. Restart them, and "
                            + "confirm that with --producers-restarted.");
        }
    }

    private void warnBeforehand(ChosenTopics topics, CutOverOptions options, StepRepeater waiting) {
        var state = topics.state();
        for (var place : topics.places()) {
            state.led(place.topic(), place.partition())
                    .filter(led -> led.skippedRecords() > 0)
                    .ifPresent(led ->
                            output.warn("The source deleted " + CutOverPhrases.count(led.skippedRecords(), "record")
                                    + " of " + place + " before we could copy them."));
        }
        if (options.writers() == WriterExclusion.LOST) {
            if (state.brokers().values().stream().anyMatch(DescribeMirrorResponse::sourceReached)) {
                output.warn("Our brokers last found the source running. Nothing keeps its producers from writing.");
            }
            return;
        }
        var unfenced = topics.with(MirrorFence.NONE).names();
        if (options.writers() == WriterExclusion.FENCED && !unfenced.isEmpty()) {
            // Refuses a fence that cannot be made, before the long comparison.
            waiting.until(() -> new FencePlan(migration.source(), options.allowsEveryone()).notes(unfenced));
        }
        var moved = new ChosenTopics(state, state.topics())
                .in(MirrorTopicState.MOVED)
                .names();
        var mirrored = TopicChoice.of(state.newest().topicPattern());
        Predicate<String> stays = topic -> !moved.contains(topic)
                && !(mirrored.matches(topic) && options.topics().matches(topic));
        waiting.get(() -> GroupHandover.divided(migration.source(), topics.names(), stays))
                .forEach(output::warn);
    }

    private static List<String> plan(ChosenTopics topics, CutOverOptions options) {
        if (topics.isEmpty()) {
            return List.of("The topics have moved already.");
        }
        var how =
                switch (options.writers()) {
                    case FENCED -> "after it has compared them, and has denied writes at the source with an ACL.";
                    case STOPPED -> "after it has compared them, and you have stopped their applications.";
                    case LOST -> "as they are, and abort their open transactions.";
                };
        return List.of(
                "This would move " + topics.words() + " here " + how, "Nothing was changed. Add --yes to do it.");
    }

    private void force(StepRepeater waiting, Supplier<ChosenTopics> look) {
        var halt = new ForcedCutOver(migration, MirrorAction.MOVE, HaltReason.FORCED_CUT_OVER);
        waiting.until(() -> {
            var topics = look.get();
            // Without the source, nobody could finish lifting its fence.
            new AlterMirrorCalls(migration).send(MirrorAction.FENCE_LIFTED, topics.with(MirrorFence.LIFTING));
            halt.attempt(topics);
        });
    }

    private Times move(CutOverOptions options, StepRepeater waiting, Supplier<ChosenTopics> look) {
        var fence = new SourceFence(migration);
        var proof = new CutOverVerification(migration);
        var pause = new WritePause(migration, options, look, fence, proof);
        try {
            waiting.until(() ->
                    fence.requireLifted(look.get().with(MirrorFence.LIFTING).names()));
            new CutOverPreparation(migration, waiting, look).run(options.topics(), proof);
            output.say(
                    options.writers() == WriterExclusion.FENCED
                            ? "The copy is ready. Blocking writes at the source; stop the applications now."
                            : "The copy is ready. Stop the applications now.");
            waiting.until(pause::attempt);
        } catch (ApiException e) {
            new CutOverRollback(migration, fence).after(e, options.topics());
        }
        pause.warnings().forEach(output::warn);
        return new Times(pause.sinceMs(), fence.sinceMs());
    }

    private ChosenTopics open(CutOverOptions options, StepRepeater waiting, Map<String, Object> json) {
        var opening = new PostMoveAbort(migration);
        ChosenTopics moved;
        try {
            moved = waiting.get(() -> {
                var topics =
                        ChosenTopics.of(migration.state(), options.topics()).in(MirrorTopicState.MOVED);
                opening.attempt(topics);
                return topics;
            });
        } catch (ApiException e) {
            throw new ApiException(
                    e.error(), e.getMessage() + " The topics have moved; run the command again to complete that.");
        }
        opening.sentences().forEach(output::warn);
        json.put("moved", List.copyOf(moved.names()));
        json.put("forced", !moved.where(MirrorTopic::forced).isEmpty());
        json.put("abortedTransactions", opening.abortedTransactions());
        return moved;
    }

    private void report(ChosenTopics moved, boolean hadMoved, Times times, Map<String, Object> json) {
        long nowMs = migration.clock().nowMs();
        var pauseMs = times.quietSinceMs().map(sinceMs -> nowMs - sinceMs);
        var fencedMs = times.fencedSinceMs().map(sinceMs -> nowMs - sinceMs);
        json.put("pauseMs", pauseMs.orElse(null));
        json.put("fencedMs", fencedMs.orElse(null));
        var when = pauseMs.map(ms -> ", " + ms + " ms after the source had become quiet")
                .orElse("");
        var lines = new ArrayList<String>();
        lines.add(hadMoved ? "Moved already: " + moved.words() + "." : "Moved " + moved.words() + " here" + when + ".");
        fencedMs.ifPresent(ms -> lines.add("The write block has refused writes for " + ms + " ms so far."));
        lines.add("Start the applications with the address of this cluster.");
        output.result(json, lines);
    }
}
