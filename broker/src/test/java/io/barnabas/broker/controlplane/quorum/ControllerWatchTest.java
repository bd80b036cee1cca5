package io.barnabas.broker.controlplane.quorum;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.controlplane.quorum.SimulatedProcesses.State;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks which of three controllers starts an election when another one has ended. The port of each controller is its
 * node id.
 */
class ControllerWatchTest {
    private static final long SOON_MS = 1_000;
    private static final Map<Integer, HostPort> VOTERS =
            Map.of(1, new HostPort("h", 1), 2, new HostPort("h", 2), 3, new HostPort("h", 3));

    private final SimulatedProcesses world = new SimulatedProcesses();
    private final List<Integer> connected = new ArrayList<>();
    private final List<String> successions = new ArrayList<>();
    private final Map<Integer, ControllerWatch> watches = new HashMap<>();

    ControllerWatchTest() {
        for (int id : VOTERS.keySet()) {
            var watch = new ControllerWatch(
                    id,
                    world,
                    connected::contains,
                    world,
                    () -> world.nowMs,
                    ended -> successions.add(id + " for " + ended));
            watch.follow(VOTERS);
            watches.put(id, watch);
        }
        world.pass(5_000);
    }

    private void kill(int id) {
        watches.remove(id).close();
        world.become(id, State.ENDED);
        world.pass(SOON_MS);
    }

    @Test
    void onlyTheRunningControllerWithTheLowestIdStartsAnElection() {
        kill(1);
        assertEquals(List.of("2 for 1"), successions);
        assertFalse(watches.get(2).isMajorityGone());
    }

    @Test
    void aControllerThatIsStillConnectedIsNotReplaced() {
        connected.add(1);
        world.become(1, State.ENDED);
        world.pass(60_000);
        assertEquals(List.of(), successions);
        assertFalse(watches.get(3).isSilent(1));

        connected.clear();
        assertTrue(watches.get(3).isSilent(1));
        assertFalse(watches.get(3).isSilent(2));
    }

    @Test
    void theLastControllerDetectsThatThereIsNoMajority() {
        kill(2);
        kill(1);
        assertTrue(watches.get(3).isMajorityGone());
    }

    @Test
    void anyEndedControllerMayHaveBeenTheLeader() {
        watches.remove(1).close();
        watches.remove(2).close();
        world.become(1, State.ENDED);
        world.pass(50);
        world.become(2, State.ENDED);
        world.pass(SOON_MS);
        assertEquals(List.of("3 for 1", "3 for 2"), successions);
    }
}
