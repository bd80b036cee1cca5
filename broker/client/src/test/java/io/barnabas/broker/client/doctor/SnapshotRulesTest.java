package io.barnabas.broker.client.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.NodeReportResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The rules for nodes and partitions, on snapshots that are hard to hold still in a running cluster. */
class SnapshotRulesTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final QuorumFacts ACTIVE = new QuorumFacts(false, ALL, List.of(), List.of());

    private static PartitionFacts partition(String topic, int leader, List<Integer> isr, int minInsync) {
        return new PartitionFacts(new TopicPartition(topic, 0), leader, ALL, isr, List.of(), List.of(), minInsync);
    }

    private static List<Finding> findings(QuorumFacts quorum, BrokerFacts.State third, PartitionFacts... partitions) {
        var brokers = new TreeMap<Integer, BrokerFacts>();
        ALL.forEach(id -> brokers.put(
                id,
                new BrokerFacts(
                        id, new HostPort("host", id), id == 3 ? third : BrokerFacts.State.UP, "", false, List.of())));
        var cluster = new ClusterSnapshot("id", 0, brokers, quorum, List.of(partitions), Map.of(), Set.of());
        var findings = new ArrayList<>(new NodeFindings(cluster).all());
        findings.addAll(new PartitionFindings(cluster).all());
        return new DoctorReport(cluster, findings, List.of(), List.of()).findings();
    }

    private static String kinds(List<Finding> findings) {
        return findings.stream().map(finding -> finding.kind().id()).collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "false, UP, 3, 5, ''",
        "false, UNREACHABLE, 3, 3, address-unreachable",
        "false, SILENT, 3, 1, partition-offline node-down",
        "false, SILENT, 1, 2, node-down partition-under-replicated",
        "false, SILENT, 1, 3, partition-read-only node-down",
        "true, SILENT, 1, 1, no-controller partition-read-only node-down",
        "true, UP, 1, 1, no-controller"
    })
    void nodesCountForMoreThanAFullIsr(
            boolean isLost, BrokerFacts.State third, int leader, int minInsync, String expected) {
        var quorum = new QuorumFacts(isLost, ALL, List.of(), List.of());
        assertEquals(expected, kinds(findings(quorum, third, partition("t", leader, ALL, minInsync))));
    }

    @Test
    void aReplicaThatIsBeingAddedMayBeBehind() {
        var behind = partition("t", 1, List.of(1, 2), 2);
        assertEquals("", kinds(findings(ACTIVE, BrokerFacts.State.UP, behind.movingFrom(List.of(1, 2)))));
        assertEquals(
                "partition-under-replicated",
                kinds(findings(ACTIVE, BrokerFacts.State.UP, behind.movingFrom(List.of(1, 3)))));
    }

    @Test
    void aVoterThatHasNotCaughtUpDoesNotCount() {
        var found = findings(new QuorumFacts(false, ALL, List.of(), List.of(2)), BrokerFacts.State.UP);
        assertEquals("voter-away", kinds(found));
        assertTrue(found.get(0).evidence().contains("The controller quorum has 2 of its 3 voters, and needs 2."));
    }

    @Test
    void nothingSuggestsToGoOnWithoutAVoterThatIsLockedOut() {
        var quorum = new QuorumFacts(false, ALL, List.of(3), List.of(), new LockedOutVoters(List.of(3)), List.of());
        var waiting = new PartitionFacts(new TopicPartition("t", 0), -1, ALL, List.of(), List.of(3), List.of(), 2);
        var found = findings(quorum, BrokerFacts.State.DOWN, waiting);
        assertEquals("voter-locked-out partition-offline", kinds(found));
        assertEquals(
                List.of(),
                found.stream()
                        .flatMap(finding -> finding.remedies().stream())
                        .flatMap(remedy -> remedy.words().stream())
                        .toList());
    }

    @Test
    void aLeaderThatIsLockedOutButNotFencedYetIsNotCalledSilent() {
        var quorum = new QuorumFacts(false, ALL, List.of(3), List.of(), new LockedOutVoters(List.of(3)), List.of());
        var led = new PartitionFacts(new TopicPartition("t", 0), 3, ALL, List.of(3), List.of(), List.of(), 2);
        var found = findings(quorum, BrokerFacts.State.SILENT, led);
        assertEquals(
                "t-0 was led by node 3, which is locked out.",
                found.get(1).evidence().get(0));
    }

    @Test
    void aRemovalThatWouldBeRefusedIsNotSuggested() {
        var oneVoter = new QuorumFacts(false, List.of(1), List.of(), List.of());
        var down = BrokerFacts.State.DOWN;
        assertEquals(
                List.of(List.of("cluster", "remove", "3"), List.of(), List.of()),
                Stream.of(
                                findings(oneVoter, down),
                                findings(ACTIVE, down),
                                findings(oneVoter, down, partition("t", 1, List.of(1, 2), 1)))
                        .map(found -> found.get(0).remedies().get(1).words())
                        .toList());
    }

    @Test
    void manyPartitionsMakeOneShortFinding() {
        var many = IntStream.range(0, 1_000)
                .mapToObj(number -> partition(number == 0 ? "__consumer_offsets" : "t" + number, 1, ALL, 3));
        var found = findings(ACTIVE, BrokerFacts.State.SILENT, many.toArray(PartitionFacts[]::new))
                .get(0);
        assertEquals("1000 partitions of t1, t10, t100 and 997 more cannot be written with acks=all.", found.summary());
        assertEquals(
                List.of(1_000, 3, 4),
                List.of(
                        found.subjects().size(),
                        found.evidence().size(),
                        found.remedies().size()));
    }

    @Test
    void namesStayWordsInACommand() {
        assertEquals(
                Optional.of("barnabas group describe --data 'my cluster' -- '-a=$(b)'"),
                Remedy.run("", "group", "describe", "--", "-a=$(b)").command(List.of("--data", "my cluster")));
    }

    @Test
    void theReferenceHasEachKind() throws IOException {
        var page = Files.readString(Path.of("../../docs/reference/findings.md"));
        assertEquals(
                List.of(),
                Stream.of(FindingKind.values())
                        .filter(kind -> !page.contains("| `" + kind.id() + "` |"))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"0, 0, ''", "1, 0, audit-lines-lost", "30, 86399999, audit-lines-lost", "30, 86400000, ''"})
    void lostAuditLinesAreReportedForADay(long lines, long ageMs, String expected) {
        var health = new NodeReportResponse.NodeHealth().lostAuditLines(lines).lostAuditLineAgeMs(ageMs);
        assertEquals(
                expected, kinds(new AuditFindings(1, health).finding().stream().toList()));
    }

    @Test
    void movesThatStandStillOrWereGivenUpAreFound() {
        var check = new MoveCheck();
        assertEquals("", kinds(check.judge(null, new NodeReportResponse().balanceState("moving"))));
        assertEquals("moves-stalled", kinds(check.judge(null, new NodeReportResponse().stalledMoves(1))));
        assertEquals("moves-stalled", kinds(check.judge(null, new NodeReportResponse().givenUpMove("It is down."))));
    }
}
