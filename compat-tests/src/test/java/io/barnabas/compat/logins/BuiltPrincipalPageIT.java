package io.barnabas.compat.logins;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Map;

import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.compat.plugins.SamplePlugins;
import io.barnabas.compat.plugins.sample.TeamBuilder;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The web UI connects from the node's address, for which a principal builder may make a super user. */
@Tag("slow")
class BuiltPrincipalPageIT {
    @Test
    void aVisitorFromElsewhereDoesNotBecomeTheNode(@TempDir Path folder) throws Exception {
        var settings = SamplePlugins.with(Map.of(
                "principal.builder.class",
                TeamBuilder.class.getName(),
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "Team:PLAINTEXT/127.0.0.1;Team:CONTROLLER/127.0.0.1",
                "admin.listeners",
                AdminPages.ANY_PORT));
        try (var pages = new AdminPages()) {
            var broker = TestBroker.start(folder, settings);
            try (broker) {
                Wait.until(() -> pages.get("/api/topics").statusCode() == 200);
                var proxied = HttpRequest.newBuilder(URI.create(pages.url() + "/api/topics"))
                        .header("X-Forwarded-For", "192.0.2.1");
                var response = HttpClient.newHttpClient().send(proxied.build(), BodyHandlers.ofString());
                assertEquals(403, response.statusCode());
                assertTrue(response.body().contains("admin.page.listener.name"), response.body());
            }
        }
    }
}
