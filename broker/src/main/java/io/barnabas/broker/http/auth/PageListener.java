package io.barnabas.broker.http.auth;

import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.SecurityProtocol;

/**
 * The listener of the brokers at which HTTP clients log in, and through which the page reads.
 *
 * @param mechanisms those of the listener with which the page can log in; empty if it has no SASL
 */
public record PageListener(String name, SecurityProtocol protocol, List<String> mechanisms) {
    static final String BY_TOKEN = "OAUTHBEARER";
    private static final Set<String> USABLE = Set.of("SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN", BY_TOKEN);

    /**
     * Empty if a visitor cannot log in anywhere. A listener without SASL is not chosen by itself on a node that has
     * others: it may be hidden behind a firewall, and its anonymous clients may be super users.
     */
    public static Optional<PageListener> of(BrokerConfig config) {
        return of(config, config.pageListenerName());
    }

    static Optional<PageListener> of(BrokerConfig config, Optional<String> chosen) {
        if (chosen.isPresent()) {
            return chosen.map(name -> named(name, config))
                    .filter(listener -> !listener.protocol.usesSasl() || listener.hasLogin());
        }
        if (config.isAllPlaintext()) {
            return Optional.of(
                    new PageListener(config.interBrokerListenerName(), SecurityProtocol.PLAINTEXT, List.of()));
        }
        return config.advertisedListeners().stream()
                .map(listener -> named(listener.name(), config))
                .filter(listener -> listener.hasLogin() && !listener.needsCertificate(config))
                .findFirst();
    }

    private static PageListener named(String name, BrokerConfig config) {
        var protocol = config.securityProtocol(name);
        var enabled = config.securityOf(name).list("sasl.enabled.mechanisms");
        return new PageListener(
                name,
                protocol,
                protocol.usesSasl() ? enabled.stream().filter(USABLE::contains).toList() : List.of());
    }

    boolean hasLogin() {
        return !mechanisms.isEmpty();
    }

    /** The page never shows the node's certificate, which would lend the visitor a proof that is not theirs. */
    private boolean needsCertificate(BrokerConfig config) {
        return protocol.usesTls()
                && config.securityOf(name)
                        .specificText("ssl.client.auth")
                        .filter("required"::equalsIgnoreCase)
                        .isPresent();
    }
}
