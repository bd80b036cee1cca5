package io.barnabas.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RecordCacheTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private final LeasedFile file = new OpenFiles(disk, 4).file(Path.of("/log"));
    private final Random random = new Random(1);
    private int end;
    private int fileReads;
    private boolean isFull;

    private record WrittenRange(int position, ByteBuffer bytes) {}

    @BeforeEach
    void open() throws IOException {
        file.acquireOrCreate();
        disk.failWhen((operation, path) -> {
            fileReads += operation.equals("read") ? 1 : 0;
            return isFull && operation.equals("write");
        });
    }

    private static ByteBuffer randomBytes(Random random, int sizeBytes) {
        var bytes = new byte[sizeBytes];
        random.nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }

    private WrittenRange append(int sizeBytes) throws IOException {
        var range = new WrittenRange(end, randomBytes(random, sizeBytes + 3).position(3));
        file.append(end, new ByteBuffer[] {range.bytes().duplicate()}, 1);
        end += sizeBytes;
        return range;
    }

    /** Reads a range and checks its bytes. */
    private int fileReadsFor(WrittenRange range) throws IOException {
        fileReads = 0;
        var read = ByteBuffer.allocate(range.bytes().remaining());
        while (read.hasRemaining()) {
            assertTrue(file.read(read, (long) range.position() + read.position()) > 0);
        }
        assertEquals(range.bytes(), read.flip());
        return fileReads;
    }

    @Test
    void appendsAreCopiedOnlyWhileAReaderIsNear() throws IOException {
        var first = append(100);
        assertEquals(1, fileReadsFor(first), "nobody had read");
        assertEquals(0, fileReadsFor(append(5_000)));
        assertEquals(1, fileReadsFor(append(RecordCache.AHEAD_BYTES + 1)), "too large");
        fileReadsFor(first);
        assertEquals(0, fileReadsFor(append(100)), "a backlog does not disturb the current reader");
        append(RecordCache.AHEAD_BYTES);
        fileReadsFor(first);
        assertEquals(1, fileReadsFor(append(100)), "only the backlog is read");
    }

    @Test
    void aSlowReaderGetsFromTheFileWhatTheCacheHasDropped() throws IOException {
        fileReadsFor(append(100));
        var old = append(5_000);
        assertEquals(0, fileReadsFor(old));
        while (end < RecordCache.SIZE_BYTES + 5_100) {
            assertEquals(0, fileReadsFor(append(50_000)));
        }
        assertEquals(1, fileReadsFor(old));
    }

    @Test
    void truncatedBytesAreGone() throws IOException {
        fileReadsFor(append(100));
        append(100);
        file.truncate(100);
        assertEquals(-1, file.read(ByteBuffer.allocate(100), 100));
    }

    @Test
    void theBytesOfAFailedWriteAreGone() throws IOException {
        fileReadsFor(append(100));
        isFull = true;
        assertThrows(IOException.class, () -> append(100));
        assertEquals(-1, file.read(ByteBuffer.allocate(100), 100));
    }

    @Test
    void filesThatCompeteForPagesNeverGetEachOthersBytes() throws Exception {
        var cache = new RecordCache();
        var tasks = new ArrayList<Callable<Long>>();
        for (int seed = 0; seed < 4; seed++) {
            var own = new Random(seed);
            tasks.add(() -> bytesFoundInNewFiles(cache, own));
        }
        var threads = Executors.newFixedThreadPool(tasks.size());
        try {
            for (var found : threads.invokeAll(tasks)) {
                assertTrue(found.get() > 0);
            }
        } finally {
            threads.shutdown();
        }
    }

    private static long bytesFoundInNewFiles(RecordCache cache, Random random) {
        var content = randomBytes(random, RecordCache.AHEAD_BYTES);
        var read = ByteBuffer.allocate(content.limit());
        long found = 0;
        for (int i = 0; i < 1_000; i++) {
            var cached = cache.newFile();
            int position = random.nextInt(5_000);
            assertEquals(0, cached.read(read.clear(), position));
            cached.append(position, new ByteBuffer[] {content}, 1);
            int bytes = cached.read(read, position);
            assertEquals(content.slice(0, bytes), read.flip());
            found += bytes;
        }
        return found;
    }
}
