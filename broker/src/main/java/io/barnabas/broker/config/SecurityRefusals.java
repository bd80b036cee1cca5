package io.barnabas.broker.config;

import java.util.Optional;
import java.util.stream.Stream;

/** Finds the settings with which a node would be less secure than its operator expects. */
public final class SecurityRefusals {
    private static final String DEFAULT_ENGINE = "org.apache.kafka.common.security.ssl.DefaultSslEngineFactory";

    private SecurityRefusals() {}

    /** Says why the node must not run with this configuration; empty if it may. */
    public static Optional<String> of(BrokerConfig config) {
        if (!config.unresolved().isEmpty()
                && (mayUseVariableAsSecret(config)
                        || ConfigProviders.lacksValueOfPlugin(config.layers().ofFile()))) {
            // The text of the variable would be a password that anybody can guess, or a wrong rack or folder.
            return Optional.of(String.join(" ", config.unresolved()));
        }
        var ofTls = classesOfTls(config).toList();
        if (!ofTls.isEmpty()) {
            return Optional.of("Barnabas cannot load plugins for TLS. Remove " + String.join(" and ", ofTls)
                    + ", and set a keystore and a truststore in the format JKS, PKCS12 or PEM.");
        }
        return UnenforcedSecurity.refusal(config);
    }

    /** Without TLS and SASL, the token of /metrics is the only secret that lets anybody in. */
    private static boolean mayUseVariableAsSecret(BrokerConfig config) {
        return !config.isAllPlaintext()
                || config.metricsToken().filter(ConfigProviders::hasVariable).isPresent();
    }

    /** The keys that would replace the cryptography of a listener with TLS. */
    private static Stream<String> classesOfTls(BrokerConfig config) {
        return config.listeners().stream()
                .filter(listener -> listener.protocol().usesTls())
                .map(listener -> config.securityOf(listener.name()))
                .flatMap(settings -> Stream.of("ssl.engine.factory.class", "security.providers")
                        .filter(key -> settings.text(key)
                                .filter(name -> !name.equals(DEFAULT_ENGINE))
                                .isPresent())
                        .map(settings::nameOf))
                .distinct();
    }
}
