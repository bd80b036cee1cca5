package io.barnabas.broker.web;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.HostPort;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.Listener;

/**
 * The node that serves the page, and how the page reaches the cluster.
 *
 * @param own the address at which this process reaches its own broker; null if it has none
 * @param brokers the addresses of other brokers, used if this process has no broker
 * @param hostNames names of this node, besides its IP addresses
 */
public record Site(
        int nodeId,
        HostPort own,
        Supplier<List<HostPort>> brokers,
        List<String> hostNames,
        RecordReaders recordReaders) {
    private static final int CONNECT_MS = 1_000;
    private static final int RETRY_MS = 2_000;
    private static final int RESPONSE_MS = 5_000;

    /** @param advertised the advertised listeners, with the ports that were really bound */
    public static Site ofBroker(BrokerConfig config, List<Listener> advertised) {
        var own = ownAddress(config, advertised);
        return new Site(
                config.nodeId(),
                own,
                List::of,
                Stream.concat(advertised.stream(), config.brokerListeners().stream())
                        .map(Listener::host)
                        .toList(),
                RecordReaders.of(config));
    }

    /** @param brokers the addresses of the running brokers */
    public static Site ofController(BrokerConfig config, Supplier<List<HostPort>> brokers) {
        return new Site(
                config.nodeId(),
                null,
                brokers,
                config.controllerListeners().stream().map(Listener::host).toList(),
                RecordReaders.of(config));
    }

    /**
     * The address to which the inter-broker listener is bound. The advertised address may not work from here, for
     * example if it is a port that a container publishes.
     */
    private static HostPort ownAddress(BrokerConfig config, List<Listener> advertised) {
        var bound = named(config.interBrokerListenerName(), config.brokerListeners());
        boolean isEveryAddress = bound.host().matches("[0.]*|[0:]+");
        return new HostPort(
                isEveryAddress ? "127.0.0.1" : bound.host(),
                bound.port() != 0
                        ? bound.port()
                        : named(bound.name(), advertised).port());
    }

    private static Listener named(String name, List<Listener> listeners) {
        return listeners.stream()
                .filter(listener -> listener.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Connects when the client is first used. */
    Client connect() {
        var addresses = own == null ? brokers.get() : List.of(own);
        var client = new Client(addresses, "admin-page", CONNECT_MS, RETRY_MS, RESPONSE_MS);
        if (own != null) {
            client.useAddress(nodeId, own);
        }
        return client;
    }
}
