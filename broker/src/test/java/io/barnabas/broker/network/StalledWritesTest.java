package io.barnabas.broker.network;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

import io.barnabas.broker.telemetry.MetricsText;
import io.barnabas.broker.testing.Batches;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceRequest.PartitionProduceData;
import io.barnabas.protocol.message.ProduceRequest.TopicProduceData;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.message.ProduceResponse.PartitionProduceResponse;
import io.barnabas.protocol.wire.RecordBytes;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Which threads write the records of Produce requests, and who waits if a write stalls. */
@Tag("slow")
class StalledWritesTest {
    private static final int VERSION = 9;
    private static final String LARGE = "x".repeat(200_000);

    private final List<RawClient> clients = new ArrayList<>();
    private final ExecutorService senders = Executors.newCachedThreadPool();
    private StallingBroker broker;

    @BeforeEach
    void start() throws IOException {
        broker = new StallingBroker();
    }

    @AfterEach
    void stop() throws Exception {
        for (var client : clients) {
            client.close();
        }
        senders.shutdownNow();
        broker.close();
    }

    /** Work goes to other threads while it is slow, which it is until the JVM has loaded and compiled it. */
    @Test
    void aSmallRequestOnAnIdleBrokerNeedsNoThreadSwitch() throws Exception {
        lead(1);
        var client = connect();
        Wait.until(() -> {
            broker.writers.clear();
            broker.handOvers.set(0);
            for (int i = 0; i < 10; i++) {
                produce(client, "v", 0);
            }
            return broker.handOvers.get() == 0 && broker.writers.equals(Set.of("io-0"));
        });
    }

    @Test
    void thePartitionsOfOneRequestAreWrittenSideBySide() throws Exception {
        lead(64);
        broker.stall(partition -> true);
        var client = connect();
        int id = client.send(request("v", IntStream.range(0, 64).toArray()), VERSION);
        Wait.until(() -> broker.stalledWrites.get() >= 12);
        broker.release();
        assertEquals(64, receive(client, id).size());
    }

    @Test
    void aStalledPartitionDelaysOnlyItself() throws Exception {
        lead(2);
        var waiting = connect();
        var other = connect();
        produce(waiting, "v", 0);
        try (var log = CapturedLog.of("io.barnabas.broker.partition.SlowWrites")) {
            broker.stall(partition -> partition == 0);
            var ids = new ArrayList<Integer>();
            for (int i = 0; i < 20; i++) {
                ids.add(waiting.send(request("v", 0), VERSION));
                Wait.until(() -> broker.stalledWrites.get() == 1);
                assertEquals(i, produce(other, "v", 1));
            }
            broker.lead(3, 1);
            Wait.until(() -> broker.partition(2) != null
                    && broker.partition(2).leadership().local());
            assertEquals(0, produce(connect(), "v", 2));

            Wait.until(() -> !log.lines("WARN The log directory /data is slow: a write to t-0")
                    .isEmpty());
            assertTrue(metric("barnabas_log_directory_longest_write_seconds") >= 1);
            assertEquals(1, broker.partition(0).log().view().logEndOffset());

            broker.release();
            for (int i = 0; i < ids.size(); i++) {
                assertEquals(i + 1, receive(waiting, ids.get(i)).get(0).baseOffset());
            }
            Wait.until(() -> metric("barnabas_log_directory_slow_writes_total") >= 1);
        }
    }

    @Test
    void producersOfAStalledPartitionLeaveMemoryForOthers() throws Exception {
        lead(2);
        broker.stall(partition -> partition == 0);
        int requests = 100;
        var first = connect();
        // Their bytes alone are more than all clients may have in memory.
        Future<?> sent = senders.submit(() -> {
            for (int i = 0; i < requests; i++) {
                first.send(request(LARGE, 0), VERSION);
            }
            return null;
        });
        Wait.until(() -> broker.limits.ofClients().appends().isFull());
        Wait.until(() -> broker.partition(0).worker().isStalled());

        // As producers do when their requests time out.
        for (int i = 0; i < 60; i++) {
            try (var again = new RawClient(broker.port)) {
                again.send(request(LARGE, 0), VERSION);
                assertTrue(again.isClosedByBroker());
            }
        }
        var other = connect();
        for (int i = 0; i < 10; i++) {
            assertEquals(i, produce(other, LARGE, 1));
        }
        assertFalse(broker.limits.memory().isScarce());

        broker.release();
        for (int i = 0; i < requests; i++) {
            assertEquals(i, receive(first, i + 1).get(0).baseOffset());
        }
        sent.get();
        assertFalse(broker.limits.ofClients().appends().isFull());
    }

    private void lead(int count) {
        broker.lead(count, 0);
        Wait.until(() -> IntStream.range(0, count)
                .mapToObj(broker::partition)
                .allMatch(
                        partition -> partition != null && partition.leadership().local()));
    }

    private double metric(String name) {
        return MetricsText.value(broker.telemetry, name + "{logDirectory=\"" + StallingBroker.DIRECTORY + "\"");
    }

    private RawClient connect() throws IOException {
        var client = new RawClient(broker.port);
        clients.add(client);
        return client;
    }

    /** Returns the offset of the record. */
    private static long produce(RawClient client, String value, int partition) throws IOException {
        return receive(client, client.send(request(value, partition), VERSION))
                .get(0)
                .baseOffset();
    }

    private static ProduceRequest request(String value, int... partitions) {
        var topic = new TopicProduceData().name(StallingBroker.TOPIC);
        for (int partition : partitions) {
            topic.partitionData()
                    .add(new PartitionProduceData().index(partition).records(RecordBytes.of(Batches.of(value))));
        }
        return new ProduceRequest().acks((short) 1).timeoutMs(30_000).topicData(List.of(topic));
    }

    private static List<PartitionProduceResponse> receive(RawClient client, int id) throws IOException {
        var parts = client.receive(ApiKey.PRODUCE, VERSION, id, ProduceResponse.class)
                .responses()
                .get(0)
                .partitionResponses();
        parts.forEach(part -> assertEquals(0, part.errorCode()));
        return parts;
    }
}
