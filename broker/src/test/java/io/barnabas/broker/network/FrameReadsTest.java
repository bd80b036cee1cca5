package io.barnabas.broker.network;

import java.util.Random;

import io.barnabas.broker.network.memory.MemoryPool;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Counts the reads with which a connection with TLS empties its socket. */
class FrameReadsTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private boolean readsLittle;
    private final RecvByteBufAllocator.ExtendedHandle handle =
            FrameReads.ofCiphertext(() -> readsLittle).newHandle();

    @Test
    void aMessageNeedsOneReadWhateverCameBefore() {
        var random = new Random(1);
        for (int i = 0; i < 200; i++) {
            int bytes = random.nextInt(5) == 0 ? 1 + random.nextInt(30_000) : 64;
            assertEquals(1, readsFor(bytes), bytes + " bytes");
        }
    }

    @Test
    void readsAreSmallWhileMemoryIsShort() {
        readsLittle = true;
        assertEquals(4, readsFor(3 * MemoryPool.UNCOUNTED_BYTES + 1));
    }

    private int readsFor(int arrivedBytes) {
        int reads = 0;
        int leftBytes = arrivedBytes;
        handle.reset(channel.config());
        do {
            var buffer = handle.allocate(UnpooledByteBufAllocator.DEFAULT);
            handle.attemptedBytesRead(buffer.writableBytes());
            handle.lastBytesRead(Math.min(leftBytes, buffer.writableBytes()));
            handle.incMessagesRead(1);
            buffer.release();
            leftBytes -= handle.lastBytesRead();
            reads++;
        } while (handle.continueReading());
        handle.readComplete();
        assertEquals(0, leftBytes);
        return reads;
    }
}
