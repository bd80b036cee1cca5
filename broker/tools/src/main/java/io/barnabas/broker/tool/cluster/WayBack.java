package io.barnabas.broker.tool.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.SeparateController;
import io.barnabas.broker.text.Table;
import io.barnabas.metadata.image.PreviousRelease;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.ApiVersionsResponse.FinalizedFeatureKey;
import io.barnabas.protocol.message.NodeReportResponse.NodeHealth;

/**
 * Whether the nodes of a cluster can return to the {@link PreviousRelease}.
 *
 * @param obstacles what has closed the way
 * @param unchecked the nodes that did not answer
 */
record WayBack(List<String> obstacles, List<Integer> unchecked) {
    /** Empty for Apache Kafka, and if all nodes that answer are older than release 0.6.0, which began to report damage. */
    static Optional<WayBack> ask(Client client, ClusterState state) {
        var up = state.nodes().stream()
                .filter(node -> node.status() == ClusterState.Status.UP)
                .map(ClusterState.Node::id)
                .toList();
        var reports = new TreeMap<>(client.reports().health(up));
        // A broker would wait for a controller that is down.
        if (!state.controllers().isEmpty() && state.controllers().stream().allMatch(ClusterState.Node::works)) {
            client.reports().controllers(up).stream()
                    .filter(SeparateController::answers)
                    .forEach(controller -> reports.put(controller.id(), controller.report()));
        }
        var healths = new TreeMap<Integer, NodeHealth>();
        reports.forEach((id, report) -> {
            if (report.errorCode() == ErrorCode.NONE.code()) {
                healths.put(id, report.health());
            }
        });
        var levels = client.cluster().versions(up).values().stream()
                .max(Comparator.comparingLong(ApiVersionsResponse::finalizedFeaturesEpoch))
                .map(ApiVersionsResponse::finalizedFeatures);
        var nodes = Stream.concat(state.nodes().stream(), state.controllers().stream())
                .map(ClusterState.Node::id)
                .toList();
        return levels.flatMap(finalized -> of(finalized, healths, nodes));
    }

    /** @param healths of the nodes that have answered */
    static Optional<WayBack> of(
            List<FinalizedFeatureKey> levels, Map<Integer, NodeHealth> healths, List<Integer> nodes) {
        if (healths.values().stream().allMatch(health -> health.damage() == null)) {
            return Optional.empty();
        }
        var obstacles = new ArrayList<String>();
        for (var feature : levels) {
            int highest = PreviousRelease.highestLevel(feature.name());
            if (feature.maxVersionLevel() > highest) {
                obstacles.add(feature.name() + " was raised to " + feature.maxVersionLevel()
                        + ", and that release supports at most " + highest + ".");
            }
        }
        var unchecked =
                nodes.stream().filter(id -> !healths.containsKey(id)).sorted().toList();
        return Optional.of(new WayBack(obstacles, unchecked));
    }

    private static String inWords(List<Integer> ids) {
        return (ids.size() == 1 ? "node " : "nodes ") + NodeChangeReport.ids(ids);
    }

    List<String> lines() {
        var start = "The way back to release " + PreviousRelease.NAME + " is ";
        if (!obstacles.isEmpty()) {
            return Stream.concat(
                            Stream.of(start + "closed:"),
                            obstacles.stream().map(obstacle -> "  - " + Table.visible(obstacle)))
                    .toList();
        }
        var open =
                unchecked.isEmpty() ? "open." : "not checked for " + inWords(unchecked) + ", and open for the others.";
        return List.of(start + open);
    }

    Map<String, Object> facts() {
        var state = !obstacles.isEmpty() ? "closed" : unchecked.isEmpty() ? "open" : "unknown";
        var facts = new TreeMap<String, Object>(Map.of(
                "release", PreviousRelease.NAME, "state", state, "obstacles", obstacles, "uncheckedNodes", unchecked));
        // That release finds every schema, but scripts may read this field.
        facts.put("missedSchemas", Map.of());
        return facts;
    }
}
