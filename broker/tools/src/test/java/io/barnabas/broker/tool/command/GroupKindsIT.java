package io.barnabas.broker.tool.command;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.testing.ManualShareMember;
import io.barnabas.broker.testing.ManualStreamsMember;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.message.NodeReportRequest;
import io.barnabas.protocol.message.NodeReportResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.testing.ManualShareMember.ACCEPT;
import static io.barnabas.broker.testing.ManualShareMember.RELEASE;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs {@code barnabas group} for share groups and streams groups. */
@Tag("slow")
class GroupKindsIT {
    private static TestBroker broker;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        broker = TestBroker.start(
                dir,
                Map.of(
                        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "allow.everyone.if.no.acl.found", "true",
                        "share.coordinator.state.topic.replication.factor", "1",
                        "share.coordinator.state.topic.min.isr", "1",
                        "share.coordinator.state.topic.num.partitions", "2",
                        "group.share.partition.max.record.locks", "100",
                        "group.share.record.lock.duration.ms", "60000",
                        "group.share.assignment.interval.ms", "0",
                        "group.streams.assignment.interval.ms", "0",
                        "group.streams.initial.rebalance.delay.ms", "0"));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static String feed(String input, String command) {
        var answer = new Running(broker.bootstrapServers(), input, command).answer();
        assertEquals(0, answer.code(), answer::toString);
        return answer.out();
    }

    /** The lines of the output, with one blank between columns. */
    private static List<String> run(String command) {
        return feed("", command).lines().map(line -> line.replaceAll(" +", " ")).toList();
    }

    private static String failure(String command) {
        var answer = new Running(broker.bootstrapServers(), "", command).answer();
        assertEquals(1, answer.code(), answer::toString);
        return answer.err();
    }

    private static void queue(String group, String topic, int records) {
        feed("job\n".repeat(records), "produce " + topic);
        run("config set group " + group + " share.auto.offset.reset=earliest");
    }

    @Test
    void describeNamesTheMemberWhoseRecordBlocksAPartition() {
        queue("workers", "jobs", 150);
        try (var slow = new ManualShareMember(broker.bootstrapServers(), "workers", "slow", "jobs");
                var fast = new ManualShareMember(broker.bootstrapServers(), "workers", "fast", "jobs")) {
            assertEquals(List.of("0#1"), slow.acquire(1));
            assertEquals(List.of("1#1", "2#1"), fast.acquire(2));
            assertLinesMatch(
                    List.of(
                            "share group workers, Stable, 2 members, coordinated by broker 1",
                            "",
                            "TOPIC PARTITION START END LAG IN FLIGHT REDELIVERIES BLOCKED HELD MS HOLDER CLIENT HOST",
                            "jobs 0 0 150 150 3 0 false \\d+ slow slow-client /127.0.0.1"),
                    run("group describe workers"));

            fast.acknowledge(1, 2, RELEASE);
            assertEquals(List.of("1#2", "2#2"), fast.acquire(2));
            for (int held = 2; held < 99; ) {
                held += fast.acquire(99 - held).size();
            }
            fast.acknowledge(3, 99, ACCEPT);
            assertEquals(
                    "{'topic':'jobs','partition':0,'start':0,'end':150,'lag':53,'inFlight':3,'redeliveries':2,"
                            + "'blocked':true,'heldMs':N,'holder':'slow','client':'slow-client','host':'/127.0.0.1'}",
                    run("group describe workers --json")
                            .get(1)
                            .replace('"', '\'')
                            .replaceAll("'heldMs':\\d+", "'heldMs':N"));

            slow.acknowledge(0, 0, ACCEPT);
            fast.acknowledge(1, 2, ACCEPT);
            assertEquals(
                    "jobs 0 100 150 50 0 0 false - - - -",
                    run("group describe workers").get(3));
            assertEquals(
                    List.of("fast fast-client /127.0.0.1 jobs-0", "slow slow-client /127.0.0.1 jobs-0"),
                    run("group describe workers --members").subList(3, 5));
            assertTrue(run("group list").contains("workers Stable share 50"));
            assertEquals(
                    "barnabas group describe: There is no group wrokers. Did you mean workers?\n",
                    failure("group describe wrokers"));
        }
    }

