package io.barnabas.broker.config;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;

import io.barnabas.broker.client.security.KeyStores;
import io.barnabas.broker.client.security.KeyStores.Identity;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.TlsListener.ClientCertificates;
import io.barnabas.broker.text.TerminalEscapes;

/** The stores of a listener as they were read at one time, and its other TLS settings. Immutable. */
public final class TlsMaterial {
    public static final String TLS_1_3 = "TLSv1.3";

    private static final String PROTOCOLS = "ssl.enabled.protocols";
    private static final String CIPHERS = "ssl.cipher.suites";
    private static final String HOST_CHECK = "ssl.endpoint.identification.algorithm";
    private static final String RULES = "ssl.principal.mapping.rules";

    private final TlsListener listener;
    private final SecuritySettings settings;
    private final ClientCertificates clientCertificates;
    private final List<Identity> identities;
    private final Optional<List<X509Certificate>> trusted;
    private final KeyManagerFactory keyManagers;
    private final TrustManagerFactory trustManagers;
    private final PrincipalRules principalRules;
    private final Optional<String> hostCheck;
    private final SSLContext context;
    private final List<String> ciphers;
    private final List<String> protocols;

    /**
     * Reads the listener's files.
     *
     * @throws SettingsException if they or the settings cannot be used
     */
    public TlsMaterial(TlsListener listener) {
        this.listener = listener;
        settings = listener.settings();
        clientCertificates = listener.clientCertificates();
        identities = KeyStores.identities(settings);
        if (identities.isEmpty() && listener.serves()) {
            throw new SettingsException("The listener " + listener + " uses TLS, but has no private key. Set "
                    + settings.nameOf("ssl.keystore.location") + " to a keystore that has one.");
        }
        trusted = KeyStores.trusted(settings);
        keyManagers = KeyStores.keyManagerFactory(identities, settings);
        // A listener that checks no certificates may have an empty truststore, and need not load the JDK's.
        trustManagers = KeyStores.trustManagerFactory(
                listener.connects() || clientCertificates != ClientCertificates.NONE
                        ? trusted
                        : Optional.of(List.of(identities.get(0).certificate())),
                settings);
        principalRules = PrincipalRules.parse(settings.text(RULES).orElse("DEFAULT"), settings.nameOf(RULES));
        hostCheck = settings.has(HOST_CHECK) ? settings.text(HOST_CHECK) : Optional.of("HTTPS");
        if (hostCheck.filter(name -> !name.matches("(?i)https|ldaps?")).isPresent()) {
            throw new SettingsException(settings.nameOf(HOST_CHECK) + " must be https, or empty for no check.");
        }
        context = newContext();
        var engine = context.createSSLEngine();
        var allowed = context.getDefaultSSLParameters();
        ciphers = chosen(CIPHERS, engine::setEnabledCipherSuites, engine.getSupportedCipherSuites());
        protocols = chosen(PROTOCOLS, engine::setEnabledProtocols, allowed.getProtocols()).stream()
                .filter(protocol -> ciphers.stream().anyMatch(cipher -> isOfTls13(cipher) == protocol.equals(TLS_1_3)))
                .toList();
        if (protocols.isEmpty()) {
            throw new SettingsException(settings.nameOf(CIPHERS) + " has no cipher suite for any protocol of "
                    + settings.nameOf(PROTOCOLS) + ".");
        }
    }

    private SSLContext newContext() {
        var provider = settings.text("ssl.provider");
        if (provider.isPresent() && Security.getProvider(provider.get()) == null) {
            throw new SettingsException(settings.nameOf("ssl.provider")
                    + " names no provider of this JVM. Remove it, or set it to SunJSSE for the JDK's own.");
        }
        var random = settings.text("ssl.secure.random.implementation");
        try {
            var created = provider.isPresent()
                    ? SSLContext.getInstance("TLS", provider.get())
                    : SSLContext.getInstance("TLS");
            created.init(
                    keyManagers.getKeyManagers(),
                    trustManagers.getTrustManagers(),
                    random.isPresent() ? SecureRandom.getInstance(random.get()) : null);
            return created;
        } catch (GeneralSecurityException e) {
            throw new SettingsException(
                    "ssl.provider or ssl.secure.random.implementation cannot be used: " + e.getMessage() + ".", e);
        }
    }

