package io.barnabas.broker.network;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

import io.barnabas.broker.request.Connection;

/** The connections of one listener, and their requests. Bytes are without TLS and logins. Any thread. */
final class ListenerTraffic {
    /** Clients choose the names and versions of their software, so the rarest ones beyond this count as "other". */
    static final int MAX_SOFTWARE = 100;

    final String listener;
    final LongAdder opened = new LongAdder();
    final LongAdder closed = new LongAdder();
    final LongAdder requests = new LongAdder();
    final LongAdder responses = new LongAdder();
    final LongAdder bytesIn = new LongAdder();
    final LongAdder bytesOut = new LongAdder();
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();
    private volatile Map<ClientSoftware, Integer> bySoftware = Map.of();

    record ClientSoftware(String name, String version) implements Comparable<ClientSoftware> {
        @Override
        public int compareTo(ClientSoftware other) {
            int byName = name.compareTo(other.name);
            return byName != 0 ? byName : version.compareTo(other.version);
        }
    }

    ListenerTraffic(String listener) {
        this.listener = listener;
    }

    void connected(Connection connection) {
        opened.increment();
        open.add(connection);
    }

    void disconnected(Connection connection) {
        open.remove(connection);
        closed.increment();
    }

    /** @param frameBytes without the size in front of the request */
    void received(int frameBytes) {
        requests.increment();
        bytesIn.add((long) Integer.BYTES + frameBytes);
    }

    void sent(int bytes) {
        responses.increment();
        bytesOut.add(bytes);
    }

    int connections() {
        return open.size();
    }

    /** As of the last {@link #countSoftware}. */
    int connectionsOf(ClientSoftware software) {
        return bySoftware.getOrDefault(software, 0);
    }

    /** Counts the open connections by their software, and returns those that occur. */
    Set<ClientSoftware> countSoftware() {
        var all = new TreeMap<ClientSoftware, Integer>();
        open.forEach(one -> all.merge(new ClientSoftware(one.softwareName(), one.softwareVersion()), 1, Integer::sum));
        var mostFirst = new ArrayList<>(all.entrySet());
        mostFirst.sort(Map.Entry.comparingByValue(Comparator.reverseOrder()));
        var kept = new TreeMap<ClientSoftware, Integer>();
        for (var count : mostFirst) {
            var software = kept.size() < MAX_SOFTWARE ? count.getKey() : new ClientSoftware("other", "other");
            kept.merge(software, count.getValue(), Integer::sum);
        }
        bySoftware = kept;
        return kept.keySet();
    }
}
