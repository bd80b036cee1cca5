package io.barnabas.browser;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Uses each action of the page on a secured cluster, with and without the permission. */
class ActionsBrowserIT {
    private static final String VIEWER = "viewer";

    @TempDir
    static Path home;

    private static Cluster cluster;
    private static Browser browser;
    private static Admin admin;

    /** What the actions can change in a topic and in the group of the same name. */
    private record State(int partitions, String retention, long end, Long committed) {
        static final State FIRST = new State(1, "3600000", 3, 2L);

        static State of(String name) throws Exception {
            var partition = new TopicPartition(name, 0);
            var resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
            var topic =
                    admin.describeTopics(List.of(name)).allTopicNames().get().get(name);
            var configs = admin.describeConfigs(List.of(resource)).all().get().get(resource);
            var ends = admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                    .all()
                    .get();
            var committed = admin.listConsumerGroupOffsets(name)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .get(partition);
            return new State(
                    topic.partitions().size(),
                    configs.get("retention.ms").value(),
                    ends.get(partition).offset(),
                    committed == null ? null : committed.offset());
        }
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.start(home.resolve("cluster"), 1, "--secure");
        cluster.restartWith("admin.page.actions=local");
        admin = Admin.create(cluster.adminSettings());
        Users.addDescriber(admin, VIEWER, "*");
        browser = Browser.start();
    }

    @AfterAll
    static void stop() throws Exception {
        try {
            if (browser != null) {
                browser.close();
            }
            if (admin != null) {
                admin.close();
            }
        } finally {
            cluster.close();
        }
    }

    @AfterEach
    void logOutWithoutComplaints() throws Exception {
        browser.open("about:blank");
        browser.open(cluster.page(1) + "#/topics");
        browser.click("Log out");
        browser.awaitText("Log in as a Kafka user.");
        browser.open("about:blank");
        Stream.of("topics", "cluster", "migration", "traffic", "groups", "login", "features", "history")
                .forEach(path -> browser.allowFailure("/api/" + path, 401));
        assertEquals(List.of(), browser.complaints());
    }

    private static void logInAsAdmin() throws Exception {
        browser.logIn(cluster.page(1) + "#/topics", "admin", cluster.adminPassword());
    }

