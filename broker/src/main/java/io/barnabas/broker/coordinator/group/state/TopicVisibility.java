package io.barnabas.broker.coordinator.group.state;

import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Says which topics a client may see. The answer may come later, on any thread. */
@FunctionalInterface
public interface TopicVisibility {
    /** Never blocks. The answer is the visible topics and null, or null and the reason why they are not known */
    void filter(Set<String> topics, BiConsumer<Set<String>, Throwable> answer);

    static TopicVisibility of(Predicate<String> seesTopic) {
        return (topics, answer) ->
                answer.accept(topics.stream().filter(seesTopic).collect(Collectors.toSet()), null);
    }
}
