package io.barnabas.broker.coordinator.group;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;

import io.barnabas.broker.coordinator.group.share.ShareProtocol;
import io.barnabas.broker.coordinator.group.share.StateWork;
import io.barnabas.broker.coordinator.group.state.GroupCounts.Count;
import io.barnabas.broker.coordinator.group.topics.TopicFacts;
import io.barnabas.broker.coordinator.share.ShareKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.coordinator.group.ShareDriver.GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Random members, administrators, topics, failures of the share coordinator, fail-overs and compaction. */
@Tag("slow")
class ShareGroupEventsTest {
    private static final int SEEDS = 200;
    private static final int STEPS = 150;
    private static final List<String> TOPICS = List.of("t", "u");
    private static final List<String> MEMBERS = List.of("a", "b", "c");

    @Test
    void theLogAndTheShareCoordinatorAgreeWithTheShard() {
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                new World(seed).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    private static final class World {
        private final ShareDriver driver = new ShareDriver();
        private final Random random;
        /** The state epochs that the share coordinator has. */
        private final Map<ShareKey, Integer> stored = new HashMap<>();

        private final List<Call> waiting = new ArrayList<>();

        World(int seed) {
            random = new Random(seed);
        }

        void run() {
            for (int step = 0; step < STEPS; step++) {
                step();
                check();
            }
            for (int round = 0; round < 4; round++) {
                while (!driver.work.isEmpty()) {
                    endWork(false);
                }
                driver.pass(40_000);
                MEMBERS.forEach(member -> driver.heartbeat(member, 0, "t", "u"));
            }
            var read = new HashSet<String>();
            for (var member : driver.share().describe(GROUP).members()) {
                member.assignment().topicPartitions().forEach(topic -> topic.partitions()
                        .forEach(partition -> read.add(topic.topicName() + partition)));
            }
            var topics = driver.topics.byName().values();
            assertEquals(topics.stream().mapToInt(TopicFacts::partitionCount).sum(), read.size());
            assertTrue(waiting.stream().allMatch(Call::isAnswered));
        }

        private void step() {
            String topic = TOPICS.get(random.nextInt(TOPICS.size()));
            String member = MEMBERS.get(random.nextInt(MEMBERS.size()));
            var known = driver.topics.byName(topic);
            switch (random.nextInt(14)) {
                case 0, 1 -> driver.heartbeat(member, 0, topic);
                case 2, 3, 4 -> driver.heartbeat(member, -1);
                case 5 -> waiting.add(driver.alter(topic, random.nextInt(3), 5));
                case 6 -> waiting.add(random.nextBoolean() ? driver.deleteOffsets(topic) : driver.deleteGroup());
                case 7 -> driver.pass(random.nextInt(30_000));
                case 8 -> {
                    if (known != null && random.nextBoolean()) {
                        driver.deleteTopic(topic);
                    } else {
                        driver.topics = driver.topics.with(topic, known == null ? 1 : known.partitionCount() + 1);
                    }
                }
                case 9 -> failOver();
                default -> endWork(true);
            }
        }

        private void failOver() {
            var unfinished = driver.work.poll();
            if (unfinished != null) {
                unfinished.calls().stream().filter(call -> random.nextBoolean()).forEach(this::apply);
            }
            waiting.clear();
            if (random.nextBoolean()) {
                driver.compact();
            }
            driver.failOver();
        }

        /** A call that fails may have taken effect. */
        private void endWork(boolean mayFail) {
            if (!driver.work.isEmpty()) {
                int failing = mayFail ? random.nextInt(6) : -1;
                for (var call : driver.finish(failing)) {
                    if (call.key().partition() != failing || random.nextBoolean()) {
                        apply(call);
                    }
                }
            }
        }

        private void apply(StateWork.Call call) {
            if (call instanceof StateWork.Initialize start) {
                var before = stored.put(call.key(), start.stateEpoch());
                assertTrue(before == null || before < start.stateEpoch(), "an epoch was used twice");
            } else {
                stored.remove(call.key());
            }
        }

        private void check() {
            assertTrue(driver.work.size() <= 1, "work overlaps");
            var rebuilt = driver.rebuilt();
            var theirs = rebuilt.protocol(ShareProtocol.class);
            assertEquals(driver.share().describe(GROUP), theirs.describe(GROUP));
            assertEquals(driver.share().initialized(GROUP), theirs.initialized(GROUP));
            for (var count : List.of(Count.MEMBER_BYTES, Count.SHARE_EMPTY, Count.SHARE_STABLE)) {
                assertEquals(driver.shard.counts().get(count), rebuilt.counts().get(count));
            }
            theirs.initialized(GROUP)
                    .forEach((topic, partitions) -> partitions.forEach(
                            partition -> assertNotNull(stored.get(new ShareKey(GROUP, topic, partition)), "no state")));
            if (driver.types().isEmpty()) {
                assertTrue(
                        stored.keySet().stream().allMatch(key -> driver.topics.byId(key.topicId()) == null),
                        "state has outlived its group");
            }
        }
    }
}
