package io.barnabas.broker.tool.mirror.move;

import java.util.Map;
import java.util.TreeMap;

import io.barnabas.broker.tool.mirror.HaltReason;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.mirror.MirrorTopicState;

/**
 * Makes topics writable without asking the source. Copying stops first, so that the recorded offsets are really those
 * at which the copy ends.
 */
final class ForcedCutOver {
    private final MirrorClusters migration;
    private final MirrorAction action;
    private final HaltReason reason;
    private Map<TopicPartition, Long> lastEnds = Map.of();

    ForcedCutOver(MirrorClusters migration, MirrorAction action, HaltReason reason) {
        this.migration = migration;
        this.action = action;
        this.reason = reason;
    }

    /** A step for {@link StepRepeater}, for topics that are copying or stopped. */
    void attempt(ChosenTopics topics) {
        if (topics.isEmpty()) {
            return;
        }
        var copying = topics.in(MirrorTopicState.COPYING);
        for (var portion : AlterMirrorCalls.portions(copying)) {
            var request = AlterMirrorCalls.request(MirrorAction.STOP, portion);
            request.topics().forEach(topic -> topic.reason(reason.sentence()));
            migration.alter(request);
        }
        if (!copying.isEmpty()) {
            throw StepRepeater.notYet("The copy is stopping.");
        }
        topics.requireKnownEverywhere();
        requireStill(topics);
        if (action == MirrorAction.MOVE) {
            GroupHandover.noteForced(migration, topics);
        }
        for (var portion : AlterMirrorCalls.portions(topics)) {
            migration.alter(AlterMirrorCalls.atLogEnds(action, portion)
                    .turn(topics.state().turn())
                    .forced(action == MirrorAction.MOVE));
        }
    }

    private void requireStill(ChosenTopics topics) {
        var ends = new TreeMap<TopicPartition, Long>();
        for (var place : topics.places()) {
            var led = topics.led(place);
            if (led.inSyncEnd() < led.logEnd()) {
                throw StepRepeater.notYet("The followers of " + place + " are behind their leader.");
            }
            ends.put(place, led.logEnd());
        }
        // A leader may still have been writing what it had fetched before the stop.
        if (!ends.equals(lastEnds)) {
            lastEnds = ends;
            throw StepRepeater.notYet("The copy is stopping.");
        }
    }
}
