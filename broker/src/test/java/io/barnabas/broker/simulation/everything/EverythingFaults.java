package io.barnabas.broker.simulation.everything;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.barnabas.broker.simulation.checkers.DestroyedRecords;
import io.barnabas.broker.simulation.clients.LastResortElector;
import io.barnabas.broker.simulation.machines.BrokerFates;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.NetworkFaults;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedMachine;
import io.barnabas.broker.simulation.machines.SimulatedNetwork;
import io.barnabas.broker.simulation.machines.StoreFaults;

/** The faults and restarts of one run of {@link EverythingSimulation}. None asks whether the cluster can bear it. */
final class EverythingFaults {
    private static final long SHORT_MS = 3_000;
    /** How long the faults of {@link SimulatedCluster} and {@link NetworkFaults} last at most. */
    private static final long MAX_OWN_MS = 8_000;

    private static final long MAX_BURST_MS = 30;
    /** Longer than a node repeats a request to the controller. */
    private static final long BEYOND_TIMEOUTS_MS = 38_000;

    private static final long MAX_ALONE_MS = 200;
    private static final long MAX_LEAP_WEEKS = 9;
    private static final long DISK_BYTES = 1L << 40;

    private final SimulatedCluster cluster;
    private final EventQueue events;
    private final Recipe recipe;
    private final EverythingOperator operator;
    private final Runnable burst;
    private final DamagedFiles files;
    /** Long enough for a repair, and for tombstones to expire after it. */
    private final long longMs;

    private long lastEndMs;

    /** Runs the burst just before each fault, so that it finds clients at work. */
    EverythingFaults(
            SimulatedCluster cluster, Recipe recipe, EverythingOperator operator, DamagedFiles files, Runnable burst) {
        this.files = files;
        this.cluster = cluster;
        this.events = cluster.events();
        this.recipe = recipe;
        this.operator = operator;
        this.burst = burst;
        this.longMs = recipe.busyMs() * 2 / 3;
    }

    void plan() {
        files.plan();
        recipe.plan(Ingredient.RESTARTS, 2 * recipe.intensity(), () -> afterBurst(() -> restart(victim())));
        plan(Ingredient.CRASHES, 3, () -> {
            var machine = victim();
            if (events.chance(0.4)) {
                withRecordsOfItsOwn(machine, () -> hit(machine, killOrPowerLoss()));
            } else {
                hit(machine, killOrPowerLoss());
            }
        });
        plan(Ingredient.ISOLATION, 2, () -> isolate(victim()));
        plan(Ingredient.SLOW_LINKS, 3, this::slowLink);
        plan(Ingredient.WRONG_CLOCKS, 3, () -> cluster.network()
                .clocks()
                .setWrong(cluster.any().nodeId()));
        plan(Ingredient.CLOCK_LEAPS, 2, () -> leap(victim()));
        plan(Ingredient.HUNG_DISKS, 1, () -> hang(events.chance(0.2) ? cluster.machines() : List.of(victim())));
        plan(
                Ingredient.POWER_CUTS,
                1,
                () -> hitSome(() -> recipe.has(Ingredient.LOST_DISKS) && events.chance(0.25)
                        ? lostDisk()
                        : events.oneOf(List.of(Crash.POWER_LOSS, Crash.POWER_LOSS, Crash.KILL))));
        plan(Ingredient.LOST_DISKS, 1, () -> {
            if (events.chance(0.2)) {
                hitSome(this::lostDisk);
            } else {
                hit(cluster.any(), lostDisk());
            }
        });
        recipe.plan(Ingredient.LOST_NODES, 2, this::scrap);
        plan(Ingredient.FULL_DISKS, 2, () -> events.oneOf(List.<Runnable>of(cluster::fillDisk, this::crowdDisk))
                .run());
        plan(Ingredient.BAD_DISKS, 2, () -> events.oneOf(List.<Runnable>of(cluster::failDisk, cluster::slowDisk))
                .run());
        var network = cluster.networkFaults();
        List<Runnable> ofNetwork = List.of(
                cluster::cutNetwork,
                cluster::cutNetwork,
                cluster::cutConnection,
                cluster::pause,
                () -> delayMetadata(victim()),
                cluster.quorum()::moveLead,
                () -> cluster.quorum().failures(0.1),
                network::restartProxy,
                network::changeAddress,
                network::swapAddresses,
                network::failLookups,
                network::fillConnectionLimit);
        plan(Ingredient.BAD_NETWORK, 5, () -> events.oneOf(ofNetwork).run());
        if (recipe.has(Ingredient.TIERING)) {
            plan(Ingredient.STORE_OUTAGES, 2, this::disturbStore);
        }
    }

