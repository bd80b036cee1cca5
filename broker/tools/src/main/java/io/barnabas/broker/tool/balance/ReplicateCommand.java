package io.barnabas.broker.tool.balance;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.admin.ClusterLayoutReader;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.move.MoveTask;

/** {@code barnabas topic replicate}. */
public final class ReplicateCommand {
    private final Client client;
    private final MoveTask task;
    private final int replicas;

    /** Prepares the change of some topics, or of all if none is named. */
    public ReplicateCommand(Client client, Collection<String> named, int replicas) {
        this.client = client;
        task = MoveTask.replicate(named, replicas);
        this.replicas = replicas;
    }

    /** Returns the exit code. Throws ApiException with a sentence if the change is refused. */
    public int run(Streams streams, MoveOptions options) {
        var topics = new Topics(client);
        task.topics().forEach(name -> need(name, topics));
        int brokers = new ClusterLayoutReader(client).registered().size();
        if (replicas > brokers) {
            throw new ApiException(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    replicas + " replicas need as many brokers, but the cluster has " + brokers + ".");
        }
        var chosen = topics.all();
        chosen.keySet().removeIf(topic -> !task.includes(topic));
        var minimums = MovePreview.minimums(client, chosen.keySet());
        minimums.keySet().removeAll(MoveTask.TOPICS_WITH_OWN_MINIMUM);
        refuseWeakening(minimums, topic -> chosen.get(topic).partitions().stream()
                .anyMatch(partition -> partition.replicaNodes().size() > replicas));
        advice(minimums).ifPresent(streams.err()::println);
        return new MoveCommand(client, streams, options).run(task).exitCode();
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

    private void refuseWeakening(Map<String, Integer> minimums, Predicate<String> shrinks) {
        var weakened = where(minimums, minimum -> minimum > replicas).stream()
                .filter(shrinks)
                .toList();
        if (!weakened.isEmpty()) {
            throw new ApiException(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    MovePreview.MIN_IN_SYNC + " promises more than " + MoveReport.count(replicas, "replica") + " for "
                            + names(weakened) + ". Lower it first, with \"barnabas config set\".");
        }
    }

    private Optional<String> advice(Map<String, Integer> minimums) {
        var tight = where(minimums, minimum -> replicas > 1 && minimum >= replicas);
        if (!tight.isEmpty()) {
            return Optional.of("Note: with their " + MovePreview.MIN_IN_SYNC + ", writes with acks=all to "
                    + names(tight) + " will fail while one replica is down.");
        }
        var loose = where(minimums, minimum -> replicas >= 3 && minimum == 1);
        return loose.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "Note: " + MovePreview.MIN_IN_SYNC + " is 1 for " + names(loose) + ", so one replica alone"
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
}
