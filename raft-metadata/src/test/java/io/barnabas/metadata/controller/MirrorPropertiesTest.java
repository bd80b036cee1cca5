package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.barnabas.harness.SeedRange;
import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.BarnabasImage;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.MirrorImage;
import io.barnabas.metadata.image.MirroredTopic;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterMirrorRequest;
import io.barnabas.protocol.message.AlterMirrorRequest.MirrorTopicChange;
import io.barnabas.protocol.metadata.ConfigRecord;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.mirror.MirrorFence;
import io.barnabas.protocol.mirror.MirrorTopicState;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.metadata.controller.MirrorBench.note;
import static io.barnabas.metadata.controller.MirrorBench.ofSource;
import static io.barnabas.metadata.controller.MirrorBench.request;
import static io.barnabas.protocol.mirror.MirrorAction.LIFT_FENCE;
import static io.barnabas.protocol.mirror.MirrorAction.NEXT_TURN;
import static io.barnabas.protocol.mirror.MirrorTopicState.CLOSED;
import static io.barnabas.protocol.mirror.MirrorTopicState.COPYING;
import static io.barnabas.protocol.mirror.MirrorTopicState.DETACHED;
import static io.barnabas.protocol.mirror.MirrorTopicState.MOVED;
import static io.barnabas.protocol.mirror.MirrorTopicState.RETURNED;
import static io.barnabas.protocol.mirror.MirrorTopicState.STOPPED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Sends random requests, many of them outdated, between elections and deletions. {@code -Dseeds=10000} runs more seeds,
 * and {@code -Dseed=7} only one.
 */
@Tag("slow")
class MirrorPropertiesTest {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final List<String> NOTE_KEYS =
            List.of("a", "sync.replicas", "sync.acls.0f", "fence.halfway", "fence.topic.a", "back.a");
    private static final List<String> NOTE_TEXTS =
            Arrays.asList(null, "", "3", "03", "true", "allow,deny", "00ff 0a0b", new Uuid(1, 2) + " 7 0");
    private static final int STEPS = 200;
    private static final int STEPS_PER_SNAPSHOT = 33;
    private static final Map<MirrorTopicState, Set<MirrorTopicState>> SUCCESSORS = Map.of(
            COPYING, Set.of(STOPPED, MOVED, DETACHED),
            STOPPED, Set.of(MOVED, DETACHED),
            MOVED, Set.of(CLOSED),
            DETACHED, Set.of(),
            CLOSED, Set.of(MOVED, RETURNED),
            RETURNED, Set.of());

    private final Set<MirrorAction> effective = EnumSet.noneOf(MirrorAction.class);

    @Test
    void noOrderOfRequestsBreaksTheRules() {
        forEachSeed(seed -> new Run(seed).run(0));
        if (!SeedRange.isOneChosen()) {
            assertEquals(EnumSet.allOf(MirrorAction.class), effective, "each action has changed something");
        }
    }

    @Test
    void raisingTheLevelAtAnyMomentChangesNothingVisible() {
        forEachSeed(seed ->
                assertIterableEquals(new Run(seed).run(STEPS), new Run(seed).run(new Random(seed).nextInt(STEPS))));
    }

    private static void forEachSeed(SeedRange.SeededTest property) {
        SeedRange.of(0, 100).forEach(property);
    }

    private final class Run {
        private final Random random;
        private final MirrorBench bench;
        private final List<AlterMirrorRequest> sent = new ArrayList<>();
        private final Set<Uuid> usedIds = new HashSet<>();
        private final List<Object> seen = new ArrayList<>();
        private final Map<String, ConfigRecord> configsOfOldNode = new TreeMap<>();

        Run(long seed) {
            random = new Random(seed);
            bench = new MirrorBench(random::nextInt);
        }

        /** Raises barnabas.version before a step, and returns all that clients and brokers have seen. */
        List<Object> run(int raisedAt) {
            for (int step = 0; step < STEPS; step++) {
                if (step == raisedAt) {
                    bench.image = bench.image.apply(BarnabasVersion.latestRecord());
                }
                var before = bench.image;
                switch (random.nextInt(20)) {
                    case 0 -> bench.delete(any(NAMES));
                    case 1 -> elect();
                    case 2 -> bench.commit(Decision.of(before.history().begin(new Uuid(9, step)), null));
                    default -> send(sent.isEmpty() || random.nextInt(4) > 0 ? fresh() : any(sent));
                }
                check(before, bench.image);
                follow(step >= raisedAt);
                if (step == raisedAt || step % STEPS_PER_SNAPSHOT == 0) {
                    checkSnapshots(step >= raisedAt);
                }
                seen.add(List.of(
                        shown(bench.mirror()),
                        bench.mirror().deletedTopics(),
                        bench.image.topics(),
                        bench.image.history().position(),
                        bench.image.settingsBytes()));
            }
            var restored = MetadataImage.EMPTY.applyAll(bench.image.records().toList());
            assertEquals(shown(bench.mirror()), shown(restored.mirror()), "a snapshot keeps the mirror");
            return seen;
        }

        private static void checkForm(Stream<ApiMessage> records, boolean isTyped) {
            records.filter(BarnabasImage::isOwn)
                    .forEach(record -> assertEquals(isTyped, !(record instanceof ConfigRecord), record::toString));
        }

        /** A node of 0.3.0 keeps the configs that it gets. */
        private void follow(boolean isTyped) {
            checkForm(bench.records.stream(), isTyped);
            for (var record : bench.records) {
                if (record instanceof ConfigRecord config && BarnabasImage.isOwn(config)) {
                    configsOfOldNode.compute(
                            config.resourceName() + " " + config.name(),
                            (key, old) -> config.value() == null ? null : config);
                }
            }
        }