    private void plan(Ingredient fault, int maxTimes, Runnable action) {
        recipe.plan(fault, maxTimes * recipe.intensity(), () -> {
            recipe.arose(fault);
            afterBurst(action);
            if (fault == Ingredient.BAD_NETWORK || fault == Ingredient.BAD_DISKS || fault == Ingredient.FULL_DISKS) {
                lastEndMs = events.nowMs() + MAX_BURST_MS + MAX_OWN_MS;
            }
        });
    }

    private void afterBurst(Runnable fault) {
        burst.run();
        recipe.later(events.between(0, MAX_BURST_MS), fault);
    }

    /** Lets a node take records that some of its followers do not get, and then brings a fault. */
    void withRecordsOfItsOwn(SimulatedMachine machine, Runnable fault) {
        long ms = events.between(20, MAX_ALONE_MS);
        for (int other = 1; other <= cluster.size(); other++) {
            if (other != machine.nodeId() && events.chance(0.7)) {
                int follower = other;
                events.log("network: " + machine + " does not reach node " + follower + " for " + ms + " ms");
                // The metadata that makes it the leader is on its way for a moment.
                recipe.later(events.between(0, 8), () -> cut(machine.nodeId(), follower, ms + MAX_BURST_MS));
            }
        }
        burst.run();
        recipe.later(ms, fault);
    }

    /** Any fault that an ambush may bring to one node. */
    void strike(SimulatedMachine machine) {
        events.oneOf(List.<Runnable>of(
                        () -> crash(machine),
                        () -> crash(machine),
                        () -> crash(machine),
                        () -> isolate(machine),
                        () -> isolate(machine),
                        () -> pause(machine),
                        () -> delayMetadata(machine),
                        () -> failDiskIfWanted(machine),
                        () -> restart(machine)))
                .run();
        burst.run();
    }

    void crash(SimulatedMachine machine) {
        hit(machine, recipe.has(Ingredient.LOST_DISKS) && events.chance(0.1) ? lostDisk() : killOrPowerLoss());
        if (recipe.has(Ingredient.POWER_CUTS) && events.chance(0.1)) {
            cluster.machines().forEach(other -> hit(other, Crash.POWER_LOSS));
        }
    }

    private void failDiskIfWanted(SimulatedMachine machine) {
        if (recipe.has(Ingredient.BAD_DISKS)) {
            cluster.failDiskForAWhile(machine);
            lastEndMs = events.nowMs() + MAX_OWN_MS;
        } else {
            crash(machine);
        }
    }

    private Crash killOrPowerLoss() {
        return events.chance(0.5) ? Crash.KILL : Crash.POWER_LOSS;
    }

    /** Leaders have more to lose than followers. */
    private SimulatedMachine victim() {
        int leader = events.oneOf(List.copyOf(
                        DestroyedRecords.partitions(cluster.newestImage()).values()))
                .leader();
        return leader >= 0 && events.chance(0.4) ? cluster.machine(leader) : cluster.any();
    }

    private void pause(SimulatedMachine machine) {
        if (machine.isUp() && !machine.node().process().isPaused()) {
            machine.pause(2 * SHORT_MS);
            recipe.later(2 * SHORT_MS, () -> {});
        }
    }

    private void hang(List<SimulatedMachine> machines) {
        boolean writesToo = events.chance(0.6);
        long ms = events.between(0, events.chance(0.7) ? 3 * SHORT_MS : longMs);
        for (var machine : machines) {
            var process = machine.node().process();
            process.hangDisk(writesToo);
            recipe.later(ms + events.between(0, MAX_ALONE_MS), process::freeDisk);
        }
    }

    private void leap(SimulatedMachine machine) {
        var clocks = cluster.network().clocks();
        if (!clocks.hasLeap()) {
            clocks.leap(
                    machine.nodeId(),
                    TimeUnit.DAYS.toMillis(7 * events.between(1, MAX_LEAP_WEEKS)) * (events.chance(0.6) ? 1 : -1));
            recipe.later(events.between(0, longMs), clocks::endLeap);
        }
    }

    private void delayMetadata(SimulatedMachine machine) {
        long ms = events.between(0, 2 * SHORT_MS);
        events.log(machine + ": gets no metadata for " + ms + " ms");
        cluster.quorum().holdBack(machine.nodeId(), ms);
        recipe.later(ms, () -> {});
    }

    /** Cuts off one node, or two of five. */
    private void isolate(SimulatedMachine machine) {
        var minority = new TreeSet<>(List.of(machine.nodeId()));
        if (cluster.size() > 4 && events.chance(0.5)) {
            minority.add((int) events.between(BrokerFates.VOTERS + 1, cluster.size()));
        }
        long ms = events.chance(0.03)
                ? BEYOND_TIMEOUTS_MS
                : events.between(0, events.chance(0.8) ? 2 * SHORT_MS : longMs);
        events.log("network: the nodes " + minority + " are cut off for " + ms + " ms");
        for (int inside : minority) {
            for (int outside = 1; outside <= cluster.size(); outside++) {
                if (!minority.contains(outside)) {
                    cut(inside, outside, ms);
                }
            }
        }
    }

