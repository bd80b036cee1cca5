package io.barnabas.broker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.coordinator.share.StateBatch;
import io.barnabas.broker.share.state.ShareStates;
import io.barnabas.broker.share.state.ShareStates.Change;
import io.barnabas.broker.share.state.ShareStates.Outcome;
import io.barnabas.broker.share.state.ShareStates.State;
import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The share coordinator in running brokers. */
@Tag("slow")
class ShareStateIT {
    private static final String STATE_TOPIC = "__share_group_state";
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Map<String, String> PRUNED_SOON = Map.of(
            "share.coordinator.state.topic.num.partitions", "1",
            "share.coordinator.state.topic.prune.interval.ms", "20");

    @TempDir
    Path home;

    /** KAFKA-19695. The broker's configuration has no key for the replicas of the state topic. */
    @Test
    void theLogIsStillPrunedAfterATopicWasDeleted() throws Exception {
        ShareKey kept;
        try (var pages = new AdminPages();
                var broker = TestBroker.start(home, withPages());
                var admin = Admin.create(broker.clientSettings())) {
            var states = broker.broker().share().states();
            kept = new ShareKey("g", create(admin, broker, "kept", 1), 0);
            var gone = new ShareKey("g", create(admin, broker, "gone", 1), 0);
            assertEquals(Outcome.DONE, get(states.initialize(gone, 1, 0)));
            assertEquals(Outcome.DONE, get(states.initialize(kept, 1, 0)));
            admin.deleteTopics(List.of("gone")).all().get();
            long end = offset(admin, OffsetSpec.latest());
            assertEquals(Outcome.DONE, get(states.write(kept, accept(5))));

            await().atMost(PATIENCE).until(() -> offset(admin, OffsetSpec.earliest()) >= end);
            assertEquals(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    get(states.summary(gone)).error());
            var prefix = "kafka_server_share_coordinator_metrics_";
            await().atMost(PATIENCE).until(() -> pages.get("/metrics").body().contains(prefix + "last_pruned_offset{"));
            var metrics = pages.get("/metrics").body();
            assertTrue(metrics.contains(prefix + "write_total 1"), metrics);
        }
        try (var broker = TestBroker.start(home, PRUNED_SOON)) {
            assertEquals(
                    new State(ErrorCode.NONE, null, 1, 0, accept(5).batches()),
                    get(broker.broker().share().states().read(kept, 1)));
        }
    }

    private static Map<String, String> withPages() {
        var settings = new HashMap<>(PRUNED_SOON);
        settings.put("admin.listeners", AdminPages.ANY_PORT);
        return settings;
    }

    @Test
    void aBrokerReachesEveryCoordinatorAndConfirmedWritesSurviveAFailover() throws Exception {
        try (var cluster = TestCluster.start(home, Map.of("offsets.topic.replication.factor", "3"));
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            var first = cluster.running().get(1);
            var topicId = create(admin, first, "t", 3);
            var keys = IntStream.range(0, 30)
                    .mapToObj(i -> new ShareKey("group-" + i / 3, topicId, i % 3))
                    .toList();
            var states = first.broker().share().states();
            allSucceed(keys, key -> states.initialize(key, 1, 0));
            allSucceed(keys, key -> states.write(key, accept(2)));
            var leaders = first.broker().cluster().image().topics().byName(STATE_TOPIC).partitions().stream()
                    .map(partition -> partition.leader())
                    .collect(Collectors.toSet());
            assertEquals(Set.of(1, 2, 3), leaders);

            cluster.stop(2);

            allSucceed(keys, key -> states.write(key, accept(3)));
            var other = cluster.running().get(3).broker().share().states();
            var both = List.of(new StateBatch(2, 3, StateBatch.ACKNOWLEDGED, (short) 1));
            for (var key : keys) {
                assertEquals(new State(ErrorCode.NONE, null, 1, 0, both), get(other.read(key, 1)));
                assertEquals(
                        ErrorCode.FENCED_LEADER_EPOCH,
                        get(states.write(key, accept(4))).error());
                assertEquals(new ShareStates.Summary(ErrorCode.NONE, null, 1, 1, 0, 1), get(states.summary(key)));
            }
            allSucceed(keys, states::delete);
            for (var key : keys) {
                assertEquals(ShareStates.NO_OFFSET, get(other.summary(key)).startOffset());
            }
        }
    }

    private static void allSucceed(List<ShareKey> keys, Function<ShareKey, CompletionStage<Outcome>> call)
            throws Exception {
        for (var outcome : keys.stream().map(call).toList()) {
            assertEquals(Outcome.DONE, get(outcome));
        }
    }

    private static Change accept(long offset) {
        return new Change(1, 0, 0, 1, List.of(new StateBatch(offset, offset, StateBatch.ACKNOWLEDGED, (short) 1)));
    }

    private static Uuid create(Admin admin, TestBroker broker, String topic, int partitions) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                .all()
                .get();
        var cluster = broker.broker().cluster();
        await().atMost(PATIENCE).until(() -> !cluster.topicId(topic).equals(Uuid.ZERO));
        return cluster.topicId(topic);
    }

    private static long offset(Admin admin, OffsetSpec spec) throws Exception {
        var partition = new org.apache.kafka.common.TopicPartition(STATE_TOPIC, 0);
        return admin.listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
}
