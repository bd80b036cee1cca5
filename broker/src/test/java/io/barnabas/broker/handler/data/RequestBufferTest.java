package io.barnabas.broker.handler.data;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.partition.Leadership;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.telemetry.DeclaredValues;
import io.barnabas.broker.telemetry.ExpiredWaits;
import io.barnabas.broker.testing.Batches;
import io.barnabas.broker.testing.HandRunPartitions;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.message.ProduceResponse.PartitionProduceResponse;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.ReadIsolation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The network reuses the buffer of a Produce request when the response is complete. The log must have written the
 * records from it before.
 */
class RequestBufferTest {
    private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 2), "t", 0);

    @TempDir
    Path logDir;

    private HandRunPartitions world;
    private Partition partition;

    @BeforeEach
    void lead() {
        world = new HandRunPartitions(logDir);
        keep(new Leadership(1, 0, true, List.of(1, 2), List.of(1, 2), 0));
        world.runAll();
        partition = world.partitions().find(new TopicPartition("t", 0));
    }

    @AfterEach
    void close() {
        world.close();
    }

    private void keep(Leadership leadership) {
        world.partitions().createOrUpdate(ID, leadership, LogConfig.DEFAULTS, 1);
    }

    /** Starts a Produce request with acks=all. Its buffer is overwritten when the response is complete. */
    private ProduceAppend produce(PartitionProduceResponse response) {
        var connection = new Connection(1, "L", InetAddress.getLoopbackAddress(), Runnable::run, Authorizer.ALLOW_ALL);
        var context = new RequestContext(connection, ApiKey.PRODUCE, (short) 9, 1, "client");
        var cluster = Cluster.withoutReplicas(1, "cluster");
        var call = new ProduceCall(context, (short) -1, cluster, new RefusedBatches());
        var buffer = Batches.of("a record");
        call.answer().thenAccept(answer -> overwrite(answer, buffer));
        var append = new ProduceAppend(call, partition, buffer.duplicate(), response);
        call.start(List.of(append));
        return append;
    }

    private static void overwrite(ProduceResponse answer, ByteBuffer buffer) {
        while (buffer.hasRemaining()) {
            buffer.put((byte) 0x5a);
        }
    }

    private void assertLogIsIntact() throws IOException {
        var found = partition.log().read(0, 1_000, ReadIsolation.LOG_END, true);
        var buffer = ByteBuffer.allocate(found.records().sizeBytes());
        found.copyTo(buffer);
        int batches = 0;
        for (var batch : new RecordBatches(buffer.flip())) {
            assertTrue(batch.crcIsValid());
            batches++;
        }
        assertEquals(1, batches);
    }

    @Test
    void aLeaderThatIsReplacedWritesTheRecordsBeforeItResponds() throws Exception {
        var response = new PartitionProduceResponse();
        produce(response);
        keep(new Leadership(2, 1, false, List.of(1, 2), List.of(1, 2), 1));
        world.runAll();
        assertEquals(ErrorCode.NOT_LEADER_OR_FOLLOWER.code(), response.errorCode());
        assertLogIsIntact();
    }

    @Test
    void aRequestThatTimesOutAtOnceIsWrittenBeforeTheResponse() throws Exception {
        var response = new PartitionProduceResponse();
        var expired = new ExpiredWaits();
        var append = produce(response);
        append.expire(expired);
        world.runAll();
        // An append that has its response does not count.
        append.expire(expired);
        world.runAll();
        assertEquals(1, DeclaredValues.of(expired).get("DelayedProduceMetrics ExpiresPerSec"));
        assertEquals(ErrorCode.REQUEST_TIMED_OUT.code(), response.errorCode());
        assertLogIsIntact();
    }
}
