package io.barnabas.broker.network.tls;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

import io.barnabas.broker.config.ServerTlsFailures;
import io.barnabas.broker.network.tls.TlsServer.Engine;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.storage.testing.Wait;
import io.netty.bootstrap.Bootstrap;
import io.netty.handler.ssl.OpenSsl;
import io.netty.pkitesting.CertificateBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Who gets through the handshake of a listener, and as which principal, with each engine. */
@Tag("slow")
class HandshakesIT {
    private static final Map<String, String> REQUIRED = Map.of("ssl.client.auth", "required");
    private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    private static TestAuthority authority;
    private static Map<String, String> node;
    private static Map<String, String> anonymous;

    private final CapturedLog log = CapturedLog.of("io.barnabas.broker.network");

    @BeforeAll
    static void issue(@TempDir Path folder) {
        authority = new TestAuthority(folder);
        node = authority.node("CN=node").settings(Format.INLINE);
        anonymous = authority.trust(Format.INLINE);
    }

    @AfterEach
    void logsNoError() {
        log.close();
        assertEquals(List.of(), log.lines("ERROR "));
    }

    private static Map<String, String> client(String subject) {
        return authority.client(subject).settings(Format.INLINE);
    }

    private void awaitLine(String text) {
        Wait.until(() -> !log.lines(text).isEmpty());
    }

    @ParameterizedTest
    @EnumSource
    void theCertificateGivesThePrincipalAlsoInAResumedSession(Engine engine) throws Exception {
        var rules = Map.of("ssl.principal.mapping.rules", "RULE:^CN=(.*?),OU=people$/$1/L,DEFAULT");
        try (var server = new TlsServer(node, engine.settings, REQUIRED, rules)) {
            for (var protocol : PROTOCOLS) {
                var context = TlsClient.context(client("CN=Alice, OU=people"));
                for (int i = 0; i < 2; i++) {
                    try (var client = new TlsClient(server.port, context).with(protocol)) {
                        assertEquals("User:alice", client.principal());
                    }
                }
            }
            assertEquals("User:CN=app,O=x", TlsClient.principal(server.port, client("CN=app, O=x")));
            boolean isNative = engine == Engine.BORING_SSL && OpenSsl.isAvailable();
            awaitLine(isNative ? "with BoringSSL." : "with the JDK's engine, because");
        }
    }

