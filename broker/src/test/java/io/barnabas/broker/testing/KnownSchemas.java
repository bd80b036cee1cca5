package io.barnabas.broker.testing;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

import com.fasterxml.jackson.jr.ob.JSON;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/** The schemas that clients have got ids for, from whichever registry. It fails if an id comes twice. */
public final class KnownSchemas {
    public static final String LISTENERS = "schema.registry.listeners";
    public static final String ANY_PORT = "http://127.0.0.1:0";
    static final List<String> TYPES = List.of("AVRO", "PROTOBUF", "JSON");
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private record KnownSchema(String subject, String type, String text) {}

    private final SortedMap<Integer, KnownSchema> byId = new TreeMap<>();

    /** Its layout is not that of our printers, so a registry that reformats it is noticed. */
    static String text(String type, String name) {
        return switch (type) {
            case "AVRO" -> "{\"name\": \"" + name + "\", \"type\": \"record\", \"doc\": \"Größe\", \"fields\": []}";
            case "PROTOBUF" -> "syntax = \"proto3\"; message " + name + " { string id = 1; }";
            default -> "{ \"title\": \"" + name + "\", \"type\": \"object\" }";
        };
    }

    void add(int id, String subject, String type, String text) {
        assertNull(byId.put(id, new KnownSchema(subject, type, text)), "The id " + id + " was given twice");
    }

    public int highestId() {
        return byId.isEmpty() ? 0 : byId.lastKey();
    }

    /** What a backup of this moment must have. */
    public KnownSchemas copy() {
        var copy = new KnownSchemas();
        copy.byId.putAll(byId);
        return copy;
    }

    /** Registers a new schema in each format, and returns the first id. */
    public int register(String url, String name) throws Exception {
        var ids = new ArrayList<Integer>();
        for (var type : TYPES) {
            int id = idOf(url, new KnownSchema(name + type, type, text(type, name)));
            add(id, name + type, type, (String) get(url + "/schemas/ids/" + id).get("schema"));
            ids.add(id);
        }
        return ids.get(0);
    }

    /** Checks ids, texts and GUIDs, and that a producer which registers a schema again gets its old id. */
    public void assertServedBy(String url) throws Exception {
        for (var known : byId.entrySet()) {
            var schema = known.getValue();
            var digest = ByteBuffer.wrap(
                    MessageDigest.getInstance("MD5").digest(schema.text().getBytes(UTF_8)));
            var guid = new UUID(digest.getLong(), digest.getLong());
            for (var path : List.of(
                    "/schemas/ids/" + known.getKey(),
                    "/schemas/guids/" + guid,
                    "/subjects/" + schema.subject() + "/versions/1")) {
                assertEquals(schema.text(), get(url + path).get("schema"), path);
            }
            assertEquals(known.getKey(), idOf(url, schema));
        }
    }

    public static void assertReadOnly(String url) throws Exception {
        var answer = send("POST", url + "/subjects/refused/versions", Map.of("schema", "\"int\""));
        assertEquals(42205, JSON.std.mapFrom(answer.body()).get("error_code"), answer::body);
    }

    private static int idOf(String url, KnownSchema schema) throws Exception {
        var body = Map.of("schemaType", schema.type(), "schema", schema.text());
        return (Integer) succeed("POST", url + "/subjects/" + schema.subject() + "/versions", body)
                .get("id");
    }

    public static Map<String, Object> get(String url) throws Exception {
        return succeed("GET", url, Map.of());
    }

    public static Map<String, Object> succeed(String method, String url, Map<String, ?> body) throws Exception {
        var answer = send(method, url, body);
        assertEquals(200, answer.statusCode(), () -> url + ": " + answer.body());
        return JSON.std.mapFrom(answer.body());
    }

    /** Repeats the request while the registry has no leader, as clients do. */
    public static HttpResponse<String> send(String method, String url, Map<String, ?> body) throws IOException {
        var request = HttpRequest.newBuilder(URI.create(url))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body.isEmpty() ? "" : JSON.std.asString(body)))
                .build();
        return await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(() -> HTTP.send(request, HttpResponse.BodyHandlers.ofString()), answer -> !answer.body()
                        .contains("\"error_code\":50004"));
    }
}