    private static String advice(String groupAndChange) {
        var answer = new Running(broker.bootstrapServers(), "", "config set group " + groupAndChange).answer();
        assertEquals(0, answer.code(), answer::toString);
        assertTrue(answer.out().startsWith("Changed "), answer::toString);
        return answer.err();
    }

    private static List<String> letterWarnings(String topic) {
        return advice("senders errors.deadletterqueue.topic.name=" + topic)
                .lines()
                .filter(line -> line.startsWith("Warning: "))
                .toList();
    }

    @Test
    void configSetWarnsOfATopicThatCannotTakeDeadLetters() {
        var enable = "errors.deadletterqueue.group.enable=true";
        run("topic create jobs-dlq dlq.open --config " + enable);
        run("topic create dlq.closed");
        assertLinesMatch(List.of(".* lost.* jobs-dlq does not begin with \"dlq.\".*"), letterWarnings("jobs-dlq"));
        assertLinesMatch(
                List.of(".* barnabas topic create dlq.absent --config " + enable), letterWarnings("dlq.absent"));
        assertLinesMatch(List.of(".* barnabas config set topic dlq.closed " + enable), letterWarnings("dlq.closed"));
        assertEquals(List.of(), letterWarnings("dlq.open"));
        assertEquals(List.of(), letterWarnings(""));

        run("config set broker default errors.deadletterqueue.auto.create.topics.enable=true");
        await().atMost(Running.PATIENCE).until(() -> letterWarnings("dlq.absent"), List::isEmpty);

        run("acl deny ANONYMOUS describe topic:dlq.open");
        await().atMost(Running.PATIENCE).until(() -> advice("senders errors.deadletterqueue.topic.name=dlq.open")
                .contains("Note: Could not check whether dlq.open takes dead letters"));
    }

    @Test
    void configSetNotesAGroupThatDoesNotExist() {
        queue("painters", "walls", 1);
        try (var member = new ManualShareMember(broker.bootstrapServers(), "painters", "m", "walls")) {
            assertEquals(List.of("0#1"), member.acquire(1));
            assertEquals("", advice("painters share.delivery.count.limit=3"));
            assertEquals(
                    "Note: The cluster lists no group paintres. The settings apply once it exists."
                            + " Did you mean painters?\n",
                    advice("paintres share.delivery.count.limit=3"));
        }
    }

    @Test
    void configSetSuggestsTheKeyOfAGroup() {
        Map.of(
                        "share.delivery.count.limt", "share.delivery.count.limit",
                        "group.share.delivery.count.limit", "share.delivery.count.limit",
                        "num.standby.replicas", "streams.num.standby.replicas",
                        "session.timeout.ms",
                                "consumer.session.timeout.ms or share.session.timeout.ms or streams.session.timeout.ms")
                .forEach((typed, meant) -> assertEquals(
                        "barnabas config set: There is no setting " + typed + ". Did you mean " + meant + "?\n",
                        failure("config set group typists " + typed + "=2")));
        assertTrue(failure("config set group typists share.delivery.count.limit=99")
                .contains("range 2 to 10"));
        assertTrue(failure("config set group typists streams.num.warmup.replicas=999")
                .contains("less than or equal"));
    }

    @Test
    void aShareGroupWithoutMembersCanBeMovedAndDeleted() {
        queue("movers", "parcels", 10);
        try (var member = new ManualShareMember(broker.bootstrapServers(), "movers", "m", "parcels")) {
            assertEquals(List.of("0#1"), member.acquire(1));
            member.acknowledge(0, 0, ACCEPT);
            assertEquals(
                    "barnabas group reset: The group has members. Stop them first.\n",
                    failure("group reset movers parcels --to 7 --execute"));
            assertTrue(failure("group delete movers").contains("not empty"));
        }
        assertLinesMatch(List.of(">> title >>", "parcels 0 [01] 7"), run("group reset movers parcels --to 7"));
        assertLinesMatch(List.of(">> title >>", "parcels 0 [01] 10 9 .*"), run("group describe movers"));
        run("group reset movers parcels --to 7 --execute");
        assertEquals(
                "parcels 0 7 10 3 0 0 false - - - -",
                run("group describe movers").get(3));
        assertEquals(List.of("Deleted group movers."), run("group delete movers"));
        assertFalse(feed("", "group list").contains("movers"));
    }

