package io.barnabas.broker.tier;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.broker.BrokerServer;
import io.barnabas.broker.partition.TieredReplica;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.tier.TieredTopics.EAGER;
import static io.barnabas.broker.tier.TieredTopics.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Threads that pause, and configs that change, at bad moments. */
@Tag("slow")
class TieredMishapsIT {
    private static final Map<String, String> KEEPS_ALL =
            with(EAGER, "local.retention.ms", "-2", "internal.segment.bytes", "1024");

    @TempDir
    Path home;

    private TestBroker broker;
    private TieredTopics topics;

    private void start(String... settings) throws Exception {
        broker = TestBroker.start(home.resolve("logs"), TieredTopics.brokerSettings(home.resolve("store"), settings));
        topics = new TieredTopics(broker.bootstrapServers());
    }

    @AfterEach
    void stop() {
        if (broker != null) {
            topics.close();
            broker.close();
        }
    }

    @Test
    void totalRetentionThatLocalRetentionOvertakesKeepsTheUploads() throws Exception {
        start();
        topics.create("orders", KEEPS_ALL);
        writeSegments("orders", 0, 6);
        topics.await("orders", OffsetSpec.latestTiered(), 4);
        var paused = new CompletableFuture<Void>();
        var resumed = new CompletableFuture<Void>();
        var retention = get(leader(), "retention");
        field(retention, "context").set(retention, withClock(manager().context(), () -> {
            if (StackWalker.getInstance()
                    .walk(frames -> frames.anyMatch(each -> each.getMethodName().equals("localStart")))) {
                paused.complete(null);
                resumed.join();
            }
            return System.currentTimeMillis();
        }));
        try {
            Wait.until(paused::isDone);
            topics.set("orders", "local.retention.ms", "1");
            topics.await("orders", OffsetSpec.earliestLocal(), 5);
        } finally {
            resumed.complete(null);
        }
        assertKeepsAll("orders", 6);
    }

    @Test
    void aTickThatAnUploadOvertakesKeepsTheUploads() throws Exception {
        start();
        topics.create("orders", EAGER);
        writeSegments("orders", 0, 5);
        topics.awaitOnlyRemote("orders");
        var commits = ((LeaderServices) get(leader(), "services")).commits();
        var afterThePointerIsRead = get(leader(), "takeover");
        var isHeld = new CompletableFuture<Void>();
        var resumed = new CompletableFuture<Void>();
        var holder = new Thread(() -> {
            synchronized (afterThePointerIsRead) {
                isHeld.complete(null);
                resumed.join();
            }
        });
        try {
            synchronized (commits) {
                writeSegments("orders", 5, 6);
                awaitBlockedOn(commits);
                holder.start();
                isHeld.join();
                awaitBlockedOn(afterThePointerIsRead);
            }
            topics.awaitOnlyRemote("orders");
        } finally {
            resumed.complete(null);
        }
        assertKeepsAll("orders", 6);
    }

    /** Behind a hanging transaction no cut is ever reached, and each backup begins before the last cut is abandoned. */
    @Test
    void aDeletionWaitsOnlyForTheBackupsThatBeganBeforeIt() throws Exception {
        start();
        topics.create("orders", KEEPS_ALL);
        writeSegments("orders", 0, 6);
        topics.await("orders", OffsetSpec.latestTiered(), 4);
        var leader = leader();
        leader.cut(new Uuid(1, 0), 0).join();
        leader.raiseLogStart(2);
        var backups = new AtomicLong();
        var log = ((TieredReplica) get(leader, "replica")).log();
        Wait.until(() -> {
            leader.cut(new Uuid(1, backups.incrementAndGet()), 0).join();
            leader.soon();
            return log.view().logStartOffset() == 2;
        });
        assertTrue(backups.get() >= 3, "the first cut has held the log start until later ones replaced it");
    }

