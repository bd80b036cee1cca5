package io.barnabas.storage.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * System calls for a range of a file that Java offers only for mappings. The range is mapped, but never touched. The
 * mapping is ended at once, because it would keep the space of a deleted file. Java 17 has no official way to do that,
 * and Java 22 has one that this code cannot be compiled against. On Windows nothing is mapped, because a mapped file
 * cannot be deleted or truncated there.
 */
final class MappedRanges {
    private static final int FIRST_JAVA_WITH_ARENAS = 22;
    private static final Optional<RangeMapper> MAPPER = WindowsFiles.IS_WINDOWS ? Optional.empty() : find();

    private MappedRanges() {}

    private interface RangeMapper {
        boolean whileMapped(FileChannel file, MapMode mode, long position, long bytes, Predicate<MappedByteBuffer> call)
                throws IOException, ReflectiveOperationException;
    }

    static boolean isAvailable() {
        return MAPPER.isPresent();
    }

    /**
     * Whether the range is in the page cache (mincore). Precondition: {@link #isAvailable}, and the channel is read-only.
     * Mapping could otherwise extend the file.
     */
    static boolean isCached(FileChannel file, long position, long bytes) throws IOException {
        return whileMapped(file, MapMode.READ_ONLY, position, bytes, MappedByteBuffer::isLoaded);
    }

    /** See {@link Disk#writeBack} (msync). Precondition: {@link #isAvailable}. */
    static void writeBack(FileChannel file, long position, long bytes) throws IOException {
        if (position + bytes > file.size()) {
            throw new IOException("The file ends before the range, and mapping would extend it");
        }
        try {
            var unused = whileMapped(file, MapMode.READ_WRITE, position, bytes, mapped -> {
                mapped.force();
                return true;
            });
        } catch (UncheckedIOException e) {
            throw new ForceFailedException(e.getCause().toString(), e.getCause());
        }
    }

    private static boolean whileMapped(
            FileChannel file, MapMode mode, long position, long bytes, Predicate<MappedByteBuffer> call)
            throws IOException {
        try {
            return MAPPER.orElseThrow().whileMapped(file, mode, position, bytes, call);
        } catch (InvocationTargetException e) {
            throw new IOException(e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IOException(e);
        }
    }

    private static Optional<RangeMapper> find() {
        try {
            return Optional.of(Runtime.version().feature() >= FIRST_JAVA_WITH_ARENAS ? withArena() : withCleaner());
        } catch (ReflectiveOperationException | RuntimeException e) {
            return Optional.empty();
        }
    }

    private static RangeMapper withCleaner() throws ReflectiveOperationException {
        var type = Class.forName("sun.misc.Unsafe");
        var instance = type.getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        var unsafe = instance.get(null);
        var unmap = type.getMethod("invokeCleaner", ByteBuffer.class);
        return (file, mode, position, bytes, call) -> {
            var mapped = file.map(mode, position, bytes);
            try {
                return call.test(mapped);
            } finally {
                unmap.invoke(unsafe, mapped);
            }
        };
    }

    private static RangeMapper withArena() throws ReflectiveOperationException {
        var type = Class.forName("java.lang.foreign.Arena");
        var open = type.getMethod("ofConfined");
        var close = type.getMethod("close");
        var map = FileChannel.class.getMethod("map", MapMode.class, long.class, long.class, type);
        var asBuffer = map.getReturnType().getMethod("asByteBuffer");
        return (file, mode, position, bytes, call) -> {
            var arena = open.invoke(null);
            try {
                var segment = map.invoke(file, mode, position, bytes, arena);
                return call.test((MappedByteBuffer) asBuffer.invoke(segment));
            } finally {
                close.invoke(arena);
            }
        };
    }
}
