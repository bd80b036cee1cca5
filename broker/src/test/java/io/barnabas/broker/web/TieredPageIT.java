package io.barnabas.broker.web;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.tier.TieredTopics;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The page shows records that only the store has. Each test has its own topic, so that its first fetch is empty. */
@Tag("slow")
class TieredPageIT {
    private static Path store;
    private static TestBroker broker;
    private static TieredTopics topics;
    private static PageClient page;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        store = home.resolve("store");
        try (var log = CapturedLog.of("io.barnabas.broker.admin")) {
            broker = TestBroker.start(
                    home.resolve("logs"), TieredTopics.brokerSettings(store, "admin.listeners", AdminPages.ANY_PORT));
            page = PageClient.of(log, 0);
        }
        topics = new TieredTopics(broker.bootstrapServers());
    }

    @AfterAll
    static void stop() {
        topics.close();
        broker.close();
    }

    private static void upload(String topic) throws Exception {
        topics.create(topic, TieredTopics.EAGER);
        for (int from = 0; from < 30; from += 10) {
            topics.write(topic, from, from + 10, 10);
            topics.awaitOnlyRemote(topic);
        }
    }

    private static List<Integer> offsets(String topic, String from, String search) throws Exception {
        var answer = page.ask(200, "records", "topic", topic, "from", from, "limit", "100", "search", search);
        return answer.get("records").findValues("offset").stream()
                .map(JsonNode::asInt)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"beginning", "newest"})
    void listsEveryRecord(String from) throws Exception {
        upload(from);

        assertEquals(IntStream.range(0, 30).boxed().toList(), offsets(from, from, ""));
    }

    @Test
    void searchesAndShowsSingleRecords() throws Exception {
        upload("searched");

        var one = page.ask(200, "record", "topic", "searched", "partition", "0", "offset", "3");
        assertEquals(3, one.get("offset").asInt());
        assertEquals(List.of(17), offsets("searched", "beginning", "17"));
    }

    @Test
    void namesATopicThatIsNotBackedUp() throws Exception {
        topics.create("forgotten", Map.of());
        var notice = page.ask(200, "cluster").get("backupNotice").asText();
        assertTrue(notice.contains("not backed up: forgotten."), notice);
    }

    @Test
    void showsSizesAndDoesNotTakeAFailingStoreForAnEmptyTopic() throws Exception {
        var others = TieredTopics.objects(store);
        upload("lost");
        var tiering = page.ask(200, "topic", "name", "lost").at("/partitions/0/tiering");
        assertEquals("30", tiering.get("localStart").asText());
        assertEquals("30", tiering.get("tieredEnd").asText());
        assertEquals(0, tiering.get("localBytes").asLong());
        var listed = PageClient.find(page.ask(200, "topics").get("topics"), "name", "lost");
        assertTrue(listed.get("remoteBytes").asLong() > 300, listed::toString);

        for (var object : TieredTopics.objects(store)) {
            if (!others.contains(object)) {
                Files.delete(object);
            }
        }
        var refusal = page.get("/api/records?topic=lost&from=beginning&limit=10");
        assertTrue(refusal.statusCode() >= 500 && refusal.body().contains("object store"), refusal::body);
        var problem = page.ask(200, "topic", "name", "lost").at("/partitions/0/tiering/problem");
        assertTrue(problem.asText().startsWith("Cannot "), problem::toString);
        assertTrue(
                page.ask(200, "cluster").at("/brokers/0/storeProblem").asText().contains("lost-0"));
    }
}