    @Test
    void aDeletedKeyStaysDeletedWhenTheBrokersDefaultBecomesCompaction() throws Exception {
        start("log.cleaner.backoff.ms", "50");
        topics.create(
                "state",
                with(
                        EAGER,
                        "internal.segment.bytes",
                        "1024",
                        "delete.retention.ms",
                        "0",
                        "min.cleanable.dirty.ratio",
                        "0"));
        try (var producer = topics.producer()) {
            producer.send(new ProducerRecord<>("state", "gone", "value")).get();
            topics.awaitOnlyRemote("state");
            var compact = new AlterConfigOp(new ConfigEntry("log.cleanup.policy", "compact"), AlterConfigOp.OpType.SET);
            topics.admin()
                    .incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(compact)))
                    .all()
                    .get();
            Wait.until(() -> leader().replica().log().config().compact());
            producer.send(new ProducerRecord<>("state", "gone", null)).get();
            writeSegments("state", 0, 3);
            topics.await("state", OffsetSpec.latestTiered(), 2);
        }
        assertEquals(0, leader().replica().log().compactableEnd(), "the tombstone would go, and its value stay");
        var values = topics.read("state").stream()
                .filter(record -> record.key().equals("gone"))
                .map(ConsumerRecord::value);
        assertEquals(Arrays.asList("value", null), values.toList());
    }

    @Test
    void theUploadsOfACompactedTopicCannotBeTurnedOff() throws Exception {
        start();
        topics.create("state", with(EAGER, "cleanup.policy", "compact"));
        var refusal =
                assertThrows(ExecutionException.class, () -> topics.set("state", "remote.log.copy.disable", "true"));
        assertTrue(refusal.getMessage().contains("compacted only as far as it is uploaded"), refusal.getMessage());
    }

    @Test
    void aDiskThatIsShortOfSpaceMakesAtMostOneSmallUploadInATick() throws Exception {
        start("remote.log.manager.task.interval.ms", "1000");
        topics.create("orders", EAGER);
        writeSegments("orders", 0, 1);
        topics.awaitOnlyRemote("orders");
        topics.set("orders", "local.retention.ms", "-2");
        var reserve = leader().replica().log().directory().reserve();
        long before = leader().replica().pointer().revision();
        long startMs = Clock.SYSTEM.steadyMs();
        try (var producer = topics.producer("linger.ms", "0")) {
            for (int i = 0; i < 2_000; i++) {
                // Each time, because the broker looks at the real disk every second.
                field(reserve, "isShort").set(reserve, true);
                producer.send(new ProducerRecord<>("orders", "", "x")).get();
            }
        }
        long commits = leader().replica().pointer().revision() - before;
        long tookMs = Clock.SYSTEM.steadyMs() - startMs;
        assertTrue(commits <= 2 + tookMs / 1_000, commits + " pointers in " + tookMs + " ms");
    }

    /** Two more uploads follow whatever the paused thread has begun. */
    private void assertKeepsAll(String topic, int count) throws Exception {
        for (int i = count; i < count + 2; i++) {
            writeSegments(topic, i, i + 1);
            topics.awaitOnlyRemote(topic);
        }
        assertEquals(0, topics.offset(topic, OffsetSpec.earliest()), "the log start, with retention.ms=-1");
    }

    private void writeSegments(String topic, int from, int to) throws Exception {
        for (int i = from; i < to; i++) {
            topics.write(topic, i, i + 1, 800);
        }
    }

    private static void awaitBlockedOn(Object monitor) {
        Wait.until(() -> Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false))
                .anyMatch(thread -> thread.getLockInfo() != null
                        && thread.getLockInfo().getIdentityHashCode() == System.identityHashCode(monitor)));
    }

    private TierManager manager() throws Exception {
        var server = (BrokerServer) get(broker.broker(), "server");
        return (TierManager) server.partitions().tiered().iterator().next().remote();
    }

    private TierLeader leader() throws Exception {
        return manager().leaders().iterator().next();
    }

    private static Object get(Object owner, String name) throws Exception {
        return field(owner, name).get(owner);
    }

    private static Field field(Object owner, String name) throws Exception {
        var field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static TierContext withClock(TierContext c, Clock clock) {
        return new TierContext(
                c.brokerId(),
                c.clusterId(),
                c.brokerEpoch(),
                c.config(),
                c.image(),
                c.controller(),
                c.partitions(),
                c.store(),
                c.indexes(),
                c.problems(),
                c.counts(),
                c.timer(),
                clock,
                c.ids());
    }
}
