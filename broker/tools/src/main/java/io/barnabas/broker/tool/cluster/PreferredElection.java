package io.barnabas.broker.tool.cluster;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import io.barnabas.broker.client.admin.TopicAdmin;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;

/** {@code barnabas cluster elect --preferred}: gives partitions back to their first replicas, which loses nothing. */
final class PreferredElection {
    private final Map<TopicPartition, Integer> leaders = new TreeMap<>();
    private final SortedMap<TopicPartition, String> obstacles = new TreeMap<>();

    PreferredElection(List<MetadataResponseTopic> topics) {
        for (var topic : topics) {
            for (var partition : topic.partitions()) {
                var name = new TopicPartition(topic.name(), partition.partitionIndex());
                int preferred = partition.replicaNodes().get(0);
                if (partition.leaderId() < 0 || !partition.isrNodes().contains(preferred)) {
                    obstacles.put(name, "Node " + preferred + " is away or not in sync.");
                } else if (partition.leaderId() != preferred) {
                    leaders.put(name, preferred);
                }
            }
        }
    }

    /** Returns whether no partition is left out. */
    boolean run(ClusterCall call) {
        var report = call.report();
        if (leaders.isEmpty()) {
            report.tell(
                    "elected",
                    obstacles.isEmpty() ? "All partitions have their preferred leaders." : "Nothing was changed.",
                    Map.of("count", 0));
        } else {
            report.plan(
                    "Elect the preferred leaders:",
                    leaders.entrySet().stream()
                            .map(each -> each.getKey() + ": node " + each.getValue())
                            .toList(),
                    Map.of());
            if (call.options().has(ClusterCall.YES)) {
                elect(call);
            } else {
                report.askForYes();
            }
        }
        obstacles.forEach((name, reason) -> report.note(name + " cannot get its preferred leader: " + reason));
        return obstacles.isEmpty();
    }

    private void elect(ClusterCall call) {
        new TopicAdmin(call.client())
                .electPreferred(leaders.keySet())
                .forEach((name, error) -> obstacles.put(name, error.message()));
        leaders.keySet().removeAll(obstacles.keySet());
        leaders.forEach(call.report()::leader);
        call.report()
                .tell(
                        "elected",
                        "Partitions with a new leader: " + leaders.size() + ".",
                        Map.of("count", leaders.size()));
    }
}
