package io.barnabas.broker.network.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.broker.testing.TestAuthority.Issued;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.harness.FreePorts;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** Renews a certificate as Kafka's manual says. The response must tell whether the new one is in use. */
@Tag("slow")
class RequestedRenewalsIT {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"outer", "admin"})
    void theResponseSaysWhetherTheCertificateIsInUse(String listener) throws Exception {
        var authority = new TestAuthority(folder);
        var trust = authority.trust(Format.INLINE);
        var first = authority.node("CN=node", "localhost", "127.0.0.1");
        var live = write("live.pem", first);
        var location = "listener.name." + listener + ".ssl.keystore.location";
        int adminPort = FreePorts.take(1).get(0);
        var settings = new HashMap<>(authority.node("CN=other").keys(Format.PEM));
        settings.putAll(Map.of(
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0,OUTER://127.0.0.1:0",
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,OUTER:SSL",
                "admin.listeners", "https://127.0.0.1:" + adminPort));
        settings.put(location, live);
        try (var broker = TestBroker.start(folder.resolve("data"), settings);
                var admin = Admin.create(broker.clientSettings())) {
            int port = listener.equals("admin") ? adminPort : broker.broker().port("OUTER");
            var inUse = first;
            // In the second round, the location is a dynamic config already.
            for (int round = 0; round < 2; round++) {
                for (var unfit : List.of(authority.node("CN=node", "localhost"), authority.expired("CN=node"))) {
                    write("live.pem", unfit);
                    var refusal = assertThrows(ExecutionException.class, () -> set(admin, location, live));
                    assertInstanceOf(InvalidRequestException.class, refusal.getCause());
                    assertEquals(inUse.certificate(), TlsClient.certificate(port, trust));
                }
                set(admin, "log.retention.ms", "100000" + round);
                inUse = authority.node("CN=node");
                set(admin, location, write("live.pem", inUse));
                assertEquals(inUse.certificate(), TlsClient.certificate(port, trust));
            }
            // What counts is the certificate in use, not the one that has been refused.
            write("live.pem", authority.node("CN=mistake"));
            var elsewhere = authority.node("CN=node");
            set(admin, location, write("elsewhere.pem", elsewhere));
            assertEquals(elsewhere.certificate(), TlsClient.certificate(port, trust));
        }
    }

    private String write(String name, Issued issued) throws IOException {
        var written = Files.writeString(folder.resolve("new"), issued.keyPem() + issued.chainPem());
        return Files.move(written, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE)
                .toString();
    }

    private static void set(Admin admin, String key, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, "1"), List.of(change)))
                .all()
                .get();
    }
}
