package io.barnabas.broker.client.consumer;

import java.util.List;
import java.util.function.Predicate;

import io.barnabas.broker.client.ErrorCategories;
import io.barnabas.broker.client.LeaderCache;
import io.barnabas.broker.client.Topics;
import io.barnabas.protocol.ErrorCode;

/** The topics that somebody wants to read: those with certain names, or all that match a pattern. */
public final class Subscription {
    private final List<String> names;
    private final Predicate<String> pattern;
    private final boolean withInternal;

    private Subscription(List<String> names, Predicate<String> pattern, boolean withInternal) {
        this.names = names;
        this.pattern = pattern;
        this.withInternal = withInternal;
    }

    public static Subscription of(List<String> names) {
        return new Subscription(names.stream().distinct().sorted().toList(), null, true);
    }

    public static Subscription matching(Predicate<String> pattern, boolean withInternal) {
        return new Subscription(null, pattern, withInternal);
    }

    /** Has the topics looked up from now on. */
    void watch(LeaderCache leaders) {
        if (names == null) {
            leaders.watchAll();
        } else {
            names.forEach(leaders::watch);
            leaders.doubt();
        }
    }

    /**
     * The names of the topics in order. Named topics need not exist.
     *
     * @throws io.barnabas.protocol.ApiException if a named topic cannot exist or must not be read
     */
    List<String> topics(LeaderCache leaders) {
        if (names == null) {
            return leaders.layouts().entrySet().stream()
                    .filter(topic -> topic.getValue().exists() && pattern.test(topic.getKey()))
                    .filter(topic -> withInternal || !topic.getValue().isInternal())
                    .map(topic -> topic.getKey())
                    .sorted()
                    .toList();
        }
        for (var name : names) {
            var layout = leaders.layouts().get(name);
            if (layout == null || ErrorCategories.isTemporary(layout.error())) {
                leaders.doubt();
            } else if (layout.error() != ErrorCode.NONE) {
                throw Topics.unusable(name, layout.error());
            }
        }
        return names;
    }
}
