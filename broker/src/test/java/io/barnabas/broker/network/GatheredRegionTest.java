package io.barnabas.broker.network;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import io.barnabas.broker.network.socket.GatheredRegion;
import io.barnabas.protocol.wire.Chunk;
import io.barnabas.protocol.wire.FileSource;
import io.barnabas.protocol.wire.RecordBytes;
import io.barnabas.protocol.wire.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.FileRegion;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Responses with ranges of a file, on their way from {@link FrameEncoder} to a socket that counts its writes. */
class GatheredRegionTest {
    private static final int FILE_BYTES = 1 << 20;
    private static final int SMALL = 16 << 10;

    private final byte[] content = new byte[FILE_BYTES];
    private final UnpooledByteBufAllocator buffers = new UnpooledByteBufAllocator(true);
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private FileChannel file;
    private byte[] expected = new byte[0];
    private int leases;
    private long readBytes;
    private int writes;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        new Random(1).nextBytes(content);
        file = FileChannel.open(Files.write(directory.resolve("log"), content));
    }

    @AfterEach
    void close() throws IOException {
        file.close();
    }

    private final class Lease implements FileSource {
        @Override
        public FileChannel channel() {
            return file;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            readBytes += target.remaining();
            return file.read(target, position);
        }

        @Override
        public void release() {
            leases--;
        }
    }

    private final class Socket implements WritableByteChannel {
        private final int roomBytes;

        Socket(int roomBytes) {
            this.roomBytes = roomBytes;
        }

        @Override
        public int write(ByteBuffer source) {
            writes++;
            var taken = new byte[Math.min(roomBytes, source.remaining())];
            source.get(taken);
            received.writeBytes(taken);
            return taken.length;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() {}
    }

    /** Returns the messages for a response that has ranges of these sizes, with a number after each. */
    private List<Object> encode(int... sizes) {
        var writer = new WireWriter(256, Integer.MAX_VALUE);
        var plain = ByteBuffer.allocate(FILE_BYTES);
        writer.int32(0);
        plain.putInt(0);
        for (int i = 0; i < sizes.length; i++) {
            leases++;
            writer.records(RecordBytes.of(List.of(new Chunk.FileRange(new Lease(), 7L * i, sizes[i]))));
            writer.int32(i);
            plain.put(content, 7 * i, sizes[i]).putInt(i);
        }
        expected = new byte[plain.position()];
        plain.putInt(0, expected.length - Integer.BYTES).get(0, expected);

        var channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        channel.config().setAllocator(buffers);
        assertEquals(4 + 4 * sizes.length, FrameEncoder.write(channel.pipeline().firstContext(), writer));
        channel.flush();
        return new ArrayList<>(channel.outboundMessages());
    }

    private void send(List<Object> messages, Socket socket) throws IOException {
        for (var message : messages) {
            if (message instanceof FileRegion region) {
                while (region.transferred() < region.count()) {
                    region.transferTo(socket, region.transferred());
                    assertEquals(0, buffers.metric().usedDirectMemory(), "nothing is kept between two writes");
                }
            } else {
                socket.write(((ByteBuf) message).nioBuffer());
            }
            ReferenceCountUtil.release(message);
        }
        assertArrayEquals(expected, received.toByteArray());
        assertEquals(0, leases);
    }

    @Test
    void smallRangesNeedOneWrite() throws IOException {
        send(encode(SMALL, SMALL, SMALL, SMALL, SMALL, SMALL), new Socket(Integer.MAX_VALUE));
        assertEquals(1, writes);
    }

    @Test
    void largeRangesAreNotCopied() throws IOException {
        int large = GatheredRegion.MAX_RANGE_BYTES + 1;
        send(encode(large, 1, SMALL, large, large, 100), new Socket(Integer.MAX_VALUE));
        assertEquals(1 + SMALL + 100, readBytes);
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL, SMALL + 5, 100_000, Integer.MAX_VALUE})
    void aSlowClientGetsAllBytesAndFewAreReadTwice(int roomBytes) throws IOException {
        send(encode(new Random(2).ints(50, 1, 2 * SMALL).toArray()), new Socket(roomBytes));
        assertTrue(readBytes <= 2L * expected.length + GatheredRegion.MAX_WRITE_BYTES, readBytes + " bytes were read");
    }

    @Test
    void aResponseThatIsDroppedHalfWayEndsEachLeaseOnce() throws IOException {
        var region = (FileRegion) encode(SMALL, SMALL, SMALL).get(0);
        assertEquals(SMALL + 100, region.transferTo(new Socket(SMALL + 100), 0));
        assertEquals(2, leases);
        region.release();
        assertEquals(0, leases);
    }

    @Test
    void aTruncatedFileFailsTheWrite() {
        var range = new Chunk.FileRange(new Lease(), FILE_BYTES - 1, 2);
        var region = new GatheredRegion(List.of(range), buffers);
        assertThrows(EOFException.class, () -> region.transferTo(new Socket(SMALL), 0));
        assertEquals(0, writes);
        assertEquals(0, buffers.metric().usedDirectMemory());
    }

    /** Otherwise a client could make the broker queue responses without a limit, by not reading them. */
    @Test
    void theHeadersCountAsMemoryAndTheRecordsDoNot() {
        var header = new Chunk.Bytes(ByteBuffer.allocate(5_000));
        var region = new GatheredRegion(List.of(header, new Chunk.FileRange(new Lease(), 0, SMALL)), buffers);
        int counted = GatheredRegion.MEMORY.newHandle().size(region);
        assertTrue(counted >= 5_000 && counted < 6_000, counted + " bytes");
    }
}
