package io.barnabas.broker.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Says at each start what the configuration leaves open. */
final class SecurityWarnings {
    private SecurityWarnings() {}

    static List<String> of(BrokerConfig config) {
        var warnings = new ArrayList<String>();
        UnenforcedSecurity.warning(config).ifPresent(warnings::add);
        if (!config.enforcesAcls()) {
            ofListeners(config).ifPresent(warnings::add);
        }
        if (config.isSecured()) {
            config.adminListeners().stream()
                    .filter(listener ->
                            Listener.isBeyondLoopback(listener.address().host()))
                    .forEach(listener -> ofAdmin(listener, config, warnings));
        }
        return warnings;
    }

    private static Optional<String> ofListeners(BrokerConfig config) {
        var open = config.listeners().stream()
                .filter(listener -> Listener.isBeyondLoopback(listener.host()) && admitsAnybody(listener, config))
                .map(Listener::toString)
                .toList();
        return open.isEmpty()
                ? Optional.empty()
                : Optional.of("Whoever can connect to " + String.join(" or ", open)
                        + " can read, write and delete everything, because there is no login and there are no ACLs."
                        + " Let only trusted machines connect, or see docs/security.md.");
    }

    private static boolean admitsAnybody(Listener listener, BrokerConfig config) {
        return switch (listener.protocol()) {
            case PLAINTEXT -> true;
            case SSL ->
                config.securityOf(listener.name())
                        .text("ssl.client.auth")
                        .filter("required"::equalsIgnoreCase)
                        .isEmpty();
            case SASL_PLAINTEXT, SASL_SSL -> false;
        };
    }

    private static void ofAdmin(AdminListener listener, BrokerConfig config, List<String> warnings) {
        if (!listener.usesTls()) {
            warnings.add("Passwords for the web page at " + listener.address() + " cross the network unencrypted. Put"
                    + " https:// in front of this address in admin.listeners, unless a proxy adds TLS.");
        }
        if (config.metricsToken().isEmpty()) {
            warnings.add("Whoever can connect to " + listener.address() + " can read the names of topics and groups in"
                    + " /metrics. Set admin.metrics.token to prevent this.");
        }
    }
}
