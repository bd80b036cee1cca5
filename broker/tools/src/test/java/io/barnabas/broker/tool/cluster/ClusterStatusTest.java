package io.barnabas.broker.tool.cluster;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ClusterStatusTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private static ClusterState state(List<Integer> replicas, List<Integer> isr) {
        var nodes = ALL.stream()
                .map(id -> new ClusterState.Node(id, "host:" + id, ClusterState.Status.UP, null))
                .toList();
        return new ClusterState(
                nodes, 1, ALL, List.of(), List.of(new ClusterState.Partition("t-0", 1, replicas, isr, 1, Map.of())));
    }

    /** It fails if it asks for more states than these. */
    private int waitForNodeOne(ClusterState... states) throws InterruptedException {
        return new ClusterStatus(new PrintStream(out, true, UTF_8), Optional.of(1), true, Optional.empty())
                .show(List.of(states).iterator()::next);
    }

    @Test
    void itWaitsForAReplicaThatIsBehind() throws Exception {
        assertEquals(0, waitForNodeOne(state(ALL, List.of(1, 2)), state(ALL, ALL)));
        assertTrue(out.toString(UTF_8).endsWith("Waiting ...\nNode 1 can be restarted now.\n"));
    }

    @Test
    void itDoesNotWaitForATopicWithOneReplica() throws Exception {
        assertEquals(2, waitForNodeOne(state(List.of(1), List.of(1))));
        assertTrue(out.toString(UTF_8).matches("(?s).*t-0 needs it.*Waiting does not change this.*"));
    }
}
