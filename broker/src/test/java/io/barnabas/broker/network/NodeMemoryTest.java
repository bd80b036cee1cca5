package io.barnabas.broker.network;

import java.util.ArrayList;
import java.util.Map;

import io.barnabas.broker.config.ThreadCounts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A small container may see all cores of a large machine. */
class NodeMemoryTest {
    private static final int REQUEST_MAX_BYTES = NetworkSettings.DEFAULTS.requestMaxBytes();

    @ParameterizedTest
    @CsvSource({"1, 61, 1, 8", "2, 61, 2, 8", "16, 61, 2, 8", "96, 247, 8, 8", "192, 692, 23, 23", "16, 990, 16, 16"})
    void threadsFollowTheCoresAsFarAsTheHeapAllows(int cores, long heapMib, int network, int disk) {
        assertEquals(
                new ThreadCounts(network, disk),
                ThreadCounts.of(GuardedListener.config(Map.of()), cores, heapMib << 20));
    }

    @Test
    void configuredThreadsAreNotReduced() {
        var config = GuardedListener.config(Map.of("num.network.threads", "64", "num.io.threads", "32"));
        assertEquals(new ThreadCounts(64, 32), ThreadCounts.of(config, 2, 64 << 20));
    }

    @Test
    void withTheDefaultHeapSixteenThreadsShareNoArena() {
        assertEquals(16, NodeMemory.allocator(990L << 20, REQUEST_MAX_BYTES, 16).arenas());
    }

    @Test
    void manyThreadsShareTheArenasOfASmallHeap() throws Exception {
        var limits = new ConnectionLimits(Integer.MAX_VALUE, REQUEST_MAX_BYTES, 247 << 20, System::nanoTime);
        try (var threads = new IoThreads("io", 24, limits)) {
            var buffers = new ArrayList<ByteBuf>();
            for (var loop : threads.group()) {
                buffers.add(
                        loop.submit(() -> threads.buffers().directBuffer(2048)).get());
            }
            long usedBytes =
                    ((PooledByteBufAllocator) threads.buffers()).metric().usedDirectMemory();
            buffers.forEach(ByteBuf::release);
            assertTrue(usedBytes <= 2L * NodeMemory.ARENA_BYTES, usedBytes + " bytes");
        }
    }
}
