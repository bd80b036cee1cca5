package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedNetwork;

/** Random faults of both clusters and of the network between them. None loses a committed record, and each ends. */
final class MirrorFaults {
    private static final long WITHIN_MS = 5_000;
    static final long MAX_OUTAGE_MS = 4_000;

    private final EventQueue events;
    private final Site source;
    private final List<EventQueue.Event> planned = new ArrayList<>();
    private final List<Site> troubled = new ArrayList<>();

    MirrorFaults(EventQueue events, Site source) {
        this.events = events;
        this.source = source;
    }

    /** Plans a few faults for the next seconds. */
    void plan(Site site) {
        troubled.add(site);
        var cluster = site.cluster;
        var faults = new ArrayList<Runnable>(List.of(
                () -> site.crash(site.anyNode(), Crash.KILL),
                () -> site.crash(site.anyNode(), Crash.POWER_LOSS),
                cluster::restart,
                cluster::cutConnection,
                cluster::pause,
                cluster::slowDisk,
                this::briefOutage));
        if (cluster.size() > 1) {
            faults.addAll(List.of(cluster::cutNetwork, cluster.quorum()::moveLead));
        }
        for (long i = events.between(0, 2); i > 0; i--) {
            planned.add(events.afterMs(
                    events.between(0, WITHIN_MS), faults.get(events.random().nextInt(faults.size()))));
        }
        cluster.quorum().failures(events.chance(0.2) ? 0.1 : 0);
    }

    private void briefOutage() {
        beginOutage();
        events.afterMs(events.between(0, MAX_OUTAGE_MS), this::endOutage);
    }

    /** Keeps the target's brokers from the source. Commands and applications still reach both. */
    void beginOutage() {
        events.log("network: the target does not reach the source");
        source.machines().forEach(machine -> {
            source.cluster.network().cut(SimulatedNetwork.FOREIGN, machine.nodeId());
            source.cluster.network().cut(machine.nodeId(), SimulatedNetwork.FOREIGN);
        });
    }

    void endOutage() {
        events.log("network: the target reaches the source");
        source.machines().forEach(machine -> source.cluster.network().heal(SimulatedNetwork.FOREIGN, machine.nodeId()));
    }

    /** Drops the faults that have not begun, and ends those of the networks and disks. */
    void calm() {
        planned.forEach(EventQueue.Event::cancel);
        for (var site : troubled) {
            site.cluster.quorum().failures(0);
            site.cluster.network().heal();
            site.machines().forEach(machine -> machine.node().process().slowDown(false));
        }
    }
}
