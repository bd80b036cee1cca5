package io.barnabas.junit;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Base64;
import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The projects in src/it try the annotation and all formats, with the libraries of the packaged jar. */
@Tag("slow")
class EmbeddedRegistryTest {
    @RegisterExtension
    static final BarnabasExtension KAFKA = BarnabasExtension.perClass()
            .nodes(2)
            .schemaRegistry()
            .user("shop", "secret")
            .acl("allow shop producer topic:orders");

    private static final String SCHEMA = "{\"schema\": \"\\\"string\\\"\"}";

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void schemasAndUrlsOutliveARestart(Barnabas kafka) throws Exception {
        var first = KAFKA.schemaRegistryUrl();
        var second = kafka.schemaRegistryUrl(2);
        assertEquals(first + "," + second, kafka.clientConfig("shop").get("schema.registry.url"));
        var registered = asShop(registration("orders-value"));
        assertEquals(200, registered.statusCode(), registered::body);

        kafka.stop(1);
        assertEquals(first, kafka.schemaRegistryUrl());
        assertEquals("\"string\"", firstSchemaAt(second));
        kafka.restart(1);
        assertEquals("\"string\"", firstSchemaAt(first));
    }

    @Test
    void theUsersAndAclsOfTheClusterApply() throws Exception {
        assertEquals(
                401,
                http.send(registration("orders-value").build(), BodyHandlers.discarding())
                        .statusCode());
        assertEquals(403, asShop(registration("salaries-value")).statusCode());
    }

    @Test
    void withoutTheOptionThereIsNoRegistry() {
        try (var plain = Barnabas.start()) {
            assertFalse(plain.adminConfig().containsKey("schema.registry.url"));
            var refusal = assertThrows(IllegalStateException.class, plain::schemaRegistryUrl);
            assertTrue(refusal.getMessage().contains("schemaRegistry = true"), refusal::getMessage);
        }
    }

    @Test
    void nodesCannotShareAPort() {
        var keys = Map.of("schema.registry.listeners", KAFKA.schemaRegistryUrl());
        var refusal = assertThrows(IllegalArgumentException.class, () -> Barnabas.start(2, keys));
        assertTrue(refusal.getMessage().contains("the port 0"), refusal::getMessage);
    }

    private static HttpRequest.Builder registration(String subject) {
        return HttpRequest.newBuilder(URI.create(KAFKA.schemaRegistryUrl() + "/subjects/" + subject + "/versions"))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(SCHEMA));
    }

    private String firstSchemaAt(String url) throws Exception {
        return asShop(HttpRequest.newBuilder(URI.create(url + "/schemas/ids/1/schema")))
                .body();
    }

    private HttpResponse<String> asShop(HttpRequest.Builder request) throws Exception {
        var login = (String) KAFKA.cluster().clientConfig("shop").get("basic.auth.user.info");
        request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
        return http.send(request.build(), BodyHandlers.ofString());
    }
}
