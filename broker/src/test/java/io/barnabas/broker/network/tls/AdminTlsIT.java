package io.barnabas.broker.network.tls;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.barnabas.broker.config.AdminListener;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

@Tag("slow")
class AdminTlsIT {
    @Test
    void anHttpsServerShowsItsOwnCertificateAndThenTheRenewedOne(@TempDir Path folder) throws Exception {
        var authority = new TestAuthority(folder);
        var first = authority.node("CN=admin");
        var own = first.keys(Format.PEM);
        var settings = new HashMap<>(authority.node("CN=node").settings(Format.PEM));
        settings.put("ssl.client.auth", "required");
        settings.putAll(TestAuthority.prefixed("listener.name.admin.", own));
        var browser = authority.trust(Format.INLINE);
        var server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        try (var tls = new AdminTls(
                AdminListener.NAME, TlsServer.config(settings), new Telemetry(), System::currentTimeMillis)) {
            server.setHttpsConfigurator(new HttpsConfigurator(tls.context()));
            server.start();
            int port = server.getAddress().getPort();
            assertEquals(first.certificate(), TlsClient.certificate(port, browser));
            var next = authority.node("CN=admin");
            Files.writeString(Path.of(own.get("ssl.keystore.location")), next.keyPem() + next.chainPem());
            Wait.until(() -> next.certificate().equals(TlsClient.certificate(port, browser)));
        } finally {
            server.stop(0);
        }
    }
}
