package io.barnabas.broker.coordinator.group;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.broker.coordinator.group.state.GroupCounts.Count;
import io.barnabas.broker.coordinator.group.streams.topology.HeartbeatStatus;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.coordinator.StreamsGroupCurrentMemberAssignmentKey;
import io.barnabas.protocol.coordinator.StreamsGroupCurrentMemberAssignmentValue;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest.CopartitionGroup;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest.Endpoint;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest.KeyValue;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest.Subtopology;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest.TaskOffset;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest.TopicInfo;
import io.barnabas.protocol.message.StreamsGroupHeartbeatResponse;
import io.barnabas.protocol.message.StreamsGroupTopologyDescriptionUpdateRequest;
import io.barnabas.protocol.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescriptionSubtopology;
import io.barnabas.protocol.wire.WireWriter;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.coordinator.group.StreamsDriver.join;
import static io.barnabas.broker.coordinator.group.StreamsDriver.owning;
import static io.barnabas.broker.coordinator.group.StreamsDriver.partitions;
import static io.barnabas.broker.coordinator.group.StreamsDriver.stay;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What a comparison with Kafka cannot show about streams groups: timeouts, loads, limits, and known bugs. */
class StreamsGroupTest {
    private final StreamsDriver driver = new StreamsDriver(4);

    /** Leaves "a" with the tasks 0 and 1, and "b" with 2 and 3, both in epoch 3. */
    private void twoMembers() {
        driver.hear(join("a"));
        driver.hear(join("b"));
        driver.hear(stay("a", 2));
        driver.hear(owning("a", 2, List.of(0, 1), List.of()));
        driver.hear(stay("b", 3));
        assertEquals("Stable", driver.describe().groupState());
    }

    /** KAFKA-19233. */
    @Test
    void aFencedMemberRejoinsWithItsIdAndEpochZero() {
        twoMembers();
        assertEquals(
                ErrorCode.FENCED_MEMBER_EPOCH.code(), driver.hear(stay("a", 9)).errorCode());
        var again = driver.hear(join("a"));
        assertEquals(3, again.memberEpoch());
        assertEquals(List.of(0, 1), partitions(again.activeTasks()));
    }

    @Test
    void aFencedStaticMemberRejoinsWithItsIdButNobodyElseTakesItsPlace() {
        driver.hear(join("a").instanceId("i"));
        assertEquals(
                List.of(0, 1, 2, 3),
                partitions(driver.hear(join("a").instanceId("i")).activeTasks()));
        assertEquals(
                ErrorCode.UNRELEASED_INSTANCE_ID.code(),
                driver.hear(join("b").instanceId("i")).errorCode());
    }

    /** KAFKA-19779. */
    @Test
    void aCommitForAKeptTaskSucceedsWithTheEpochBefore() {
        twoMembers();
        driver.failOver();
        assertEquals(ErrorCode.NONE, driver.commit("a", 2, 0));
        assertEquals(ErrorCode.STALE_MEMBER_EPOCH, driver.commit("a", 2, 3));
        assertEquals(ErrorCode.STALE_MEMBER_EPOCH, driver.commit("b", 2, 3));
    }

    /** KAFKA-19862. */
    @Test
    void aGroupLoadsAfterCompactionHasRemovedARevocation() {
        twoMembers();
        driver.hear(stay("a", 3).rackId("r"));
        var before = driver.describe().members();
        // The first record of "a" stays, with all tasks. The next one that is left comes after "b" has got its tasks.
        var progressOfA =
                new StreamsGroupCurrentMemberAssignmentKey().groupId("g").memberId("a");
        var ofA = driver.log.stream()
                .filter(record -> record.key().equals(progressOfA))
                .toList();
        driver.log.removeAll(ofA.subList(1, ofA.size() - 1));
        driver.failOver();
        assertEquals(before, driver.describe().members());

        driver.hear(stay("a", -1));
        driver.hear(join("c"));
        assertEquals(List.of(0, 1), partitions(driver.hear(join("c")).activeTasks()));
    }

    /** KAFKA-20442. */
    @Test
    void whenTheLastMemberLeavesTheAssignmentHasTheGroupsEpoch() {
        driver.hear(join("a"));
        driver.hear(stay("a", -1));
        var group = driver.describe();
        assertEquals(List.of("Empty", 3, 3), List.of(group.groupState(), group.groupEpoch(), group.assignmentEpoch()));
    }

    /** KAFKA-20719. */
    @Test
    void afterARestartTasksReturnToTheirState() {
        driver.initialDelayMs = 3_000;
        assertEquals(3_000, driver.hear(join("a").taskOffsets(state(2, 3))).heartbeatIntervalMs());
        driver.hear(join("b").taskOffsets(state(0, 1)));
        driver.pass(3_000);
        assertEquals(List.of(2, 3), partitions(driver.hear(stay("a", 1)).activeTasks()));
        assertEquals(List.of(0, 1), partitions(driver.hear(stay("b", 1)).activeTasks()));
    }

    private static List<TaskOffset> state(int... partitions) {
        return IntStream.of(partitions)
                .mapToObj(partition ->
                        new TaskOffset().subtopologyId("0").partition(partition).offset(100))
                .toList();
    }