    @Test
    void aStreamsGroupShowsItsLagAndItsTasks() {
        feed("click\n".repeat(10), "produce clicks");
        try (var member = new ManualStreamsMember(broker.bootstrapServers(), "counter", "one", "clicks")) {
            member.commit(0, 4);
            assertEquals(
                    List.of(
                            "streams group counter, Stable, 1 member, coordinated by broker 1",
                            "",
                            "TOPIC PARTITION COMMITTED END LAG CLIENT HOST",
                            "clicks 0 4 10 6 one-client /127.0.0.1"),
                    run("group describe counter"));
            assertEquals(
                    "{'member':'one','client':'one-client','host':'/127.0.0.1','process':'one-process',"
                            + "'activeTasks':['0_0'],'standbyTasks':[]}",
                    run("group describe counter --members --json").get(1).replace('"', '\''));
            assertTrue(run("group list").contains("counter Stable streams 6"));
            assertEquals(
                    "barnabas group reset: The group has members. Stop them first.\n",
                    failure("group reset counter clicks --to end --execute"));
        }
        run("group reset counter clicks --to end --execute");
        assertEquals("clicks 0 10 10 0 - -", run("group describe counter").get(3));
        assertEquals(List.of("Deleted group counter."), run("group delete counter"));
    }

    @Test
    void locksAreReportedOnlyToThoseWhoMayDescribeTheGroupAndTheTopic() {
        queue("hidden-group", "open-topic", 1);
        queue("open-group", "hidden-topic", 1);
        var server = broker.bootstrapServers();
        try (var client = new Client(List.of(HostPort.parse(server)), "reader", 60_000, 60_000);
                var one = new ManualShareMember(server, "hidden-group", "one", "open-topic");
                var other = new ManualShareMember(server, "open-group", "other", "hidden-topic")) {
            one.acquire(1);
            other.acquire(1);
            var all = new NodeReportRequest().includeSharePartitions(true);
            assertEquals(List.of("one", "other"), holders(client, all));
            assertEquals(List.of(), holders(client, new NodeReportRequest()), "as an older node asks");
            assertEquals(
                    List.of("one"),
                    holders(
                            client,
                            new NodeReportRequest().groupId("hidden-group").includeSharePartitions(true)));

            run("acl deny ANONYMOUS describe group:hidden-group");
            await().atMost(Running.PATIENCE).until(() -> holders(client, all), List.of("other")::equals);
            run("acl deny ANONYMOUS describe topic:hidden-topic");
            await().atMost(Running.PATIENCE).until(() -> holders(client, all), List::isEmpty);
            // The members need their rights to leave.
            run("acl remove --deny ANONYMOUS describe group:hidden-group topic:hidden-topic");
        }
    }

    private static List<String> holders(Client client, NodeReportRequest request) {
        NodeReportResponse response = client.ask(1, request);
        assertEquals(0, response.errorCode());
        return response.sharePartitions().stream()
                .filter(report -> report.groupId().endsWith("-group"))
                .map(NodeReportResponse.SharePartitionReport::holderId)
                .sorted()
                .toList();
    }

    @Test
    void aMemberIdCannotControlTheTerminal() {
        queue("escapes", "texts", 1);
        try (var member = new ManualShareMember(broker.bootstrapServers(), "escapes", "a\u001b[2J", "texts")) {
            assertEquals(List.of("0#1"), member.acquire(1));
            for (var options : List.of("", " --members", " --json")) {
                var printed = feed("", "group describe escapes" + options);
                assertTrue(printed.contains("[2J") && !printed.contains("\u001b"), printed);
            }
        }
    }
}
