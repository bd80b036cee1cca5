package io.barnabas.broker.tool.mirror.move;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

import io.barnabas.broker.client.MirrorAlteration;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.protocol.message.AlterMirrorRequest.MirrorPartitionChange;
import io.barnabas.protocol.message.AlterMirrorRequest.MirrorTopicChange;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.mirror.MirrorAction;

/** Changes the mirror for chosen topics. */
final class AlterMirrorCalls {
    static final long ANY_TURN = -1;

    /** Each partition takes records of one decision of the controller, which has a limit. */
    private static final int MOST_PARTITIONS = 4_000;

    private static final int MOST_TOPICS = 500;

    private final MirrorClusters migration;

    AlterMirrorCalls(MirrorClusters migration) {
        this.migration = migration;
    }

    /** Shuts out the commands that began earlier, and makes later looks at least as new as all that they changed. */
    long nextTurn() {
        return migration.alter(new MirrorAlteration(MirrorAction.NEXT_TURN));
    }

    /** A request that names the topics. They must fit into one: see {@link #portions}. */
    static MirrorAlteration request(MirrorAction action, ChosenTopics portion) {
        var request = new MirrorAlteration(action);
        portion.topics().forEach(topic -> request.topics()
                .add(new MirrorTopicChange().name(topic.name()).topicId(topic.topicId())));
        return request;
    }

    /** A request with the log ends here, which is refused if one of the leaders has changed since it was asked. */
    static MirrorAlteration atLogEnds(MirrorAction action, ChosenTopics portion) {
        var request = request(action, portion);
        for (var change : request.topics()) {
            for (var place : ChosenTopics.places(portion.state().topic(change.name()))) {
                var led = portion.led(place);
                change.partitions()
                        .add(new MirrorPartitionChange()
                                .index(place.partition())
                                .offset(led.logEnd())
                                .leaderEpoch(led.leaderEpoch()));
            }
        }
        return request;
    }

    /** Divides topics so that each part fits into a request. A topic stays whole. */
    static List<ChosenTopics> portions(ChosenTopics chosen) {
        var portions = new ArrayList<List<MirrorTopic>>();
        int partitions = 0;
        for (var topic : chosen.topics()) {
            if (portions.isEmpty()
                    || partitions + topic.partitionCount() > MOST_PARTITIONS
                    || portions.get(portions.size() - 1).size() == MOST_TOPICS) {
                portions.add(new ArrayList<>());
                partitions = 0;
            }
            portions.get(portions.size() - 1).add(topic);
            partitions += topic.partitionCount();
        }
        return portions.stream()
                .map(topics -> new ChosenTopics(chosen.state(), topics))
                .toList();
    }

    /** Returns the turn after the last request. */
    long send(MirrorAction action, ChosenTopics chosen) {
        long turn = chosen.state().turn();
        for (var portion : portions(chosen)) {
            turn = migration.alter(request(action, portion));
        }
        return turn;
    }

    /** Sends the action in a turn, and lets the caller add notes for each topic. */
    void send(MirrorAction action, ChosenTopics chosen, long turn, BiConsumer<MirrorAlteration, MirrorTopic> notes) {
        for (var portion : portions(chosen)) {
            var request = request(action, portion).turn(turn);
            portion.topics().forEach(topic -> notes.accept(request, topic));
            migration.alter(request);
        }
    }
}