    /** Pull request 20854 of Kafka. */
    @Test
    void allMembersLearnOfANewEndpointAndTheNewcomerToo() {
        int epoch =
                driver.hear(join("a").userEndpoint(new Endpoint().host("ha"))).endpointInformationEpoch();
        assertEquals(List.of("ha", "hb"), hosts(driver.hear(join("b").userEndpoint(new Endpoint().host("hb")))));
        assertEquals(List.of("hb", "ha"), hosts(driver.hear(stay("a", 2).endpointInformationEpoch(epoch))));
    }

    @Test
    void aNewCoordinatorSendsTheEndpointsOnceWhateverTheEpoch() {
        driver.hear(join("a").userEndpoint(new Endpoint().host("ha")));
        driver.failOver();
        assertEquals(List.of("ha"), hosts(driver.hear(stay("a", 2))));
        assertNull(driver.hear(stay("a", 2)).partitionsByUserEndpoint());
    }

    @Test
    void theEndpointOfAMemberWithoutTasksVanishesWithIt() {
        driver.hear(join("a"));
        driver.hear(join("b").userEndpoint(new Endpoint().host("hb")));
        int epoch = driver.hear(stay("a", 2)).endpointInformationEpoch();
        driver.hear(stay("b", -1));
        assertEquals(List.of(), hosts(driver.hear(stay("a", 2).endpointInformationEpoch(epoch))));
    }

    @Test
    void offsetsOfTasksThatDoNotExistAreIgnored() {
        driver.hear(join("a").taskOffsets(state(-1, 3, 4)));
        assertEquals(1, driver.describe().members().get(0).taskOffsets().size());
    }

    @Test
    void longNamesLeaveResponsesThatCanBeSent() {
        String name = "x".repeat(Short.MAX_VALUE);
        var twice = join("a");
        twice.topology().subtopologies(Collections.nCopies(2, reading(0, "t").subtopologyId(name)));
        driver.hear(join("a"));
        for (var request : List.of(
                twice, stay(name, -1).shutdownApplication(true), stay("a", 2).groupId(name))) {
            var response = driver.hear(request);
            assertNotNull(response.errorMessage());
            response.write(new WireWriter(), (short) 1);
        }
        assertEquals(List.of(), driver.hear(stay("a", 2)).status());
    }

    private static List<String> hosts(StreamsGroupHeartbeatResponse response) {
        return response.partitionsByUserEndpoint().stream()
                .map(entry -> entry.userEndpoint().host())
                .toList();
    }

    @Test
    void aMemberThatMissedItsNewTasksGetsThemAgain() {
        twoMembers();
        driver.hear(stay("b", -1));
        driver.hear(stay("a", 3));
        var again = driver.hear(owning("a", 3, List.of(0, 1), List.of()));
        assertEquals(List.of(0, 1, 2, 3), partitions(again.activeTasks()));
        assertNull(driver.hear(owning("a", 4, List.of(0, 1, 2, 3), List.of())).activeTasks());
    }

    @Test
    void aMemberThatKeepsItsTasksTooLongIsRemovedAlsoByANewCoordinator() {
        driver.hear(join("a"));
        driver.hear(join("b"));
        driver.hear(stay("a", 2));
        driver.failOver();
        driver.pass(StreamsDriver.REBALANCE_MS - 1);
        assertEquals(0, driver.hear(stay("a", 2)).errorCode());
        driver.pass(1);
        assertEquals(
                ErrorCode.UNKNOWN_MEMBER_ID.code(), driver.hear(stay("a", 2)).errorCode());
        assertEquals(List.of(0, 1, 2, 3), partitions(driver.hear(stay("b", 3)).activeTasks()));
    }

    @Test
    void aSilentGroupBecomesEmptyAndThenVanishesWithItsMemory() {
        twoMembers();
        driver.commit("a", 3, 0);
        assertEquals(1, driver.shard.counts().get(Count.STREAMS_STABLE));
        assertEquals(2, driver.shard.counts().get(Count.STREAMS_REBALANCES));
        driver.pass(StreamsDriver.SESSION_MS);
        assertEquals(1, driver.shard.counts().get(Count.STREAMS_EMPTY));
        driver.expire();
        assertEquals(0, driver.shard.counts().get(Count.STREAMS_EMPTY));
        assertEquals(0, driver.shard.counts().get(Count.MEMBER_BYTES));
        driver.compact(driver.log.size());
        assertTrue(driver.log.stream().allMatch(CoordinatorRecord::isTombstone), driver.log::toString);
    }

    @Test
    void aGroupRecoversFromAnyPartOfItsLog() {
        twoMembers();
        for (int records = 0; records < driver.log.size(); records++) {
            var cut = new StreamsDriver(4);
            cut.log.addAll(driver.log.subList(0, records));
            cut.failOver();
            Stream.of("b", "a", "b", "a").forEach(member -> cut.hear(join(member)));
            assertEquals("Stable", cut.describe().groupState(), records + " records");
            assertEquals(2, partitions(cut.hear(join("b")).activeTasks()).size(), records + " records");
        }
    }