        private void checkSnapshots(boolean isTyped) {
            checkForm(bench.image.records(), isTyped);
            assertEquals(bench.image, SnapshotCodec.decode(SnapshotCodec.encode(bench.image)));
            if (isTyped) {
                return;
            }
            var snapshot = Stream.concat(
                    bench.image.records().filter(record -> !BarnabasImage.isOwn(record)),
                    configsOfOldNode.values().stream());
            assertEquals(bench.image.at(0), MetadataImage.EMPTY.applyAll(snapshot.toList()), "an old node's snapshot");
        }

        private <T> T any(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private void elect() {
            var topic = bench.image.topics().byName(any(NAMES));
            var elections = topic == null
                    ? List.<PartitionChangeRecord>of()
                    : List.of(new PartitionChangeRecord()
                            .topicId(topic.id())
                            .partitionId(0)
                            .leader(-1));
            bench.commit(Decision.of(elections, null));
        }

        private AlterMirrorRequest fresh() {
            var topics = new ArrayList<MirrorTopicChange>();
            for (var name : NAMES) {
                if (random.nextInt(3) == 0) {
                    var topic = bench.image.topics().byName(name) == null ? ofSource(name, 1) : bench.seen(name);
                    topics.add(topic.partitionCount(topic.partitionCount() + random.nextInt(2)));
                }
            }
            var request = request(any(List.of(MirrorAction.values())))
                    .topics(topics)
                    .turn(random.nextInt(4) == 0 ? -1 : bench.mirror().turn())
                    .forced(random.nextInt(4) == 0)
                    .notes(random.nextBoolean() ? List.of() : List.of(note(any(NOTE_KEYS), any(NOTE_TEXTS))));
            sent.add(request);
            return request;
        }

        private void send(AlterMirrorRequest request) {
            var action = MirrorAction.of(request.action());
            var before = bench.image;
            var response = bench.ask(request);
            seen.add(response);
            assertEquals(bench.mirror().turn(), response.turn());
            assertEquals(bench.mirror().revision(), response.revision());
            if (response.errorCode() != 0) {
                assertEquals(before, bench.image.at(before.index()), "a refusal changes nothing");
                return;
            }
            if (MirrorImage.isChangedBy(bench.change)) {
                effective.add(action);
            }
            assertTrue(request.turn() == -1
                    || request.turn() == before.mirror().turn()
                    || !before.mirror().exists());
            var again = bench.decider().alter(bench.image, request, bench.nowMs);
            if (request.turn() == -1 || request.turn() == response.turn()) {
                assertEquals(0, again.response().errorCode(), () -> "a request can be repeated: " + again);
            }
            if (action != NEXT_TURN && action != LIFT_FENCE) {
                assertEquals(List.of(), again.records(), "a repeated request changes nothing");
            }
        }

        private void check(MetadataImage before, MetadataImage after) {
            boolean isChanged = MirrorImage.isChangedBy(bench.change);
            assertTrue(isChanged || shown(before.mirror()).equals(shown(after.mirror())));
            assertEquals(
                    before.mirror().revision() + (isChanged ? 1 : 0),
                    after.mirror().revision());
            assertTrue(after.mirror().turn() >= before.mirror().turn());
            assertTrue(after.mirror().firstProducerId() >= before.mirror().firstProducerId());
            for (var topic : after.mirror().topics()) {
                assertTrue(after.mirror().exists());
                assertTrue(after.mirror().firstProducerId() >= 1L << 40);
                assertTrue(Collections.min(bench.epochs(topic.name())) >= topic.firstEpoch());
                assertFalse(
                        topic.state() == MOVED && topic.fence() == MirrorFence.LIFTING, "both clusters take writes");
                if (before.topics().byId(topic.topicId()) == null) {
                    assertTrue(usedIds.add(topic.topicId()), "an id is used twice");
                    assertEquals(COPYING, topic.state());
                }
            }
            before.mirror().topics().forEach(topic -> check(topic, before, after));
        }

        private void check(MirroredTopic known, MetadataImage before, MetadataImage after) {
            var topic = after.mirror().topic(known.name());
            var here = after.topics().byId(known.topicId());
            if (known.state() != MOVED && known.fence() != MirrorFence.NONE) {
                assertNotNull(topic, "a fence is forgotten");
            }
            if (here == null) {
                assertNotEquals(CLOSED, known.state(), "records are deleted before they have returned");
                assertTrue(topic == null || known.state() != MOVED, "a moved topic is copied anew");
                assertTrue(
                        topic == null || after.mirror().turn() > before.mirror().turn());
                return;
            }
            assertTrue(topic != null || !known.isMirrored(), "a copy is forgotten");
            assertTrue(topic != null || known.state() != RETURNED, "a returned topic is opened");
            if (topic != null && topic.state() != known.state()) {
                assertTrue(SUCCESSORS.get(known.state()).contains(topic.state()), known + " became " + topic);
            }
            if (known.isWritable() != (topic == null || topic.isWritable())) {
                for (var partition : before.topics().byId(known.topicId()).partitions()) {
                    assertEquals(
                            partition.leaderEpoch() + 1,
                            here.partition(partition.partition()).leaderEpoch());
                }
            }
        }
    }

    private static List<Object> shown(MirrorImage mirror) {
        return List.of(mirror.source(), mirror.topics(), mirror.notes(), mirror.firstProducerId(), mirror.turn());
    }
}
