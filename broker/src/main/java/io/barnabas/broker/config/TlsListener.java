package io.barnabas.broker.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;

/**
 * A listener name for which a node needs TLS, with its settings. Two are equal if their settings are.
 *
 * @param serves whether this node has the listener
 * @param values the keys {@code ssl.*} that apply to it, as the user wrote them
 */
public record TlsListener(String name, Use use, boolean serves, SecurityProtocol protocol, Map<String, String> values) {
    private static final String CLIENT_AUTH = "ssl.client.auth";

    /** Who connects to a listener. */
    public enum Use {
        CLIENTS,
        BROKERS,
        CONTROLLERS,
        /** Browsers, monitors and clients of the schema registry, with HTTPS. */
        ADMIN
    }

    /** The values of {@code ssl.client.auth}. */
    public enum ClientCertificates {
        NONE,
        REQUESTED,
        REQUIRED
    }

    /** The node's listeners with TLS, and those of other nodes to which it may connect. */
    public static List<TlsListener> allOf(BrokerConfig config) {
        var own = config.listeners().stream().map(Listener::name).toList();
        var controllers = config.controllerListenerNames().stream()
                .map(name -> name.toUpperCase(Locale.ROOT))
                .toList();
        var names = new LinkedHashSet<>(own);
        controllers.stream().limit(1).forEach(names::add);
        var all = new ArrayList<TlsListener>();
        for (var name : names) {
            var protocol = config.securityProtocol(name);
            if (protocol != null && protocol.usesTls()) {
                var use = controllers.contains(name)
                        ? Use.CONTROLLERS
                        : name.equals(config.interBrokerListenerName()) ? Use.BROKERS : Use.CLIENTS;
                all.add(new TlsListener(name, use, own.contains(name), protocol, valuesOf(config, name)));
            }
        }
        return all;
    }

    /** The admin port or the schema registry, by one of the names in {@link AdminListener}. */
    public static TlsListener ofHttp(String name, BrokerConfig config) {
        return new TlsListener(name, Use.ADMIN, true, SecurityProtocol.SSL, valuesOf(config, name));
    }

    private static Map<String, String> valuesOf(BrokerConfig config, String name) {
        var own = "listener.name." + name.toLowerCase(Locale.ROOT) + ".ssl.";
        var values = new TreeMap<>(config.layers().all());
        // Kafka accepts a read-only key at run time if it has a listener's prefix, but it has no effect.
        values.keySet().removeIf(TlsListener::isReadOnly);
        config.layers().ofFile().forEach(values::putIfAbsent);
        values.keySet().removeIf(key -> !key.startsWith("ssl.") && !key.startsWith(own));
        return Collections.unmodifiableMap(values);
    }

    private static boolean isReadOnly(String name) {
        var base = ConfigSynonyms.listenerBase(name);
        return DynamicConfigs.isStatic(base == null ? name : base);
    }

    public SecuritySettings settings() {
        return SecuritySettings.of(values).ofListener(name);
    }

    /** Whether this node connects to that listener of other nodes. */
    public boolean connects() {
        return use == Use.BROKERS || use == Use.CONTROLLERS;
    }

    /** The locations of the keystore and the truststore, where these are files. */
    public List<String> files() {
        var settings = settings();
        return Stream.of("ssl.keystore.location", "ssl.truststore.location")
                .flatMap(key -> settings.text(key).stream())
                .toList();
    }

    /** Where clients log in by other means, only the key with the listener's prefix counts. */
    public ClientCertificates clientCertificates() {
        var settings = settings();
        var text = logsInOtherwise() ? settings.specificText(CLIENT_AUTH) : settings.text(CLIENT_AUTH);
        try {
            return ClientCertificates.valueOf(text.orElse("none").toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new SettingsException(settings.nameOf(CLIENT_AUTH) + " must be required, requested or none.", e);
        }
    }

    private boolean logsInOtherwise() {
        return protocol.usesSasl() || use == Use.ADMIN;
    }

    /** Sentences about settings that work, but probably not as the operator thinks. */
    public List<String> warnings() {
        var settings = settings();
        if (!serves) {
            return List.of();
        }
        if (clientCertificates() != ClientCertificates.NONE) {
            return settings.text("ssl.truststore.location").isEmpty()
                            && settings.text("ssl.truststore.certificates").isEmpty()
                    ? List.of(
                            "The listener " + name + " has no truststore, so it accepts every client certificate that "
                                    + "a public authority has issued. Set ssl.truststore.location.")
                    : List.of();
        }
        return protocol.usesSasl() && !settings.text(CLIENT_AUTH).orElse("none").equalsIgnoreCase("none")
                ? List.of(CLIENT_AUTH + " does not apply to the listener " + name + ", because it has SASL. Set "
                        + settings.specificNameOf(CLIENT_AUTH) + " to ask its clients for certificates.")
                : List.of();
    }

    /** Without the values, which include passwords. */
    @Override
    public String toString() {
        return name;
    }
}
