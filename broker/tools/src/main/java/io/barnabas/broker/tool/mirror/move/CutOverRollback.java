package io.barnabas.broker.tool.mirror.move;

import java.util.Optional;

import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.mirror.MirrorFence;
import io.barnabas.protocol.mirror.MirrorTopicState;

/** Gives the source back to its producers after a cut-over has failed, unless some of its topics have moved. */
final class CutOverRollback {
    private final MirrorClusters migration;
    private final SourceFence fence;

    CutOverRollback(MirrorClusters migration, SourceFence fence) {
        this.migration = migration;
        this.fence = fence;
    }

    /**
     * Returns only if the topics have moved after all, because just the answer was lost.
     *
     * @throws ApiException the failure, and where it has left the topics
     */
    void after(ApiException failure, TopicChoice choice) {
        Optional<String> outcome;
        try {
            outcome = retreat(choice);
        } catch (ApiException e) {
            outcome = Optional.of("Topics may have moved, and a write block may still be set: " + e.getMessage()
                    + " Run the command again, or \"barnabas mirror cancel --yes\".");
        }
        if (outcome.isPresent()) {
            throw new ApiException(failure.error(), failure.getMessage() + " " + outcome.get());
        }
    }

    private Optional<String> retreat(TopicChoice choice) {
        var waiting = StepRepeater.toUndo(migration);
        var left = waiting.get(() -> {
            // A request to move that is still on its way must not arrive after we have said that nothing moved.
            new AlterMirrorCalls(migration).nextTurn();
            return ChosenTopics.of(migration.stateWithNotes(), choice)
                    .where(topic -> topic.state() != MirrorTopicState.MOVED.code());
        });
        if (left.isEmpty()) {
            return Optional.empty();
        }
        if (left.state().notes().containsKey(WritePause.HALFWAY)) {
            return Optional.of("Some topics have moved, but not " + left.words() + ". Run the command again.");
        }
        var mirrored = left.in(MirrorTopicState.COPYING, MirrorTopicState.STOPPED);
        waiting.until(() -> fence.requireLifted(mirrored.names()));
        return Optional.of("Not moved: " + left.words() + ". "
                + (mirrored.with(MirrorFence.SET, MirrorFence.LIFTING).isEmpty() ? "" : "The write block is lifted. ")
                + "Applications can go on at the source.");
    }
}
