package io.barnabas.compat.hostile;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.broker.testing.RawClient;
import io.barnabas.protocol.message.SchemaRegistryCallRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Like {@link GreedyRequestsIT}, for the schema registry, whose API Kafka's clients do not see. */
@Tag("long")
@Tag("suite-hostile-clients")
@Timeout(600)
class GreedyRegistryIT {
    private static final String SUBJECT = "/subjects/" + GreedyNode.PREFIX;
    private static final int CONNECTIONS = 200;
    private static final int ORDINARY_FIELDS = 500;
    private static final String LARGE = withNote(900_000);

    /** It takes nearly all the heap for schemas, and its estimate is hardly too high. */
    private static final String WHOLE_SHARE = IntStream.range(0, 42_000)
            .mapToObj(i -> "{\\\"const\\\":" + i + "}")
            .collect(Collectors.joining(",", "{\"schemaType\":\"JSON\",\"schema\":\"{\\\"oneOf\\\":[", "]}\"}"));

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private GreedyNode node;
    private int port;
    private int versionsOfOther;
    private int hoarded;

    @Test
    void aSmallNodeOutlivesAGreedyUser(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path home) throws Exception {
        try (var started = new GreedyNode(home)) {
            node = started;
            port = node.enableRegistry();
            node.setUp();
            assertEquals(200, register(GreedyNode.GREEDY, "large", LARGE).statusCode());
            assertEquals(
                    200,
                    register(GreedyNode.GREEDY, "ordinary", withFields(ORDINARY_FIELDS))
                            .statusCode());

            crowd("unread responses", i -> call("GET", "/schemas/ids/1", ""));
            crowd(
                    "small requests for large records",
                    i -> call(
                            "POST",
                            SUBJECT + "large/versions",
                            "{\"metadata\":{\"properties\":{\"n\":\"" + i + "\"}}}"));
            var check = call("POST", "/compatibility" + SUBJECT + "large/versions", withFields(25_000));
            for (int i = 0; i < CONNECTIONS; i++) {
                try (var leaving = node.logIn(GreedyNode.GREEDY)) {
                    leaving.send(check);
                }
            }
            assertServesOther("checks of clients that have left");

            hoardUntilRefused(LARGE);
            hoardUntilRefused(withNote(100_000));
            crowd("lists of a full registry", i -> call("GET", "/schemas?limit=1", ""));
            crowd("refused checks in a full registry", i -> check);
            var ordinary = "/compatibility" + SUBJECT + "ordinary/versions";
            assertEquals(
                    "{\"is_compatible\":true}",
                    post(GreedyNode.GREEDY, ordinary, withFields(1)).body());
            crowd("checks in a full registry", i -> call("POST", ordinary, withFields(ORDINARY_FIELDS - i)));
            var lookup = SUBJECT + "ordinary?normalize=true";
            assertEquals(404, post(GreedyNode.GREEDY, lookup, WHOLE_SHARE).statusCode());
            crowd("the largest lookups in a full registry", i -> call("POST", lookup, WHOLE_SHARE));
            node.restart();
            assertServesOther("a restart");
        }
    }

    private void hoardUntilRefused(String schema) throws Exception {
        HttpResponse<String> response;
        do {
            response = register(GreedyNode.GREEDY, "hoard-" + hoarded++, schema);
        } while (response.statusCode() == 200);
        assertTrue(response.body().contains("no memory for further schemas"), response.body());
    }

    private static String withNote(int length) {
        return schema("{'type':'int','note':'" + "x".repeat(length) + "'}");
    }

    private static String withFields(int count) {
        return schema(IntStream.range(0, count)
                .mapToObj(i -> "{'name':'f" + i + "','type':'int'}")
                .collect(Collectors.joining(",", "{'type':'record','name':'R','fields':[", "]}")));
    }

    private static String schema(String text) {
        return "{\"schema\":\"" + text.replace("'", "\\\"") + "\"}";
    }

    private static ByteBuffer call(String method, String target, String body) {
        var request =
                new SchemaRegistryCallRequest().method(method).target(target).body(body.getBytes(UTF_8));
        byte[] frame = RawClient.frame(request, 0, 0);
        return ByteBuffer.allocate(Integer.BYTES + frame.length)
                .putInt(frame.length)
                .put(frame)
                .flip();
    }

    private void crowd(String step, IntFunction<ByteBuffer> frames) throws Exception {
        var crowd = new ArrayList<PlainLogin>();
        try {
            for (int i = 0; i < CONNECTIONS; i++) {
                crowd.add(node.logIn(GreedyNode.GREEDY));
                crowd.get(i).send(frames.apply(i));
            }
            assertServesOther(step);
            assertTrue(crowd.stream().anyMatch(user -> user.receive() != null), step + " got no response");
        } finally {
            crowd.forEach(PlainLogin::close);
        }
    }

    private void assertServesOther(String step) throws Exception {
        System.out.println("after " + step);
        node.assertServesOther();
        // Each version has one field less, so it is new and compatible, and the registry must parse and compare it.
        var response = register(GreedyNode.OTHER, "ordinary", withFields(ORDINARY_FIELDS - versionsOfOther++));
        node.assertAlive();
        assertEquals(200, response.statusCode(), step + ": " + response.body());
    }

    private HttpResponse<String> register(String user, String name, String body) throws Exception {
        return post(user, "/subjects/" + user + "-" + name + "/versions", body);
    }

    private HttpResponse<String> post(String user, String path, String body) throws Exception {
        var login = Base64.getEncoder().encodeToString((user + ":" + PlainLogin.PASSWORD).getBytes(UTF_8));
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("Authorization", "Basic " + login)
                .timeout(Duration.ofSeconds(90))
                .POST(HttpRequest.BodyPublishers.ofString(body));
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
