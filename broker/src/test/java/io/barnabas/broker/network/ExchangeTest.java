package io.barnabas.broker.network;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.network.memory.FrameReservation;
import io.barnabas.broker.network.memory.MessageMemory;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.HandlerInvoker;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.JoinGroupRequest;
import io.barnabas.protocol.message.JoinGroupRequest.JoinGroupRequestProtocol;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceRequest.PartitionProduceData;
import io.barnabas.protocol.message.ProduceRequest.TopicProduceData;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.RecordBytes;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.protocol.wire.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** Which memory a request keeps until it has its response. */
class ExchangeTest {
    private static final int BYTES = 100_000;

    private final MessageMemory heap = new MessageMemory(3 * BYTES / 2);
    private ByteBuf buffer;

    /** A JoinGroup may wait for many minutes. */
    @Test
    void onlyRecordsKeepTheBufferOfARequest() {
        var join = exchange(ApiKey.JOIN_GROUP, 9, join());
        join.handle();
        assertEquals(0, buffer.refCnt());
        join.release();

        var topic = new TopicProduceData().name("t");
        topic.partitionData().add(new PartitionProduceData().records(RecordBytes.of(ByteBuffer.allocate(BYTES))));
        var produce = exchange(ApiKey.PRODUCE, 9, new ProduceRequest().topicData(List.of(topic)));
        produce.handle();
        assertEquals(1, buffer.refCnt());
        produce.release();
        assertEquals(0, buffer.refCnt());
    }

    /** Otherwise a few clients could fill the heap with large requests that wait. */
    @Test
    void largeRequestsInProgressShareTheHeap() {
        var first = exchange(ApiKey.JOIN_GROUP, 9, join());
        first.handle();
        assertThrows(MalformedMessageException.class, exchange(ApiKey.JOIN_GROUP, 9, join())::handle);
        first.release();

        var second = exchange(ApiKey.JOIN_GROUP, 9, join());
        second.handle();
        second.abandon();
        var third = exchange(ApiKey.JOIN_GROUP, 9, join());
        third.handle();
        second.release();
        assertThrows(MalformedMessageException.class, exchange(ApiKey.JOIN_GROUP, 9, join())::handle);
        third.release();

        var late = exchange(ApiKey.JOIN_GROUP, 9, join());
        late.abandon();
        late.handle();
        assertEquals(0, heap.usedBytes());
    }

    private static JoinGroupRequest join() {
        var protocol = new JoinGroupRequestProtocol().name("range").metadata(new byte[BYTES]);
        return new JoinGroupRequest().groupId("g").protocolType("consumer").protocols(List.of(protocol));
    }

    private Exchange exchange(ApiKey api, int version, ApiMessage message) {
        var writer = new WireWriter();
        message.write(writer, (short) version);
        var bytes = writer.toByteBuffer();
        buffer = Unpooled.wrappedBuffer(bytes);
        var connection = new Connection(1, "L", InetAddress.getLoopbackAddress(), Runnable::run, Authorizer.ALLOW_ALL);
        var request = new Request(
                new RequestContext(connection, api, (short) version, 1, "client"),
                new Waiting(api),
                new Declaration(Access.FOR_ALL, Cost.PER_BYTE, Ordering.ONE_AT_A_TIME),
                HandlerInvoker.DIRECT,
                new WireReader(bytes),
                new Frame(buffer, FrameReservation.NONE));
        return new Exchange(request, heap, () -> {}, 0);
    }

    private record Waiting(ApiKey api) implements Handler<ApiMessage> {
        @Override
        public Declaration declaration() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<? extends ApiMessage> handle(RequestContext context, ApiMessage request) {
            return new CompletableFuture<ApiMessage>();
        }
    }
}
