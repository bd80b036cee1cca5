package io.barnabas.broker.network.tls;

import java.security.Key;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

import javax.net.ssl.SSLException;
import javax.net.ssl.X509TrustManager;

import io.barnabas.broker.client.security.KeyStores.Identity;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.ServerTlsFailures;
import io.barnabas.broker.config.TlsMaterial;
import io.barnabas.protocol.NativeLibraries;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;

/** BoringSSL's TLS. The JDK still chooses the key and checks certificates and host names. */
final class BoringEngines implements TlsEngineFactory {
    /** BoringSSL cannot turn off any of these. */
    private static final List<String> OF_TLS_1_3 =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");
    /** Netty finds the types of keys that it may use by the suites of TLS 1.2, even if that protocol is off. */
    private static final List<String> OF_EACH_KEY_TYPE =
            List.of("TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384");

    /** The JDK's limit for a message of the handshake. */
    private static final int MAX_CHAIN_BYTES = 32 << 10;
    /** Only TLS 1.2 keeps sessions on the server. */
    private static final int MAX_SESSIONS = 1_000;

    private static final int MAX_CURVE_BITS = 384;

    /** Null if this node does not have the listener. */
    private final SslContext server;
    /** Null if this node does not connect to the listener. */
    private final SslContext client;

    private final CbcFallback fallback;

    private BoringEngines(SslContext server, SslContext client, CbcFallback fallback) {
        this.fallback = fallback;
        this.server = server;
        this.client = client;
    }

    /** BoringSSL, unless it is missing or cannot honour the settings. */
    static TlsEngineFactory orJdk(TlsMaterial material) {
        return obstacle(material)
                .<TlsEngineFactory>map(why -> new JdkEngines(material, why))
                .orElseGet(() -> of(material));
    }

    private static Optional<String> obstacle(TlsMaterial material) {
        var settings = material.listener().settings();
        var ofJdk = Stream.of("ssl.provider", "ssl.secure.random.implementation")
                .filter(key -> settings.text(key).isPresent())
                .findFirst();
        if (ofJdk.isPresent()) {
            return Optional.of(settings.nameOf(ofJdk.get()) + " is set");
        }
        if (!OpenSsl.isAvailable()) {
            return Optional.of(
                    "BoringSSL is missing. " + NativeLibraries.whyMissing("TLS", OpenSsl.unavailabilityCause()));
        }
        if (!keysOf(material).allMatch(BoringEngines::isSupported)) {
            return Optional.of("BoringSSL takes only RSA keys, and EC keys of up to " + MAX_CURVE_BITS + " bits");
        }
        if (material.protocols().contains(TlsMaterial.TLS_1_3)
                && !material.ciphers().containsAll(OF_TLS_1_3)) {
            return Optional.of("BoringSSL cannot turn off single cipher suites of TLS 1.3");
        }
        return settings.list("ssl.cipher.suites").stream()
                .filter(cipher -> material.ciphers().contains(cipher) && !OpenSsl.isCipherSuiteAvailable(cipher))
                .findFirst()
                .map(cipher -> "BoringSSL lacks " + cipher);
    }

    /** The keys of clients are not known yet. They are usually of the same kind as that of their authority. */
    private static Stream<Key> keysOf(TlsMaterial material) {
        var manager = (X509TrustManager) material.trustManagers().getTrustManagers()[0];
        var ofAuthorities = Stream.of(manager.getAcceptedIssuers())
                .filter(authority -> material.trusted().isPresent())
                .map(X509Certificate::getPublicKey);
        return Stream.concat(material.identities().stream().map(Identity::key), ofAuthorities);
    }

    private static boolean isSupported(Key key) {
        return key instanceof ECKey curve
                ? curve.getParams().getOrder().bitLength() <= MAX_CURVE_BITS
                : key.getAlgorithm().equals("RSA");
    }

    private static TlsEngineFactory of(TlsMaterial material) {
        var keys = new OpenSslCachingX509KeyManagerFactory(material.keyManagers());
        SslContext server = null;
        try {
            if (material.listener().serves()) {
                server = build(SslContextBuilder.forServer(keys).clientAuth(clientAuth(material)), material);
            }
            var client = SslContextBuilder.forClient()
                    .keyManager(keys)
                    .endpointIdentificationAlgorithm(material.hostCheck().orElse(null));
            return new BoringEngines(
                    server, material.listener().connects() ? build(client, material) : null, new CbcFallback(material));
        } catch (SSLException e) {
            ReferenceCountUtil.release(server);
            throw new SettingsException(
                    "BoringSSL refuses the settings of the listener " + material.listener() + ": "
                            + ServerTlsFailures.explain(e)
                            + ". With ssl.provider=SunJSSE, the JDK's engine takes its place.",
                    e);
        }
    }

    private static ClientAuth clientAuth(TlsMaterial material) {
        return switch (material.clientCertificates()) {
            case NONE -> ClientAuth.NONE;
            case REQUESTED -> ClientAuth.OPTIONAL;
            case REQUIRED -> ClientAuth.REQUIRE;
        };
    }

    private static SslContext build(SslContextBuilder builder, TlsMaterial material) throws SSLException {
        var ciphers = new ArrayList<>(OF_TLS_1_3);
        if (material.protocols().equals(List.of(TlsMaterial.TLS_1_3))) {
            ciphers.addAll(OF_EACH_KEY_TYPE);
        } else {
            material.ciphers().stream()
                    .filter(cipher -> !TlsMaterial.isOfTls13(cipher) && OpenSsl.isCipherSuiteAvailable(cipher))
                    .forEach(ciphers::add);
        }
        return builder.sslProvider(SslProvider.OPENSSL_REFCNT)
                .trustManager(material.trustManagers())
                .protocols(material.protocols())
                .ciphers(ciphers)
                .sessionCacheSize(MAX_SESSIONS)
                .option(OpenSslContextOption.USE_TASKS, true)
                .option(OpenSslContextOption.MAX_CERTIFICATE_LIST_BYTES, MAX_CHAIN_BYTES)
                .build();
    }

    @Override
    public String name() {
        return "BoringSSL";
    }

    @Override
    public SslHandler server(ByteBufAllocator buffers, ByteBuf hello, Executor tasks) {
        return fallback.isNeededBy(hello) ? fallback.server(buffers, tasks) : server.newHandler(buffers, tasks);
    }

    @Override
    public SslHandler client(ByteBufAllocator buffers, String host, int port, Executor tasks) {
        return client.newHandler(buffers, host, port, tasks);
    }

    @Override
    public void release() {
        ReferenceCountUtil.release(server);
        ReferenceCountUtil.release(client);
    }
}
