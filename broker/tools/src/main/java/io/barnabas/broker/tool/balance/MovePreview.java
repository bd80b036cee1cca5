package io.barnabas.broker.tool.balance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.client.admin.ClusterLayoutReader;
import io.barnabas.broker.client.admin.ReassignmentAdmin;
import io.barnabas.broker.planner.BrokerState;
import io.barnabas.broker.planner.ClusterLayout;
import io.barnabas.broker.planner.JobPlanner;
import io.barnabas.broker.planner.MoveBatches;
import io.barnabas.broker.planner.PartitionMove;
import io.barnabas.broker.planner.PartitionState;
import io.barnabas.broker.planner.ReassignmentPlan;
import io.barnabas.broker.planner.ThrottleRates;
import io.barnabas.broker.text.Size;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.move.MoveTask;

/**
 * What a job would do if it began now. The controller plans with the same code, when the moves under way have ended.
 *
 * @param minimums the topics that get another min.insync.replicas at the end
 * @param underWay how many reassignments the job would wait for
 */
record MovePreview(ClusterLayout layout, ReassignmentPlan plan, Map<String, Integer> minimums, int underWay) {
    static final String MIN_IN_SYNC = "min.insync.replicas";

    static MovePreview of(Client client, MoveTask task) {
        var layout = new ClusterLayoutReader(client).read(Set.of(task.brokerId()));
        var partitions = byId(layout);
        var ongoing = new ArrayList<PartitionMove>();
        new ReassignmentAdmin(client).list().forEach((id, found) -> {
            if (partitions.containsKey(id)) {
                ongoing.add(new PartitionMove(id.topic(), id.partition(), found.before(), found.after(), 0, ""));
            }
        });
        var up = layout.brokers().stream()
                .filter(BrokerState::up)
                .map(BrokerState::id)
                .toList();
        var planner = new JobPlanner(
                task, ongoing, move -> partitions.get(move.partition()).inSync(), up::contains);
        var minimums = minimums(
                client,
                task.topicsToConfigure().stream()
                        .filter(topic -> partitions.containsKey(new TopicPartition(topic, 0)))
                        .toList());
        minimums.values().removeIf(current -> task.minInsyncReplicas(current) == current);
        minimums.replaceAll((topic, current) -> task.minInsyncReplicas(current));
        return new MovePreview(
                layout,
                planner.plan(layout),
                minimums,
                planner.awaitedFirst().size() + planner.awaitedLast().size());
    }

    /** The min.insync.replicas of those topics that still exist. */
    static Map<String, Integer> minimums(Client client, Collection<String> topics) {
        var results = client.configs().ofTopics(topics, MIN_IN_SYNC).values();
        results.removeIf(result -> result.errorCode() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
        results.forEach(result -> Client.check(result.errorCode(), result.errorMessage()));
        Map<String, Integer> minimums = new TreeMap<>();
        ConfigAdmin.valuesIn(results, MIN_IN_SYNC)
                .forEach((topic, value) -> minimums.put(topic, Integer.valueOf(value.strip())));
        return minimums;
    }

    private static Map<TopicPartition, PartitionState> byId(ClusterLayout layout) {
        return layout.partitions().stream().collect(Collectors.toMap(PartitionState::id, partition -> partition));
    }

    boolean hasWork() {
        return !plan.isEmpty() || !minimums.isEmpty() || underWay > 0;
    }

    List<Integer> cordoned() {
        return layout.brokers().stream()
                .filter(BrokerState::cordoned)
                .map(BrokerState::id)
                .toList();
    }

    /** Measures how fast clients write, and throws ApiException if the moves could not catch up at this rate. */
    void refuseLowRate(Client client, long rate) {
        if (plan.moves().stream().allMatch(move -> move.added().isEmpty())) {
            return;
        }
        var first = new ClusterLayoutReader(client).sizes();
        long beganMs = client.clock().nowMs();
        client.clock().pause(ThrottleRates.SHORTEST_MS);
        var second = new ClusterLayoutReader(client).sizes();
        long ms = Math.max(ThrottleRates.SHORTEST_MS, client.clock().nowMs() - beganMs);
        ToLongFunction<PartitionMove> writeRate = move -> Math.max(
                        0,
                        second.getOrDefault(move.partition(), 0L)
                                - first.getOrDefault(move.partition(), Long.MAX_VALUE))
                * 1_000
                / ms;
        // If others than the preferred leaders lead and need more, the controller raises the rate.
        long used = MoveBatches.of(plan.moves()).stream()
                .mapToLong(batch -> ThrottleRates.used(
                        batch, writeRate, move -> move.before().get(0)))
                .max()
                .orElse(0);
        if (!ThrottleRates.suffices(rate, used)) {
            throw new ApiException(
                    ErrorCode.INVALID_CONFIG,
                    "At " + new Size(rate) + "/s the moves would not finish: new records alone need " + new Size(used)
                            + "/s. Use --rate " + (2 * used / 1024 + 1) + "K or more, or leave it out.");
        }
    }
}
