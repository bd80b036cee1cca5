package io.barnabas.compat.programs;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.network.ConnectionLimits;
import io.barnabas.broker.network.IoThreads;
import io.barnabas.broker.network.peer.PeerConnections;
import io.barnabas.broker.network.peer.PeerSettings;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.PeerException;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.barnabas.protocol.message.CreateTopicsResponse;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.ListOffsetsRequest;
import io.barnabas.protocol.message.ListOffsetsResponse;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** Sends the requests that our broker sends to other nodes to an Apache Kafka broker. */
@Tag("slow")
@Timeout(120)
class PeersAtKafkaIT {
    private static final int NODE = 1;
    private static final long TIMEOUT_MS = 30_000;

    @Test
    void kafkaAnswersUntilItIsKilled(@TempDir Path home) throws Exception {
        var threads = new IoThreads("io", 1);
        try (var kafka = ChildBroker.started(Product.APACHE_KAFKA, home, Map.of());
                var peers = new PeerConnections(
                        threads,
                        new ConnectionLimits(Integer.MAX_VALUE, System::nanoTime),
                        PeerSettings.of("node 2", "1.0"),
                        node -> new HostPort("localhost", kafka.port()),
                        task -> new Thread(task, "resolver").start())) {
            var create = new CreateTopicsRequest().timeoutMs((int) TIMEOUT_MS);
            create.topics().add(new CreatableTopic().name("t").numPartitions(1).replicationFactor((short) 1));
            CreateTopicsResponse created = call(peers, create);
            assertEquals(0, created.topics().get(0).errorCode());
            awaitLeader(peers);

            var fetch = new FetchRequest().maxWaitMs(100).minBytes(1).replicaId(-1);
            fetch.topics()
                    .add(new FetchRequest.FetchTopic()
                            .topicId(created.topics().get(0).topicId()));
            fetch.topics().get(0).partitions().add(new FetchRequest.FetchPartition().partitionMaxBytes(1_000));
            FetchResponse fetched = call(peers, fetch);
            assertEquals(0, fetched.responses().get(0).partitions().get(0).errorCode());

            kafka.kill();
            var failure = assertThrows(ExecutionException.class, () -> call(peers, fetch));
            assertInstanceOf(PeerException.class, failure.getCause());
        } finally {
            threads.close();
        }
    }

    private static void awaitLeader(PeerConnections peers) throws Exception {
        var offsets = new ListOffsetsRequest().replicaId(-1);
        offsets.topics().add(new ListOffsetsRequest.ListOffsetsTopic().name("t"));
        offsets.topics().get(0).partitions().add(new ListOffsetsRequest.ListOffsetsPartition().timestamp(-1));
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        while (true) {
            ListOffsetsResponse found = call(peers, offsets);
            short error = found.topics().get(0).partitions().get(0).errorCode();
            if (error == 0) {
                return;
            }
            if (System.nanoTime() > deadline) {
                throw new AssertionError("t has no leader: error " + error);
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    private static <R extends ApiMessage> R call(PeerConnections peers, ApiMessage request) throws Exception {
        return peers.<R>send(NODE, Lane.CONTROL, request, TIMEOUT_MS)
                .toCompletableFuture()
                .get();
    }
}
