package io.barnabas.broker.web;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.TestBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.web.PageClient.find;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("slow")
class WebPageIT {
    private static final String SCRIPT = "<script>alert(1)</script>";

    @TempDir
    Path logDir;

    private CapturedLog log;
    private TestBroker broker;
    private PageClient page;

    private void start(Map<String, String> settings) throws Exception {
        log = CapturedLog.of("io.barnabas");
        var all = new HashMap<>(settings);
        all.put("admin.listeners", "127.0.0.1:0");
        broker = TestBroker.start(logDir, all);
        page = PageClient.of(log, 0);
    }

    @AfterEach
    void stop() {
        broker.close();
        log.close();
    }

    private void produce(List<ProducerRecord<byte[], byte[]>> records) throws Exception {
        var settings = broker.clientSettings();
        settings.put("key.serializer", ByteArraySerializer.class);
        settings.put("value.serializer", ByteArraySerializer.class);
        try (var producer = new KafkaProducer<byte[], byte[]>(settings)) {
            for (var one : records) {
                producer.send(one).get();
            }
        }
    }

    private static ProducerRecord<byte[], byte[]> at(long timestamp, int partition, String key, byte[] value) {
        return new ProducerRecord<>("t", partition, timestamp, key == null ? null : key.getBytes(UTF_8), value);
    }

    private void create(String topic, int partitions) throws Exception {
        try (var admin = Admin.create(broker.clientSettings())) {
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                    .all()
                    .get();
        }
    }

    private static List<String> values(JsonNode answer) {
        return StreamSupport.stream(answer.get("records").spliterator(), false)
                .map(record -> record.get("value").get("text").asText())
                .toList();
    }

    @Test
    void filesAreServedWithAPolicyThatAllowsNoForeignScripts() throws Exception {
        start(Map.of());
        var index = page.get("/");
        assertEquals(200, index.statusCode());
        assertTrue(index.body().contains("<title>Barnabas</title>"), index.body());
        assertTrue(
                index.headers()
                        .firstValue("Content-Security-Policy")
                        .orElse("")
                        .startsWith("default-src 'none'; script-src 'self';"),
                index.headers().toString());
        for (var file : List.of("app.js", "app.css", "icon.svg", "uplot.js", "uplot.css")) {
            assertEquals(200, page.get("/web/" + file).statusCode(), file);
        }
        for (var file :
                List.of("other.js", "index.html", "../build.properties", "%2e%2e/build.properties", "WebPage.class")) {
            assertEquals(404, page.get("/web/" + file).statusCode(), file);
        }
        page.ask(404, "other");
        assertEquals("HTTP/1.1 200 OK", page.statusFor("localhost:1"));
        assertEquals("HTTP/1.1 403 Forbidden", page.statusFor("attacker.example"));
        var refusal = page.response("GET / HTTP/1.1", "x".repeat(100_000));
        assertTrue(refusal.startsWith("HTTP/1.1 403") && refusal.length() < 2_000, "A long name is cut off");
    }

    /** Another site can read them through a visitor's browser. Programs may use any name, such as that of a service. */
    @Test
    void onlyBrowsersNeedANameOfThisNodeForTheTextPages() throws Exception {
        start(Map.of());
        var fromBrowser = "\r\nAccept-Language: en";
        for (String path : List.of("/metrics", "/groups", "/readyz")) {
            String request = "GET " + path + " HTTP/1.1";
            assertEquals("HTTP/1.1 200 OK", page.status(request, "broker.svc.cluster.local:9644"), path);
            assertEquals("HTTP/1.1 200 OK", page.status(request, "localhost:9644" + fromBrowser), path);
            assertEquals("HTTP/1.1 403 Forbidden", page.status(request, "attacker.example" + fromBrowser), path);
        }
    }

