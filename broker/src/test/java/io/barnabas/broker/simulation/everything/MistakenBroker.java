package io.barnabas.broker.simulation.everything;

import java.util.Map;

import io.barnabas.broker.simulation.machines.BrokerFates;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedTime;

import static org.junit.jupiter.api.Assertions.assertFalse;

/** A broker that an operator starts by mistake: with the id of a running one, or with a copy of another's disk. */
final class MistakenBroker {
    private static final int UNUSED_ID = 9;
    private static final long REGISTRATION_MS = 4_000;

    private final SimulatedTime time;
    private final SimulatedCluster cluster;

    MistakenBroker(SimulatedTime time, SimulatedCluster cluster) {
        this.time = time;
        this.cluster = cluster;
    }

    /** It must never serve, and must give up. Precondition: all nodes run without a fault. */
    void isRefused() {
        var original = cluster.machine(cluster.size());
        boolean hasSameId =
                original.nodeId() > BrokerFates.VOTERS && cluster.events().chance(0.6);
        if (!cluster.newestImage().cluster().isActive(original.nodeId())) {
            return;
        }
        var machine = cluster.spareMachine(
                hasSameId ? original.nodeId() : UNUSED_ID,
                Map.of("initial.broker.registration.timeout.ms", Long.toString(REGISTRATION_MS)));
        if (hasSameId) {
            machine.formatAgain();
        } else {
            machine.formatLike(original);
        }
        machine.start();
        // The address still leads to the original.
        cluster.network().started(original.node().process());
        time.await("a broker that was started by mistake gives up", () -> {
            assertFalse(machine.node().isServing(), "A broker that was started by mistake serves clients");
            return machine.node().mustEnd();
        });
        machine.crash(Crash.KILL);
    }
}
