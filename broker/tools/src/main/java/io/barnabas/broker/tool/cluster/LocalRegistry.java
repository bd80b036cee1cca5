package io.barnabas.broker.tool.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;

import io.barnabas.broker.config.AdminListener;

/** What {@code barnabas cluster start --schema-registry} adds to a cluster on this machine. */
record LocalRegistry(LocalCluster cluster) {
    static final String KEY = AdminListener.REGISTRY_KEY;

    private static final int USUAL_PORT = 8081;

    /**
     * Chooses a listener for each of these nodes that is a broker and has none, and returns the settings by node.
     *
     * @param firstPort where the ports begin; by default where clients expect a registry
     */
    Map<Integer, Map<String, String>> missingSettings(
            List<Integer> nodes, Optional<Integer> firstPort, IntPredicate isFree) {
        var taken = NodePorts.takenIn(cluster);
        IntPredicate isAvailable = port -> !taken.contains(port) && isFree.test(port);
        var chosen = new TreeMap<Integer, Map<String, String>>();
        for (int id : nodes) {
            var settings = cluster.settings(id);
            if (settings.list(KEY).isEmpty() && settings.list("process.roles").contains("broker")) {
                int from = firstPort.orElse(USUAL_PORT);
                int port = isAvailable.test(from) ? from : NodePorts.next(from, isAvailable);
                taken.add(port);
                boolean hasCertificate = !settings.text("ssl.keystore.location").isEmpty()
                        || !settings.text("ssl.keystore.key").isEmpty();
                chosen.put(id, Map.of(KEY, (hasCertificate ? "https" : "http") + "://127.0.0.1:" + port));
            }
        }
        return chosen;
    }

    /** Names the URLs in the form of a client's {@code schema.registry.url}. */
    static Optional<String> sentence(List<String> urls) {
        return urls.isEmpty() ? Optional.empty() : Optional.of("The schema registry is at " + String.join(",", urls));
    }
}
