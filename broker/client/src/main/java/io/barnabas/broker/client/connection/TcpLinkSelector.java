package io.barnabas.broker.client.connection;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.channels.Selector;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.FutureTask;

/** The links of a client over the sockets of this machine. */
public final class TcpLinkSelector implements LinkSelector {
    private final ClientClock clock;
    private final NameResolver resolver;
    private Selector selector;

    interface NameResolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    public TcpLinkSelector(ClientClock clock) {
        this(clock, InetAddress::getAllByName);
    }

    TcpLinkSelector(ClientClock clock, NameResolver resolver) {
        this.clock = clock;
        this.resolver = resolver;
    }

    /** The JVM caches the results. A lookup cannot be interrupted, so each has a daemon thread. */
    @Override
    public List<HostPort> resolvedWithin(List<HostPort> addresses, int mostMs) {
        var end = clock.deadlineIn(mostMs);
        var lookups = new LinkedHashMap<HostPort, FutureTask<InetAddress[]>>();
        for (var address : addresses) {
            var lookup = new FutureTask<>(() -> resolver.resolve(address.host()));
            lookups.put(address, lookup);
            var thread = new Thread(lookup, "name-lookup");
            thread.setDaemon(true);
            thread.start();
        }
        while (!lookups.values().stream().allMatch(FutureTask::isDone) && !end.hasPassed() && !clock.isInterrupted()) {
            select(1);
        }
        return addresses.stream()
                .filter(address -> lookups.get(address).isDone())
                .toList();
    }

    @Override
    public TransportLayer open(HostPort address, int connectMs) throws UnknownHostException {
        var candidates = List.of(resolver.resolve(address.host()));
        return new TcpLink(selector(), clock, candidates, address.port(), connectMs);
    }

    @Override
    public void select(int maxWaitMs) {
        try {
            if (maxWaitMs > 0) {
                selector().select(maxWaitMs);
            } else {
                selector().selectNow();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        selector.selectedKeys().clear();
    }

    private Selector selector() {
        try {
            if (selector == null) {
                selector = Selector.open();
            }
            return selector;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            if (selector != null) {
                selector.close();
            }
        } catch (IOException e) {
            // Nothing is left to select, so this failure does not matter.
        }
        selector = null;
    }
}
