package io.barnabas.broker.schema;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.barnabas.protocol.record.Record;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.schema.SchemaSamples.hex;
import static io.barnabas.broker.schema.SchemaSamples.jsonSchema;
import static io.barnabas.broker.schema.SchemaSamples.quoted;
import static io.barnabas.broker.schema.SchemaSamples.refused;
import static io.barnabas.broker.schema.SchemaSamples.roundTrip;
import static io.barnabas.broker.schema.SchemaType.AVRO;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("slow")
class SchemaRegistryTest {
    private static final String INT = "{'schema':'\\'int\\''}";

    private final Map<String, HttpHandler> paths = new ConcurrentHashMap<>();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final List<String> credentials = new CopyOnWriteArrayList<>();
    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
    private final String url = "http://127.0.0.1:" + server.getAddress().getPort();

    SchemaRegistryTest() throws IOException {
        server.createContext("/", exchange -> {
            asked.add(exchange.getRequestURI().getPath());
            credentials.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            var uri = exchange.getRequestURI();
            paths.getOrDefault(uri.getPath() + "?" + uri.getQuery(), paths.getOrDefault(uri.getPath(), missing()))
                    .handle(exchange);
        });
        server.start();
        paths.put("/schemas/ids/1", answer(200, INT));
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private HttpHandler answer(int status, String json) {
        return exchange -> {
            byte[] body = quoted(json).getBytes(UTF_8);
            exchange.getResponseHeaders().add("Location", url + "/schemas/ids/1");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        };
    }

    private HttpHandler missing() {
        return answer(404, "{'error_code':40403}");
    }

    /** A price refers to an amount, and that to a currency, whose first symbol is given here. */
    private void addPrices(String context, String currency) {
        var price = avro("['Amount']", "Amount");
        paths.put("/schemas/ids/7" + (context.isEmpty() ? "" : "?subject=" + context + "t-value"), price);
        paths.put("/schemas/ids/7?subject=t-value", price);
        paths.put("/subjects/" + context + "t-value/versions/latest", price);
        paths.put(
                "/subjects/" + context + "Amount/versions/1",
                avro("{'type':'record','name':'Amount','fields':[{'name':'in','type':'Currency'}]}", "Currency"));
        paths.put(
                "/subjects/" + context + "Currency/versions/1",
                avro("{'type':'enum','name':'Currency','symbols':['" + currency + "']}", null));
        paths.put("/contexts", answer(200, "['.','.eu','.ch']"));
    }

    private HttpHandler avro(String text, String subject) {
        return schema("AVRO", text.replace("'", "\\'"), subject);
    }

    private static void assertCurrency(String expected, SchemaRegistry.Lookup lookup) {
        assertEquals(quoted("{'in':'" + expected + "'}"), lookup.await().codec().decode(hex("0000")));
    }

    private static SchemaRegistry registry(String urls, Map<String, String> keys) {
        return new SchemaRegistry(() -> new RegistryClient(urls, keys), reason -> reason);
    }

    private HttpHandler protobuf(String text, String subject) {
        return schema("PROTOBUF", text, subject);
    }

    private HttpHandler schema(String type, String text, String subject) {
        return answer(
                200,
                "{'id':9,'schemaType':'" + type + "','schema':'" + text + "','references':["
                        + (subject == null ? "" : "{'name':'" + subject + "','subject':'" + subject + "','version':1}")
                        + "]}");
    }

    @Test
    void schemasAreKeptWithTheirIds() {
        var registry = registry(url, Map.of());
        assertArrayEquals(
                hex("000000000102"), registry.byId("1", "t-value").await().encode("1"));
        assertEquals("1", registry.byId("1", "t-value").await().codec().decode(hex("02")));
        refused("no id", () -> registry.byId("../1", "t-value").await());
        assertEquals(List.of("/schemas/ids/1", "/contexts"), asked);
        refused("does not have the schema 2", () -> registry.byId("2", "t-value")
                .await());
        var guid = new UUID(1, 2).toString();
        paths.put("/schemas/guids/" + guid, answer(200, INT));
        assertEquals(AVRO, registry.byId(guid, "t-value").await().codec().type());
    }

    @Test
    void referencesAreFollowedOnceEvenInACycle() {
        paths.put("/subjects/t-value/versions/latest", protobuf("message M { optional A a=1; }", "a"));
        paths.put("/subjects/a/versions/1", protobuf("message A { optional B b=1; }", "b"));
        paths.put("/subjects/b/versions/1", protobuf("message B { optional int32 n=1; }", "a"));
        var schema = registry(url, Map.of()).latest("t-value").await();
        assertEquals(9, schema.id());
        roundTrip(schema.codec(), "{'a':{'b':{'n':1}}}");
        assertEquals(3, asked.size());
    }

    @Test
    void anAbandonedLookupFollowsNoMoreReferences() {
        paths.put("/subjects/t-value/versions/latest", protobuf("message M { optional A a=1; }", "a"));
        var download =
                new SchemaDownload(new RegistryClient(url, Map.of()), new AtomicInteger(), () -> !asked.isEmpty());
        refused("Nobody waits", () -> download.latest(SubjectName.parse("t-value")));
        assertEquals(List.of("/subjects/t-value/versions/latest"), asked);
    }

    @Test
    void aSchemaAndItsReferencesComeFromTheContextOfTheSubject() {
        addPrices("", "USD");
        addPrices(":.eu:", "EUR");
        var registry = registry(url, Map.of());

        assertCurrency("USD", registry.byId("7", "t-value"));
        assertCurrency("EUR", registry.byId("7", ":.eu:t-value"));
        assertCurrency("USD", registry.latest("t-value"));
        assertCurrency("EUR", registry.latest(":.eu:t-value"));
    }

    @Test
    void theContextIsFoundEvenIfTheDefaultOneHasTheSameTextUnderTheSameId() {
        addPrices("", "USD");
        addPrices(":.eu:", "EUR");
        paths.remove("/subjects/t-value/versions/latest");
        var registry = registry(url, Map.of());

        assertCurrency("EUR", registry.byId("7", "t-value"));
        assertCurrency("EUR", registry.latest("t-value"));
        assertCurrency("USD", registry.byId("7", "other-value"));
    }

    @Test
    void aContextIsNotGuessed() {
        addPrices(":.eu:", "EUR");
        addPrices(":.ch:", "CHF");

        refused(
                "several contexts",
                () -> registry(url, Map.of()).byId("7", "t-value").await());
        refused("--subject", () -> registry(url, Map.of()).latest("t-value").await());
        paths.put("/contexts", answer(403, "{}"));
        refused(
                "in which context",
                () -> registry(url, Map.of()).byId("7", "t-value").await());
    }

    @Test
    void aTopicWithoutASubjectHasADoubtIfOnlyAReferenceDiffers() {
        addPrices("", "USD");
        addPrices(":.ch:", "USD");
        Function<String, String> doubt = currency -> {
            addPrices(":.eu:", currency);
            return registry(url, Map.of())
                    .byId("7", "dead-value")
                    .await()
                    .origin()
                    .doubt();
        };
        assertNull(doubt.apply("USD"));
        assertTrue(doubt.apply("EUR").contains("context .eu"));
        paths.put("/schemas/ids/7?subject=:.eu:", answer(403, "{}"));
        assertTrue(doubt.apply("USD").contains("could not be searched"));
    }

    @Test
    void requestsDoNotGrowWithLongKeys() {
        var registry = registry(url, Map.of());
        var decoder = RecordDecoder.through(new SchemaFinder() {
            @Override
            public RegisteredSchema schema(String id, RecordPart part) {
                return registry.byId(id, "t-key").await();
            }

            @Override
            public boolean lacksKeySubject() {
                return true;
            }
        });
        for (int id = 2; id < 100; id++) {
            var record = new Record(0, 0, ByteBuffer.allocate(8).putInt(1, id), null, List.of());
            assertEquals(Optional.empty(), decoder.decode(record, RecordPart.KEY));
        }
        assertEquals(5, asked.stream().distinct().count());
    }

    @Test
    void anIdOfAnotherSubjectIsFoundInTheSameContextOnly() {
        for (var subject : List.of("t-value", ":.eu:t-value", ":.eu:")) {
            paths.put("/schemas/ids/1?subject=" + subject, missing());
        }
        var registry = registry(url, Map.of());

        assertEquals(1, registry.byId("1", "t-value").await().id());
        refused("does not have", () -> registry.byId("1", ":.eu:t-value").await());
    }

    @Test
    void aSubjectWithAMissingReferenceIsNotMissing() {
        paths.put("/subjects/t-key/versions/latest", avro("['Gone']", "Gone"));
        var registry = registry(url, Map.of());

        assertFalse(assertThrows(SchemaException.class, registry.recent("t-key")::await)
                .isMissing());
        assertTrue(assertThrows(SchemaException.class, registry.recent("u-key")::await)
                .isMissing());
    }

    @Test
    void schemasThatShareALargeReferenceAreDownloadedOnce() {
        paths.put(
                "/subjects/Common/versions/1",
                avro("{'type':'fixed','name':'Common','size':1,'doc':'" + "x".repeat(900_000) + "'}", null));
        var ids = List.of("1", "2", "3", "4", "5", "6");
        ids.forEach(id -> paths.put("/schemas/ids/" + id, avro("['Common']", "Common")));
        var registry = registry(url, Map.of());
        ids.forEach(id -> registry.byId(id, "t-value").await());
        asked.clear();

        ids.forEach(id -> registry.byId(id, "t-value").await());

        assertEquals(List.of(), asked);
    }

    @Test
    void theTextsInTheCacheAreLimited() {
        var cache = new SchemaTextCache();
        var keys = Stream.of("1", "2", "3", "4", "5")
                .map(id -> new SchemaTextCache.SchemaKey(id, "t", ""))
                .toList();
        for (var key : keys) {
            cache.put(
                    key,
                    new SchemaDownload.Found(1, new SchemaSource(AVRO, key.id().repeat(1_000_000), Map.of())),
                    0);
        }

        assertEquals(
                keys.subList(1, 5),
                keys.stream().filter(key -> cache.get(key) != null).toList());
    }

    @Test
    void aSchemaIsKeptWhileItsRenewalFails() {
        var nanos = new AtomicLong();
        var registry = new SchemaRegistry(() -> new RegistryClient(url, Map.of()), reason -> reason, 1_000, nanos::get);
        Function<HttpHandler, String> later = answer -> {
            paths.put("/schemas/ids/1", answer);
            nanos.addAndGet(TimeUnit.MINUTES.toNanos(6));
            return registry.byId("1", "t-value").await().codec().decode(hex("00"));
        };

        assertEquals("0", later.apply(answer(200, INT)));
        assertEquals("0", later.apply(exchange -> exchange.close()));
        assertEquals("0", later.apply(answer(503, "{}")));
        assertEquals("0", later.apply(answer(404, "The proxy has no such route.")));
        assertEquals("false", later.apply(avro("'boolean'", null)));
        refused("does not have", () -> later.apply(missing()));
        refused("503", () -> later.apply(answer(503, "{}")));
    }

    @Test
    void theCacheCountsWhatParsedSchemasHoldAndNotTheirTexts() {
        var registry = new SchemaRegistry(() -> new RegistryClient(url, Map.of()), reason -> reason, 100_000, () -> 0);
        var dense = protobuf("option (a)=1;".repeat(200) + "message M{}", null);
        for (var id : List.of("1", "2")) {
            paths.put("/schemas/ids/" + id, dense);
            registry.byId(id, "t-value").await();
        }

        assertEquals(List.of(true, false), List.of(registry.isNew("1", "t-value"), registry.isNew("2", "t-value")));
    }

    @Test
    void laterLookupsStayWithTheServerThatResponds() {
        paths.put("/dead/schemas/ids/1", exchange -> exchange.close());
        var registry = registry(url + "/dead," + url, Map.of());
        registry.byId("1", "t-value").await();
        asked.clear();

        registry.byId("1", "t-key").await();

        assertEquals(List.of("/schemas/ids/1", "/contexts", "/schemas/ids/1/versions"), asked);
    }

    @Test
    void credentialsAreSent() {
        registry(url, Map.of("basic.auth.user.info", "u:p"))
                .byId("1", "t-value")
                .await();
        registry(url.replace("//", "//u:p%40+@"), Map.of()).byId("1", "t-value").await();
        registry(url, Map.of("schema.registry.bearer.auth.token", "t"))
                .byId("1", "t-value")
                .await();
        assertEquals(
                List.of("Basic dTpw", "Basic dTpwQCs=", "Bearer t"),
                credentials.stream().distinct().toList());
    }

    @Test
    void noMessageHasThePassword() {
        paths.put("/schemas/ids/2", answer(401, "secret"));
        paths.put("/schemas/ids/3", answer(500, "secret"));
        paths.put("/schemas/ids/4", answer(200, "secret"));
        paths.put("/schemas/ids/5", exchange -> exchange.close());
        for (var id : List.of("2", "3", "4", "5")) {
            var message = refused("", () -> registry(url.replace("//", "//u:secret@"), Map.of())
                    .byId(id, "t-value")
                    .await());
            assertFalse(message.contains("secret"), message);
        }
        for (var password : List.of("secret/x", "1/secret", "secret@x", "secret,x", "secret x", "secret#")) {
            var message =
                    refused("form", () -> new RegistryClient(url.replace("//", "//u:" + password + "@"), Map.of()));
            assertFalse(message.contains("secret"), message);
        }
    }

    @Test
    void theSecondUrlFollowsADeadOne() {
        paths.put("/dead/schemas/ids/1", exchange -> exchange.close());
        assertEquals(
                AVRO,
                registry(url + "/dead, " + url + "/", Map.of())
                        .byId("1", "t-value")
                        .await()
                        .codec()
                        .type());
    }

    @Test
    void anErrorForOneIdIsNoOutage() {
        paths.put("/schemas/ids/3", answer(200, " ".repeat(SchemaSource.MAX_CHARS) + INT));
        paths.put("/schemas/ids/2", answer(500, "{}"));
        var registry = registry(url, Map.of());
        refused("500", () -> registry.byId("2", "t-value").await());
        refused("more than", () -> registry.byId("3", "t-value").await());
        assertEquals(AVRO, registry.byId("1", "t-value").await().codec().type());
    }

    @Test
    void neitherARedirectNorARefIsFollowed() {
        paths.put("/schemas/ids/2", answer(302, "{}"));
        refused("302", () -> registry(url, Map.of()).byId("2", "t-value").await());
        for (var target : List.of(url + "/schemas/ids/1", "classpath:draft-07/schema", "resource:draft-07/schema")) {
            refused("", jsonSchema("{'$ref':'" + target + "'}"), "{}");
            roundTrip(jsonSchema("{'$schema':'" + target + "'}"), "{}");
        }
        assertEquals(List.of("/schemas/ids/2"), asked);
    }

    @Test
    void aCallerNeedNotWaitForARegistryThatHangs() {
        var released = new Semaphore(0);
        paths.put("/schemas/ids/2", exchange -> {
            released.acquireUninterruptibly();
            answer(200, INT).handle(exchange);
        });
        var registry = registry(url, Map.of());
        var lookup = registry.byId("2", "t-value");
        try {
            assertEquals(Optional.empty(), lookup.await(50));
            assertTrue(registry.isSlowerThan(10));
        } finally {
            released.release();
        }
        assertEquals(AVRO, lookup.await().codec().type());
        assertFalse(registry.isSlowerThan(10));
    }
}
