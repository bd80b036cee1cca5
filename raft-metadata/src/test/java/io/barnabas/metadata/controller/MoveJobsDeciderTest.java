package io.barnabas.metadata.controller;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.MoveCause;
import io.barnabas.metadata.image.MoveJob;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.ReplicaMove;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterMoveJobRequest;
import io.barnabas.protocol.message.AlterMoveJobResponse;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.metadata.RegisterBrokerRecord;
import io.barnabas.protocol.metadata.UnregisterBrokerRecord;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.move.MoveJobAction;
import io.barnabas.protocol.move.MoveJobState;
import io.barnabas.protocol.move.MoveTask;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MoveJobsDeciderTest {
    private static final String RATE = "leader.replication.throttled.rate";
    private static final String LEADERS = "leader.replication.throttled.replicas";
    private static final String FOLLOWERS = "follower.replication.throttled.replicas";
    private static final String MINIMUM = "min.insync.replicas";
    private static final String CORDON = "cordoned.log.dirs";

    private final Deciders deciders = new Deciders();
    private MetadataImage image = Deciders.topic(Deciders.cluster(1, 2, 3, 4), "t", 1, 1, 2);

    private long wallClockMs;

    MoveJobsDeciderTest() {
        for (var broker : image.cluster().brokers()) {
            var upgraded = broker.toRecord();
            upgraded.features()
                    .add(new RegisterBrokerRecord.BrokerFeature()
                            .name(BarnabasVersion.FEATURE)
                            .maxSupportedVersion(BarnabasVersion.LATEST));
            image = image.apply(upgraded);
        }
    }

    private MoveJobsDecider decider() {
        return new MoveJobsDecider(image, deciders.effective, deciders.configs);
    }

    private <R> R commit(Decision<R> decision) {
        image = image.applyAll(RecordBatchCodec.decode(RecordBatchCodec.encode(decision.records())));
        var snapshot = image.records().toList();
        assertEquals(image.moves(), MetadataImage.EMPTY.applyAll(snapshot).moves());
        if (!BarnabasVersion.TYPED_RECORDS.isEnabled(image)) {
            Stream.concat(snapshot.stream(), decision.records().stream())
                    .forEach(record -> assertTrue(record.apiKey() < 1_000, "0.3.0 cannot read " + record));
        }
        return decision.response();
    }

    private AlterMoveJobResponse alter(AlterMoveJobRequest request) {
        return commit(decider().alter(request, wallClockMs, "User:a"));
    }

    private AlterMoveJobResponse alter(MoveJobAction action) {
        return alter(new AlterMoveJobRequest().action(EnumCodes.encode(action)).jobId(job().id()));
    }

    private static AlterMoveJobRequest removal(int broker) {
        return new AlterMoveJobRequest()
                .kind(EnumCodes.encode(MoveTask.Kind.REMOVE))
                .brokerId(broker)
                .bytesPerSecond(2_048);
    }

    private MoveJob job() {
        return image.moves().job();
    }

    private PartitionImage partition() {
        return image.topics().byName("t").partition(0);
    }

    private ReplicaMove move(Integer... target) {
        var move = new ReplicaMove(
                Deciders.idOf("t"), 0, MoveCause.JOB, partition().replicas(), List.of(target), List.of(), 2_048, "");
        commit(new PlannedMovesDecider(deciders.effective)
                .apply(
                        image,
                        List.of(new PlannedMove(move.topicId(), 0, partition().partitionEpoch(), move)),
                        image));
        return move;
    }

    private void set(ResourceType type, String name, String key, String value) {
        image = image.apply(Deciders.config(type, name, key, value));
    }

    private void assertRefused(ErrorCode error, AlterMoveJobRequest request) {
        var before = image;
        assertEquals(error, ErrorCode.of(alter(request).errorCode()), request::toString);
        assertEquals(before, image);
    }

    @Test
    void theSameTaskOnlyChangesTheRateAndAnotherIsRefused() {
        int id = alter(removal(1)).jobId();
        move(3, 2);
        assertRefused(ErrorCode.REASSIGNMENT_IN_PROGRESS, removal(2));
        assertEquals(id, alter(removal(1).bytesPerSecond(4_096)).jobId());
        assertEquals(4_096, image.moves().ofJobs().get(0).bytesPerSecond());
    }

    @Test
    void aRemovalTakesBackThePausedMovesToItsBroker() {
        alter(removal(1));
        move(3, 2);
        alter(MoveJobAction.PAUSE);
        assertEquals(0, alter(removal(3)).movesUnderWay());
        assertEquals(List.of(1, 2), partition().replicas());
        assertEquals(List.of(1, 3), job().cordonedBrokers());
    }

    @Test
    void aMoveIsTakenBackOnlyToAnOldReplicaThatHasAllRecords() {
        set(ResourceType.TOPIC, "t", "unclean.leader.election.enable", "true");
        alter(removal(1));
        var move = move(3, 4);
        // Broker 1 lags, and broker 2 is down.
        var change = new PartitionChangeRecord()
                .topicId(move.topicId())
                .partitionId(0)
                .leader(3);
        image = Deciders.fence(image, 2).apply(change.isr(List.of(2, 3)));
        assertTrue(alter(MoveJobAction.CANCEL).errorMessage().startsWith("t-0 cannot be moved back"));
        assertEquals(List.of(move), image.moves().ofJobs());

        image = image.apply(change.isr(List.of(1, 3)));
        assertEquals(0, alter(MoveJobAction.CANCEL).errorCode());
        assertEquals(List.of(1, 2), partition().replicas());
        assertFalse(image.moves().isBusy());
    }

    @Test
    void aCordonEndsWithItsBroker() {
        alter(removal(4));
        var unregistration = new UnregisterBrokerRecord()
                .brokerId(4)
                .brokerEpoch(image.cluster().broker(4).epoch());
        commit(decider().after(Decision.of(List.of(unregistration), null)));
        assertEquals(List.of(), job().cordonedBrokers());
    }

    @Test
    void badRequestsChangeNothing() {
        byte replicate = EnumCodes.encode(MoveTask.Kind.REPLICATE);
        List.of(
                        removal(-1),
                        removal(1).action((byte) 9),
                        removal(1).kind((byte) -1),
                        removal(1).bytesPerSecond(0),
                        removal(1).kind(replicate),
                        removal(1).kind(replicate).replicationFactor(5),
                        removal(1).kind(replicate).replicationFactor(1).topics(List.of("none")))
                .forEach(request -> assertRefused(ErrorCode.INVALID_REQUEST, request));
    }

    @Test
    void aBrokerOfAnEarlierReleaseCanBeRemovedOnlyWhenItIsDown() {
        image = image.apply(image.cluster().broker(4).toRecord().features(List.of()));
        assertRefused(ErrorCode.UNSUPPORTED_VERSION, removal(4));
        image = Deciders.fence(image, 4);
        assertEquals(0, alter(removal(4)).errorCode());
    }

    private void leaveRemovalOfEarlierRelease() {
        var move = move(3, 2);
        image = image.apply(move.removal());
        set(ResourceType.BROKER, "", RATE, "7000");
        set(ResourceType.BROKER, "1", CORDON, "*");
        set(ResourceType.TOPIC, "t", LEADERS, "0:1,0:2");
        set(ResourceType.TOPIC, "t", FOLLOWERS, "0:3");
        set(ResourceType.TOPIC, "t", MINIMUM, "2");
        set(ResourceType.BROKER, "", "balance.commands", "move:1:host:x");
        set(
                ResourceType.BROKER,
                "",
                LegacyMoveNote.KEY,
                String.join(
                        ";",
                        "by 1 cluster remove 1",
                        "broker  " + RATE,
                        "broker 1 " + CORDON,
                        "broker 2 " + RATE + "  5 |",
                        "move t 0 1,2 3,2",
                        "move deleted 0 1 2",
                        "set broker  " + RATE + " 7000|",
                        "set broker 1 " + CORDON + " *|",
                        "set topic t " + FOLLOWERS + " 0:3|",
                        "set topic t " + LEADERS + " 0:1,0:2|",
                        "set topic t " + MINIMUM + " 2|",
                        "topic deleted " + LEADERS + " *|",
                        "topic t " + FOLLOWERS + " |",
                        "topic t " + LEADERS + " 7:1|",
                        "topic t " + MINIMUM + " 3|"));
    }

    @Test
    void raisingTheLevelTurnsANoteIntoAPausedJob() {
        var defaults = image.configs().of(ResourceType.BROKER, "");
        leaveRemovalOfEarlierRelease();
        commit(decider().after(Decision.of(List.of(BarnabasVersion.latestRecord()), null)));
        assertEquals(defaults, image.configs().of(ResourceType.BROKER, ""));
        assertEquals(Map.of(), image.configs().of(ResourceType.BROKER, "1"));
        assertEquals(Map.of(RATE, " 5 "), image.configs().of(ResourceType.BROKER, "2"));
        assertEquals(
                Map.of(FOLLOWERS, "", LEADERS, "7:1", MINIMUM, "3"),
                image.configs().of(ResourceType.TOPIC, "t"));
        assertEquals(MoveTask.remove(1), image.moves().task());
        assertEquals(MoveJobState.PAUSED, job().state());
        assertEquals(List.of(1), job().cordonedBrokers());
        assertEquals(7_000, image.moves().ofJobs().get(0).bytesPerSecond());
    }

    @Test
    void keepsWhatAnOperatorHasSetSinceTheNoteAndRestoresWhatKafkasToolHasDeleted() {
        leaveRemovalOfEarlierRelease();
        set(ResourceType.TOPIC, "t", MINIMUM, "4");
        set(ResourceType.TOPIC, "t", FOLLOWERS, "*");
        set(ResourceType.TOPIC, "t", LEADERS, null);
        set(ResourceType.BROKER, "", RATE, "20000");
        assertTrue(alter(MoveJobAction.CANCEL).summary().contains("Node 1 is no longer cordoned."));
        assertEquals(List.of(1, 2), partition().replicas());
        assertEquals(
                Map.of(FOLLOWERS, "*", LEADERS, "7:1", MINIMUM, "4"),
                image.configs().of(ResourceType.TOPIC, "t"));
        assertEquals("20000", image.configs().of(ResourceType.BROKER, "").get(RATE));
    }

    @Test
    void aJobWaitsWhileACommandOfTheEarlierReleaseIsAtWork() {
        leaveRemovalOfEarlierRelease();
        assertRefused(ErrorCode.OPERATION_NOT_ATTEMPTED, removal(1));
        wallClockMs += 21_000;
        assertEquals(1, alter(removal(1)).movesUnderWay());
    }

    @Test
    void aNoteLowersNoMinimum() {
        set(ResourceType.TOPIC, "t", MINIMUM, "2");
        set(
                ResourceType.BROKER,
                "",
                LegacyMoveNote.KEY,
                "by 1 c;topic t " + MINIMUM + " 1|;set topic t " + MINIMUM + " 2|");
        assertEquals(0, alter(removal(1)).errorCode());
        assertEquals(Map.of(MINIMUM, "2"), image.configs().of(ResourceType.TOPIC, "t"));
    }

    @Test
    void aDamagedNoteOrOneAboutOtherKeysIsRefused() {
        for (var text : List.of("", "by x y", "by 1 c;move t", "by 1 c;other a b", "by 1 c;topic t retention.ms 1|")) {
            set(ResourceType.BROKER, "", LegacyMoveNote.KEY, text);
            assertRefused(ErrorCode.INVALID_REQUEST, removal(1));
        }
    }
}
