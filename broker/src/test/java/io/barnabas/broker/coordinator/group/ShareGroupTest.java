package io.barnabas.broker.coordinator.group;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.broker.coordinator.group.share.StateWork;
import io.barnabas.broker.coordinator.group.state.GroupCounts.Count;
import io.barnabas.broker.coordinator.group.state.Notice;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.coordinator.ShareGroupMemberMetadataKey;
import io.barnabas.protocol.coordinator.ShareGroupMemberMetadataValue;
import io.barnabas.protocol.message.AlterShareGroupOffsetsResponse;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatRequest;
import io.barnabas.protocol.message.DeleteGroupsResponse;
import io.barnabas.protocol.message.ShareGroupHeartbeatRequest;
import io.barnabas.protocol.message.ShareGroupHeartbeatResponse;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.coordinator.group.ShareDriver.GROUP;
import static io.barnabas.broker.coordinator.group.ShareDriver.partitions;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ShareGroupTest {
    private final ShareDriver driver = new ShareDriver();

    private static List<Long> offsets(List<StateWork.Call> calls) {
        return calls.stream()
                .map(call -> ((StateWork.Initialize) call).startOffset())
                .toList();
    }

    private static int epoch(List<StateWork.Call> calls) {
        return ((StateWork.Initialize) calls.get(0)).stateEpoch();
    }

    private static ErrorCode deletion(Call call) {
        return ErrorCode.of(
                ((DeleteGroupsResponse) call.response()).results().get(0).errorCode());
    }

    @Test
    void aNewGroupGetsItsPartitionsAsSoonAsTheyHaveState() {
        var joined = driver.heartbeat("a", 0, "t");
        assertEquals(List.of(), partitions(joined));
        assertEquals(20, joined.heartbeatIntervalMs());
        driver.pass(20);
        assertNull(driver.heartbeat("a", 2).assignment());

        assertEquals(List.of(-1L, -1L), offsets(driver.finish()));
        var assigned = driver.heartbeat("a", 2);
        assertEquals(3, assigned.memberEpoch());
        assertEquals(List.of(0, 1), partitions(assigned));
        assertEquals(
                Notice.Kind.STABILIZED,
                driver.notices.get(driver.notices.size() - 1).kind());
    }

    @Test
    void aSettledGroupWritesNothingAndHasTheConfiguredInterval() {
        int epoch = driver.assigned("a");
        int records = driver.log.size();
        driver.pass(10_000);
        assertEquals(ShareDriver.INTERVAL_MS, driver.heartbeat("a", epoch).heartbeatIntervalMs());
        driver.failOver();
        assertEquals(epoch, driver.heartbeat("a", epoch).memberEpoch());
        assertEquals(records, driver.log.size());
    }

    @Test
    void aSecondMemberIsToldToAskWhenTheNextAssignmentIsDue() {
        driver.assigned("a");
        driver.pass(300);
        var joined = driver.heartbeat("b", 0, "t");
        assertEquals(List.of(), partitions(joined));
        assertEquals(700, joined.heartbeatIntervalMs());
        driver.pass(700);
        assertEquals(List.of(1), partitions(driver.heartbeat("b", joined.memberEpoch())));
    }

    @Test
    void addedPartitionsStartAtZero() {
        int epoch = driver.assigned("a");
        driver.topics = driver.topics.with("t", 3);
        driver.heartbeat("a", epoch);
        assertEquals(List.of(0L), offsets(driver.finish()));
        assertEquals(List.of(0, 1, 2), partitions(driver.heartbeat("a", epoch)));
    }

    @Test
    void aFailedInitializationIsRepeatedForTheWholeTopicWithAHigherEpoch() {
        driver.heartbeat("a", 0, "t");
        int first = epoch(driver.finish(1));
        assertEquals(List.of(), partitions(driver.heartbeat("a", 0, "t")));
        assertTrue(driver.work.isEmpty(), "it pauses first");
        driver.pass(100);
        driver.heartbeat("a", 0, "t");
        var second = driver.finish();
        assertEquals(List.of(-1L, -1L), offsets(second));
        assertTrue(epoch(second) > first);
    }

    @Test
    void aGroupOvertakesTheEpochOfLeftOverState() {
        driver.heartbeat("a", 0, "t");
        var work = driver.work.remove();
        var fenced = new StateWork.Failure(ErrorCode.FENCED_STATE_EPOCH, "old", 70);
        driver.take(driver.share()
                .done(driver.now(), work, Map.of(work.calls().get(0).key(), fenced)));
        driver.pass(100);
        driver.heartbeat("a", 0, "t");
        assertEquals(71, epoch(driver.finish()));
    }

    @Test
    void aDeletionWaitsForTheInitializationBeforeIt() {
        driver.heartbeat("a", 0, "t");
        driver.heartbeat("a", -1);
        var call = driver.deleteGroup();
        assertEquals(1, driver.work.size());
        driver.finish();
        assertFalse(call.isAnswered());
        assertTrue(driver.finish().stream().allMatch(StateWork.Delete.class::isInstance));
        assertEquals(ErrorCode.NONE, deletion(call));
        assertEquals(0, driver.shard.counts().get(Count.MEMBER_BYTES));
        driver.compact();
        assertEquals(List.of(), driver.log);
    }

    @Test
    void aSecondDeletionCompletesTheFirstAfterAFailOver() {
        driver.assigned("a");
        driver.heartbeat("a", -1);
        var first = driver.deleteGroup();
        driver.finish(1);
        assertEquals(ErrorCode.COORDINATOR_NOT_AVAILABLE, deletion(first));
        driver.failOver();
        var second = driver.deleteGroup();
        assertEquals(2, driver.finish().size());
        assertEquals(ErrorCode.NONE, deletion(second));
        assertEquals(List.of(), driver.types());
    }

    @Test
    void aMemberThatJoinsDuringADeletionKeepsTheGroup() {
        driver.assigned("a");
        driver.heartbeat("a", -1);
        var call = driver.deleteGroup();
        assertEquals(List.of(), partitions(driver.heartbeat("b", 0, "t")));
        driver.finish();
        assertEquals(ErrorCode.NON_EMPTY_GROUP, deletion(call));
        driver.heartbeat("b", 0, "t");
        assertEquals(List.of(-1L, -1L), offsets(driver.finish()));
    }

    @Test
    void aGroupWithTheIdOfADeletedOneHasHigherStateEpochsAlsoAfterAFailOver() {
        int before = 0;
        for (int life = 0; life < 4; life++) {
            if (life % 2 == 0) {
                driver.heartbeat("a", 0, "t");
                driver.heartbeat("a", -1);
            } else {
                driver.alter("t", 0, 7);
            }
            int stateEpoch = epoch(driver.finish());
            assertTrue(stateEpoch > before, stateEpoch + " after " + before);
            assertTrue(stateEpoch <= driver.share().describe(GROUP).groupEpoch());
            before = stateEpoch;
            var call = driver.deleteGroup();
            driver.finish();
            assertEquals(ErrorCode.NONE, deletion(call));
            if (life > 0) {
                driver.failOver();
            }
        }
    }

    @Test
    void onlyAHundredChangesWait() {
        for (int i = 0; i <= 100; i++) {
            assertFalse(driver.alter("t", 0, i).isAnswered());
        }
        var refused = (AlterShareGroupOffsetsResponse) driver.alter("t", 0, 0).response();
        assertEquals(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code(), refused.errorCode());
    }

    @Test
    void aSilentMemberIsRemovedButItsGroupNeverExpires() {
        driver.assigned("a");
        driver.failOver();
        assertEquals(1, driver.shard.counts().get(Count.SHARE_STABLE));
        driver.pass(ShareDriver.SESSION_MS);
        var described = driver.share().describe(GROUP);
        assertEquals("Empty", described.groupState());
        assertEquals(described.groupEpoch(), described.assignmentEpoch());
        driver.pass(2 * ShardDriver.RETENTION_MS);
        assertEquals(1, driver.shard.counts().get(Count.SHARE_EMPTY));
        assertEquals(1, driver.share().initialized(GROUP).size());
    }

    @Test
    void aDeletedTopicIsForgottenAlsoIfNoShardSawItGo() {
        driver.topics = driver.topics.with("u", 1);
        driver.heartbeat("a", 0, "t", "u");
        driver.finish();
        driver.deleteTopic("u");
        assertEquals(1, driver.share().initialized(GROUP).size());
        driver.topics = driver.topics.without("t");
        driver.failOver();
        driver.pass(60_000);
        assertEquals(Map.of(), driver.share().initialized(GROUP));
    }

    @Test
    void aShardThatIsLoadedBeforeItsTopicsKeepsTheState() {
        driver.assigned("a");
        var topics = driver.topics;
        driver.topics = FakeTopics.NONE;
        driver.failOver();
        driver.heartbeat("a", 0, "t");
        driver.topics = topics;
        driver.pass(1_000);
        assertEquals(List.of(0, 1), partitions(driver.heartbeat("a", 0, "t")));
        assertTrue(driver.work.isEmpty());
    }

    @Test
    void whatDoesNotFitIntoARecordIsRefused() {
        var names = IntStream.range(0, 5_000).mapToObj(i -> i + "x".repeat(240)).toArray(String[]::new);
        assertTrue(driver.heartbeat("a", 0, names).errorMessage().contains("message.max.bytes"));
        assertEquals(List.of(), driver.log);
        driver.topics = driver.topics.with("wide", 130_000);
        assertTrue(driver.heartbeat("a", 0, "wide").errorMessage().contains("message.max.bytes"));
        assertTrue(driver.work.isEmpty());
    }

    @Test
    void sessionsThatEndTogetherFitIntoBatches() {
        String id = "g".repeat(32_000);
        for (int i = 0; i < 20; i++) {
            var key = new ShareGroupMemberMetadataKey().groupId(id).memberId("m" + i);
            driver.log.add(CoordinatorRecord.of(key, new ShareGroupMemberMetadataValue(), 0));
        }
        driver.failOver();
        driver.pass(ShareDriver.SESSION_MS);
        assertEquals("Empty", driver.share().describe(id).groupState());
    }

    @Test
    void aNewGroupNeedsAShortIdAndMemoryForItsMembersAndPartitions() {
        var join = new ShareGroupHeartbeatRequest()
                .groupId("g".repeat(1_001))
                .memberId("a")
                .subscribedTopicNames(List.of("t"));
        var call = driver.ask(pending -> driver.share().heartbeat(driver.now(), ShareDriver.CALLER, join, pending));
        assertEquals(ErrorCode.INVALID_GROUP_ID.code(), ((ShareGroupHeartbeatResponse) call.response()).errorCode());

        short noRoom = ErrorCode.COORDINATOR_NOT_AVAILABLE.code();
        driver.roomBytes = 0;
        assertEquals(noRoom, driver.heartbeat("a", 0, "t").errorCode());
        assertEquals(
                noRoom,
                ((AlterShareGroupOffsetsResponse) driver.alter("t", 0, 0).response()).errorCode());
        assertEquals(List.of(), driver.log);

        driver.roomBytes = 10_000;
        driver.topics = driver.topics.with("t", 100);
        assertEquals(noRoom, driver.heartbeat("a", 0, "t").errorCode());
        assertTrue(driver.work.isEmpty());
        driver.roomBytes = 0;
        assertEquals(noRoom, driver.heartbeat("b", 0, "t").errorCode());
        assertEquals(0, driver.heartbeat("a", -1).errorCode());
    }

    @Test
    void noStateIsCreatedWhileADeletionOfTheFormerCoordinatorMayArrive() {
        driver.assigned("a");
        driver.heartbeat("a", -1);
        driver.deleteOffsets("t");
        driver.work.clear();
        driver.failOver();
        driver.deleteGroup();
        driver.finish();

        var altered = (AlterShareGroupOffsetsResponse) driver.alter("t", 0, 0).response();
        assertEquals(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code(), altered.errorCode());
        assertEquals(0, driver.heartbeat("a", 0, "t").errorCode());
        assertTrue(driver.work.isEmpty());
        driver.pass(35_000);
        driver.heartbeat("a", 0, "t");
        assertEquals(2, driver.finish().size());
    }

    /** An earlier release skipped the records of the share group, and gave its id to another group. */
    private void loadBesideNewerGroup(Consumer<ShardDriver> earlierRelease, String type) {
        driver.assigned("a");
        var earlier = new ShardDriver();
        earlierRelease.accept(earlier);
        driver.log.addAll(earlier.log);
        for (int load = 0; load < 2; load++) {
            driver.failOver();
            assertEquals(List.of(type), driver.types());
        }
        driver.compact();
        assertTrue(driver.log.stream().noneMatch(record -> record.toString().startsWith("Share")), "they stay");
    }

    @Test
    void aNewerClassicGroupWins() {
        loadBesideNewerGroup(ShardDriver::stableGroupOfOne, "classic");
    }

    @Test
    void aNewerConsumerGroupWins() {
        var join = new ConsumerGroupHeartbeatRequest()
                .groupId(GROUP)
                .memberId("c")
                .rebalanceTimeoutMs(1_000)
                .subscribedTopicNames(List.of("t"))
                .topicPartitions(List.of());
        loadBesideNewerGroup(earlier -> earlier.heartbeat(join), "consumer");
    }

    @Test
    void newerOffsetsWin() {
        loadBesideNewerGroup(earlier -> earlier.commit("", -1, "t", 0, 7), "classic");
        assertEquals(1, driver.shard.counts().get(Count.OFFSETS));
    }

    @Test
    void aTransactionCannotCommitOffsetsToAShareGroup() {
        driver.alter("t", 0, 0);
        var request = ShardDriver.commitRequest("", -1, "t", 0, 7);
        var call = driver.ask(
                pending -> driver.shard.commitOffsetsInTransaction(driver.now(), "User:a", request, pending));
        assertEquals(ErrorCode.GROUP_ID_NOT_FOUND, call.error());
    }

    @Test
    void kafkaWouldWriteTheSameBytes() {
        driver.assigned("a");
        driver.heartbeat("a", -1);
        driver.deleteGroup();
        driver.finish();
        var kafka = new GroupCoordinatorRecordSerde();
        for (var record : driver.log) {
            var read = kafka.deserialize(record.encodedKey(), record.encodedValue());
            assertEquals(ByteBuffer.wrap(kafka.serializeKey(read)), record.encodedKey());
            assertEquals(
                    record.isTombstone() ? null : ByteBuffer.wrap(kafka.serializeValue(read)), record.encodedValue());
        }
        assertEquals(
                6,
                driver.log.stream()
                        .map(record -> record.key().apiKey())
                        .distinct()
                        .count());
    }
}
