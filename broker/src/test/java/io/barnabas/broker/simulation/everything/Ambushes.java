package io.barnabas.broker.simulation.everything;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedMachine;
import io.barnabas.broker.simulation.machines.SimulatedProcess;
import io.barnabas.broker.simulation.machines.SimulatedStore.CallKind;
import io.barnabas.broker.simulation.machines.WorkWatcher;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Faults that wait for a {@link Moment}, and then hit a node that takes part in it. At a disk, the node crashes between two
 * operations of one task.
 */
final class Ambushes implements WorkWatcher {
    private static final int MAX_OPERATIONS_LATER = 5;
    private static final long MAX_LATER_NS = 12_000_000;

    private final SimulatedCluster cluster;
    private final EventQueue events;
    private final Recipe recipe;
    private final EverythingFaults faults;
    /** Several may wait for one moment, so that each fault brings about the next. */
    private final List<Moment> waiting = new ArrayList<>();

    /** After how many more operations on its disk a process crashes. */
    private final Map<SimulatedProcess, Long> countdowns = new HashMap<>();

    Ambushes(SimulatedCluster cluster, Recipe recipe, EverythingFaults faults) {
        this.cluster = cluster;
        this.events = cluster.events();
        this.recipe = recipe;
        this.faults = faults;
    }

    void plan() {
        // A run that hits a few moments often gets deeper than one that hits each once.
        var possible = new ArrayList<>(List.of(Moment.ELECTION));
        for (var moment : Moment.values()) {
            if (moment.canArise(recipe)
                    && events.chance(moment.isSpecial() || moment == Moment.ELECTION ? 0.6 : 0.25)) {
                possible.addAll(Collections.nCopies(2, moment));
            }
        }
        recipe.plan(Ingredient.AMBUSHES, 8 * recipe.intensity(), () -> waiting.add(events.oneOf(possible)));
        recipe.later(recipe.busyMs(), () -> {
            waiting.clear();
            countdowns.clear();
        });
        cluster.destroyed().onChange((image, id, was, now) -> changed(was, now));
        if (recipe.has(Ingredient.TIERING)) {
            cluster.network().store().watch(call -> {
                if (call.kind() == CallKind.PUT) {
                    strikeSoon(Moment.UPLOAD, List.of(call.process().nodeId()));
                }
            });
        }
    }

    private boolean springs(Moment moment) {
        boolean isDue = waiting.remove(moment);
        if (isDue) {
            events.log("ambush: " + moment);
            recipe.arose(Ingredient.AMBUSHES);
            recipe.ambushed().add(moment);
        }
        return isDue;
    }

    private void changed(PartitionImage was, PartitionImage now) {
        if (now.leader() < 0) {
            return;
        }
        var joined = now.isr().stream().filter(id -> !was.isr().contains(id)).toList();
        if (now.leader() != was.leader()) {
            strikeSoon(Moment.ELECTION, List.of(now.leader()));
        } else if (!joined.isEmpty()) {
            strikeSoon(Moment.ISR_EXPANSION, List.of(now.leader(), now.leader(), joined.get(0)));
        } else if (now.isr().size() < was.isr().size()) {
            strikeSoon(Moment.ISR_SHRINK, now.isr());
        } else if (now.isReassigning()) {
            strikeSoon(Moment.REASSIGNMENT, now.replicas());
        }
    }

    @Override
    public void request(ClientConnection connection, ApiMessage request, int version) {
        if (!waiting.isEmpty()) {
            int server = connection.server().nodeId();
            int client =
                    connection.client() == null ? server : connection.client().nodeId();
            var moment = Moment.of(WorkWatcher.apiOf(request));
            if (moment.isPresent() && events.chance(0.25) && springs(moment.orElseThrow())) {
                // The request has its effect, but the sender does not hear of it.
                events.afterNs(events.between(0, MAX_LATER_NS / 4), connection::end);
            } else {
                moment.ifPresent(present -> strikeSoon(present, List.of(client, client, server)));
            }
        }
    }

    private void strikeSoon(Moment moment, List<Integer> nodeIds) {
        if (springs(moment)) {
            var machine = cluster.machine(events.oneOf(nodeIds));
            if (moment == Moment.ELECTION && events.chance(0.6)) {
                faults.withRecordsOfItsOwn(machine, () -> faults.strike(machine));
            } else {
                events.afterNs(events.between(0, MAX_LATER_NS), () -> faults.strike(machine));
            }
        }
    }

    @Override
    public void diskOperation(SimulatedMachine machine, String operation, Path path) {
        if ((waiting.isEmpty() && countdowns.isEmpty()) || operation.equals("read") || !machine.isUp()) {
            return;
        }
        var process = machine.node().process();
        if (Moment.of(operation, path).filter(this::springs).isPresent()) {
            countdowns.put(process, events.between(0, MAX_OPERATIONS_LATER));
        }
        var left = countdowns.computeIfPresent(process, (same, count) -> count - 1);
        if (left != null && left < 0) {
            countdowns.remove(process);
            events.log(machine + ": halts before it can " + operation + " " + path);
            machine.halt(() -> faults.crash(machine));
        }
    }
}
