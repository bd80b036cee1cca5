package io.barnabas.broker.tool.mirror.move;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.broker.tool.mirror.FindingsVerdict;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeMirrorResponse.LedPartition;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.mirror.MirrorFence;
import io.barnabas.protocol.mirror.MirrorTopicState;

/** Some topics of the mirror, as one look at our brokers has found them. */
record ChosenTopics(MirrorState state, List<MirrorTopic> topics) {
    /** The topics that the operator has named. There is at least one. */
    static ChosenTopics of(MirrorState state, TopicChoice choice) {
        MirrorClusters.existing(state);
        var chosen = new ChosenTopics(state, state.topics()).where(topic -> choice.matches(topic.name()));
        if (chosen.isEmpty()) {
            throw CutOverPhrases.refusal("The mirror has no such topic. \"barnabas mirror status\" lists its topics.");
        }
        return chosen;
    }

    /** Like {@link #of}, but also refuses a part of the choice that matches nothing. */
    static ChosenTopics ofEachPart(MirrorClusters migration, MirrorState state, TopicChoice choice) {
        var chosen = of(state, choice);
        new FindingsVerdict(migration, choice.unmatched(state)).requireClear();
        return chosen;
    }

    ChosenTopics where(Predicate<MirrorTopic> condition) {
        return new ChosenTopics(state, topics.stream().filter(condition).toList());
    }

    ChosenTopics in(MirrorTopicState... states) {
        return where(topic -> List.of(states).contains(MirrorTopicState.of(topic.state())));
    }

    ChosenTopics with(MirrorFence... fences) {
        return where(topic -> List.of(fences).contains(MirrorFence.of(topic.fence())));
    }

    boolean isEmpty() {
        return topics.isEmpty();
    }

    SortedSet<String> names() {
        return topics.stream().map(MirrorTopic::name).collect(Collectors.toCollection(TreeSet::new));
    }

    List<TopicPartition> places() {
        return topics.stream().flatMap(topic -> places(topic).stream()).toList();
    }

    static List<TopicPartition> places(MirrorTopic topic) {
        return IntStream.range(0, topic.partitionCount())
                .mapToObj(index -> new TopicPartition(topic.name(), index))
                .toList();
    }

    /** What the leader here says. */
    LedPartition led(TopicPartition place) {
        return state.led(place.topic(), place.partition())
                .orElseThrow(() -> StepRepeater.notYet(place + " has no leader here."));
    }

    /** Where the copy ended. A partition that was added here later has nothing of the source. */
    long movedAt(TopicPartition place) {
        var offsets = state.topic(place.topic()).movedAtOffsets();
        return place.partition() < offsets.size() ? Math.max(0, offsets.get(place.partition())) : 0;
    }

    /** Waits until no running broker can still act on an earlier state of the mirror. */
    void requireKnownEverywhere() {
        var behind = new TreeSet<>(state.silentBrokers());
        state.brokers().forEach((id, answer) -> {
            if (answer.revision() < state.newest().revision()) {
                behind.add(id);
            }
        });
        if (!behind.isEmpty()) {
            throw StepRepeater.notYet(
                    "Our broker " + behind.first() + " has not confirmed the last change of the mirror.");
        }
    }

    /** The names in a sentence. */
    String words() {
        return CutOverPhrases.topics(names());
    }
}