    private void cut(int one, int other, long ms) {
        cluster.network().cut(one, other);
        cluster.network().cut(other, one);
        recipe.later(ms, () -> cluster.network().heal(one, other));
    }

    private void slowLink() {
        int from = (int) events.between(SimulatedNetwork.OUTSIDE, cluster.size());
        int to = (int) events.between(SimulatedNetwork.OUTSIDE, cluster.size());
        long maxMs = events.oneOf(List.of(50, 300, 1_500));
        events.log("network: the way from " + from + " to " + to + " takes up to " + maxMs + " ms");
        cluster.network().slowDown(from, to, maxMs);
        recipe.later(events.between(0, longMs), () -> cluster.network().slowDown(from, to, 0));
    }

    /** When the last fault will have ended by itself. */
    long lastEndMs() {
        return lastEndMs;
    }

    /** Ends the faults that do not end by themselves. */
    void end() {
        cluster.quorum().failures(0);
        cluster.network().clocks().setAllRight();
        if (recipe.has(Ingredient.TIERING)) {
            cluster.network().store().faults().end();
        }
    }

    private Crash lostDisk() {
        return events.chance(0.5) ? Crash.NEW_DISK : Crash.NEW_DIRECTORY;
    }

    /** Hits any number of machines, at once or one after the other. */
    private void hitSome(Supplier<Crash> crashes) {
        var machines = new ArrayList<>(cluster.machines());
        Collections.shuffle(machines, events.random());
        long spreadMs = events.oneOf(List.of(0L, 0L, 20L, 5_000L));
        int count = events.chance(0.4) ? machines.size() : (int) events.between(1, machines.size());
        machines.subList(0, count)
                .forEach(machine -> recipe.later(events.between(0, spreadMs), () -> hit(machine, crashes.get())));
    }

    private void hit(SimulatedMachine machine, Crash crash) {
        if (machine.isScrapped()) {
            return;
        }
        boolean wasUp = machine.isUp();
        cluster.takeDown(machine, !crash.losesDisk() || files.letsGoOfDisk(machine) ? crash : Crash.POWER_LOSS);
        if (wasUp) {
            startLater(machine, events.chance(0.15) ? longMs / 2 : events.chance(0.3) ? MAX_ALONE_MS : SHORT_MS);
        }
    }

    private void restart(SimulatedMachine machine) {
        if (machine.node().isServing() && !machine.isStopping()) {
            recipe.arose(Ingredient.RESTARTS);
            machine.stop(() -> {
                if (recipe.has(Ingredient.LOST_DISKS) && events.chance(0.3)) {
                    // The usual way to replace a disk. The others still say that the node has stopped cleanly.
                    recipe.later(0, () -> hit(machine, Crash.NEW_DIRECTORY));
                }
                startLater(machine, events.chance(0.35) ? longMs : SHORT_MS);
            });
        }
    }

    private void startLater(SimulatedMachine machine, long maxMs) {
        long downMs = events.between(maxMs > SHORT_MS ? maxMs / 3 : 0, maxMs);
        operator.nodeIsAway(machine.nodeId(), downMs);
        recipe.later(downMs, machine::start);
    }

    /** The simulated quorum cannot replace a voter, so only one machine goes, and only if another can take its replicas. */
    private void scrap() {
        var machine = cluster.any();
        if (machine.isUp()
                && cluster.size() > BrokerFates.REPLICAS
                && cluster.living().size() == cluster.size()
                && files.letsGoOfDisk(machine)) {
            recipe.arose(Ingredient.LOST_NODES);
            cluster.takeDown(machine, Crash.FOR_GOOD);
            new LastResortElector(cluster, machine.nodeId(), () -> recipe.isOver() && events.nowMs() > lastEndMs)
                    .stepWithin(0);
        }
    }

    /** Leaves space for writes, but too little for the balance. */
    private void crowdDisk() {
        var machine = cluster.any();
        events.log(machine + ": the disk is 90 % full");
        machine.diskSpace(DISK_BYTES / 10, DISK_BYTES);
        recipe.later(events.between(0, longMs / 2), () -> machine.diskSpace(DISK_BYTES, DISK_BYTES));
    }

    private void disturbStore() {
        var faults = cluster.network().store().faults();
        faults.failSome(events.chance(0.5) ? 0.1 : 0);
        faults.outage(events.chance(0.7) ? StoreFaults.ALL_NODES : cluster.any().nodeId(), events.between(0, longMs));
    }
}
