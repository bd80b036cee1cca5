package io.barnabas.broker.simulation.machines;

import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.simulation.machines.SimulatedStore.CallKind;
import io.barnabas.broker.simulation.machines.SimulatedStore.StoreCall;
import io.barnabas.broker.simulation.machines.StoreFaults.Fate;
import io.barnabas.protocol.wire.Chunk;
import io.barnabas.storage.remote.ObjectKeys;
import io.barnabas.storage.remote.ObjectStore;
import io.barnabas.storage.remote.ObjectStore.StoredObject;

/**
 * The store as one process sees it. A simulated thread cannot wait, so a call returns at once, and the time that it would
 * have taken delays the next tasks of its pool.
 */
public final class StoreConnection implements ObjectStore {
    /** The longest time that a call hangs, and after which a put that has failed still takes effect. */
    public static final long TIMEOUT_MS = 1_000;

    private static final long MAX_CALL_NS = 5_000_000;

    private final SimulatedStore store;
    private final SimulatedProcess process;
    private final EventQueue events;
    private boolean isClosed;

    StoreConnection(SimulatedStore store, SimulatedProcess process) {
        this.store = store;
        this.process = process;
        this.events = process.network().events();
    }

    private Fate begin(StoreCall call) throws IOException {
        var fate = isClosed ? Fate.REFUSED : store.faults().of(call);
        process.block(events.between(0, fate == Fate.HANGS ? TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS) : MAX_CALL_NS));
        failIf(fate == Fate.REFUSED || fate == Fate.HANGS, call);
        return fate;
    }

    private static void failIf(boolean fails, StoreCall call) throws IOException {
        if (fails) {
            throw new IOException("The simulated store fails to " + call);
        }
    }

    @Override
    public void put(String key, Chunk content) throws IOException {
        ObjectKeys.check(key);
        var call = new StoreCall(process, CallKind.PUT, key);
        var fate = begin(call);
        var bytes = SimulatedStore.bytesOf(content);
        Runnable effect = () -> {
            store.objects().put(key, bytes);
            store.tookEffect(call);
        };
        if (fate == Fate.BREAKS_OFF) {
            events.afterMs(events.between(0, TIMEOUT_MS), effect);
        } else {
            effect.run();
        }
        failIf(fate != Fate.WORKS, call);
    }

    @Override
    public long get(String key, long position, long maxBytes, WritableByteChannel into) throws IOException {
        var call = new StoreCall(process, CallKind.GET, key);
        var fate = begin(call);
        var bytes = store.range(key, position, maxBytes);
        if (fate == Fate.GARBLED && bytes.length > 0 && events.chance(0.5)) {
            bytes[events.random().nextInt(bytes.length)] ^= 1;
        } else if ((fate == Fate.GARBLED || fate == Fate.BREAKS_OFF) && bytes.length > 0) {
            bytes = Arrays.copyOf(bytes, events.random().nextInt(bytes.length));
        }
        int count = SimulatedStore.write(bytes, into);
        failIf(fate != Fate.WORKS && fate != Fate.GARBLED, call);
        store.tookEffect(call);
        return count;
    }

    @Override
    public List<StoredObject> list(String folder, String afterKey) throws IOException {
        var call = new StoreCall(process, CallKind.LIST, folder);
        failIf(begin(call) != Fate.WORKS, call);
        return store.list(folder, afterKey);
    }

    @Override
    public void delete(List<String> keys) throws IOException {
        var first = new StoreCall(process, CallKind.DELETE, keys.isEmpty() ? "" : keys.get(0));
        var fate = begin(first);
        for (var key : keys) {
            if (fate != Fate.BREAKS_OFF || events.chance(0.5)) {
                store.objects().remove(key);
                store.tookEffect(new StoreCall(process, CallKind.DELETE, key));
            }
        }
        failIf(fate != Fate.WORKS, first);
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