    @Test
    void recordsAreFoundByOffsetAndTimeAndStayText() throws Exception {
        start(Map.of());
        create("t", 2);
        produce(List.of(
                at(1_000, 0, "a", "one".getBytes(UTF_8)),
                at(2_000, 1, null, "two".getBytes(UTF_8)),
                at(3_000, 0, null, SCRIPT.getBytes(UTF_8)),
                at(4_000, 1, null, "four".getBytes(UTF_8))));

        assertEquals(
                List.of(SCRIPT, "four"),
                values(page.ask(200, "records", "topic", "t", "from", "newest", "limit", "2")));
        assertEquals(
                List.of("one", "two", SCRIPT, "four"),
                values(page.ask(200, "records", "topic", "t", "from", "beginning", "limit", "50")));
        assertEquals(
                List.of("two", SCRIPT),
                values(page.ask(200, "records", "topic", "t", "from", "time", "at", "1500", "limit", "2")));
        assertEquals(
                List.of(SCRIPT),
                values(page.ask(
                        200, "records", "topic", "t", "partition", "0", "from", "offset", "at", "1", "limit", "9")));
        assertEquals(
                List.of(), values(page.ask(200, "records", "topic", "t", "from", "time", "at", "9000", "limit", "9")));

        page.ask(400, "records", "topic", "t", "from", "newest", "limit", "501");
        page.ask(400, "records", "topic", "t", "from", "newest", "limit", "-1");
        page.ask(400, "records", "topic", "t", "from", "offset", "at", "1", "limit", "9");
        page.ask(400, "records", "topic", "t", "from", "elsewhere", "limit", "9");
        page.ask(404, "records", "topic", "t", "partition", "2", "from", "newest", "limit", "9");
        page.ask(404, "records", "topic", "none", "from", "newest", "limit", "9");
    }

    @Test
    void binaryAndLongValuesAreCut() throws Exception {
        start(Map.of());
        create("t", 1);
        var tombstone = at(1, 0, "gone", null);
        tombstone.headers().add(new RecordHeader("why", "because".getBytes(UTF_8)));
        // The value is cut in the middle of a character that has two bytes.
        produce(List.of(
                tombstone,
                at(2, 0, null, new byte[] {0, (byte) 0xff}),
                at(3, 0, null, ("x" + "ä".repeat(ShownBytes.PREVIEW)).getBytes(UTF_8))));

        var records = page.ask(200, "records", "topic", "t", "from", "beginning", "limit", "9")
                .get("records");
        assertTrue(records.get(0).get("value").isNull());
        assertEquals(
                "because",
                records.get(0).get("headers").get(0).get("value").get("text").asText());
        assertEquals("00 ff", records.get(1).get("value").get("hex").asText());
        var preview = records.get(2).get("value");
        assertEquals(ShownBytes.PREVIEW / 2, preview.get("text").asText().length());
        assertTrue(preview.get("cut").asBoolean());
        assertEquals(1 + 2 * ShownBytes.PREVIEW, preview.get("sizeBytes").asInt());

        var whole = page.ask(200, "records", "topic", "t", "partition", "0", "from", "offset", "at", "2", "limit", "1")
                .get("records")
                .get(0)
                .get("value");
        assertFalse(whole.get("cut").asBoolean());
        assertEquals(1 + ShownBytes.PREVIEW, whole.get("text").asText().length());
    }

    @Test
    void manyLongRecordsMakeNoHugeResponse() throws Exception {
        start(Map.of());
        create("t", 1);
        var text = "x".repeat(ShownBytes.PREVIEW).getBytes(UTF_8);
        var record = new ProducerRecord<>("t", 0, 1L, text, text);
        for (int i = 0; i < 60; i++) {
            record.headers().add(new RecordHeader("name" + i, text));
        }
        produce(Collections.nCopies(300, record));

        var all = page.get("/api/records?topic=t&from=newest&limit=300");
        assertEquals(200, all.statusCode());
        assertTrue(
                all.body().length() < 5 << 20, "The response has " + all.body().length() + " characters");
        var first = page.ask(200, "records", "topic", "t", "from", "beginning", "limit", "1")
                .get("records")
                .get(0);
        assertFalse(first.get("value").get("cut").asBoolean());
        assertEquals(50, first.get("headers").size());
        assertEquals(10, first.get("moreHeaders").asInt());
    }

    /** A small batch can have a record that does not fit into the broker's memory. */
    @Test
    void hugeCompressedRecordsAreSkipped() throws Exception {
        start(Map.of());
        create("t", 1);
        var settings = broker.clientSettings();
        settings.put("key.serializer", ByteArraySerializer.class);
        settings.put("value.serializer", ByteArraySerializer.class);
        settings.put("compression.type", "gzip");
        settings.put("max.request.size", 100 << 20);
        try (var producer = new KafkaProducer<byte[], byte[]>(settings)) {
            producer.send(at(1, 0, "huge", new byte[17 << 20])).get();
            var headers = Collections.<Header>nCopies(500_000, new RecordHeader("", null));
            producer.send(new ProducerRecord<>("t", 0, 1L, null, null, headers)).get();
        }
        produce(List.of(at(2, 0, null, "small".getBytes(UTF_8))));

        var answer = page.ask(200, "records", "topic", "t", "from", "beginning", "limit", "9");
        assertEquals(List.of("small"), values(answer));
        assertTrue(answer.get("skippedLarge").asBoolean());
    }

