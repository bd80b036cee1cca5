package io.barnabas.compat.bench;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

import io.barnabas.broker.client.security.KeyStores;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.harness.FreePorts;

/** The certificate of both brokers, and the client's side of TLS. Both brokers have their default settings. */
final class BenchTls {
    /** What a Java client and Kafka agree on by default. The client offers nothing else. */
    private static final String CIPHER = "TLS_AES_256_GCM_SHA384";

    private final Map<String, String> settings;
    private final SSLContext context;

    BenchTls(Path folder) throws GeneralSecurityException {
        settings = new TestAuthority(folder).node("CN=bench").settings(TestAuthority.Format.PKCS12);
        context = SSLContext.getInstance("TLS");
        context.init(null, KeyStores.trustManagers(SecuritySettings.of(settings)), null);
    }

    /** A listener with TLS. */
    @FunctionalInterface
    interface Listener {
        Socket connect() throws IOException;
    }

    /** Adds a listener to a broker that has not started. Topics are still created through the one without TLS. */
    Listener addListener(ChildBroker broker) throws IOException {
        int port = FreePorts.take(1).get(0);
        var forClients = "PLAINTEXT://" + broker.bootstrapServers() + ",SSL://127.0.0.1:" + port;
        broker.configure(settings);
        broker.configure(Map.of(
                "listeners",
                forClients + ",CONTROLLER://127.0.0.1:" + broker.controllerPort(),
                "advertised.listeners",
                forClients,
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL"));
        return () -> {
            var socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port);
            socket.setEnabledCipherSuites(new String[] {CIPHER});
            return socket;
        };
    }
}
