package io.barnabas.storage.file;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.OptionalInt;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class DirectReadBlocksTest {
    private static OptionalInt onFileSystemWith(long blockBytes) throws IOException {
        var disk = (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> blockBytes);
        return new DirectReadBlocks(disk, Path.of("/data")).bytes();
    }

    @Test
    void blocksOfUpTo64KibAreReadDirectly() throws IOException {
        assertEquals(OptionalInt.of(512), onFileSystemWith(512));
        assertEquals(OptionalInt.of(64 << 10), onFileSystemWith(64 << 10));
        assertEquals(OptionalInt.empty(), onFileSystemWith(128 << 10));
    }

    @Test
    void everyBufferIsAlignedToTheLargestBlock() {
        var pool = new AlignedBuffers(40L * AlignedBuffers.BUFFER_BYTES);
        var buffers = pool.take(40);
        assertEquals(40, buffers.size());
        for (var buffer : buffers) {
            assertEquals(0, buffer.alignmentOffset(0, 64 << 10));
            assertEquals(AlignedBuffers.BUFFER_BYTES, buffer.remaining());
        }
        assertEquals(0, pool.take(1).size());
    }
}
