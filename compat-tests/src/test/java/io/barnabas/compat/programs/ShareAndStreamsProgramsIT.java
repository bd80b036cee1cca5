package io.barnabas.compat.programs;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.broker.testing.ManualShareMember;
import io.barnabas.broker.testing.ManualStreamsMember;
import io.barnabas.compat.cluster.KafkaAnswers;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.testing.ManualShareMember.ACCEPT;
import static io.barnabas.broker.testing.ManualShareMember.RELEASE;
import static io.barnabas.compat.programs.Program.CLIENT_METRICS;
import static io.barnabas.compat.programs.Program.CONSOLE_PRODUCER;
import static io.barnabas.compat.programs.Program.CONSOLE_SHARE_CONSUMER;
import static io.barnabas.compat.programs.Program.CONSUMER_GROUPS;
import static io.barnabas.compat.programs.Program.GROUPS;
import static io.barnabas.compat.programs.Program.SHARE_GROUPS;
import static io.barnabas.compat.programs.Program.STREAMS_GROUPS;
import static io.barnabas.compat.programs.Program.TOPICS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Runs Kafka's programs for share groups, streams groups and client metrics. They must print the same for both
 * products. Each scenario deletes its groups, because later ones would list them.
 */
@Tag("slow")
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ShareAndStreamsProgramsIT {
    private static final List<String> VIEWS = List.of("", " --offsets", " --members", " --state");

    private static SideBySide brokers;

    @BeforeAll
    static void start(@TempDir Path folder) {
        brokers = SideBySide.started(
                KafkaAnswers.of(ShareAndStreamsProgramsIT.class),
                folder,
                Map.of(
                        "offsets.topic.num.partitions", "1",
                        "share.coordinator.state.topic.num.partitions", "1",
                        "group.share.assignment.interval.ms", "0",
                        "group.share.min.heartbeat.interval.ms", "200",
                        "group.share.heartbeat.interval.ms", "200",
                        "group.share.max.session.timeout.ms", "600000",
                        "group.share.session.timeout.ms", "600000",
                        "group.streams.assignment.interval.ms", "0",
                        "group.streams.initial.rebalance.delay.ms", "0"));
    }

    @AfterAll
    static void stop() {
        brokers.close();
    }

    @Test
    void consoleShareConsumer() throws Exception {
        brokers.same("share-console", session -> {
            queue(session, "console", "lines");
            String consume = "--group console --topic lines --timeout-ms 60000 --command-property max.poll.records=5"
                    + " --command-property share.acquire.mode=record_limit --formatter-property print.offset=true"
                    + " --formatter-property print.delivery=true --max-messages 5";
            run(session, CONSOLE_SHARE_CONSUMER, consume);
            untilLag(session, "console", "lines", 15);
            run(session, CONSOLE_SHARE_CONSUMER, consume + " --reject");
            untilLag(session, "console", "lines", 10);
            run(session, CONSOLE_SHARE_CONSUMER, consume + " --release");
            run(session, CONSOLE_SHARE_CONSUMER, consume);
            untilLag(session, "console", "lines", 5);
            untilEmpty(session, "console");
            run(session, SHARE_GROUPS, "--delete --group console");
        });
    }

    @Test
    void shareGroups() throws Exception {
        brokers.same("share-groups", session -> {
            queue(session, "workers", "jobs");
            describe(session, SHARE_GROUPS, "workers");
            try (var member = new ManualShareMember(session.bootstrapServers(), "workers", "m", "jobs")) {
                assertEquals(List.of("0#1", "1#1"), member.acquire(2));
                member.acknowledge(1, 1, ACCEPT);
                describe(session, SHARE_GROUPS, "workers");
                for (String options : List.of("", " --state", " --state stable", " --state Empty", " --state no")) {
                    run(session, SHARE_GROUPS, "--list" + options);
                }
                run(session, SHARE_GROUPS, "--describe --all-groups");
                run(session, SHARE_GROUPS, "--reset-offsets --group workers --topic jobs --to-latest --execute");
                run(session, SHARE_GROUPS, "--delete-offsets --group workers --topic jobs");
                run(session, SHARE_GROUPS, "--delete --group workers");
                run(session, STREAMS_GROUPS, "--describe --group workers");
                // The start stays, because Kafka would store a new one only with the next write.
                member.acknowledge(0, 0, RELEASE);
            }
            for (String how : List.of(
                    "--topic jobs --to-latest --dry-run",
                    "--topic jobs --to-latest --execute",
                    "--topic jobs:0 --to-earliest --execute",
                    "--topic jobs:7 --to-earliest --execute",
                    "--topic none --to-earliest --execute",
                    "--all-topics --to-datetime 2020-01-01T00:00:00.000 --execute",
                    "--all-topics --to-offset 7 --execute",
                    "--all-topics --to-current --export --dry-run")) {
                run(session, SHARE_GROUPS, "--reset-offsets --group workers " + how);
                run(session, SHARE_GROUPS, "--describe --group workers");
            }
            run(session, SHARE_GROUPS, "--delete-offsets --group workers --topic none");
            run(session, SHARE_GROUPS, "--delete-offsets --group workers --topic jobs");
            run(session, SHARE_GROUPS, "--delete-offsets --group workers --topic jobs");
            run(session, SHARE_GROUPS, "--delete-offsets --group none --topic jobs");
            run(session, SHARE_GROUPS, "--describe --group workers");
            run(session, SHARE_GROUPS, "--describe --group none");
            run(session, SHARE_GROUPS, "--delete --group none");
            run(session, SHARE_GROUPS, "--delete --all-groups");
            run(session, SHARE_GROUPS, "--list");
        });
    }

    @Test
    void streamsGroups() throws Exception {
        brokers.same("streams-groups", session -> {
            records(session, "clicks");
            // A changelog that the broker had to create would make the epochs depend on timing.
            create(session, "counter-store-changelog");
            // Kafka shows a topic before its coordinator knows it. It knows it when a later change is shown.
            create(session, "later");
            try (var member = new ManualStreamsMember(session.bootstrapServers(), "counter", "one", "clicks")) {
                member.commit(0, 4);
                describe(session, STREAMS_GROUPS, "counter");
                for (String options : List.of("", " --state", " --state stable", " --state NotReady", " --state no")) {
                    run(session, STREAMS_GROUPS, "--list" + options);
                }
                run(session, STREAMS_GROUPS, "--describe --all-groups");
                run(session, STREAMS_GROUPS, "--describe --group counter --topology");
                run(
                        session,
                        STREAMS_GROUPS,
                        "--reset-offsets --group counter --all-input-topics --to-latest --execute");
                run(session, STREAMS_GROUPS, "--delete-offsets --group counter --input-topic clicks");
                run(session, STREAMS_GROUPS, "--delete --group counter");
                run(session, SHARE_GROUPS, "--describe --group counter");
            }
            describe(session, STREAMS_GROUPS, "counter");
            for (String how : List.of(
                    "--input-topic clicks --to-latest --dry-run",
                    "--input-topic clicks --shift-by 2 --execute",
                    "--all-input-topics --to-offset 9 --execute --export")) {
                run(session, STREAMS_GROUPS, "--reset-offsets --group counter " + how);
                // --describe shows no offsets of a group without members.
                run(
                        session,
                        STREAMS_GROUPS,
                        "--reset-offsets --group counter --all-input-topics --to-current --dry-run");
            }
            run(session, STREAMS_GROUPS, "--delete-offsets --group counter --all-input-topics");
            run(session, STREAMS_GROUPS, "--describe --group none");
            run(session, STREAMS_GROUPS, "--delete --group none");
            run(session, STREAMS_GROUPS, "--delete --group counter --delete-all-internal-topics");
            session.untilNoTopic("counter-store-changelog");
            run(session, STREAMS_GROUPS, "--list");
        });
    }

    @Test
    void programsForOtherGroups() throws Exception {
        brokers.sameWithOwnScripts("groups-of-all-kinds", session -> {
            records(session, "mixed");
            create(session, "app-store-changelog");
            var share = new ManualShareMember(session.bootstrapServers(), "queue", "m", "mixed");
            try (share;
                    var streams = new ManualStreamsMember(session.bootstrapServers(), "app", "one", "mixed")) {
                streams.commit(0, 4);
                for (String options : List.of("", " --share", " --streams", " --consumer", " --protocol share")) {
                    session.runUnordered(GROUPS, ("--list" + options).split(" ", -1));
                }
                run(session, CONSUMER_GROUPS, "--list --type --state");
                run(session, CONSUMER_GROUPS, "--describe --all-groups");
                changeAsConsumerGroups(session);
            }
            changeAsConsumerGroups(session);
            session.runUnordered(GROUPS, "--list");
        });
    }

    private static void changeAsConsumerGroups(Session session) {
        for (String group : List.of("queue", "app")) {
            for (String action : List.of(
                    "--describe",
                    "--describe --state",
                    "--reset-offsets --topic mixed --to-earliest --dry-run",
                    "--reset-offsets --topic mixed --to-earliest --execute",
                    "--reset-offsets --all-topics --to-current --dry-run",
                    "--delete-offsets --topic mixed",
                    "--delete")) {
                run(session, CONSUMER_GROUPS, action + " --group " + group);
            }
        }
    }

    @Test
    void clientMetrics() throws Exception {
        brokers.same("client-metrics", session -> {
            String name = " --name sub";
            run(session, CLIENT_METRICS, "--alter --metrics a.,b. --interval 100 --match client_id=x.*" + name);
            session.until(admin -> describes(session, name, "a."));
            run(session, CLIENT_METRICS, "--list");
            run(session, CLIENT_METRICS, "--describe");
            for (String bad : List.of("--interval 3600001", "--match nonsense=1", "--match client_id=(", "--match x")) {
                run(session, CLIENT_METRICS, "--alter " + bad + name);
            }
            run(session, CLIENT_METRICS, "--alter --metrics * --match client_software_name=java" + name);
            session.until(admin -> describes(session, name, "java"));
            run(session, CLIENT_METRICS, "--describe" + name);
            run(session, CLIENT_METRICS, "--delete" + name);
            session.until(admin -> !describes(session, name, "java"));
            // Kafka stops describing the configs before it stops listing the subscription.
            session.until(admin ->
                    !session.unrecorded("", CLIENT_METRICS, "--list").out().contains("sub"));
            run(session, CLIENT_METRICS, "--list");
        });
    }

    private static boolean describes(Session session, String name, String text) {
        return session.unrecorded("", CLIENT_METRICS, ("--describe" + name).split(" ", -1))
                .out()
                .contains(text);
    }

    private static void describe(Session session, Program program, String group) {
        for (String view : VIEWS) {
            run(session, program, "--describe --group " + group + view);
            run(session, program, "--describe --group " + group + view + " --verbose");
        }
    }

    private static void create(Session session, String topic) throws InterruptedException {
        session.run(TOPICS, "--create", "--topic", topic);
        session.untilTopic(topic, 1);
    }

    /** Creates a topic with twenty records. */
    private static void records(Session session, String topic) throws InterruptedException {
        create(session, topic);
        String lines = IntStream.range(0, 20).mapToObj(i -> "v" + i + "\n").collect(Collectors.joining());
        session.feed(lines, CONSOLE_PRODUCER, "--topic", topic);
    }

    /** Creates a topic with twenty records, and a share group that starts at the first. */
    private static void queue(Session session, String group, String topic) throws InterruptedException {
        records(session, topic);
        // The first attempts create the coordinators' topics.
        session.until(admin -> {
            session.unrecorded(
                    "",
                    SHARE_GROUPS,
                    ("--reset-offsets --to-earliest --execute --group " + group + " --topic " + topic).split(" ", -1));
            return lag(session, group, topic) == 20;
        });
    }

    private static void untilLag(Session session, String group, String topic, long lag) throws InterruptedException {
        session.until(admin -> lag(session, group, topic) == lag);
    }

    private static long lag(Session session, String group, String topic) {
        try {
            var offsets = session.admin()
                    .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                    .partitionsToOffsetInfo(group)
                    .get(30, SECONDS)
                    .get(new TopicPartition(topic, 0));
            return offsets == null ? -1 : offsets.lag().orElse(-1L);
        } catch (Exception notYet) {
            return -1;
        }
    }

    private static void untilEmpty(Session session, String group) throws InterruptedException {
        session.until(admin -> session.unrecorded("", SHARE_GROUPS, "--list", "--state", "empty")
                .out()
                .contains(group));
    }

    private static void run(Session session, Program program, String commandLine) {
        session.run(program, commandLine.split(" ", -1));
    }
}
