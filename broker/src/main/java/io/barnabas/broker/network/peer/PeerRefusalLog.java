package io.barnabas.broker.network.peer;

import java.util.Locale;
import java.util.function.Supplier;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.RefusalException;
import io.barnabas.broker.client.security.RefusalException.Kind;
import io.barnabas.protocol.pacing.LogRateLimit;
import io.barnabas.protocol.pacing.LogRateLimit.Rate;
import io.netty.util.concurrent.Ticker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs that another node does not accept this one, or this one the other. Each of the many connections to a node tries
 * again every second, so a sentence is repeated only after some minutes. Any thread.
 */
final class PeerRefusalLog {
    private static final Logger LOG = LoggerFactory.getLogger(PeerRefusalLog.class);
    private static final Rate OF_ONE_NODE = new Rate(1, 600_000);
    private static final Rate OF_ALL = new Rate(100, 6_000);

    private final String listener;
    private final String mechanismKey;
    private final Supplier<String> principal;
    private final LogRateLimit lines = new LogRateLimit(OF_ONE_NODE, OF_ALL, Ticker.systemTicker()::nanoTime);

    /** @param kind null for a missing right */
    private record Subject(HostPort address, Kind kind) {}

    PeerRefusalLog(String listener, String mechanismKey, Supplier<String> principal) {
        this.listener = listener;
        this.mechanismKey = mechanismKey;
        this.principal = principal;
    }

    void ofConnection(HostPort address, RefusalException refusal) {
        if (lines.tryTake(new Subject(address, refusal.kind()))) {
            LOG.error(
                    "This node ({}) cannot connect to {} with its settings for the listener {}: {}. {}",
                    principal.get(),
                    address,
                    listener,
                    refusal.getMessage(),
                    advice(refusal.kind()));
        }
    }

    void ofRequest(HostPort address) {
        if (lines.tryTake(new Subject(address, null))) {
            var name = principal.get();
            LOG.error(
                    "The node at {} refuses the requests of this node on the listener {}, because {} lacks"
                            + " CLUSTER_ACTION on the cluster. Add {} to super.users on all nodes.",
                    address,
                    listener,
                    name,
                    name);
        }
    }

    private String advice(Kind kind) {
        return switch (kind) {
            case PROTOCOL -> "Give the listener the same protocol in listener.security.protocol.map on all nodes.";
            case TLS_SETTINGS -> "Compare ssl.enabled.protocols, ssl.cipher.suites and ssl.client.auth of both nodes.";
            case THEIR_CERTIFICATE ->
                "That node needs a valid certificate for its advertised host, from an authority in this node's"
                        + " ssl.truststore.location.";
            case OUR_CERTIFICATE ->
                "Renew the certificate in this node's ssl.keystore.location, or add its authority to that node's"
                        + " truststore.";
            case MECHANISM -> "Set " + mechanismKey + " to a mechanism in that node's sasl.enabled.mechanisms.";
            case LOGIN ->
                "Check the credentials in listener.name." + listener.toLowerCase(Locale.ROOT)
                        + ".MECHANISM.sasl.jaas.config or in the JAAS file, and that the other node knows this user.";
        };
    }
}
