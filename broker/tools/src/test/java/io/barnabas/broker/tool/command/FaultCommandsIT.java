package io.barnabas.broker.tool.command;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.ManualShareMember;
import io.barnabas.broker.testing.ManualStreamsMember;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("slow")
class FaultCommandsIT {
    private static final Map<String, String> ENABLED = Map.of("test.faults.enable", "true");

    @TempDir
    Path home;

    private String server;

    @Test
    void withoutTheKeyEachCommandFailsAndNamesIt() throws Exception {
        try (var broker = TestBroker.start(home)) {
            server = broker.bootstrapServers();
            for (var command : List.of(
                    "add hold",
                    "wait 1",
                    "list",
                    "remove 1",
                    "clear",
                    "move-leader a 0",
                    "evict-members a",
                    "fence-producer a")) {
                expect(1, "test.faults.enable=true", "fault " + command);
            }
            assertFalse(expect(0, "", "cluster status").contains("Fault injection"));
        }
    }

    @Test
    void allBrokersHaveARuleOrNone() throws Exception {
        try (var log = CapturedLog.of("io.barnabas.broker.FaultsPart");
                var cluster = TestCluster.start(home, ENABLED)) {
            server = cluster.bootstrapServers();
            assertEquals(3, log.lines("Fault injection is on").size());
            expect(0, "Fault injection is on", "cluster status --wait");
            expect(1, "Did you mean Produce?", "fault add hold api=Prodcue");
            expect(0, "Added rule 1", "fault add error POLICY_VIOLATION api=CreateTopics topic=orders");
            expect(2, "has 0 of 1 hits", "fault wait 1 --timeout 0");
            expect(1, "Fault rule 1", "topic create orders");
            expect(0, "", "fault wait 1");
            expect(0, "\"id\":1,\"hits\":1,\"nodes\":[1,2,3]", "fault list --json");

            cluster.stop(1);
            cluster.startAll();
            Wait.until(() -> cluster.running().values().stream()
                    .allMatch(node -> node.broker().cluster().image().cluster().isActive(1)));
            expect(0, "\"nodes\":[2,3]", "fault list --json");
            expect(0, "Added rule 2: hold group=\"my shop\"", "fault add hold", "group=my shop");
            expect(2, "never fired", "fault remove 2");
            expect(1, "There is no rule 2", "fault wait 2");

            var last = cluster.running().get(3).broker().faultRules().orElseThrow();
            IntStream.range(1, 100).forEach(i -> last.add(List.of("hold", "client=none"), 1, true));
            expect(1, "at most 100 rules", "fault add disconnect");
            assertFalse(expect(0, "", "fault clear").contains("disconnect"));
            expect(0, "There are no rules.", "fault list");

            server = cluster.addBroker(4, Map.of("test.faults.enable", "false")).bootstrapServers();
            expect(1, "Broker 4 does not inject faults", "fault add disconnect");
            assertEquals(0, last.all().size());
        }
    }

    @Test
    void membersOfShareAndStreamsGroupsAreEvictedToo() throws Exception {
        try (var broker = TestBroker.start(home, ENABLED)) {
            server = broker.bootstrapServers();
            expect(0, "", "topic create orders");
            var worker = new ManualShareMember(server, "workers", "w", "orders");
            var counter = new ManualStreamsMember(server, "counters", "c", "orders");
            for (var group : List.of("workers", "counters")) {
                expect(0, "Evicted 1 member.", "fault evict-members " + group);
                expect(1, "has no members", "fault evict-members " + group);
            }
            for (var member : List.<AutoCloseable>of(worker, counter)) {
                assertEquals(
                        ErrorCode.UNKNOWN_MEMBER_ID,
                        assertThrows(ApiException.class, member::close).error());
            }
            expect(1, "no other in-sync replica", "fault move-leader orders 0");
            expect(1, "has no partition 9", "fault move-leader orders 9");
            expect(1, "No producer has the transactional id", "fault fence-producer checkout");
        }
    }

    private String expect(int code, String text, String command, String... more) {
        var words = Stream.concat(Stream.of((command + " --server " + server).split(" ")), Stream.of(more));
        var answer = DoctorTrial.run(words.toList());
        var printed = answer.out() + answer.err();
        assertTrue(answer.code() == code && printed.contains(text), command + ": " + answer);
        return printed;
    }
}
