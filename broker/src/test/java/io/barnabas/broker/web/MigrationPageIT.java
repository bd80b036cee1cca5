package io.barnabas.broker.web;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.message.AlterMirrorRequest;
import io.barnabas.protocol.message.AlterMirrorResponse;
import io.barnabas.protocol.mirror.MirrorAction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The page and the metrics of a broker, from the start of a mirror to its end. */
@Timeout(120)
class MigrationPageIT {
    private static final String REACHED = "barnabas_mirror_source_reached 0.0";

    @TempDir
    Path dir;

    @Test
    void aMirrorIsShownWhileItExists() throws Exception {
        try (var log = CapturedLog.of("io.barnabas.broker.admin");
                var broker = TestBroker.start(dir, Map.of("admin.listeners", AdminPages.ANY_PORT));
                var client = new Client(
                        List.of(HostPort.parse(broker.bootstrapServers())), "test", Client.Limits.within(60_000))) {
            var page = PageClient.of(log, 0);
            assertFalse(page.ask(200, "migration").get("exists").asBoolean());

            // Without a client file, the broker opens no connection to a secured source.
            alter(client, MirrorAction.START, broker.bootstrapServers());
            var shown = page.await(answer -> !answer.path("problems").isEmpty(), "migration");
            assertEquals(broker.bootstrapServers(), shown.get("source").asText());
            assertTrue(shown.at("/problems/0/sentence").asText().contains("mirror.source.config"), shown::toString);
            assertTrue(page.get("/metrics").body().contains(REACHED));

            alter(client, MirrorAction.FINISH, "");
            page.await(answer -> !answer.get("exists").asBoolean(), "migration");
            assertFalse(page.get("/metrics").body().contains("barnabas_mirror_"));

            alter(client, MirrorAction.START, broker.bootstrapServers());
            page.await(answer -> !answer.path("problems").isEmpty(), "migration");
            assertEquals(
                    1,
                    page.get("/metrics").body().lines().filter(REACHED::equals).count());
        }
    }

    private static void alter(Client client, MirrorAction action, String servers) {
        AlterMirrorResponse response = client.ask(new AlterMirrorRequest()
                .action(action.code())
                .sourceClusterId("AAAAAAAAAAAAAAAAAAAAAg")
                .sourceServers(servers)
                .secured(true));
        Client.check(response.errorCode(), response.errorMessage());
    }
}