    @Test
    void recordsAreForVisitorsFromThisMachineOnly() throws Exception {
        start(Map.of());
        create("t", 1);
        String question = "/api/records?topic=t&from=newest&limit=1";
        assertEquals(200, page.get(question).statusCode());
        assertTrue(page.ask(200, "cluster").get("recordsAreShown").asBoolean());
        // A proxy on this machine may forward requests of other users.
        for (var header : List.of("Forwarded", "X-Forwarded-Host", "X-Real-IP", "Via")) {
            assertEquals(403, page.get(question, header, "a").statusCode(), header);
        }
        // nginx connects like this if it is not configured to add headers.
        assertEquals("HTTP/1.1 403 Forbidden", page.status("GET " + question + " HTTP/1.0", "127.0.0.1"));
        assertEquals("HTTP/1.1 200 OK", page.status("GET " + question + " HTTP/1.1", "127.0.0.1"));
        var answer = page.get(question, "X-Forwarded-For", "192.0.2.1");
        assertEquals(403, answer.statusCode());
        assertTrue(answer.body().contains("admin.page.records"), answer.body());
    }

    @Test
    void aKeyDecidesWhoReadsRecords() throws Exception {
        start(Map.of("admin.page.records", "none"));
        create("t", 1);
        page.ask(403, "records", "topic", "t", "from", "newest", "limit", "1");
        assertFalse(page.ask(200, "cluster").get("recordsAreShown").asBoolean());
    }

    @Test
    void groupsShowTheirLagAndWhyTheyRebalanced() throws Exception {
        start(Map.of());
        create("t", 1);
        produce(List.of(
                at(1, 0, null, "one".getBytes(UTF_8)),
                at(2, 0, null, "two".getBytes(UTF_8)),
                at(3, 0, null, "three".getBytes(UTF_8))));
        var settings = broker.clientSettings();
        settings.put("group.id", "a group/with=signs");
        settings.put("client.id", "reader");
        settings.put("auto.offset.reset", "earliest");
        settings.put("max.poll.records", 1);
        settings.put("enable.auto.commit", false);
        settings.put("key.deserializer", ByteArrayDeserializer.class);
        settings.put("value.deserializer", ByteArrayDeserializer.class);
        try (var consumer = new KafkaConsumer<byte[], byte[]>(settings)) {
            consumer.subscribe(List.of("t"));
            while (consumer.poll(Duration.ofMillis(50)).isEmpty()) {
                // The group is not stable yet.
            }
            consumer.commitSync();

            var listed = find(page.ask(200, "groups").get("groups"), "id", "a group/with=signs");
            assertEquals(2, listed.get("lag").asInt());
            assertEquals("Stable", listed.get("state").asText());
            var group = page.ask(200, "group", "id", "a group/with=signs");
            assertEquals(2, group.get("partitions").get(0).get("lag").asInt());
            assertEquals("reader", group.get("partitions").get(0).get("client").asText());
            assertEquals("stable", group.get("rebalances").get(0).get("outcome").asText());
        }
        page.ask(404, "group", "id", "other");
    }

    @Test
    void trafficAndSettingsAreShown() throws Exception {
        start(Map.of());
        create("t", 1);
        produce(List.of(at(1, 0, null, new byte[1_000])));
        var traffic = page.ask(200, "traffic").get("brokers").get(0);
        assertEquals(1, traffic.get("topics").get("t").get(0).asInt());
        assertTrue(traffic.get("topics").get("t").get(1).asInt() > 1_000);
        assertTrue(page.ask(200, "topic", "name", "t")
                        .get("partitions")
                        .get(0)
                        .get("sizeBytes")
                        .asInt()
                > 1_000);

        var configs = page.ask(200, "configs", "type", "broker", "name", "1").get("configs");
        var offsets = find(configs, "name", "offsets.topic.num.partitions");
        assertEquals("3", offsets.get("value").asText());
        assertEquals("server.properties", offsets.get("source").asText());
        assertEquals("default", offsets.get("hidden").get(0).get("source").asText());
        assertTrue(page.ask(200, "configs", "type", "topic", "name", "t")
                        .get("configs")
                        .size()
                > 20);
        page.ask(400, "configs", "type", "broker", "name", "x");
        page.ask(400, "configs", "type", "user", "name", "1");
    }
}