    private static void addTopicAndGroup(String name) throws Exception {
        var topic = new NewTopic(name, 1, (short) 1).configs(Map.of("retention.ms", "3600000"));
        admin.createTopics(List.of(topic)).all().get();
        try (var producer =
                new KafkaProducer<>(cluster.adminSettings(), new StringSerializer(), new StringSerializer())) {
            for (var value : List.of("one", "two", "three")) {
                producer.send(new ProducerRecord<>(name, value)).get();
            }
        }
        admin.alterConsumerGroupOffsets(name, Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(2)))
                .all()
                .get();
    }

    private static boolean exists(String topic) throws Exception {
        return admin.listTopics().names().get().contains(topic);
    }

    /** A broker learns of a change a moment after the controller has made it. */
    private static void awaitValue(Object expected, Callable<Object> actual) {
        browser.await("The cluster must have " + expected, () -> {
            try {
                return expected.equals(actual.call());
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static void begin(String view, String shown, String action) throws Exception {
        browser.open(cluster.page(1) + "#/" + view);
        browser.awaitTextIn("main", shown);
        browser.click(action);
    }

    private static void enter(String field, CharSequence... keys) {
        browser.type("dialog [name=" + field + "]", keys);
    }

    // Each of these fills in a dialog, and returns the label of the button that makes the change.

    private static String create(String topic) throws Exception {
        begin("topics", "Internal topics", "Create a topic");
        enter("topic", topic);
        enter("partitions", "2");
        enter("configs", "retention.ms=7200000");
        return "Create";
    }

    private static String write(String topic) throws Exception {
        begin("topics/" + topic, topic, "Write a record");
        enter("key", "k&=1");
        enter("value", "Köln +\n100%");
        enter("headers", "trace=a=b\nother=c");
        return "Write";
    }

    private static String grow(String topic) throws Exception {
        begin("topics/" + topic, topic, "Add partitions");
        enter("partitions", "2", Keys.ENTER);
        return "Add them";
    }

    private static String configure(String topic) throws Exception {
        begin("topics/" + topic, topic, "Change configs");
        enter("configs", "retention.ms=7200000");
        browser.click("Continue");
        return "Change them";
    }

    private static String delete(String topic) throws Exception {
        begin("topics/" + topic, topic, "Delete the topic");
        enter("confirm", topic);
        return "Delete";
    }

    private static String resetOffsets(String group) throws Exception {
        begin("groups/" + group, "coordinated by", "Reset offsets");
        browser.choose("To", "an offset");
        enter("offset", "1", Keys.ENTER);
        browser.awaitTexts(".preview td", List.of("0", "2", "1"));
        return "Reset them";
    }

    private static String deleteOffsets(String group, String committed) throws Exception {
        begin("groups/" + group, "coordinated by", "Delete offsets");
        browser.click("Preview");
        browser.awaitTexts(".preview td", List.of("0", committed, "none"));
        return "Delete them";
    }

    private static void close(String button) {
        browser.click(button);
        browser.awaitTexts("dialog", List.of());
    }

    private static void succeed(String button, String result) {
        browser.click(button);
        browser.awaitTexts("dialog [role=status]", List.of(result));
        close("Close");
    }

    private static void fail(String button, String action) {
        browser.allowFailure("/api/actions/" + action, 403);
        browser.click(button);
        browser.await("The refusal must be shown", () -> !browser.texts("dialog .notice.bad")
                .isEmpty());
        close("Cancel");
    }

    @Test
    void anAdminUsesEachAction() throws Exception {
        addTopicAndGroup("orders");
        logInAsAdmin();

        succeed(create("made"), "Created made.");
        browser.awaitTextIn("tbody", "made");
        assertEquals(new State(2, "7200000", 0, null), State.of("made"));

        succeed(write("orders"), "Wrote offset 3 of partition 0.");
        browser.awaitTextIn(".row", "Köln");
        assertWritten(new TopicPartition("orders", 0), 3);

        succeed(resetOffsets("orders"), "Reset the offsets in orders.");
        assertEquals(new State(1, "3600000", 4, 1L), State.of("orders"));
        succeed(deleteOffsets("orders", "1"), "Deleted the offsets in orders.");
        assertNull(State.of("orders").committed());

        succeed(grow("orders"), "orders has 2 partitions now.");
        succeed(configure("orders"), "Changed retention.ms.");
        awaitValue(new State(2, "7200000", 4, null), () -> State.of("orders"));

        // The view may ask for the topic once more.
        List.of("/api/topic", "/api/records").forEach(path -> browser.allowFailure(path, 404));
        succeed(delete("orders"), "Deleted orders.");
        browser.awaitTexts("h1", List.of("Topics"));
        awaitValue(false, () -> exists("orders"));
    }

    @Test
    void aTombstoneIsWrittenAfterAQuestion() throws Exception {
        addTopicAndGroup("table");
        logInAsAdmin();
        begin("topics/table", "table", "Write a record");
        enter("key", "k");
        browser.choose("The value is", "null");
        browser.click("Write");
        browser.awaitText("a null value deletes the records with this key");
        assertEquals(State.FIRST, State.of("table"));
        succeed("Write null", "Wrote offset 3 of partition 0.");
    }

    private static void assertWritten(TopicPartition partition, long offset) throws Exception {
        try (var consumer =
                new KafkaConsumer<>(cluster.adminSettings(), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, offset);
            var record = consumer.poll(Duration.ofMinutes(1)).iterator().next();
            assertEquals("k&=1", record.key());
            assertEquals("Köln +\n100%", record.value());
            assertEquals(
                    List.of("trace: a=b", "other: c"),
                    Stream.of(record.headers().toArray())
                            .map(header -> header.key() + ": " + new String(header.value(), UTF_8))
                            .toList());
        }
    }

    @Test
    void aUserWhoMayOnlyDescribeIsRefusedEachAction() throws Exception {
        addTopicAndGroup("guarded");
        browser.logIn(cluster.page(1) + "#/topics", VIEWER, Users.PASSWORD);
        browser.allowFailure("/api/records", 403);

        fail(create("refused"), "create-topic");
        fail(write("guarded"), "write-record");
        fail(grow("guarded"), "grow-topic");
        fail(configure("guarded"), "configure-topic");
        fail(delete("guarded"), "delete-topic");
        fail(resetOffsets("guarded"), "reset-offsets");
        fail(deleteOffsets("guarded", "2"), "delete-offsets");

        assertFalse(exists("refused"));
        assertEquals(State.FIRST, State.of("guarded"));
    }

    @Test
    void cancelChangesNothing() throws Exception {
        addTopicAndGroup("kept");
        logInAsAdmin();
        List<Callable<String>> dialogs = List.of(
                () -> create("cancelled"),
                () -> write("kept"),
                () -> grow("kept"),
                () -> configure("kept"),
                () -> delete("kept"),
                () -> resetOffsets("kept"),
                () -> deleteOffsets("kept", "2"));
        for (var dialog : dialogs) {
            browser.awaitTextIn("dialog button", dialog.call());
            close("Cancel");
        }

        var button = delete("kept");
        enter("confirm", "x");
        browser.click(button);
        browser.awaitText("That is not the name of this topic.");
        browser.back();
        browser.awaitTexts("dialog", List.of());

        assertFalse(exists("cancelled"));
        assertEquals(State.FIRST, State.of("kept"));
    }

    /** A click that was aimed at a button must not land on what takes its place. */
    @ParameterizedTest
    @ValueSource(strings = {"topics", "groups"})
    void theButtonsStayInPlaceWhenTheFirstAnswerArrives(String view) throws Exception {
        var name = "steady-" + view;
        addTopicAndGroup(name);
        logInAsAdmin();
        browser.awaitText("Create a topic");
        var position = "return document.querySelector('main .action-bar').offsetTop";

        browser.holdRequests();
        browser.open(cluster.page(1) + "#/" + view + "/" + name);
        browser.awaitTexts(".facts", List.of(""));
        var before = browser.run(position);
        browser.releaseRequests();
        browser.awaitTextIn(".facts", "record");

        assertEquals(before, browser.run(position));
    }

    @Test
    void aDialogStaysUntilItsRequestIsAnswered() throws Exception {
        addTopicAndGroup("awaited");
        logInAsAdmin();
        var button = write("awaited");

        browser.holdRequests();
        browser.click(button);
        browser.click(button);
        browser.click("Cancel");
        browser.press(Keys.ESCAPE, Keys.ESCAPE);
        browser.releaseRequests();

        browser.awaitTexts("dialog [role=status]", List.of("Wrote offset 3 of partition 0."));
        close("Close");
        assertEquals(4, State.of("awaited").end());
    }

    @Test
    void theKeyboardIsEnough() throws Exception {
        addTopicAndGroup("typed");
        logInAsAdmin();
        browser.open(cluster.page(1) + "#/groups/typed");
        browser.awaitText("coordinated by");
        browser.await("Tab must reach the button", () -> {
            browser.press(Keys.TAB);
            return browser.texts(":focus").equals(List.of("Reset offsets"));
        });
        browser.press(Keys.ENTER, Keys.ESCAPE);
        browser.awaitTexts(":focus", List.of("Reset offsets"));

        browser.press(Keys.ENTER, Keys.TAB, Keys.DOWN, Keys.DOWN, Keys.TAB, "1", Keys.ENTER);
        browser.awaitTexts(".preview td", List.of("0", "2", "1"));
        browser.awaitTexts(":focus", List.of("Cancel"));
        browser.press(Keys.TAB, Keys.ENTER);
        browser.awaitTexts(":focus", List.of("Close"));
        browser.press(Keys.ENTER);
        browser.awaitTexts(":focus", List.of("Reset offsets"));
        assertEquals(1, State.of("typed").committed());
    }

    private static void check(String operation) {
        browser.run("document.querySelector('form.question').reset()");
        browser.type("[name=user]", VIEWER);
        browser.type("[name=operation]", operation);
        browser.type("[name=resource]", "topic:orders", Keys.ENTER);
    }

    @Test
    void anAdminSeesAndChecksAccess() throws Exception {
        logInAsAdmin();
        browser.click("Access");
        browser.awaitTextIn("[aria-label=Users]", VIEWER + "SCRAM-SHA-512");
        browser.awaitTextIn("[aria-label=ACLs]", "User:" + VIEWER);
        check("describe");
        browser.awaitTexts(".question .badge", List.of("allowed"));
        check("write");
        browser.awaitTexts(".question .badge", List.of("denied"));
    }

    @Test
    void accessNeedsAPermission() throws Exception {
        browser.logIn(cluster.page(1) + "#/topics", VIEWER, Users.PASSWORD);
        browser.click("Access");
        var refusal = "You have no permission to describe these.";
        browser.awaitTexts("section .notice", List.of(refusal, refusal, refusal));
        assertEquals(List.of(), browser.texts("td"));
        browser.allowFailure("/api/acl-check", 403);
        check("write");
        browser.await("The refusal must be shown", () -> !browser.texts(".question .notice.bad")
                .isEmpty());
    }

    @Test
    void anotherSiteChangesNothing() throws Exception {
        logInAsAdmin();
        var action = cluster.page(1) + "api/actions/create-topic";
        try (var site = new LocalSite()) {
            site.serve("/", () -> new LocalSite.Reply(200, "text/html", """
                    <link rel="icon" href="data:,">
                    <form method="post" action="%s"><input name="topic" value="forged"><button>Send</button></form>
                    """.formatted(action)));
            browser.open(site.url());
            var outcomes = browser.run("""
                    const post = {method: 'POST', credentials: 'include', body: new URLSearchParams({topic: 'forged'})};
                    const send = more => fetch(arguments[0], {...post, ...more}).then(answer => answer.type, () => 'blocked');
                    return [await send({mode: 'no-cors'}), await send({headers: {'X-Barnabas-Session': 'guessed'}})];
                    """, action);
            assertEquals("blocked", ((List<?>) outcomes).get(1));
            browser.click("Send");
            browser.awaitText("Only this page may ask for an action.");
        }
        assertTrue(browser.complaints().stream().anyMatch(complaint -> complaint.contains("preflight")));
        browser.allowFailure("/favicon.ico", 404);
        assertFalse(exists("forged"));
    }
}