    /**
     * The entries of a list, without those that the JVM has disabled. Old files still name TLSv1 and weak ciphers.
     *
     * @param check throws for names that the JVM does not know
     */
    private List<String> chosen(String key, Consumer<String[]> check, String[] allowed) {
        var named = settings.list(key, allowed);
        for (var name : named) {
            try {
                check.accept(new String[] {name});
            } catch (IllegalArgumentException e) {
                throw new SettingsException(settings.nameOf(key) + " has " + name + ", which Java does not know.", e);
            }
        }
        var usable = named.stream()
                .filter(name -> List.of(allowed).contains(name) && !name.endsWith("_SCSV"))
                .toList();
        if (usable.isEmpty()) {
            throw new SettingsException("Java has disabled all of " + settings.nameOf(key) + " as insecure.");
        }
        return usable;
    }

    /** TLS 1.3 has cipher suites of its own. */
    public static boolean isOfTls13(String cipher) {
        return !cipher.contains("_WITH_");
    }

    public TlsListener listener() {
        return listener;
    }

    public List<Identity> identities() {
        return identities;
    }

    /** The keys that this node may show, those for its clients first. A keystore may have others. */
    public List<Identity> shownIdentities() {
        return listener.connects()
                ? keyChoice().ofBothEnds(trusted.orElse(List.of()))
                : keyChoice().ofServer();
    }

    KeyChoice keyChoice() {
        return new KeyChoice(identities, keyManagers);
    }

    /** A warning if the keystore has keys that clients never get. */
    public Optional<String> warningAboutKeys() {
        var shown = keyChoice().ofServer();
        var others = identities.stream().filter(key -> !shown.contains(key)).toList();
        return others.isEmpty() || !listener.serves()
                ? Optional.empty()
                : Optional.of("The keystore of the listener " + listener + " has several keys of one type, and Java"
                        + " chooses by their aliases. Clients get " + describe(shown) + ", and never "
                        + describe(others)
                        + ". Delete the keys that you do not need, or set ssl.keymanager.algorithm=PKIX to choose by"
                        + " dates, purposes and host names.");
    }

    private static String describe(List<Identity> keys) {
        return keys.stream()
                .map(key -> TerminalEscapes.name(key + " (alias " + key.alias() + ")"))
                .collect(Collectors.joining(" or "));
    }

    /** Empty if the listener has no truststore. */
    public Optional<List<X509Certificate>> trusted() {
        return trusted;
    }

    public KeyManagerFactory keyManagers() {
        return keyManagers;
    }

    public TrustManagerFactory trustManagers() {
        return trustManagers;
    }

    public ClientCertificates clientCertificates() {
        return clientCertificates;
    }

    public PrincipalRules principalRules() {
        return principalRules;
    }

    /** How this node checks the host name of another; empty if it does not. */
    public Optional<String> hostCheck() {
        return hostCheck;
    }

    public List<String> protocols() {
        return protocols;
    }

    public List<String> ciphers() {
        return ciphers;
    }

    /** The JDK's context. Its engines need {@link #parameters}. */
    public SSLContext context() {
        return context;
    }

    /** For the JDK's engines on one end of a connection. */
    public SSLParameters parameters(boolean ofClient) {
        var parameters = new SSLParameters(ciphers.toArray(String[]::new), protocols.toArray(String[]::new));
        parameters.setUseCipherSuitesOrder(true);
        if (ofClient) {
            parameters.setEndpointIdentificationAlgorithm(hostCheck.orElse(null));
        } else if (clientCertificates == ClientCertificates.REQUIRED) {
            parameters.setNeedClientAuth(true);
        } else {
            parameters.setWantClientAuth(clientCertificates == ClientCertificates.REQUESTED);
        }
        return parameters;
    }
}
