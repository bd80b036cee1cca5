package io.barnabas.broker.client.security;

import java.util.List;
import java.util.Optional;

/** Chooses the {@link ClientMechanism} with which a client or a node logs in. */
public final class ClientMechanisms {
    private static final List<String> CLASS_KEYS = List.of("sasl.client.callback.handler.class", "sasl.login.class");

    private ClientMechanisms() {}

    /**
     * Creates the mechanism of this name.
     *
     * @throws SettingsException if the settings do not say how to log in with it
     */
    public static ClientMechanism of(String name, SecuritySettings settings, JaasEntry jaas) {
        return switch (name) {
            case "OAUTHBEARER" -> OAuthClient.of(settings, jaas);
            case "GSSAPI" -> KerberosClient.of(settings, jaas);
            default -> {
                refuseForeignClasses(settings);
                yield withPassword(
                        name, required(jaas, "username", name), required(jaas, "password", name), isToken(jaas));
            }
        };
    }

    static ClientMechanism withPassword(String name, String user, String password, boolean isToken) {
        if (name.equals("PLAIN")) {
            return new PlainClient(user, password);
        }
        var scram = ScramAlgorithm.named(name)
                .orElseThrow(() -> new SettingsException(
                        "A password needs the SASL mechanism PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512, not " + name
                                + "."));
        return new ScramClient(scram, user, password, isToken);
    }

    /** The name of the principal that a login leads to; empty if only the broker knows it. */
    public static Optional<String> userOf(String name, JaasEntry jaas) {
        boolean hasPassword = name.equals("PLAIN") || ScramAlgorithm.named(name).isPresent();
        return hasPassword && !isToken(jaas) ? jaas.option("username") : Optional.empty();
    }

    private static boolean isToken(JaasEntry jaas) {
        return jaas.text("tokenauth").filter("true"::equalsIgnoreCase).isPresent();
    }

    private static String required(JaasEntry jaas, String option, String name) {
        return jaas.option(option)
                .filter(value -> !value.isEmpty())
                .orElseThrow(() -> new SettingsException("The JAAS settings for " + name + " have no " + option
                        + ". To log in, they need username=\"...\" and password=\"...\"."));
    }

    private static void refuseForeignClasses(SecuritySettings settings) {
        for (var key : CLASS_KEYS) {
            if (settings.text(key)
                    .filter(name -> !name.startsWith("org.apache.kafka."))
                    .isPresent()) {
                throw new SettingsException(settings.nameOf(key) + " names a class that Barnabas cannot run. Remove"
                        + " it, and put username and password into the JAAS settings.");
            }
        }
    }
}
