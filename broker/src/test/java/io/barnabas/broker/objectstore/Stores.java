package io.barnabas.broker.objectstore;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.wire.Chunk;
import io.barnabas.protocol.wire.FileSource;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.remote.ObjectStore;
import org.junit.jupiter.api.function.Executable;

import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What the tests of stores share. */
final class Stores {
    private Stores() {}

    /** Opens a store as a broker does, but without the variables of this machine. */
    static ObjectStore open(Map<String, String> settings) {
        return open(settings, Map.of());
    }

    static ObjectStore open(Map<String, String> settings, Map<String, String> environment) {
        return ObjectStores.open(TestBroker.config(settings), new RealDisk(), environment)
                .orElseThrow();
    }

    static Map<String, String> with(Map<String, String> settings, String key, String value) {
        var changed = new HashMap<>(settings);
        changed.put(key, value);
        return changed;
    }

    static byte[] randomBytes(int count) {
        var bytes = new byte[count];
        new Random(count).nextBytes(bytes);
        return bytes;
    }

    static Chunk rangeOf(FileChannel channel, long position, int sizeBytes) {
        return new Chunk.FileRange(new Lease(channel), position, sizeBytes);
    }

    /** The failure must not be a {@code NoSuchObjectException}. Returns its message. */
    static String assertFails(Executable call, String... parts) {
        var message = assertThrowsExactly(IOException.class, call).getMessage();
        for (var part : parts) {
            assertTrue(message.contains(part), message);
        }
        return message;
    }

    private record Lease(FileChannel channel) implements FileSource {
        @Override
        public void release() {
            throw new AssertionError("The caller keeps the lease");
        }
    }
}
