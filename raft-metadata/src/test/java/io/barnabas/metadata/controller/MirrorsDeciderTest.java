package io.barnabas.metadata.controller;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.metadata.controller.mirror.MirrorPartitions;
import io.barnabas.metadata.image.BarnabasImage;
import io.barnabas.metadata.image.MirrorSource;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterMirrorRequest;
import io.barnabas.protocol.message.CreatePartitionsRequest;
import io.barnabas.protocol.message.StopMirrorRequest;
import io.barnabas.protocol.metadata.ConfigRecord;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.mirror.MirrorFence;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.metadata.controller.MirrorBench.FIRST_EPOCH;
import static io.barnabas.metadata.controller.MirrorBench.SOURCE;
import static io.barnabas.metadata.controller.MirrorBench.note;
import static io.barnabas.metadata.controller.MirrorBench.ofSource;
import static io.barnabas.metadata.controller.MirrorBench.request;
import static io.barnabas.protocol.ErrorCode.FENCED_LEADER_EPOCH;
import static io.barnabas.protocol.ErrorCode.ILLEGAL_GENERATION;
import static io.barnabas.protocol.ErrorCode.INCONSISTENT_CLUSTER_ID;
import static io.barnabas.protocol.ErrorCode.INVALID_PARTITIONS;
import static io.barnabas.protocol.ErrorCode.INVALID_REQUEST;
import static io.barnabas.protocol.ErrorCode.POLICY_VIOLATION;
import static io.barnabas.protocol.ErrorCode.UNKNOWN_TOPIC_ID;
import static io.barnabas.protocol.ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
import static io.barnabas.protocol.mirror.MirrorAction.ADD_TOPICS;
import static io.barnabas.protocol.mirror.MirrorAction.CLOSE;
import static io.barnabas.protocol.mirror.MirrorAction.DETACH;
import static io.barnabas.protocol.mirror.MirrorAction.FENCE_LIFTED;
import static io.barnabas.protocol.mirror.MirrorAction.FINISH;
import static io.barnabas.protocol.mirror.MirrorAction.LIFT_FENCE;
import static io.barnabas.protocol.mirror.MirrorAction.MOVE;
import static io.barnabas.protocol.mirror.MirrorAction.NEXT_TURN;
import static io.barnabas.protocol.mirror.MirrorAction.NOTE;
import static io.barnabas.protocol.mirror.MirrorAction.RECOPY;
import static io.barnabas.protocol.mirror.MirrorAction.REOPEN;
import static io.barnabas.protocol.mirror.MirrorAction.RETURN;
import static io.barnabas.protocol.mirror.MirrorAction.SET_FENCE;
import static io.barnabas.protocol.mirror.MirrorAction.START;
import static io.barnabas.protocol.mirror.MirrorAction.STOP;
import static io.barnabas.protocol.mirror.MirrorAction.SYNCED;
import static io.barnabas.protocol.mirror.MirrorTopicState.COPYING;
import static io.barnabas.protocol.mirror.MirrorTopicState.MOVED;
import static io.barnabas.protocol.mirror.MirrorTopicState.STOPPED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MirrorsDeciderTest {
    private final MirrorBench bench = new MirrorBench(bound -> 0);

    @BeforeEach
    void start() {
        bench.succeed(request(START));
        bench.succeed(request(ADD_TOPICS, ofSource("t", 2)));
    }

    @Test
    void startingAgainChangesHowTheSourceIsRead() {
        bench.succeed(request(SYNCED));
        bench.succeed(request(START)
                .sourceServers("a:1,b:2")
                .secured(true)
                .topicPattern("t.*")
                .rateBytes(5));
        assertEquals(
                new MirrorSource("a:1,b:2", SOURCE, true, "t.*", 5, 1, false, 1_001, 1_003),
                bench.mirror().source().orElseThrow());
    }

    @Test
    void requestsForAnotherMirrorAreRefused() {
        for (var action : MirrorAction.values()) {
            bench.refuse(request(action).sourceClusterId("other"), INCONSISTENT_CLUSTER_ID, "only one source");
            bench.refuse(request(action).turn(0), ILLEGAL_GENERATION, "Another command");
        }
        bench.refuse(request(NOTE).action((byte) 99), INVALID_REQUEST, "code 99");
        bench.refuse(request(STOP, ofSource("other", 1)), UNKNOWN_TOPIC_OR_PARTITION, "not part of the mirror");
    }

    @Test
    void aSourceIsAnotherClusterWithAnAddress() {
        var fresh = new MirrorBench(bound -> 0);
        fresh.refuse(request(ADD_TOPICS, ofSource("t", 1)), POLICY_VIOLATION, "mirror start");
        fresh.refuse(request(START).sourceClusterId(Deciders.CLUSTER), INVALID_REQUEST, "cannot mirror itself");
        fresh.refuse(request(START).sourceClusterId(""), INVALID_REQUEST, "empty");
        fresh.refuse(request(START).sourceServers("a:1\nb"), INVALID_REQUEST, "control characters");
        fresh.refuse(request(START).rateBytes(-1), INVALID_REQUEST, "negative");
        assertEquals(0, fresh.succeed(request(FINISH)).revision());
    }

    @Test
    void aMoveStartsANewEpochEvenWithoutALeader() {
        bench.image = bench.image.apply(new PartitionChangeRecord()
                .topicId(Deciders.idOf("t"))
                .partitionId(1)
                .leader(-1));
        int leader = bench.image.topics().byName("t").partition(0).leader();
        var move = bench.request(MOVE, "t");
        bench.succeed(move);
        bench.succeed(move);

        assertEquals(MOVED, bench.topic("t").state());
        assertEquals(101, bench.topic("t").movedAt(1));
        assertEquals(List.of(FIRST_EPOCH + 1, FIRST_EPOCH + 2), bench.epochs("t"));
        assertEquals(leader, bench.image.topics().byName("t").partition(0).leader());
        assertEquals(-1, bench.image.topics().byName("t").partition(1).leader());
    }

    @Test
    void aTopicCanBeFencedAfterItsMove() {
        bench.succeed("t", MOVE, SET_FENCE);
        assertEquals(MOVED, bench.topic("t").state());
        bench.refuse(bench.request(FENCE_LIFTED, "t"), POLICY_VIOLATION, "write-blocked again");
        bench.succeed("t", CLOSE, LIFT_FENCE, FENCE_LIFTED);
        bench.refuse(bench.request(SET_FENCE, "t"), POLICY_VIOLATION, "on its way back");
    }

    @Test
    void aMoveNeedsTheTopicAsTheCommandHasSeenIt() {
        bench.refuse(bench.request(MOVE, "t").turn(-1), INVALID_REQUEST, "names none");
        var move = bench.request(MOVE, "t");
        var partition = move.topics().get(0).partitions().get(1);
        partition.leaderEpoch(FIRST_EPOCH - 1);
        bench.refuse(move, FENCED_LEADER_EPOCH, "t-1");
        partition.leaderEpoch(-1).offset(-1);
        bench.refuse(move, INVALID_REQUEST, "ends");
        bench.refuse(move.forced(true), INVALID_REQUEST, "ends");
        bench.succeed(request(ADD_TOPICS, ofSource("t", 3)));
        bench.refuse(move, INVALID_PARTITIONS, "has 3 partitions");
    }

    @Test
    void aCancelShutsOutTheCutOver() {
        bench.succeed("t", SET_FENCE);
        var stalled = bench.request(MOVE, "t");
        bench.succeed("t", LIFT_FENCE);
        bench.refuse(stalled, ILLEGAL_GENERATION, "Another command");
        bench.refuse(bench.request(MOVE, "t").forced(true), POLICY_VIOLATION, "mirror cancel");
        bench.refuse(bench.request(SET_FENCE, "t"), POLICY_VIOLATION, "mirror cancel");
        bench.succeed("t", FENCE_LIFTED, SET_FENCE);
        bench.refuse(bench.request(FENCE_LIFTED, "t"), POLICY_VIOLATION, "write-blocked again");
        bench.succeed("t", MOVE);
        bench.refuse(bench.request(LIFT_FENCE, "t"), POLICY_VIOLATION, "it has moved here");
    }

    @Test
    void aStoppedTopicKeepsItsFirstReasonAndMovesOnlyByForce() {
        bench.refuse(request(STOP, bench.seen("t").reason(" ")), INVALID_REQUEST, "why");
        bench.succeed(request(STOP, bench.seen("t").reason("It\nis " + "x".repeat(5_000))));
        bench.succeed("t", STOP);
        assertEquals("It?is " + "x".repeat(994), bench.topic("t").reason());
        assertEquals(List.of(FIRST_EPOCH, FIRST_EPOCH), bench.epochs("t"));
        bench.refuse(bench.request(MOVE, "t"), POLICY_VIOLATION, "has stopped");
        bench.succeed(bench.request(MOVE, "t").forced(true));
        assertTrue(bench.topic("t").forced());
        assertEquals("", bench.topic("t").reason());
    }

    @Test
    void onlyTheLeaderOfAMirroredPartitionStopsIt() {
        int leader = bench.image.topics().byName("t").partition(0).leader();
        assertEquals(UNKNOWN_TOPIC_ID, stop(Uuid.ONE, 0, leader, FIRST_EPOCH));
        var id = Deciders.idOf("t");
        assertEquals(UNKNOWN_TOPIC_OR_PARTITION, stop(id, 2, leader, FIRST_EPOCH));
        assertEquals(FENCED_LEADER_EPOCH, stop(id, 0, leader + 1, FIRST_EPOCH));
        assertEquals(FENCED_LEADER_EPOCH, stop(id, 0, leader, FIRST_EPOCH - 1));
        assertEquals(COPYING, bench.topic("t").state());
        assertEquals(ErrorCode.NONE, stop(id, 0, leader, FIRST_EPOCH));
        assertEquals(STOPPED, bench.topic("t").state());
        bench.succeed("t", DETACH);
        assertEquals(POLICY_VIOLATION, stop(id, 0, leader, FIRST_EPOCH + 1));
    }

    @Test
    void missedOffsetsCountOnceAndOnlyForTheirCopy() {
        assertEquals(10, missed(0, 10, 20));
        assertEquals(10, missed(0, 10, 20));
        assertEquals(List.of(), bench.records);
        assertEquals(17, missed(0, 8, 25), "a new leader with a shorter log");
        assertEquals(3, missed(1, 0, 3));
        assertEquals(27, missed(0, 40, 50));
        assertEquals(27, missed(0, 10, 20), "a late request");
        assertEquals(27, missed(0, 70, 60), "no range");
        assertEquals(COPYING, bench.topic("t").state());
        bench.succeed("t", MirrorAction.RECOPY);
        assertEquals(0, bench.mirror().gaps(bench.topic("t"), 0).missed());
    }

    @Test
    void aWayBackThatCannotLiftTheFenceReopensByForce() {
        bench.succeed("t", SET_FENCE, MOVE, CLOSE, LIFT_FENCE);
        bench.succeed(bench.request(REOPEN, "t").forced(true));
        assertTrue(bench.topic("t").isWritable());
        assertEquals(MirrorFence.SET, bench.topic("t").fence());
    }

    private long missed(int partition, long from, long to) {
        var report = new StopMirrorRequest()
                .topicId(Deciders.idOf("t"))
                .partition(partition)
                .brokerId(bench.image.topics().byName("t").partition(partition).leader())
                .leaderEpoch(FIRST_EPOCH)
                .missedFrom(from)
                .missedTo(to);
        bench.commit(bench.decider().stop(bench.image, report, 0));
        return bench.mirror().gaps(bench.topic("t"), partition).missed();
    }

    private ErrorCode stop(Uuid topic, int partition, int broker, int epoch) {
        var request = new StopMirrorRequest()
                .topicId(topic)
                .partition(partition)
                .brokerId(broker)
                .leaderEpoch(epoch)
                .reason("It has diverged.");
        return ErrorCode.of(
                bench.commit(bench.decider().stop(bench.image, request, 0)).errorCode());
    }

    @Test
    void aFenceIsNotForgottenWhileItKeepsProducersFromBothClusters() {
        bench.succeed("t", SET_FENCE);
        assertEquals(POLICY_VIOLATION.code(), bench.delete("t").errorCode());
        bench.refuse(bench.request(DETACH, "t"), POLICY_VIOLATION, "mirror cancel");
        bench.refuse(request(FINISH), POLICY_VIOLATION, "still mirrored");
        bench.succeed("t", MOVE, CLOSE, REOPEN, CLOSE, LIFT_FENCE);
        bench.refuse(bench.request(REOPEN, "t"), POLICY_VIOLATION, "mirror back");
        bench.refuse(request(FINISH), POLICY_VIOLATION, "mirror back");
        assertTrue(bench.delete("t").errorMessage().contains("mirror back"));
        bench.refuse(bench.request(RETURN, "t"), POLICY_VIOLATION, "mirror back");
        bench.succeed("t", FENCE_LIFTED, RETURN, LIFT_FENCE);
        assertEquals(0, bench.delete("t").errorCode());
    }

    @Test
    void aTopicIsNotDeletedBeforeItsRecordsHaveReturned() {
        bench.succeed("t", MOVE);
        bench.refuse(bench.request(RETURN, "t"), POLICY_VIOLATION, "it has moved here");
        bench.succeed("t", CLOSE);
        assertEquals(POLICY_VIOLATION.code(), bench.delete("t").errorCode());
    }

    @Test
    void aReturnedTopicNeverTakesWritesAgain() {
        bench.succeed("t", MOVE, CLOSE, RETURN, RETURN);
        bench.refuse(bench.request(REOPEN, "t"), POLICY_VIOLATION, "has returned");
        bench.refuse(request(FINISH), POLICY_VIOLATION, "Delete it here");
        assertEquals(0, bench.delete("t").errorCode());
        bench.succeed(request(FINISH));
    }

    @Test
    void clientsAddPartitionsOnlyWhereTheyMayWrite() {
        assertEquals(POLICY_VIOLATION, grow(3));
        bench.succeed("t", MOVE);
        assertEquals(POLICY_VIOLATION, grow(MirrorPartitions.MAX_PARTITIONS + 1));
        assertEquals(ErrorCode.NONE, grow(3));
        assertEquals(-1, bench.topic("t").movedAt(2));
        bench.succeed("t", CLOSE);
        assertEquals(POLICY_VIOLATION, grow(4));
    }

    private ErrorCode grow(int count) {
        var topic = new CreatePartitionsRequest.CreatePartitionsTopic()
                .name("t")
                .count(count)
                .assignments(null);
        var request = new CreatePartitionsRequest().topics(List.of(topic));
        var response = bench.commit(bench.deciders.partitions.create(bench.image, request, Deciders.NO_QUOTA));
        return ErrorCode.of(response.results().get(0).errorCode());
    }

    @Test
    void notesChangeTogetherWithTheActionOrNotAtAll() {
        bench.succeed(bench.request(SET_FENCE, "t").notes(List.of(note("a", "1"), note("b", ""))));
        bench.refuse(bench.request(DETACH, "t").notes(List.of(note("a", "2"))), POLICY_VIOLATION, "write block");
        bench.succeed(request(NOTE).notes(List.of(note("a", null), note("c", null))));
        assertEquals(Map.of("b", ""), bench.mirror().notes());
    }

    @Test
    void notesAreBounded() {
        bench.refuse(request(NEXT_TURN).notes(List.of(note("", "1"))), INVALID_REQUEST, "1 to 300");
        bench.refuse(request(NOTE).notes(List.of(note("k".repeat(301), "1"))), INVALID_REQUEST, "1 to 300");
        bench.refuse(request(NOTE).notes(List.of(note("k", "ä".repeat(16_001)))), INVALID_REQUEST, "32000 bytes");
        bench.refuse(notes("k", 300, "x".repeat(32_000)), POLICY_VIOLATION, "has room for");
        for (var prefix : List.of("a", "b", "c", "d")) {
            bench.succeed(notes(prefix, 5_000, ""));
        }
        bench.refuse(notes("e", 1, ""), POLICY_VIOLATION, "20001 notes");
    }

    private static AlterMirrorRequest notes(String prefix, int count, String value) {
        return request(NOTE)
                .notes(IntStream.range(0, count)
                        .mapToObj(i -> note(prefix + i, value))
                        .toList());
    }

    @Test
    @Tag("slow")
    void theLargestTopicsPassThroughAllStatesAndAreForgottenInSteps() {
        for (var name : List.of("a", "b")) {
            bench.succeed(request(ADD_TOPICS, ofSource(name, MirrorPartitions.MAX_PARTITIONS)));
            bench.succeed(name, RECOPY, MOVE, CLOSE);
            bench.succeed(notes(name, 6_000, ""));
        }
        bench.delete("t");
        int steps = 1;
        for (; bench.ask(request(FINISH)).errorCode() == MirrorsDecider.UNFINISHED.code(); steps++) {
            assertTrue(bench.mirror().exists());
        }
        assertEquals(4, steps);
        assertFalse(bench.mirror().exists());
        assertEquals(Collections.nCopies(MirrorPartitions.MAX_PARTITIONS, FIRST_EPOCH + 4), bench.epochs("b"));
        assertEquals(
                Set.of("mirror-counters", "mirror-imported-ids"),
                bench.image
                        .records()
                        .filter(BarnabasImage::isOwn)
                        .map(record -> ((ConfigRecord) record).resourceName())
                        .collect(Collectors.toSet()));
    }
}
