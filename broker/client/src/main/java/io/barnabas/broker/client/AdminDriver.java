package io.barnabas.broker.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Carries out a call about many partitions or groups. It finds the node of each key, asks all nodes at the same time,
 * and asks again about the keys that have a temporary error.
 */
public record AdminDriver<K>(Client client, KeyRoutes<K> routes) {
    /** How many requests a node gets at a time, if each names only one key. */
    private static final int PIPELINED = 100;

    /** Knows which node answers for a key. */
    interface KeyRoutes<K> {
        /** Looks up the nodes that it does not know. */
        AdminResults<K, Integer> find(Collection<K> keys);

        /** The node of this key is to be looked up again. */
        void doubt(K key);

        boolean isWorthRetrying(K key, ErrorCode error);
    }

    /** Puts a response into the results. A key that it leaves out counts as not answered. */
    public interface ResponseReader<K, V, R> {
        void read(List<K> asked, R response, AdminResults<K, V> results);
    }

    /**
     * Returns a result or an error for each key; NETWORK_EXCEPTION if its node does not answer.
     *
     * @param keys requests name them in this order
     * @param atOnce how many keys one request may name
     * @param retryMs 0 for one attempt
     */
    public <V, R extends ApiMessage> AdminResults<K, V> run(
            Collection<K> keys,
            int atOnce,
            long retryMs,
            Function<List<K>, ApiMessage> writer,
            ResponseReader<K, V, R> reader) {
        var results = new AdminResults<K, V>();
        var retries = client.retryFor(retryMs);
        var open = new LinkedHashSet<>(keys);
        do {
            var waiting = byNode(open, results);
            while (!waiting.isEmpty()) {
                askNext(waiting, atOnce, writer, reader, results);
            }

            open.retainAll(results.failed().keySet());
            open.forEach(routes::doubt);
            open.removeIf(key -> !routes.isWorthRetrying(key, results.failed().get(key)));
        } while (!open.isEmpty() && retries.another());
        return results;
    }

    @SuppressWarnings("unchecked") // The request decides the type of the response.
    private <V, R> void askNext(
            Map<Integer, List<K>> waiting,
            int atOnce,
            Function<List<K>, ApiMessage> writer,
            ResponseReader<K, V, R> reader,
            AdminResults<K, V> results) {
        Map<Integer, List<List<K>>> asked = new TreeMap<>();
        List<Map<Integer, ApiMessage>> rounds = new ArrayList<>();
        waiting.forEach((node, queue) -> {
            var portions = RequestPortions.of(takeFirst(queue, atOnce == 1 ? PIPELINED : atOnce), atOnce);
            asked.put(node, portions);
            for (int round = 0; round < portions.size(); round++) {
                if (round == rounds.size()) {
                    rounds.add(new TreeMap<>());
                }
                rounds.get(round).put(node, writer.apply(portions.get(round)));
            }
        });
        var responses = client.askRounds(rounds);
        asked.forEach((node, portions) -> {
            for (int round = 0; round < portions.size(); round++) {
                var response = responses.get(round).get(node);
                if (response == null) {
                    // The time limit of a silent node must not add up over its requests.
                    waiting.remove(node);
                    return;
                }
                reader.read(portions.get(round), (R) response, results);
                waiting.get(node).addAll(postponed(portions.get(round), results));
            }
        });
        waiting.values().removeIf(List::isEmpty);
    }

    /** Each key has failed until its node answers. */
    private Map<Integer, List<K>> byNode(Collection<K> keys, AdminResults<K, ?> results) {
        var nodes = routes.find(keys);
        Map<Integer, List<K>> byNode = new TreeMap<>();
        for (var key : keys) {
            results.failed().put(key, nodes.failed().getOrDefault(key, ErrorCode.NETWORK_EXCEPTION));
            var node = nodes.found().get(key);
            if (node != null) {
                byNode.computeIfAbsent(node, id -> new ArrayList<>()).add(key);
            }
        }
        return byNode;
    }

    private List<K> takeFirst(List<K> queue, int most) {
        var first = queue.subList(0, Math.min(most, queue.size()));
        var taken = List.copyOf(first);
        first.clear();
        return taken;
    }

    /** A coordinator also calls the groups loading that do not fit into its response. These need no pause. */
    private List<K> postponed(List<K> asked, AdminResults<K, ?> results) {
        var loading = asked.stream()
                .filter(key -> results.failed().get(key) == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
                .toList();
        return loading.size() < asked.size() ? loading : List.of();
    }
}
