package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.clients.RoutingClient;
import io.barnabas.broker.simulation.clients.TopicClient;
import io.barnabas.broker.simulation.clients.TopicCreator;
import io.barnabas.broker.simulation.clients.TransactionClient;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.BackupJobRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A writer that never rests takes turns among topics, so each record is a position for the one before it. */
@Tag("slow")
class ConsistentBackupTest {
    private static final List<String> TOPICS = List.of("first", "second", "third");
    private static final int BACKUPS = 5;

    private final UnexpectedFailures failures = new UnexpectedFailures(true);
    private final SimulatedTime time = new SimulatedTime(new EventQueue(SeedRange.single(1)), failures);
    private final TieringRun run = new TieringRun(time, 3, Map.of("remote.delete.delay.ms", "86400000"));
    private final RoutingClient client = new RoutingClient(run.cluster, "writer");
    private int serial;

    @AfterEach
    void close() {
        failures.close();
    }

    @ParameterizedTest
    @CsvSource({"3, -1", "3, 1", "1, 1"})
    void noRecordComesBackWithoutThoseAcknowledgedBeforeIt(int replicas, short acks) {
        createTopics(replicas);
        // Otherwise the leaders would cut at almost the same time, and their cuts would fit even without a pause.
        backUpDuring(() -> write(acks), number -> separateBrokersAt(steps() + number + 1, 50))
                .forEach(this::assertInOrder);
    }

    @Test
    void aCutThatOutlastsItsPauseIsRepeated() {
        createTopics(1);
        backUpDuring(
                        () -> write(TopicClient.ALL_ACKS).thenCompose(done -> client.pause(100)),
                        number -> separateBrokersAt(steps() + number + 1, 600))
                .forEach(this::assertInOrder);
    }

    private long steps() {
        return run.cluster.network().traffic().of(ApiKey.BACKUP_STEP).requests();
    }

    /** The clients still reach all brokers. */
    private void separateBrokersAt(long step, long ms) {
        if (steps() < step) {
            run.events.afterNs(20_000, () -> separateBrokersAt(step, ms));
            return;
        }
        var network = run.cluster.network();
        for (int node = 1; node <= 3; node++) {
            network.cut(node, node % 3 + 1);
            network.cut(node % 3 + 1, node);
        }
        run.events.afterMs(ms, network::heal);
    }

    private CompletableFuture<?> write(short acks) {
        return inTurn(topic -> new TopicClient(client, topic).write(next(), acks));
    }

    private void assertInOrder(String backup) {
        var counts = restoredCounts(backup);
        assertTrue(
                counts.get(0) >= counts.get(1) && counts.get(1) >= counts.get(2) && counts.get(2) >= counts.get(0) - 1,
                counts::toString);
    }

    @Test
    void aTransactionComesBackWholeOrNotAtAll() {
        createTopics(3);
        var producer = new TransactionClient(client, "writer");
        for (var backup : backUpDuring(
                () -> producer.begin()
                        .thenCompose(begun -> inTurn(topic -> producer.write(topic, next())))
                        .thenCompose(written -> producer.end(true)),
                number -> {})) {
            var counts = restoredCounts(backup);
            assertEquals(1, counts.stream().distinct().count(), counts::toString);
        }
    }

    private void createTopics(int replicas) {
        time.poll("all nodes serve clients", run::areAllServing);
        for (var topic : TOPICS) {
            var policy = topic.equals("first") ? "compact" : "delete";
            run.begin(new TopicCreator(run.cluster, topic, 1, replicas, () -> {})
                    .with(Map.of("remote.storage.enable", "true", "cleanup.policy", policy)));
            run.awaitClients();
        }
    }

    private TopicClient.KeyValue next() {
        return new TopicClient.KeyValue("key" + ++serial, "value");
    }

    private static CompletableFuture<?> inTurn(Function<String, CompletableFuture<Long>> write) {
        var all = completedFuture(0L);
        for (var topic : TOPICS) {
            all = all.thenCompose(offset -> write.apply(topic));
        }
        return all;
    }

    private List<String> backUpDuring(Supplier<CompletableFuture<?>> round, IntConsumer beforeEach) {
        var backups = new ArrayList<String>();
        result(round.get());
        var writing = client.repeat(() -> backups.size() == BACKUPS, 0, round);
        while (backups.size() < BACKUPS) {
            beforeEach.accept(backups.size());
            backups.add(run.admin.job(new BackupJobRequest(), () -> false).backup());
        }
        result(writing);
        return backups;
    }

    private List<Integer> restoredCounts(String backup) {
        var counts = new ArrayList<Integer>();
        for (var topic : TOPICS) {
            var name = topic + "-" + backup;
            run.admin.job(
                    new BackupJobRequest()
                            .restore(true)
                            .backup(backup)
                            .topics(List.of(topic))
                            .newName(name),
                    () -> false);
            counts.add(result(new TopicClient(client, name).readAll()).records().size());
        }
        assertTrue(counts.get(0) > 0);
        return counts;
    }

    private <T> T result(CompletableFuture<T> work) {
        time.await("the client is done", work::isDone);
        return work.join();
    }
}
