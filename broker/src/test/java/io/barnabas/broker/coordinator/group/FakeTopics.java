package io.barnabas.broker.coordinator.group;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

import io.barnabas.broker.coordinator.Decision;
import io.barnabas.broker.coordinator.Moment;
import io.barnabas.broker.coordinator.group.consumer.ConsumerGroupProtocol;
import io.barnabas.broker.coordinator.group.consumer.RegexesWanted;
import io.barnabas.broker.coordinator.group.topics.TopicFacts;
import io.barnabas.broker.coordinator.group.topics.Topics;
import io.barnabas.protocol.Uuid;

/**
 * Topics by name with their partition counts; immutable. The id of a topic depends on its name, and on how often this
 * name was used.
 */
public record FakeTopics(Map<String, TopicFacts> byName, long version, long creationVersion, long changeVersion)
        implements Topics {
    static final FakeTopics NONE = new FakeTopics(Map.of(), 1, 1, 1);

    /** Null if the expression is valid. The JDK's regular expressions are sufficient for the simple ones in tests. */
    static String flaw(String regex) {
        try {
            Pattern.compile(Objects.requireNonNullElse(regex, ""));
            return null;
        } catch (PatternSyntaxException e) {
            return e.getDescription();
        }
    }

    /** Does what the broker does outside of the shard, and returns the shard's decision on the result. */
    static Decision resolve(GroupShard shard, Moment now, RegexesWanted wanted) {
        var matches = new HashMap<String, Set<String>>();
        for (var regex : wanted.regexes()) {
            matches.put(
                    regex,
                    wanted.topics().names().stream()
                            .filter(Pattern.compile(regex).asMatchPredicate())
                            .filter(topic -> isVisible(wanted, topic))
                            .collect(Collectors.toSet()));
        }
        return shard.protocol(ConsumerGroupProtocol.class).resolve(now, wanted, matches);
    }

    FakeTopics with(String name, int partitions) {
        var known = byName.get(name);
        var id = known == null ? new Uuid(name.hashCode(), version) : known.id();
        var next = new TreeMap<>(byName);
        next.put(name, new TopicFacts(id, name, partitions, partition -> List.of()));
        return new FakeTopics(next, version + 1, known == null ? version + 1 : creationVersion, version + 1);
    }

    FakeTopics without(String name) {
        var next = new TreeMap<>(byName);
        next.remove(name);
        return new FakeTopics(next, version + 1, creationVersion, version + 1);
    }

    @Override
    public TopicFacts byName(String name) {
        return byName.get(name);
    }

    @Override
    public TopicFacts byId(Uuid id) {
        return byName.values().stream()
                .filter(topic -> topic.id().equals(id))
                .findFirst()
                .orElse(null);
    }

    @Override
    public Collection<String> names() {
        return byName.keySet();
    }

    private static boolean isVisible(RegexesWanted wanted, String topic) {
        var seen = new HashSet<String>();
        wanted.caller().visibleTopics().filter(Set.of(topic), (visible, failure) -> seen.addAll(visible));
        return seen.contains(topic);
    }
}
