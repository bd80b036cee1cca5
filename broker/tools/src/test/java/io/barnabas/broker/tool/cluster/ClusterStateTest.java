package io.barnabas.broker.tool.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.barnabas.broker.tool.cluster.ClusterState.Node;
import io.barnabas.broker.tool.cluster.ClusterState.Partition;
import io.barnabas.broker.tool.cluster.ClusterState.Status;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ClusterStateTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final Optional<String> REMOTE = Optional.empty();

    private static Node node(int id, Status status, int seconds) {
        return new Node(id, "host:" + id, status, Duration.ofSeconds(seconds));
    }

    private static final List<Node> NODES_UP =
            List.of(node(1, Status.UP, 300), node(2, Status.UP, 4_000), node(3, Status.UP, 20));

    private static Partition partition(String name, List<Integer> replicas, List<Integer> isr, int minInsync) {
        return new Partition(name, isr.get(0), replicas, isr, minInsync, Map.of(3, 7L));
    }

    private static String last(ClusterState state) {
        var lines = state.lines(REMOTE);
        return lines.get(lines.size() - 1);
    }

    @Test
    void theNodeThatRunsLongestIsNext() {
        var state = new ClusterState(NODES_UP, 1, ALL, List.of(), List.of(partition("t-0", ALL, ALL, 2)));
        assertTrue(state.isWhole());
        assertEquals(
                "All replicas are in sync. Node 2 can be restarted next; it has been running longest.", last(state));
        assertTrue(
                state.lines(REMOTE).get(1).matches(" *1 +host:1 +up, controller +1 +1/1 +0 +5 min"),
                state.lines(REMOTE)::toString);
        assertTrue(
                state.lines(REMOTE).get(3).matches(" *3 +host:3 +up +0 +1/1 +7 +20 s"), state.lines(REMOTE)::toString);
    }

    @Test
    void noNodeIsNextWhileAReplicaIsOutOfSync() {
        var state = new ClusterState(NODES_UP, 1, ALL, List.of(), List.of(partition("t-0", ALL, List.of(1, 2), 2)));
        assertFalse(state.isWhole());
        assertTrue(state.lines(REMOTE)
                .contains(
                        "t-0 is led by node 1, replicas [1, 2, 3], in sync [1, 2]; node 3 has to copy 7 more records"));
        assertTrue(last(state).startsWith("Restart no other node now"));
    }

    @Test
    void noNodeIsNextWhileOneIsDown() {
        var nodes = List.of(node(1, Status.UP, 9), new Node(2, "host:2", Status.DOWN, null), node(3, Status.UP, 9));
        var state = new ClusterState(nodes, 1, ALL, List.of(), List.of());
        assertFalse(state.isWhole());
        assertTrue(state.lines(REMOTE).contains("Node 2 does not answer."));
    }

    /** Waiting does not help: the node has to be restarted. */
    @Test
    void aFailedDiskIsNamed() {
        var nodes = List.of(
                node(1, Status.UP, 9), new Node(3, "host:3", Status.UP, Duration.ofSeconds(9), List.of("/disk2")));
        var state = new ClusterState(nodes, 1, ALL, List.of(), List.of(partition("t-0", ALL, List.of(1, 2), 2)));
        assertTrue(
                state.lines(REMOTE)
                        .contains("Node 3 cannot use its log directory /disk2. Repair or replace the disk, and restart"
                                + " the node."),
                state.lines(REMOTE)::toString);
    }

    /** The broker may not have noticed the failure yet. */
    @Test
    void onlyTheNodeWithTheFailedDiskMayRestart() {
        var nodes = List.of(
                node(1, Status.UP, 9),
                node(2, Status.UP, 9),
                new Node(3, "host:3", Status.UP, Duration.ofSeconds(9), List.of("/disk")));
        var state = new ClusterState(nodes, 1, ALL, List.of(), List.of(partition("t-0", ALL, ALL, 2)));
        assertFalse(state.isWhole());
        assertTrue(last(state).startsWith("Restart no other node now"));
        assertEquals(
                Optional.of("Do not restart node 2 now: node 3 cannot use its log directory /disk."),
                state.obstacleToRestart(2));
        assertEquals(Optional.empty(), state.obstacleToRestart(3));
    }

    @Test
    void theReasonToWaitIsNamed() {
        var late = new ClusterState(NODES_UP, 1, ALL, List.of(), List.of(partition("t-0", ALL, List.of(1, 2), 1)));
        assertEquals(
                Optional.of("Do not restart node 2 now: t-0 is not in sync on node 3."), late.obstacleToRestart(2));
        assertEquals(Optional.empty(), late.obstacleToRestart(3));

        var nodes = List.of(node(1, Status.UP, 9), new Node(2, "host:2", Status.DOWN, null), node(3, Status.UP, 9));
        var down = new ClusterState(nodes, 1, ALL, List.of(), List.of());
        assertEquals(Optional.of("Do not restart node 3 now: node 2 does not answer."), down.obstacleToRestart(3));
        assertEquals(Optional.of("Node 2 does not answer. Start it."), down.obstacleToRestart(2));
        var refused = assertThrows(IllegalArgumentException.class, () -> down.obstacleToRestart(77));
        assertEquals("There is no node 77. The nodes are 1, 2 and 3.", refused.getMessage());
    }

    @Test
    void theAgesOfRemoteNodesAreUnknown() {
        var nodes = Stream.of(1, 2, 3)
                .map(id -> new Node(id, "host:" + id, Status.UP, null))
                .toList();
        var state = new ClusterState(nodes, 1, ALL, List.of(), List.of(partition("t-0", ALL, ALL, 2)));
        assertEquals("All replicas are in sync. Node 1, 2 or 3 can be restarted now.", last(state));
        assertEquals(
                "All replicas are in sync. Node 1 can be restarted now.",
                last(new ClusterState(nodes.subList(0, 1), 1, List.of(), List.of(), List.of())));
    }

    @Test
    void aNodeWithTheOnlyReplicaStays() {
        var state = new ClusterState(
                NODES_UP,
                1,
                ALL,
                List.of(),
                List.of(partition("t-0", ALL, ALL, 2), partition("single-0", List.of(2), List.of(2), 1)));
        assertTrue(
                state.lines(REMOTE)
                        .contains(
                                "A restart of node 2 would interrupt clients, because single-0 needs it: min.insync.replicas is 1,"
                                        + " in sync are [2]."),
                state.lines(REMOTE)::toString);
        assertEquals(
                "All replicas are in sync. Node 1 can be restarted next; it has been running longest.", last(state));
        assertTrue(state.obstacleToRestart(2).orElseThrow().startsWith("A restart of node 2 would interrupt"));
        assertTrue(state.obstacleToRestart(1).isEmpty());
    }

    @Test
    void noNodeIsNextWhileAControllerIsSilent() {
        var state = new ClusterState(NODES_UP, 1, List.of(1, 2, 6), List.of(6), List.of(partition("t-0", ALL, ALL, 2)));
        assertFalse(state.isWhole());
        assertTrue(state.lines(REMOTE).contains("Controller 6 does not answer the active controller."));
        assertTrue(last(state).startsWith("Restart no other node now"));
    }

    @Test
    void aBrokerWithoutReplicasMayBeGoneForGood() {
        var nodes = List.of(node(1, Status.UP, 9), new Node(4, "host:4", Status.DOWN, null));
        var state = new ClusterState(nodes, 1, List.of(1), List.of(), List.of());
        var command = "\"barnabas cluster remove 4 --bootstrap-server host:1\"";
        assertTrue(state.lines(REMOTE).contains("If node 4 is gone for good, remove it with " + command + "."));
        for (var folder : List.of("", " --data /other")) {
            var local = "If node 4 is gone for good, remove it with \"barnabas cluster remove 4" + folder + "\".";
            assertTrue(state.lines(Optional.of(folder)).contains(local));
        }

        var withVote = new ClusterState(nodes, 1, List.of(1, 4, 5), List.of(), List.of());
        assertFalse(
                withVote.lines(REMOTE).toString().contains("cluster remove"), "the other controllers still need it");
    }

    @Test
    void aCordonMayBeTheOperatorsOwn() {
        var nodes = List.of(node(1, Status.UP, 9), new Node(4, "host:4", Status.UP, null, List.of(), true));
        var text = new ClusterState(nodes, 1, List.of(1), List.of(), List.of())
                .lines(REMOTE)
                .toString();
        assertTrue(
                text.contains("\"barnabas config unset broker 4 cordoned.log.dirs --bootstrap-server host:1\""), text);
        assertTrue(text.contains("\"barnabas cluster balance --cancel"), text);
    }
}
