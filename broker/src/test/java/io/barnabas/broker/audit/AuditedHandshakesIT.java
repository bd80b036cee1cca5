package io.barnabas.broker.audit;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

import javax.net.ssl.SSLContext;

import io.barnabas.broker.client.security.KeyStores;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.audit.AuditLines.fields;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

@Tag("slow")
class AuditedHandshakesIT {
    @Test
    void aClientWithoutACertificateGetsALine(@TempDir Path dir) throws Exception {
        var authority = new TestAuthority(dir);
        var keys = new HashMap<>(authority.node("CN=node", "localhost").keys(Format.PKCS12));
        keys.putAll(authority.trust(Format.PEM));
        keys.putAll(Map.of(
                "listeners", "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "advertised.listeners", "PLAINTEXT://127.0.0.1:0,SSL://localhost:0",
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT",
                "ssl.client.auth", "required",
                "listener.name.registry.ssl.client.auth", "required",
                "schema.registry.listeners", "https://127.0.0.1:0"));
        var tls = SSLContext.getInstance("TLS");
        tls.init(null, KeyStores.trustManagers(SecuritySettings.of(authority.trust(Format.PEM))), null);

        try (var lines = new AuditLines();
                var node = TestBroker.start(dir.resolve("data"), keys)) {
            int registry = URI.create(node.broker().schemaRegistryUrl()).getPort();
            for (var listener : Map.of("SSL", node.broker().port("SSL"), "REGISTRY", registry)
                    .entrySet()) {
                int before = lines.texts().size();
                try (var socket = tls.getSocketFactory().createSocket("127.0.0.1", listener.getValue())) {
                    assertThrows(IOException.class, () -> new DataInputStream(socket.getInputStream()).readInt());
                }
                Wait.until(() -> lines.texts().size() > before);
                assertEquals(
                        "Authenticate refused 127.0.0.1 " + listener.getKey(),
                        fields(lines.takeOne(), "action", "result", "address", "listener"));
            }
        }
    }
}
