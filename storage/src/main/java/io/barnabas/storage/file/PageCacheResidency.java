package io.barnabas.storage.file;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.util.Optional;

/**
 * Asks the kernel whether a range of a file is in the page cache (mincore). The range is mapped for this, but never
 * touched. The mapping is ended at once, because it would keep the space of a deleted file. Java 17 has no official way
 * to do that, and Java 22 has one that this code cannot be compiled against. On Windows nothing is mapped, because a mapped
 * file cannot be deleted or truncated there.
 */
final class PageCacheResidency {
    private static final int FIRST_JAVA_WITH_ARENAS = 22;
    private static final Optional<Probe> PROBE = WindowsFiles.IS_WINDOWS ? Optional.empty() : find();

    private PageCacheResidency() {}

    private interface Probe {
        boolean isLoaded(FileChannel file, long position, long bytes) throws IOException, ReflectiveOperationException;
    }

    static boolean isAvailable() {
        return PROBE.isPresent();
    }

    /** Precondition: {@link #isAvailable}, and the channel is read-only. Mapping could otherwise extend the file. */
    static boolean isCached(FileChannel file, long position, long bytes) throws IOException {
        try {
            return PROBE.orElseThrow().isLoaded(file, position, bytes);
        } catch (InvocationTargetException e) {
            throw new IOException(e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IOException(e);
        }
    }

    private static Optional<Probe> find() {
        try {
            return Optional.of(Runtime.version().feature() >= FIRST_JAVA_WITH_ARENAS ? withArena() : withCleaner());
        } catch (ReflectiveOperationException | RuntimeException e) {
            return Optional.empty();
        }
    }

    private static Probe withCleaner() throws ReflectiveOperationException {
        var type = Class.forName("sun.misc.Unsafe");
        var instance = type.getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        var unsafe = instance.get(null);
        var unmap = type.getMethod("invokeCleaner", ByteBuffer.class);
        return (file, position, bytes) -> {
            var mapped = file.map(MapMode.READ_ONLY, position, bytes);
            try {
                return mapped.isLoaded();
            } finally {
                unmap.invoke(unsafe, mapped);
            }
        };
    }

    private static Probe withArena() throws ReflectiveOperationException {
        var type = Class.forName("java.lang.foreign.Arena");
        var open = type.getMethod("ofConfined");
        var close = type.getMethod("close");
        var map = FileChannel.class.getMethod("map", MapMode.class, long.class, long.class, type);
        var isLoaded = map.getReturnType().getMethod("isLoaded");
        return (file, position, bytes) -> {
            var arena = open.invoke(null);
            try {
                return (Boolean) isLoaded.invoke(map.invoke(file, MapMode.READ_ONLY, position, bytes, arena));
            } finally {
                close.invoke(arena);
            }
        };
    }
}
