package io.barnabas.broker.client.security;

import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/** The JDK's TLS for a client, as Kafka's keys {@code ssl.*} describe it. Any thread. */
final class ClientTls {
    private static final String HOST_CHECK = "ssl.endpoint.identification.algorithm";
    private static final String ENGINE_CLASS = "ssl.engine.factory.class";

    private final SSLContext context;
    private final SSLParameters parameters;
    /** The names for which some addresses have their certificates. */
    private final Map<Address, String> names;

    private record Address(String host, int port) {}

    private ClientTls(SSLContext context, SSLParameters parameters, Map<Address, String> names) {
        this.context = context;
        this.parameters = parameters;
        this.names = names;
    }

    ClientTls(SecuritySettings settings) {
        if (settings.text(ENGINE_CLASS)
                .filter(name -> !name.endsWith(".DefaultSslEngineFactory"))
                .isPresent()) {
            throw new SettingsException(settings.nameOf(ENGINE_CLASS)
                    + " names a class that Barnabas cannot run. Remove it, and set a keystore and a truststore.");
        }
        context = contextOf(settings);
        parameters = new SSLParameters();
        names = Map.of();
        var known = context.getSupportedSSLParameters();
        parameters.setProtocols(chosen(settings, "ssl.enabled.protocols", known.getProtocols(), "TLSv1.2", "TLSv1.3"));
        parameters.setCipherSuites(chosen(settings, "ssl.cipher.suites", known.getCipherSuites()));
        // Only an empty value turns the check off.
        var check = settings.has(HOST_CHECK) ? settings.text(HOST_CHECK).orElse("") : "https";
        if (!check.isEmpty() && !check.equalsIgnoreCase("https") && !check.equalsIgnoreCase("ldaps")) {
            throw new SettingsException(settings.nameOf(HOST_CHECK) + " must be https, or empty for no check.");
        }
        parameters.setEndpointIdentificationAlgorithm(check);
    }

    private static SSLContext contextOf(SecuritySettings settings) {
        var protocol = settings.text("ssl.protocol").orElse("TLSv1.3");
        var provider = settings.text("ssl.provider");
        try {
            var created = provider.isPresent()
                    ? SSLContext.getInstance(protocol, provider.orElseThrow())
                    : SSLContext.getInstance(protocol);
            created.init(KeyStores.keyManagers(settings), KeyStores.trustManagers(settings), null);
            return created;
        } catch (GeneralSecurityException e) {
            throw new SettingsException("Java cannot use ssl.protocol or ssl.provider: " + e.getMessage() + ".", e);
        }
    }

    /** The entries of a list; null if it is empty, which leaves the choice to the JDK. */
    private static String[] chosen(SecuritySettings settings, String key, String[] known, String... byDefault) {
        List<String> names = settings.list(key, byDefault);
        var allowed = Set.of(known);
        for (var name : names) {
            if (!allowed.contains(name)) {
                throw new SettingsException(settings.nameOf(key) + " has " + name + ", which this Java does not know.");
            }
        }
        return names.isEmpty() ? null : names.toArray(String[]::new);
    }

    ClientTls expecting(String host, int port, String name) {
        var more = new HashMap<>(names);
        more.put(new Address(host, port), name);
        return new ClientTls(context, parameters, Map.copyOf(more));
    }

    SSLEngine newEngine(String host, int port) {
        var engine = context.createSSLEngine(names.getOrDefault(new Address(host, port), host), port);
        engine.setUseClientMode(true);
        engine.setSSLParameters(parameters);
        return engine;
    }
}
