package io.barnabas.broker.simulation.machines;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.barnabas.protocol.wire.Chunk;
import io.barnabas.storage.remote.NoSuchObjectException;
import io.barnabas.storage.remote.ObjectKeys;
import io.barnabas.storage.remote.ObjectStore;
import io.barnabas.storage.remote.ObjectStore.StoredObject;

/** An object store in memory, which the nodes share. {@link StoreConnection} applies its faults to their calls. */
public final class SimulatedStore implements ObjectStore {
    /** So small that listings have several pages. */
    private static final int PAGE_KEYS = 40;

    private final TreeMap<String, byte[]> objects = new TreeMap<>();
    private final StoreFaults faults;
    private final List<Consumer<StoreCall>> watchers = new ArrayList<>();
    private final TreeMap<String, Integer> listings = new TreeMap<>();
    private int pageKeys = PAGE_KEYS;

    public enum CallKind {
        PUT,
        GET,
        LIST,
        DELETE
    }

    /** What a process asks of the store. A deletion of several objects is one call for each. */
    public record StoreCall(SimulatedProcess process, CallKind kind, String key) {
        /** Whether it is about the uploads of a partition. */
        public boolean isOfPartition() {
            return key.contains("/topics/");
        }

        @Override
        public String toString() {
            return kind + " " + key.substring(key.indexOf('/', key.indexOf("/topics/") + "/topics/".length()) + 1)
                    + " by " + process.network().nameOf(process.nodeId());
        }
    }

    public SimulatedStore(EventQueue events) {
        faults = new StoreFaults(events);
    }

    public StoreFaults faults() {
        return faults;
    }

    ObjectStore connect(SimulatedProcess process) {
        return new StoreConnection(this, process);
    }

    /** Tells the watcher each call of a node that has had its effect. */
    public void watch(Consumer<StoreCall> watcher) {
        watchers.add(watcher);
    }

    void tookEffect(StoreCall call) {
        watchers.forEach(watcher -> watcher.accept(call));
    }

    /** The objects by their keys. A test may damage them. */
    public NavigableMap<String, byte[]> objects() {
        return objects;
    }

    public void listFullPages() {
        pageKeys = MAX_KEYS;
    }

    /** How many pages of each folder were asked for. A test may clear it. */
    public NavigableMap<String, Integer> listings() {
        return listings;
    }

    static byte[] bytesOf(Chunk content) throws IOException {
        var bytes = ByteBuffer.allocate(content.sizeBytes());
        if (content instanceof Chunk.FileRange range) {
            while (bytes.hasRemaining()) {
                if (range.source().channel().read(bytes, range.position() + bytes.position()) < 0) {
                    throw new EOFException("The file has ended before its range");
                }
            }
        } else {
            bytes.put(((Chunk.Bytes) content).buffer().duplicate());
        }
        return bytes.array();
    }

    byte[] range(String key, long position, long maxBytes) throws NoSuchObjectException {
        var object = objects.get(key);
        if (object == null) {
            throw new NoSuchObjectException(key);
        }
        int from = (int) Math.min(position, object.length);
        return Arrays.copyOfRange(object, from, from + (int) Math.min(maxBytes, object.length - from));
    }

    static int write(byte[] bytes, WritableByteChannel into) throws IOException {
        var buffer = ByteBuffer.wrap(bytes);
        while (buffer.hasRemaining()) {
            into.write(buffer);
        }
        return bytes.length;
    }

    @Override
    public void put(String key, Chunk content) throws IOException {
        ObjectKeys.check(key);
        objects.put(key, bytesOf(content));
    }

    @Override
    public long get(String key, long position, long maxBytes, WritableByteChannel into) throws IOException {
        return write(range(key, position, maxBytes), into);
    }

    @Override
    public List<StoredObject> list(String folder, String afterKey) throws IOException {
        ObjectKeys.checkFolder(folder);
        listings.merge(folder, 1, Integer::sum);
        var page = new ArrayList<StoredObject>();
        for (var entry = objects.higherEntry(afterKey.compareTo(folder) > 0 ? afterKey : folder);
                entry != null && entry.getKey().startsWith(folder) && page.size() < pageKeys;
                entry = objects.higherEntry(entry.getKey())) {
            page.add(new StoredObject(entry.getKey(), entry.getValue().length));
        }
        return page;
    }

    @Override
    public void delete(List<String> keys) {
        keys.forEach(objects::remove);
    }

    @Override
    public void close() {}
}
