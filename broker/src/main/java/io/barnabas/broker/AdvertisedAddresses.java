package io.barnabas.broker;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.Listener;

/** The sentence with which a started broker names its addresses. */
final class AdvertisedAddresses {
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1");

    private AdvertisedAddresses() {}

    /**
     * Promises a connection only where the broker itself listens. A test from here would prove nothing about other
     * addresses: a container cannot reach its own published port, and reaches names that its clients do not know.
     *
     * @param advertised with the bound ports in place of port 0
     */
    static String sentence(BrokerConfig config, List<Listener> advertised) {
        var addresses = advertised.stream()
                .map(listener -> new HostPort(listener.host(), listener.port()).toString())
                .collect(Collectors.joining(", "));
        boolean isOwn = config.advertisedListeners().stream()
                .allMatch(told -> config.brokerListeners().stream().anyMatch(own -> listensAt(own, told)));
        // Scripts wait for the first words.
        return "Clients can connect to " + addresses
                + (isOwn ? "" : ". That is advertised, but not tested: run `barnabas doctor` on their machine");
    }

    private static boolean listensAt(Listener own, Listener told) {
        return own.name().equals(told.name())
                && own.port() == told.port()
                && (own.host().equals(told.host()) || LOOPBACK.containsAll(List.of(own.host(), told.host())));
    }
}
