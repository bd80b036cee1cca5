package io.barnabas.broker.controlplane.quorum;

import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.controlplane.quorum.SimulatedProcesses.State;
import io.barnabas.metadata.controller.BrokerProcesses.Observations;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks when a process counts as ended. */
class ProcessWatchTest {
    private static final int PORT = 1;

    private final SimulatedProcesses world = new SimulatedProcesses();
    private final List<Long> ends = new ArrayList<>();

    private boolean isConnectedToThisNode;

    private ProcessWatch watch() {
        return new ProcessWatch(
                1,
                new HostPort("h", PORT),
                world::connect,
                () -> isConnectedToThisNode,
                world,
                () -> world.nowMs,
                () -> ends.add(world.nowMs));
    }

    @Test
    void aKilledProcessHasEndedWhenItsPortRefusedNineConnections() {
        var watch = watch();
        world.pass(5_000);
        world.become(PORT, State.ENDED);
        world.pass(799);
        assertFalse(watch.hasEnded());

        world.pass(1);

        assertEquals(new Observations(15_000, 15_800), watch.observations());
        world.pass(10_000);
        assertEquals(List.of(15_800L), ends);
    }

    @Test
    void aProcessThatStartsAgainIsNoLongerEnded() {
        var watch = watch();
        world.pass(5_000);
        world.become(PORT, State.ENDED);
        world.pass(5_000);
        assertTrue(watch.hasEnded());

        world.become(PORT, State.LISTENING);
        world.pass(1_000);

        assertEquals(new Observations(15_000, Observations.NEVER), watch.observations());
    }

    @Test
    void aProcessWithASignOfLifeHasNotEndedHoweverLongItsAddressRefuses() {
        var watch = watch();
        isConnectedToThisNode = true;
        world.pass(5_000);
        world.become(PORT, State.ENDED);
        world.pass(60_000);
        assertFalse(watch.hasEnded());
        assertEquals(List.of(), ends);

        isConnectedToThisNode = false;
        world.pass(2_000);
        assertEquals(1, ends.size());
    }

    @Test
    void aShortSignOfLifeStartsTheCountAgain() {
        watch();
        world.pass(5_000);
        world.become(PORT, State.ENDED);
        world.pass(650);
        isConnectedToThisNode = true;
        world.pass(100);
        isConnectedToThisNode = false;
        world.pass(5_000);
        assertEquals(List.of(16_600L), ends);
    }

    /** The next active controller must not act on what it saw earlier. */
    @Test
    void aSignOfLifeRevokesTheEndAtOnce() {
        var watch = watch();
        world.pass(5_000);
        world.become(PORT, State.ENDED);
        world.pass(5_000);
        isConnectedToThisNode = true;
        assertEquals(new Observations(15_000, Observations.NEVER), watch.observations());
    }

    /** A proxy in front of all listeners restarts, and the one for the other node returns last. */
    @Test
    void aControllerThatNobodyCanReachDrawsNoConclusions() {
        int ownPort = 2;
        var own = new OwnAddressWatch(2, new HostPort("h", ownPort), world, world, () -> world.nowMs);
        own.start();
        var watch = new ProcessWatch(
                1,
                new HostPort("h", PORT),
                world::connect,
                own::isInterrupted,
                world,
                () -> world.nowMs,
                () -> ends.add(0L));
        world.pass(5_000);
        world.become(PORT, State.ENDED);
        world.become(ownPort, State.ENDED);
        world.pass(6_000);
        world.become(ownPort, State.LISTENING);
        world.pass(2 * ProcessWatch.RETRY_MS);
        assertEquals(List.of(), ends);

        world.pass(5_000);
        assertTrue(watch.hasEnded(), "the node had time to connect, and did not");
    }

    @Test
    void aNetworkFailureDoesNotCountAsAnEnd() {
        var watch = watch();
        world.pass(5_000);
        world.become(PORT, State.CUT_OFF);
        world.pass(60_000);
        assertEquals(new Observations(15_000, Observations.NEVER), watch.observations());
    }

    /** The address may only work for other nodes. */
    @Test
    void aProcessThatWasNeverReachedDoesNotCountAsEnded() {
        world.become(PORT, State.ENDED);
        var watch = watch();
        world.pass(60_000);
        assertEquals(Observations.NOTHING, watch.observations());
        assertEquals(List.of(), ends);
    }

    @Test
    void reconnectsToAProcessThatClosesEachConnectionAreDelayed() {
        watch();
        for (int i = 0; i < 1_000; i++) {
            world.become(PORT, State.LISTENING);
            world.pass(1);
        }
        assertTrue(world.attempts < 5, world.attempts + " attempts within a second");
    }

    @Test
    void aClosedWatchDoesNotConnect() {
        watch().close();
        world.pass(60_000);
        assertEquals(1, world.attempts);
        assertEquals(List.of(), ends);
    }
}
