package io.barnabas.broker.tool.balance;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Layouts;
import io.barnabas.broker.client.OwnConfigs;
import io.barnabas.broker.client.OwnConfigs.Setting;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.balance.Layout;
import io.barnabas.broker.client.balance.PartitionState;
import io.barnabas.broker.client.balance.Plan;
import io.barnabas.broker.client.balance.Planner;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** {@code barnabas topic replicate}. */
public final class Replicate {
    /** Brokers create these with a min.insync.replicas of their own, which suits their replicas at that time. */
    private static final List<String> WITH_OWN_MINIMUM = List.of("__share_group_state", "__transaction_state");

    private final Client client;
    private final Set<String> named;
    private final int replicas;

    /** Prepares the change of some topics, or of all if none is named. */
    public Replicate(Client client, Collection<String> named, int replicas) {
        this.client = client;
        this.named = new TreeSet<>(named);
        this.replicas = replicas;
    }

    /** Returns the exit code. Throws ApiException with a sentence if the change is refused. */
    public int run(Streams streams, MoveOptions options) {
        var topics = new Topics(client);
        named.forEach(name -> need(name, topics));
        int brokers = new Layouts(client).registered().size();
        if (replicas > brokers) {
            throw new ApiException(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    replicas + " replicas need as many brokers, but the cluster has " + brokers + ".");
        }
        var chosen = topics.all();
        chosen.keySet().removeIf(topic -> !includes(topic));
        var minimums = minimums(chosen.keySet());
        minimums.keySet().removeAll(WITH_OWN_MINIMUM);
        refuseWeakening(minimums, topic -> chosen.get(topic).partitions().stream()
                .anyMatch(partition -> partition.replicaNodes().size() > replicas));
        advice(minimums).ifPresent(streams.err()::println);
        var job = new Job("topic replicate", Set.of(), this::plan, this::includes, this::settings);
        return new Mover(client, streams, options).run(job).exitCode();
    }

    private static void need(String name, Topics topics) {
        try {
            topics.existing(name);
        } catch (ApiException e) {
            if (e.error() != ErrorCode.INVALID_TOPIC_EXCEPTION) {
                throw e;
            }
            throw new ApiException(
                    e.error(),
                    "\"" + name + "\" is not a valid name of a topic."
                            + (name.contains(",") ? " Put spaces between topics, not commas." : ""));
        }
    }

    private boolean includes(String topic) {
        return named.isEmpty() || named.contains(topic);
    }

    private Set<String> topics(Layout layout) {
        return layout.partitions().stream()
                .map(PartitionState::topic)
                .filter(this::includes)
                .collect(Collectors.toSet());
    }

    private Plan plan(Layout layout) {
        return Planner.replicate(
                layout, topics(layout).stream().collect(Collectors.toMap(topic -> topic, topic -> replicas)));
    }

    /** The min.insync.replicas of topics. */
    private Map<String, Integer> minimums(Collection<String> topics) {
        Map<String, Integer> minimums = new TreeMap<>();
        new OwnConfigs(client)
                .read(topics.stream()
                        .map(topic -> Setting.ofTopic(topic, Throttle.MIN_IN_SYNC))
                        .toList())
                .forEach((setting, value) -> minimums.put(setting.name(), Integer.valueOf(value.text())));
        return minimums;
    }

    private void refuseWeakening(Map<String, Integer> minimums, Predicate<String> shrinks) {
        var weakened = where(minimums, minimum -> minimum > replicas).stream()
                .filter(shrinks)
                .toList();
        if (!weakened.isEmpty()) {
            throw new ApiException(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    Throttle.MIN_IN_SYNC + " promises more than " + Report.count(replicas, "replica") + " for "
                            + names(weakened) + ". Lower it first, with \"barnabas config set\".");
        }
    }

    private Optional<String> advice(Map<String, Integer> minimums) {
        var tight = where(minimums, minimum -> replicas > 1 && minimum >= replicas);
        if (!tight.isEmpty()) {
            return Optional.of("Note: with their " + Throttle.MIN_IN_SYNC + ", writes with acks=all to " + names(tight)
                    + " will fail while one replica is down.");
        }
        var loose = where(minimums, minimum -> replicas >= 3 && minimum == 1);
        return loose.isEmpty()
                ? Optional.empty()
                : Optional.of("Note: " + Throttle.MIN_IN_SYNC + " is 1 for " + names(loose) + ", so one replica alone"
                        + " may acknowledge a write. Raise it to 2 afterwards, with \"barnabas config set\".");
    }

    private static List<String> where(Map<String, Integer> minimums, Predicate<Integer> test) {
        return minimums.keySet().stream()
                .filter(topic -> test.test(minimums.get(topic)))
                .toList();
    }

    private static String names(List<String> topics) {
        return topics.size() <= 3
                ? String.join(", ", topics)
                : String.join(", ", topics.subList(0, 3)) + " and " + (topics.size() - 3) + " more";
    }

    /** The coordinators' topics must bear the loss of one replica, and from three on, write to two. */
    private Map<Setting, String> settings(Layout layout) {
        Map<Setting, String> settings = new LinkedHashMap<>();
        var present = WITH_OWN_MINIMUM.stream().filter(topics(layout)::contains).toList();
        minimums(present).forEach((topic, minimum) -> {
            int wanted = Math.max(1, Math.min(replicas - 1, Math.max(2, minimum)));
            if (wanted != minimum) {
                settings.put(Setting.ofTopic(topic, Throttle.MIN_IN_SYNC), Integer.toString(wanted));
            }
        });
        return settings;
    }
}
