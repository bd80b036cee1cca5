package io.barnabas.broker.tool.command;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.broker.tool.command.Running.Answer;
import io.barnabas.harness.FreePorts;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The commands and scripts while nodes are down or do not answer. */
@Tag("long")
@Tag("suite-tools")
class NodeDownIT {
    private static final String IN_TURN =
            " --command-property partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner";

    /** Longer than a test waits, so a program that ends has obeyed another limit. */
    private static final int FOREVER_MS = 600_000;

    @TempDir
    static Path dir;

    private static TestCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.start(dir.resolve("cluster"), Map.of("offsets.topic.replication.factor", "3"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Running begin(String input, String command) {
        return new Running(cluster.bootstrapServers(), input, command);
    }

    private static Answer run(String input, String command) {
        return begin(input, command).answer();
    }

    private static void create(String topic, String replicas) throws Exception {
        cluster.startAll();
        assertEnd(0, "", run("", "kafka-topics --create --topic " + topic + " --replica-assignment " + replicas));
        cluster.awaitTopics(topic);
    }

    private static void assertEnd(int code, String notice, Answer answer) {
        assertEquals(code, answer.code(), answer.toString());
        assertTrue(answer.err().contains(notice), answer.toString());
    }

    private static List<String> sortedLines(Answer answer) {
        return answer.out().lines().sorted().toList();
    }

    @Test
    void aPartitionWithoutALeaderDoesNotHoldUpTheOthers() throws Exception {
        create("gap", "1,2,3");
        String read = "kafka-console-consumer --topic gap --from-beginning --max-messages 6";
        // The topic for offsets can only be created while all nodes run.
        assertEnd(0, "", run("", "consume gap --group early"));
        cluster.stop(3);
        await().atMost(Running.PATIENCE).until(() -> cluster.running().values().stream()
                .map(node -> new Running(node.bootstrapServers(), "", "kafka-topics --describe --topic gap"))
                .allMatch(described -> described.answer().out().contains("Leader: none")));

        var dropped = begin("lost\n", "produce gap --partition 2");
        assertEnd(0, "Wrote 2 records", run("a\nb\n", "produce gap"));
        assertEquals(new Answer(0, "", ""), run("c\nd\n", "kafka-console-producer --topic gap"));
        assertEquals(new Answer(0, "", ""), run("e\nf\n", "kafka-console-producer --topic gap" + IN_TURN));

        var all = List.of("a", "b", "c", "d", "e", "f");
        var toTheEnd = begin("", "consume gap");
        assertEquals(all, sortedLines(run("", read)));
        assertEquals(all, sortedLines(run("", read + " --group classic")));
        assertEquals(all, sortedLines(run("", "consume gap --group new --max 6")));
        assertEquals(all, sortedLines(toTheEnd.answer()));
        assertEnd(1, "[gap-2] could not be read to the end", toTheEnd.answer());
        assertEnd(1, "Wrote 0 records to gap. 1 record failed.", dropped.answer());
    }

    @Test
    void linesArriveOnceAndInOrderWhileTheLeaderChanges() throws Exception {
        create("moving", "1:2:3");
        var numbers = new Numbers();
        var writer = new Running(cluster.bootstrapServers(), numbers, "produce moving");
        var reader = begin("", "kafka-console-consumer --topic moving --from-beginning --max-messages 1");
        assertEquals("0\n", reader.answer().out());

        cluster.stop(1);
        numbers.isOver.set(true);

        assertEnd(0, "Wrote", writer.answer());
        var read = run("", "consume moving");
        assertEnd(0, "", read);
        var expected = IntStream.range(0, numbers.next.get()).mapToObj(number -> number + "\n");
        assertTrue(expected.collect(Collectors.joining()).equals(read.out()), "Lines are lost, repeated or swapped");
    }

    /** Lines with the numbers from 0, and a thousand more after the test has ended them. */
    private static final class Numbers extends InputStream {
        final AtomicInteger next = new AtomicInteger();
        final AtomicBoolean isOver = new AtomicBoolean();
        private int afterwards = 1_000;
        private ByteArrayInputStream line = new ByteArrayInputStream(new byte[0]);

        @Override
        public int read() {
            return line().read();
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            return line().read(into, offset, length);
        }

        private ByteArrayInputStream line() {
            if (line.available() == 0 && afterwards > 0) {
                if (isOver.get()) {
                    afterwards--;
                }
                line = new ByteArrayInputStream((next.getAndIncrement() + "\n").getBytes(UTF_8));
            }
            return line;
        }
    }

    /** An active controller takes requests until it notices that it is alone. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withoutAMajorityOfControllersTheCauseIsNamed(boolean isActiveOneLeft) throws Exception {
        cluster.startAll();
        int active;
        try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            active = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
        }
        int next = active % 3 + 1;
        cluster.stop(next);
        cluster.stop(isActiveOneLeft ? next % 3 + 1 : active);

        assertEnd(1, "No controller is active", run("", "topic create late-" + isActiveOneLeft));
    }

    @Test
    void theConsoleConsumerOutlastsAnOutageOfItsOnlyBroker() throws Exception {
        int port = FreePorts.take(1).get(0);
        String server = "127.0.0.1:" + port;
        var settings = Map.of("listeners", "PLAINTEXT://" + server + ",CONTROLLER://127.0.0.1:0");
        String read = "kafka-console-consumer --topic outage --from-beginning --max-messages 2";
        List<Running> readers;
        try (var broker = TestBroker.start(dir.resolve("only"), settings)) {
            assertEnd(0, "", new Running(broker.bootstrapServers(), "before\n", "produce outage").answer());
            readers = List.of(
                    new Running(server, "", read),
                    new Running(server, "", read + " --group classic"),
                    new Running(server, "", read + " --group new --command-property group.protocol=consumer"));
            readers.forEach(reader -> reader.awaitOutput("before"));
        }
        readers.forEach(reader -> reader.awaitNotice(server));

        try (var broker = TestBroker.start(dir.resolve("only"), settings)) {
            assertEnd(0, "", new Running(broker.bootstrapServers(), "after\n", "produce outage").answer());
            readers.forEach(
                    reader -> assertEquals("before\nafter\n", reader.answer().out()));
        }
    }

    @Test
    void timeLimitsHoldWhileNoBrokerAnswers() throws Exception {
        try (var silent = new ServerSocket(0, 50, InetAddress.getAllByName("127.0.0.1")[0])) {
            String server = "127.0.0.1:" + silent.getLocalPort();
            String patient = " --command-property request.timeout.ms=" + FOREVER_MS;
            String read = "kafka-console-consumer --topic t --timeout-ms 200" + patient;
            String write = "kafka-console-producer --topic t --max-block-ms 200";
            var readers = List.of(
                    new Running(server, "", read),
                    new Running(server, "", read + " --partition 0"),
                    new Running(server, "", read + " --group g"));
            var writer = new Running(server, "a\n", write);
            var syncWriter = new Running(server, "a\n", write + " --sync");
            var groups = new Running(server, "", "kafka-consumer-groups --list --timeout 200");

            readers.forEach(reader -> assertEnd(0, "Processed a total of 0 messages", reader.answer()));
            assertEnd(0, "ERROR Line 1 failed.", writer.answer());
            assertEnd(1, "ERROR Line 1 failed.", syncWriter.answer());
            // Like Kafka's script, this one prints the error on the standard output and ends with 0.
            assertEnd(0, "", groups.answer());
            assertTrue(
                    groups.answer().out().contains("No broker answers at " + server),
                    groups.answer().out());
        }
    }

    @Test
    void aGroupWorksWhereOnlyTheClassicProtocolIsOn() throws Exception {
        var settings = Map.of("group.coordinator.rebalance.protocols", "classic");
        try (var broker = TestBroker.start(dir.resolve("classic"), settings)) {
            String server = broker.bootstrapServers();
            for (var line : List.of("first\n", "second\n")) {
                assertEnd(0, "", new Running(server, line, "produce old").answer());
                assertEquals(new Answer(0, line, ""), new Running(server, "", "consume old --group g").answer());
            }
        }
    }
}