    @Test
    void recordsOfKafka41WithoutEpochsOfTasksAreRead() {
        twoMembers();
        for (var record : List.copyOf(driver.log)) {
            if (record.value() instanceof StreamsGroupCurrentMemberAssignmentValue value) {
                value.activeTasks().forEach(ids -> ids.assignmentEpochs(null));
                driver.log.add(CoordinatorRecord.of(record.key(), value, 0));
            }
        }
        driver.failOver();
        assertEquals(ErrorCode.NONE, driver.commit("a", 3, 0));
        assertEquals(ErrorCode.STALE_MEMBER_EPOCH, driver.commit("a", 2, 0));
    }

    @Test
    void theIntervalIsNotShortenedWhileSourceTopicsAreMissing() {
        driver.initialDelayMs = 200;
        driver.topics = driver.topics.without("t");
        assertEquals(StreamsDriver.INTERVAL_MS, driver.hear(join("a")).heartbeatIntervalMs());
    }

    @Test
    void aMalformedOrHugeTopologyIsRefusedWithoutATrace() {
        var pointsNowhere = new CopartitionGroup().sourceTopics(List.of((short) 1));
        var negative = new TopicInfo().name("r").partitions(-1);
        driver.topics = driver.topics.with("wide", 1_000);
        for (var subtopologies : List.of(
                List.of(reading(0, "t"), reading(0, "t")),
                List.of(reading(0, "t").copartitionGroups(List.of(pointsNowhere))),
                List.of(reading(0, "t").repartitionSourceTopics(List.of(negative))),
                List.of(reading(0, "t").sourceTopics(Collections.nCopies(10_001, "t"))),
                IntStream.range(0, 1_001).mapToObj(id -> reading(id, "t")).toList(),
                IntStream.range(0, 100).mapToObj(id -> reading(id, "wide")).toList())) {
            var request = join("a");
            request.topology().subtopologies(subtopologies);
            assertEquals(
                    ErrorCode.STREAMS_INVALID_TOPOLOGY.code(),
                    driver.hear(request).errorCode());
        }
        assertEquals(List.of(), driver.log);
    }

    private static Subtopology reading(int id, String topic) {
        return new Subtopology().subtopologyId(Integer.toString(id)).sourceTopics(List.of(topic));
    }

    @Test
    void aMemberThatFitsNoRecordIsRefused() {
        var tags = IntStream.range(0, 40)
                .mapToObj(i -> new KeyValue().key("k" + i).value("v".repeat(30_000)))
                .toList();
        var refused = driver.hear(join("a").clientTags(tags));
        assertEquals(ErrorCode.INVALID_REQUEST.code(), refused.errorCode());
        assertTrue(refused.errorMessage().contains("message.max.bytes"), refused.errorMessage());
        assertEquals(List.of(), driver.log);
    }

    @Test
    void withoutMemoryNewMembersAndTasksWaitAndOldMembersGoOn() {
        twoMembers();
        driver.freeBytes = 0;
        assertEquals(
                ErrorCode.COORDINATOR_NOT_AVAILABLE.code(),
                driver.hear(join("c")).errorCode());
        assertEquals(0, driver.hear(stay("a", 3).taskOffsets(state(0, 1))).errorCode());
        driver.standbys = 1;
        assertEquals(
                HeartbeatStatus.ASSIGNMENT_DELAYED.code(),
                driver.hear(stay("a", 3)).status().get(0).statusCode());
        driver.freeBytes = Long.MAX_VALUE;
        assertEquals(List.of(2, 3), partitions(driver.hear(stay("a", 3)).standbyTasks()));
    }

    @Test
    void theDescriptionIsAskedForWithGrowingPausesAndAgainByANewCoordinator() {
        assertTrue(driver.hear(join("a")).topologyDescriptionRequired());
        var asked = new ArrayList<Integer>();
        for (int seconds = 10; seconds <= 210; seconds += 10) {
            driver.pass(10_000);
            if (driver.hear(stay("a", 2)).topologyDescriptionRequired()) {
                asked.add(seconds);
            }
        }
        assertEquals(List.of(30, 90, 210), asked);
        assertEquals(ErrorCode.NONE, driver.update(description(1)));
        assertNotNull(driver.describe().topologyDescription());
        driver.failOver();
        assertNull(driver.describe().topologyDescription());
        assertTrue(driver.hear(stay("a", 2)).topologyDescriptionRequired());
    }

    @Test
    void aDescriptionThatIsTooLargeIsRefusedAndNotAskedForAgain() {
        driver.hear(join("a"));
        assertEquals(ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED, driver.update(description(2_000)));
        driver.pass(40_000);
        assertFalse(driver.hear(stay("a", 2)).topologyDescriptionRequired());
    }

    private static StreamsGroupTopologyDescriptionUpdateRequest description(int kilobytes) {
        var request =
                new StreamsGroupTopologyDescriptionUpdateRequest().groupId("g").memberId("a");
        var subtopology = new TopologyDescriptionSubtopology().subtopologyId("x".repeat(1_000));
        request.topologyDescription().subtopologies(Collections.nCopies(kilobytes, subtopology));
        return request;
    }
}
