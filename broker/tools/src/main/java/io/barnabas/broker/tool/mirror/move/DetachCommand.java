package io.barnabas.broker.tool.mirror.move;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.tool.mirror.CommandOutput;
import io.barnabas.broker.tool.mirror.HaltReason;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.mirror.MirrorFence;
import io.barnabas.protocol.mirror.MirrorTopicState;

/** {@code mirror detach}: makes the copy writable for a rehearsal. It neither changes the source nor needs it. */
public final class DetachCommand {
    private final MirrorClusters migration;
    private final CommandOutput output;

    public DetachCommand(MirrorClusters migration) {
        this.migration = migration;
        this.output = migration.output();
    }

    public void run(TopicChoice choice, boolean confirmed) {
        var chosen = ChosenTopics.ofEachPart(migration, migration.state(), choice);
        var toDetach = toDetach(chosen);
        if (toDetach.isEmpty() && chosen.in(MirrorTopicState.DETACHED).isEmpty()) {
            throw CutOverPhrases.refusal("Only a topic that is still mirrored can be detached, and none of these is.");
        }
        if (chosen.state().newest().hadProducers()) {
            output.warn("Restart the producers that ran against this cluster before the mirror began, if they are to"
                    + " write to these topics. Their ids may be those of copied producers.");
        }
        if (!confirmed) {
            output.result(Map.of("wouldDetach", List.copyOf(toDetach.names())), plan(toDetach));
            return;
        }
        var waiting = new StepRepeater(migration, CutOverOptions.DEFAULT_TIMEOUT_MS);
        var halt = new ForcedCutOver(migration, MirrorAction.DETACH, HaltReason.DETACH);
        waiting.until(() -> halt.attempt(toDetach(ChosenTopics.of(migration.state(), choice))));
        var opening = new PostMoveAbort(migration);
        var detached = waiting.get(() -> {
            var topics = ChosenTopics.of(migration.state(), choice).in(MirrorTopicState.DETACHED);
            opening.attempt(topics);
            return topics;
        });
        opening.sentences().forEach(output::warn);
        var json = new LinkedHashMap<String, Object>();
        json.put("detached", List.copyOf(detached.names()));
        json.put("abortedTransactions", opening.abortedTransactions());
        output.result(
                json,
                List.of(
                        "Detached " + detached.words() + ". Applications can write here, and the source is untouched.",
                        "Group offsets are those of the last sync. \"barnabas mirror recopy\" ends the rehearsal."));
    }

    private static ChosenTopics toDetach(ChosenTopics chosen) {
        var mirrored = chosen.in(MirrorTopicState.COPYING, MirrorTopicState.STOPPED);
        var fenced = mirrored.with(MirrorFence.SET, MirrorFence.LIFTING);
        if (!fenced.isEmpty()) {
            throw CutOverPhrases.refusal("A cut-over has blocked writes to " + fenced.words()
                    + " at the source. Complete it, or run \"barnabas mirror cancel --yes\".");
        }
        return mirrored;
    }

    private static List<String> plan(ChosenTopics topics) {
        return topics.isEmpty()
                ? List.of("The topics are detached already.")
                : List.of(
                        "This would stop copying " + topics.words() + " and let applications write here."
                                + " Before a real cut-over, they must be copied anew.",
                        "Nothing was changed. Add --yes to do it.");
    }
}
