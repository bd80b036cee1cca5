package io.barnabas.broker.tool.mirror.move;

import java.util.Collections;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.protocol.mirror.MirrorFence;
import io.barnabas.protocol.mirror.MirrorTopicState;

/** {@code mirror cancel}: lifts the fence of topics that have not moved. Their copy goes on. */
public final class CancelCommand {
    private final MirrorClusters migration;

    public CancelCommand(MirrorClusters migration) {
        this.migration = migration;
    }

    public void run(TopicChoice choice, boolean confirmed) {
        var waiting = new StepRepeater(migration, CutOverOptions.DEFAULT_TIMEOUT_MS);
        var chosen = ChosenTopics.ofEachPart(migration, migration.state(), choice);
        if (confirmed) {
            chosen = waiting.get(() -> {
                // A killed cut-over may have a request on its way.
                new AlterMirrorCalls(migration).nextTurn();
                return ChosenTopics.of(migration.stateWithNotes(), choice);
            });
        }
        var moved = chosen.in(MirrorTopicState.MOVED);
        if (!moved.isEmpty()) {
            migration.output().warn("Moved already: " + moved.words() + ". \"barnabas mirror back\" returns them.");
        }
        // The fence of a closed topic is left to "back", which first makes sure that its records can return.
        var fenced = chosen.in(MirrorTopicState.COPYING, MirrorTopicState.STOPPED)
                .with(MirrorFence.SET, MirrorFence.LIFTING);
        var names = List.copyOf(fenced.names());
        if (!confirmed && !fenced.isEmpty()) {
            migration
                    .output()
                    .result(
                            Map.of("wouldLift", names),
                            List.of(
                                    "This would lift the write block of " + fenced.words() + " at the source.",
                                    "Nothing was changed. Add --yes to do it."));
            return;
        }
        if (confirmed) {
            lift(fenced, waiting);
        }
        migration
                .output()
                .result(
                        Map.of(confirmed ? "lifted" : "wouldLift", names),
                        List.of(
                                fenced.isEmpty()
                                        ? "No topic that is still mirrored has a write block."
                                        : "Lifted the write block of " + fenced.words()
                                                + ". Applications can go on at the source."));
    }

    private void lift(ChosenTopics fenced, StepRepeater waiting) {
        var names = fenced.names();
        waiting.until(() -> {
            new SourceFence(migration).requireLifted(names);
            var state = migration.stateWithNotes();
            var overtaken = new ChosenTopics(state, state.topics())
                    .in(MirrorTopicState.MOVED)
                    .where(topic -> names.contains(topic.name()));
            if (!overtaken.isEmpty()) {
                throw CutOverPhrases.refusal("A cut-over was faster, and has moved " + overtaken.words() + ".");
            }
            if (state.notes().containsKey(WritePause.HALFWAY)) {
                migration.note(Collections.singletonMap(WritePause.HALFWAY, null));
            }
        });
    }
}
