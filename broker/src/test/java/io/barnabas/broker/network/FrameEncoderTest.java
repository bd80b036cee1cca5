package io.barnabas.broker.network;

import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;

import com.sun.management.ThreadMXBean;
import io.barnabas.broker.network.socket.TlsWrites;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.wire.RecordBytes;
import io.barnabas.protocol.wire.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What a message costs on its way to the socket. */
class FrameEncoderTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    @Test
    void aMessageLikeTheLastAllocatesLittleMoreThanItsSize() {
        var message = withRecords(100, 30);
        int bytes = encode(message, 0).copiedBytes();
        assertAllocatesAtMost(bytes + 500, () -> encode(message, bytes));
    }

    @Test
    void aSmallMessageAfterAHugeOneAllocatesLittle() {
        var message = withRecords(1, 30);
        assertAllocatesAtMost(9 << 10, () -> encode(message, 100 << 20));
    }

    @Test
    void messagesWithManyChunksAreEncryptedAndWrittenAsOnePiece() {
        var channel = new EmbeddedChannel(new TlsWrites(() -> {}), new ChannelInboundHandlerAdapter());
        var context = channel.pipeline().lastContext();
        var first = encode(withRecords(20, 1_000), 0);
        var second = encode(withRecords(30, 1_000), 0);
        FrameEncoder.write(context, first);
        FrameEncoder.write(context, second);
        channel.flush();
        ByteBuf piece = channel.readOutbound();
        assertEquals(Unpooled.copiedBuffer(first.toByteArray(), second.toByteArray()), piece);
        piece.release();

        assertAllocatesAtMost(400, () -> FrameEncoder.write(context, second));
        channel.finishAndReleaseAll();
    }

    private static ProduceRequest withRecords(int partitions, int bytes) {
        var partition = new ProduceRequest.PartitionProduceData().records(RecordBytes.of(ByteBuffer.allocate(bytes)));
        var topic = new ProduceRequest.TopicProduceData()
                .name("t")
                .partitionData(Collections.nCopies(partitions, partition));
        return new ProduceRequest().topicData(List.of(topic));
    }

    private static WireWriter encode(ProduceRequest message, int expectedBytes) {
        return FrameEncoder.request(ApiKey.PRODUCE, (short) 9, 1, "id", message, expectedBytes);
    }

    /** Takes the best of several runs, because the first loads classes. */
    private static void assertAllocatesAtMost(int mostBytes, Runnable step) {
        long bytes = Long.MAX_VALUE;
        for (int i = 0; i < 5; i++) {
            long before = THREADS.getCurrentThreadAllocatedBytes();
            step.run();
            bytes = Math.min(bytes, THREADS.getCurrentThreadAllocatedBytes() - before);
        }
        assertTrue(bytes <= mostBytes, bytes + " bytes instead of " + mostBytes);
    }
}
