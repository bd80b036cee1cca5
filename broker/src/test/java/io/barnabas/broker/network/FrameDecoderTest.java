package io.barnabas.broker.network;

import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.barnabas.broker.network.memory.MemoryPool;
import io.barnabas.broker.network.memory.RequestMemory;
import io.barnabas.harness.RandomDraw;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FrameDecoderTest {
    private static final int MAX_BYTES = 1 << 20;
    private final RequestMemory memory =
            new RequestMemory(new MemoryPool(MAX_BYTES / 2), new MemoryPool(3 * MAX_BYTES / 2));
    private boolean open = true;
    private final EmbeddedChannel channel = new EmbeddedChannel(decoder());

    private FrameDecoder decoder() {
        return new FrameDecoder(MAX_BYTES, memory, () -> open, new ClosingLog(System::nanoTime));
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @Test
    void aFrameWithinOneReadIsASliceOfIt() {
        ByteBuf in = Unpooled.buffer().writeInt(3).writeBytes(new byte[] {1, 2, 3});
        channel.writeInbound(in);
        Frame frame = channel.readInbound();
        in.setByte(4, 9);
        assertEquals(9, frame.bytes().getByte(0));
        frame.release();
    }

    private void assertAllMemoryIsFree() {
        assertEquals(memory.ordinary().capacityBytes(), memory.ordinary().freeBytes());
        assertEquals(memory.large().capacityBytes(), memory.large().freeBytes());
        assertFalse(memory.isScarce());
    }

    /** A connection that has sent all but the last byte of a frame. */
    private EmbeddedChannel almost(int sizeBytes) {
        var one = new EmbeddedChannel(decoder());
        one.freezeTime();
        one.writeInbound(Unpooled.buffer().writeInt(sizeBytes).writeZero(sizeBytes - 1));
        return one;
    }

    private static Frame finish(EmbeddedChannel one) {
        one.writeInbound(Unpooled.buffer().writeZero(1));
        one.runPendingTasks();
        return one.readInbound();
    }

    @Test
    void aConnectionPausesUntilThereIsMemory() {
        var first = almost(MAX_BYTES);
        var second = almost(MAX_BYTES);
        assertNull(finish(second));
        assertTrue(second.isOpen());
        assertFalse(second.config().isAutoRead());
        finish(almost(100_000)).release();

        var frame = finish(first);
        second.runPendingTasks();
        assertNull(second.readInbound(), "a frame counts until it is released");
        frame.release();
        second.runPendingTasks();
        frame = second.readInbound();
        assertEquals(MAX_BYTES, frame.sizeBytes());
        assertTrue(second.config().isAutoRead());
        frame.release();
        assertAllMemoryIsFree();
    }

    @Test
    void aConnectionThatClosesStopsWaiting() {
        var first = almost(MAX_BYTES);
        almost(MAX_BYTES).finishAndReleaseAll();
        assertFalse(memory.isScarce());
        first.finishAndReleaseAll();
        assertAllMemoryIsFree();
    }

    /** A producer with acks=0 may disconnect as soon as it has sent its records. */
    @Test
    void aCompleteFrameThatWaitsForMemoryIsHandledAfterADisconnect() {
        var first = almost(MAX_BYTES);
        var second = almost(MAX_BYTES);
        assertNull(finish(second));
        second.pipeline().fireChannelInactive();
        second.<Frame>readInbound().release();
        first.finishAndReleaseAll();
        assertAllMemoryIsFree();
    }

    @Test
    void aStalledFrameIsClosedOnlyIfOthersWait() {
        var stalled = almost(MAX_BYTES);
        passChecks(stalled);
        assertTrue(stalled.isOpen());

        var other = almost(MAX_BYTES);
        passChecks(other);
        assertTrue(other.isOpen(), "waiting is not its fault");
        passChecks(stalled);
        assertFalse(stalled.isOpen());
        finish(other).release();
        assertAllMemoryIsFree();
    }

    private static void passChecks(EmbeddedChannel one) {
        for (int check = 0; check < 3; check++) {
            one.advanceTimeBy(FrameDecoder.PROGRESS_CHECK_MS, TimeUnit.MILLISECONDS);
            one.runPendingTasks();
        }
    }

    @Test
    void aFrameThatCanNeverFitIsRefusedWithTheLimit() {
        var reasons = new ArrayList<String>();
        var one = new EmbeddedChannel(
                new FrameDecoder(Integer.MAX_VALUE, memory, () -> true, new FrameDecoder.Closings() {
                    @Override
                    public void closing(SocketAddress from, String why) {
                        reasons.add(why);
                    }

                    @Override
                    public String explainSize(int sizeBytes, int maxBytes) {
                        return "size";
                    }
                }));
        one.writeInbound(Unpooled.buffer().writeInt(2 * MAX_BYTES));
        assertFalse(one.isOpen());
        assertTrue(reasons.get(0).matches(".*2097152 bytes.*at most 1572864.*KAFKA_HEAP_OPTS.*"), reasons.get(0));
    }

    /** Connections send frames of all sizes in pieces, and only while the broker reads from them. */
    @Test
    void manyConnectionsNeverDeadlock() {
        for (int seed = 0; seed < 10; seed++) {
            var random = new Random(seed);
            var streams = new LinkedHashMap<EmbeddedChannel, ByteBuf>();
            int missing = 0;
            while (streams.size() < 12) {
                var stream = Unpooled.buffer();
                for (int i = 0; i < 3; i++, missing++) {
                    int size = 1 + random.nextInt(MAX_BYTES >> random.nextInt(8));
                    stream.writeInt(size).writeZero(size);
                }
                streams.put(new EmbeddedChannel(decoder()), stream);
            }
            var channels = List.copyOf(streams.keySet());
            var held = new ArrayList<Frame>();
            for (int step = 0; missing > 0; step++) {
                assertTrue(step < 100_000, "seed " + seed);
                var one = channels.get(random.nextInt(channels.size()));
                var stream = streams.get(one);
                one.runPendingTasks();
                if (one.config().isAutoRead() && stream.isReadable()) {
                    one.writeInbound(
                            stream.readRetainedSlice(Math.min(1 + random.nextInt(65_536), stream.readableBytes())));
                }
                for (Frame frame = one.readInbound(); frame != null; frame = one.readInbound()) {
                    held.add(frame);
                }
                if (!held.isEmpty() && random.nextInt(10) == 0) {
                    held.remove(random.nextInt(held.size())).release();
                    missing--;
                }
            }
            assertAllMemoryIsFree();
            channels.forEach(EmbeddedChannel::finishAndReleaseAll);
        }
    }

    @Test
    void theBufferStartsWithTheSizeOfTheLastFrame() {
        var frames = channel.pipeline().get(FrameDecoder.class);
        assertNull(frames.target());
        for (int round = 0; round < 2; round++) {
            channel.writeInbound(Unpooled.buffer().writeInt(300_000).writeByte(1));
            int reads = 0;
            for (var target = frames.target(); target != null; target = frames.target()) {
                target.writeZero(target.writableBytes());
                channel.writeInbound(target.retain());
                reads++;
            }
            assertEquals(round == 0 ? 2 : 1, reads, "the beginning and the rest; then all at once");
            Frame frame = channel.readInbound();
            assertEquals(300_000, frame.sizeBytes());
            assertEquals(1, frame.bytes().refCnt());
            frame.release();
        }
        assertAllMemoryIsFree();
    }

    @Test
    void bytesKeepTheirOrder() {
        channel.writeInbound(Unpooled.buffer().writeInt(300_000).writeByte(1));
        open = false;
        assertNull(channel.pipeline().get(FrameDecoder.class).target());
        channel.writeInbound(Unpooled.buffer().writeByte(2));
        open = true;
        assertNull(channel.pipeline().get(FrameDecoder.class).target());
    }

    @Test
    void framesWaitWhileTheNextHandlerAcceptsNone() {
        open = false;
        ByteBuf in = Unpooled.buffer();
        for (int i = 0; i < 3; i++) {
            in.writeInt(1).writeByte(i);
        }
        channel.writeInbound(in);
        assertNull(channel.readInbound());
        assertFalse(channel.config().isAutoRead());

        open = true;
        channel.pipeline().get(FrameDecoder.class).resume();
        channel.runPendingTasks();
        assertTrue(channel.config().isAutoRead());
        for (int i = 0; i < 3; i++) {
            Frame frame = channel.readInbound();
            assertEquals(i, frame.bytes().getByte(0));
            frame.release();
        }
    }

    @Test
    void readingStopsOnlyWhenSomethingWaits() {
        var wanted = new AtomicBoolean(true);
        var one = new EmbeddedChannel(
                new FrameDecoder(MAX_BYTES, memory, () -> wanted.getAndSet(false), new ClosingLog(System::nanoTime)));
        one.writeInbound(Unpooled.buffer().writeInt(1).writeByte(7));
        Frame frame = one.readInbound();
        frame.release();
        assertTrue(one.config().isAutoRead());

        one.writeInbound(Unpooled.buffer().writeInt(1).writeByte(8));
        assertNull(one.readInbound());
        assertFalse(one.config().isAutoRead());
        one.finishAndReleaseAll();
    }

    @Test
    void waitingFramesAreHandledAfterADisconnect() {
        open = false;
        channel.writeInbound(Unpooled.buffer().writeInt(1).writeByte(7));
        channel.pipeline().fireChannelInactive();
        Frame frame = channel.readInbound();
        frame.release();

        var refused = new EmbeddedChannel(decoder());
        refused.writeInbound(Unpooled.buffer().writeInt(1).writeByte(7));
        refused.close();
        assertNull(refused.readInbound());
        refused.finishAndReleaseAll();
    }

    @Test
    void framesMayArriveInAnyPieces() {
        long seed = RandomDraw.seed();
        var random = new Random(seed);
        var sent = new ArrayList<byte[]>();
        ByteBuf stream = Unpooled.buffer();
        for (int i = 0; i < 50; i++) {
            byte[] body = new byte[random.nextInt(5) == 0 ? random.nextInt(200_000) : random.nextInt(50)];
            random.nextBytes(body);
            sent.add(body);
            stream.writeInt(body.length).writeBytes(body);
        }
        List<byte[]> received = new ArrayList<>();
        while (stream.isReadable()) {
            int size = random.nextBoolean() ? 1 + random.nextInt(8) : 1 + random.nextInt(70_000);
            channel.writeInbound(stream.readRetainedSlice(Math.min(size, stream.readableBytes())));
            for (Frame frame = channel.readInbound(); frame != null; frame = channel.readInbound()) {
                received.add(ByteBufUtil.getBytes(frame.bytes()));
                frame.release();
            }
        }
        stream.release();
        assertEquals(sent.size(), received.size(), "seed " + seed);
        for (int i = 0; i < sent.size(); i++) {
            assertArrayEquals(sent.get(i), received.get(i), "seed " + seed);
        }
    }

    @Test
    void negativeAndOversizedLengthsCloseTheConnection() {
        for (int size : new int[] {-1, Integer.MIN_VALUE, MAX_BYTES + 1, Integer.MAX_VALUE}) {
            var one = new EmbeddedChannel(decoder());
            one.writeInbound(Unpooled.buffer().writeInt(size).writeBytes(new byte[100]));
            assertFalse(one.isActive());
            assertNull(one.readInbound());
            one.finishAndReleaseAll();
        }
    }

    @Test
    void anAnnouncedSizeReservesLittleMemory() {
        channel.writeInbound(Unpooled.buffer().writeInt(MAX_BYTES).writeByte(1));
        assertTrue(channel.isActive());
        assertNull(channel.readInbound());
        assertEquals(memory.large().capacityBytes(), memory.large().freeBytes());
    }

    @Test
    void foreignProtocolsAreNamed() {
        assertTrue(ForeignProtocol.explain(0x16030100).orElseThrow().contains("TLS"));
        assertTrue(ForeignProtocol.explain(bytes("GET ")).orElseThrow().contains("HTTP"));
        assertTrue(ForeignProtocol.explain(bytes("POST")).orElseThrow().contains("HTTP"));
        assertTrue(ForeignProtocol.explain(-1).isEmpty());
        assertTrue(ForeignProtocol.explain(42).isEmpty());
    }

    @Test
    void aFailedAllocationReleasesItsReservation() {
        var part = Unpooled.buffer().writeInt(MAX_BYTES).writeByte(1);
        channel.config().setAllocator(new NoMemory());
        assertThrows(InternalError.class, () -> channel.writeInbound(part));
        channel.close();
        assertAllMemoryIsFree();
    }

    @Test
    void anExceptionForAWaitingFrameIsReported() {
        open = false;
        channel.config().setAllocator(new NoMemory());
        channel.writeInbound(Unpooled.buffer().writeInt(MAX_BYTES).writeByte(1));
        open = true;
        channel.pipeline().get(FrameDecoder.class).resume();
        channel.runPendingTasks();
        assertThrows(InternalError.class, channel::checkException);
    }

    @Test
    void aSocketIsReadSeveralTimesATurn() {
        var reads = new FrameReads(channel.pipeline().get(FrameDecoder.class)).newHandle();
        reads.reset(channel.config());
        for (int read = 1; read <= 16; read++) {
            reads.incMessagesRead(1);
            reads.attemptedBytesRead(1);
            reads.lastBytesRead(1);
            assertEquals(read < 16, reads.continueReading(() -> true));
        }
    }

    /** Fails to allocate memory, as Netty does, but with an error that does not end JUnit. */
    private static final class NoMemory extends AbstractByteBufAllocator {
        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }

        @Override
        protected ByteBuf newHeapBuffer(int initialBytes, int maxBytes) {
            throw new InternalError("none for a test");
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialBytes, int maxBytes) {
            throw new InternalError("none for a test");
        }
    }

    private static int bytes(String start) {
        return ByteBuffer.wrap(start.getBytes(StandardCharsets.US_ASCII)).getInt();
    }
}