    @ParameterizedTest
    @EnumSource
    void refusesMissingExpiredForgedAndUnmappedCertificates(Engine engine, @TempDir Path folder) throws Exception {
        // It has the name of the real authority, or the client would not even show its certificate.
        var forged = new TestAuthority(folder).client("CN=alice").settings(Format.INLINE);
        forged.putAll(anonymous);
        var refused = Map.of(
                "SSL handshake failed",
                anonymous,
                "the certificate has expired",
                authority.expired("CN=alice").settings(Format.INLINE),
                "ignature",
                forged,
                "no rule of ssl.principal.mapping.rules applies to OU=robots",
                client("OU=robots"));
        for (var entry : refused.entrySet()) {
            try (var server = new TlsServer(
                    node, engine.settings, REQUIRED, Map.of("ssl.principal.mapping.rules", "RULE:CN=(.*)/$1/"))) {
                for (var protocol : PROTOCOLS) {
                    try (var client = new TlsClient(server.port, entry.getValue()).with(protocol)) {
                        assertThrows(IOException.class, client::principal, entry.getKey());
                    }
                }
                awaitLine(entry.getKey());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRequestedCertificateMayBeMissingButNotBad(Engine engine) throws Exception {
        try (var server = new TlsServer(node, engine.settings, Map.of("ssl.client.auth", "requested"))) {
            assertEquals("User:ANONYMOUS", TlsClient.principal(server.port, anonymous));
            assertEquals("User:CN=bob", TlsClient.principal(server.port, client("CN=bob")));
            var expired = authority.expired("CN=bob").settings(Format.INLINE);
            assertThrows(IOException.class, () -> TlsClient.principal(server.port, expired));
        }
    }

    @Test
    void theListenersOwnKeyWins() throws Exception {
        try (var server = new TlsServer(node, REQUIRED, Map.of("listener.name.ssl.ssl.client.auth", "none"))) {
            assertEquals("User:ANONYMOUS", TlsClient.principal(server.port, client("CN=bob")));
        }
    }

    @Test
    void aClientWithoutTlsGetsNoBytesAndTheLogSaysWhy() throws Exception {
        try (var server = new TlsServer(node);
                var client = new RawClient(server.port)) {
            client.send(new MetadataRequest(), 4);
            assertTrue(client.isClosedByBroker());
            awaitLine("it did not begin a TLS handshake, but this listener is SSL. Set security.protocol=SSL");
        }
    }

    @ParameterizedTest
    @EnumSource
    void garbageInAHandshakeClosesOnlyItsConnection(Engine engine) throws Exception {
        try (var server = new TlsServer(node, engine.settings);
                var socket = new Socket(InetAddress.getLoopbackAddress(), server.port)) {
            socket.getOutputStream().write(new byte[] {0x16, 3, 1, 0, 8, 1, 0, 0, 4, 9, 9, 9, 9});
            awaitLine("SSL handshake failed");
            assertEquals("User:ANONYMOUS", TlsClient.principal(server.port, anonymous));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aClientWithoutACommonCipherGetsAnAlert(Engine engine) throws Exception {
        try (var server = new TlsServer(node, engine.settings);
                var client = new TlsClient(server.port, anonymous).with("TLSv1.2")) {
            client.socket.setEnabledCipherSuites(new String[] {"TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"});
            var message = assertThrows(SSLException.class, client::principal).getMessage();
            assertTrue(message.contains("handshake_failure"), message);
        }
    }

    /** Kafka serves all suites that Java enables. Those with DHE and with static ECDH must be named here. */
    @ParameterizedTest
    @EnumSource(names = {"rsa2048", "ecp256"})
    void aClientMayOfferAnySingleSuiteThatJavaEnables(CertificateBuilder.Algorithm algorithm) throws Exception {
        var keys = authority
                .issue("CN=node", builder -> builder.algorithm(algorithm))
                .settings(Format.INLINE);
        var ofKey = algorithm == CertificateBuilder.Algorithm.rsa2048 ? "TLS_(ECDHE_)?RSA_.*" : "TLS_ECDHE_ECDSA_.*";
        var context = TlsClient.context(client("CN=app"));
        var suites = Stream.of(context.getDefaultSSLParameters().getCipherSuites())
                .filter(suite -> suite.matches(ofKey))
                .toList();
        assertTrue(suites.stream().anyMatch(suite -> suite.endsWith("_CBC_SHA384")), suites::toString);
        try (var server = new TlsServer(keys, REQUIRED)) {
            for (var suite : suites) {
                try (var client = offering(server, context, suite)) {
                    assertEquals("User:CN=app", client.principal(), suite);
                }
            }
        }
    }

    @Test
    void aClientWithOnlyCbcSuitesMeetsTheSameRules() throws Exception {
        var cbc = "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384";
        var context = TlsClient.context(client("CN=app"));
        try (var server = new TlsServer(node, REQUIRED);
                var forOtherKey = offering(server, context, "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", cbc);
                var withChoice = offering(server, context, cbc, "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");
                var stranger = offering(server, TlsClient.context(anonymous), cbc)) {
            assertEquals("User:CN=app", forOtherKey.principal());
            withChoice.principal();
            assertTrue(withChoice.socket.getSession().getCipherSuite().contains("_GCM_"));
            assertThrows(IOException.class, stranger::principal);
        }
        for (var narrow : List.of(
                Map.of("ssl.enabled.protocols", "TLSv1.3"),
                Map.of("ssl.cipher.suites", "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"))) {
            try (var server = new TlsServer(node, narrow);
                    var client = offering(server, context, cbc)) {
                assertThrows(SSLException.class, client::principal);
            }
        }
    }

    @Test
    void suitesWithDheMustBeNamed() throws Exception {
        assumeTrue(OpenSsl.isAvailable());
        var dhe = "TLS_DHE_RSA_WITH_AES_128_GCM_SHA256";
        var cbc = "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256";
        var keys = authority.issue("CN=node", CertificateBuilder::rsa2048).settings(Format.INLINE);
        var context = TlsClient.context(anonymous);
        assumeTrue(List.of(context.getDefaultSSLParameters().getCipherSuites()).contains(dhe), "This JDK disables DHE");
        try (var byDefault = new TlsServer(keys);
                var named = new TlsServer(keys, Map.of("ssl.cipher.suites", dhe));
                var refused = offering(byDefault, context, dhe);
                var withChoice = offering(byDefault, context, dhe, cbc);
                var served = offering(named, context, dhe)) {
            assertThrows(SSLException.class, refused::principal);
            withChoice.principal();
            assertEquals(cbc, withChoice.socket.getSession().getCipherSuite());
            assertEquals("User:ANONYMOUS", served.principal());
        }
    }

    private static TlsClient offering(TlsServer server, SSLContext context, String... suites) throws IOException {
        var client = new TlsClient(server.port, context).with("TLSv1.2");
        client.socket.setEnabledCipherSuites(suites);
        return client;
    }

    @ParameterizedTest
    @EnumSource
    void nodesConnectWithAKeyForEachEnd(Engine engine) throws Exception {
        var keys = authority.keys(
                Format.PKCS12,
                List.of(
                        Map.entry(
                                "client",
                                authority.issue("CN=client", CertificateBuilder::addExtendedKeyUsageClientAuth)),
                        Map.entry("server", authority.issue("CN=server", builder -> builder.addSanDnsName("localhost")
                                .addExtendedKeyUsageServerAuth()))));
        var link = Map.of("inter.broker.listener.name", "SSL", "ssl.keymanager.algorithm", "PKIX");
        try (var server = new TlsServer(keys, anonymous, engine.settings, REQUIRED, link)) {
            assertNull(connect(server, "localhost", server));
            var asClient = new HashMap<>(keys);
            asClient.putAll(anonymous);
            asClient.putAll(link);
            assertEquals("User:CN=client", TlsClient.principal(server.port, asClient));
        }
        assertEquals(List.of(), log.lines("WARN"));
    }

    @ParameterizedTest
    @EnumSource
    void refusesRenegotiationButTakesNewKeys(Engine engine) throws Exception {
        try (var server = new TlsServer(node, engine.settings);
                var old = new TlsClient(server.port, anonymous).with("TLSv1.2");
                var current = new TlsClient(server.port, anonymous).with("TLSv1.3")) {
            old.principal();
            assertThrows(IOException.class, () -> {
                old.socket.startHandshake();
                old.principal();
                old.principal();
            });
            current.principal();
            current.socket.startHandshake();
            assertEquals("User:ANONYMOUS", current.principal());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ssl.enabled.protocols | TLSv1.3                                 | TLSv1.3 | TLSv1.2
            ssl.enabled.protocols | TLSv1,TLSv1.1,TLSv1.2                   | TLSv1.2 | TLSv1.3
            ssl.cipher.suites     | TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 | TLSv1.2 | TLSv1.3
            ssl.cipher.suites     | TLS_AES_128_GCM_SHA256                  | TLSv1.3 | TLSv1.2
            """)
    void usesOnlyTheConfiguredProtocolsAndCiphers(String key, String value, String on, String off) throws Exception {
        try (var server = new TlsServer(node, Map.of(key, value));
                var fitting = new TlsClient(server.port, anonymous);
                var other = new TlsClient(server.port, anonymous).with(off)) {
            fitting.principal();
            var session = fitting.socket.getSession();
            assertEquals(on, session.getProtocol());
            assertTrue(List.of(value.split(",", -1)).contains(key.endsWith("suites") ? session.getCipherSuite() : on));
            assertThrows(SSLException.class, other::principal);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"rsa2048", "ecp384", "ed25519"})
    void nodesAndClientsMayHaveOtherKindsOfKeys(CertificateBuilder.Algorithm algorithm) throws Exception {
        var settings = authority
                .issue("CN=other", builder -> builder.algorithm(algorithm))
                .settings(Format.INLINE);
        try (var server = new TlsServer(settings, REQUIRED)) {
            for (var protocol : PROTOCOLS) {
                try (var client = new TlsClient(server.port, settings).with(protocol)) {
                    assertEquals("User:CN=other", client.principal());
                }
            }
        }
    }

    @Test
    void theJdkServesAnAuthorityWithKeysThatBoringSslLacks() throws Exception {
        var client = authority.issue("CN=app", builder -> builder.algorithm(CertificateBuilder.Algorithm.ed25519));
        var trust = Map.of("ssl.truststore.certificates", client.chainPem() + authority.certificatePem());
        try (var server = new TlsServer(node, REQUIRED, trust)) {
            awaitLine("the JDK's engine, because BoringSSL takes only");
            assertEquals("User:CN=app", TlsClient.principal(server.port, client.settings(Format.INLINE)));
        }
    }

    @Test
    void aResumedSessionEndsWithItsCertificate() throws Exception {
        try (var server = new TlsServer(node, REQUIRED)) {
            TlsClient.principal(server.port, client("CN=warm-up"));
            // On a busy machine, a short life may end before the first handshake.
            for (long lifeS = 2; ; lifeS *= 2) {
                var end = Instant.now().plusSeconds(lifeS);
                var context =
                        TlsClient.context(authority.validUntil("CN=brief", end).settings(Format.INLINE));
                try (var first = new TlsClient(server.port, context)) {
                    first.principal();
                } catch (IOException e) {
                    assertTrue(Instant.now().plusSeconds(1).isAfter(end), e::toString);
                    continue;
                }
                Wait.until(() -> Instant.now().isAfter(end.plusSeconds(1)));
                try (var second = new TlsClient(server.port, context)) {
                    assertThrows(IOException.class, second::principal);
                }
                return;
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aNodeChecksTheHostNameAndTheAuthorityOfAnother(Engine engine, @TempDir Path folder) throws Exception {
        var link = Map.of("inter.broker.listener.name", "SSL", "ssl.client.auth", "required");
        var stranger = new TestAuthority(folder, "CN=Other").node("CN=node").settings(Format.INLINE);
        try (var server = new TlsServer(node, engine.settings, link);
                var careless = new TlsServer(
                        node, engine.settings, link, Map.of("ssl.endpoint.identification.algorithm", ""));
                var foreign = new TlsServer(stranger)) {
            assertNull(connect(server, "localhost", server));
            assertNull(connect(server, "127.0.0.1", server));
            assertTrue(connect(server, "elsewhere.example", server).contains("elsewhere.example"));
            assertTrue(connect(server, "127.0.0.2", server).contains("127.0.0.2"));
            assertNull(connect(careless, "elsewhere.example", server));
            assertEquals(
                    "the truststore has no authority that issued the certificate",
                    connect(server, "localhost", foreign));
            assertNull(server.tls.toPeer("CONTROLLER", server.threads.buffers(), "localhost", 1));
        }
    }

    /** Returns why the handshake fails, or null. The host is only the name that is expected. */
    private static String connect(TlsServer from, String host, TlsServer to) throws InterruptedException {
        var handler = from.tls.toPeer("SSL", from.threads.buffers(), host, to.port);
        var channel = new Bootstrap()
                .group(from.threads.group())
                .channel(from.threads.clientChannel())
                .handler(handler)
                .connect("127.0.0.1", to.port)
                .sync()
                .channel();
        assertTrue(handler.handshakeFuture().await(1, TimeUnit.MINUTES));
        channel.close().await();
        var failure = handler.handshakeFuture().cause();
        return failure == null ? null : ServerTlsFailures.explain(failure);
    }

    /** The JUnit extension has a Netty of its own, beside that of the project under test. */
    @Test
    void boringSslLoadsAgainInAnotherClassLoader() throws Exception {
        assumeTrue(OpenSsl.isAvailable());
        try (var loader = new URLClassLoader(classPath(true), ClassLoader.getPlatformClassLoader())) {
            assertEquals("User:CN=node", serveOnce(loader));
        }
        assertEquals(1, log.lines("with BoringSSL.").size());
        try (var server = new TlsServer(node)) {
            assertEquals("User:ANONYMOUS", TlsClient.principal(server.port, anonymous));
        }
    }

    @Test
    void theJdkTakesOverWithoutTheNativeLibrary() throws Exception {
        try (var loader = new URLClassLoader(classPath(false), ClassLoader.getPlatformClassLoader())) {
            assertEquals("User:CN=node", serveOnce(loader));
        }
        assertFalse(
                log.lines("with the JDK's engine, because BoringSSL is missing").isEmpty());
    }

    private static URL[] classPath(boolean hasNatives) throws IOException {
        var urls = new ArrayList<URL>();
        for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (hasNatives || !entry.contains("boringssl-static")) {
                urls.add(Path.of(entry).toUri().toURL());
            }
        }
        return urls.toArray(URL[]::new);
    }

    private static Object serveOnce(ClassLoader loader) throws ReflectiveOperationException {
        var method = loader.loadClass(Apart.class.getName()).getDeclaredMethod("serveOnce", Map.class);
        method.setAccessible(true);
        return method.invoke(null, node);
    }

    /** Runs in another class loader. */
    static final class Apart {
        private Apart() {}

        static String serveOnce(Map<String, String> settings) throws Exception {
            try (var server = new TlsServer(settings, Map.of("ssl.client.auth", "required"))) {
                return TlsClient.principal(server.port, settings);
            }
        }
    }
}
