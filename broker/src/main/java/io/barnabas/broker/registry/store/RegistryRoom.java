package io.barnabas.broker.registry.store;

import java.util.HashMap;

import io.barnabas.broker.coordinator.StateRoom;
import io.barnabas.broker.registry.state.RegistryImage;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.runtime.StateBudget;
import io.barnabas.storage.runtime.StatePool;

/** Counts the image in the budget for the state of clients. Every broker with a registry holds all of it. Any thread. */
public final class RegistryRoom implements StateRoom {
    private final StatePool pool;

    public RegistryRoom(StateBudget budget, Clock clock) {
        var kind = new StatePool.Kind(HeapShare.SCHEMAS, "schemas", "Delete unused subjects permanently.");
        pool = budget.newPool(kind, () -> 1, clock::nanoTime);
    }

    public StatePool pool() {
        return pool;
    }

    /** Counts one image in place of another. */
    public void replace(RegistryImage before, RegistryImage after) {
        var growth = new HashMap<>(after.bytesByOwner());
        before.bytesByOwner().forEach((owner, bytes) -> growth.merge(owner, -bytes, Long::sum));
        growth.forEach(this::add);
    }

    @Override
    public boolean admits(int owner, long bytes, boolean isNew) {
        return pool.admits(owner, bytes, isNew);
    }

    @Override
    public String refuse(int owner, String name) {
        return pool.refuse(owner, TerminalEscapes.name(name));
    }

    @Override
    public void add(int owner, long bytes) {
        pool.add(owner, bytes);
    }
}
