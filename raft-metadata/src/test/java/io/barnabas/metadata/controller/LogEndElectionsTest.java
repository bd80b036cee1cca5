package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.NodeAbility;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.message.ElectLeadersRequest;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.metadata.RegisterBrokerRecord;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.barnabas.metadata.image.PartitionImage.NO_LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;

class LogEndElectionsTest {
    private final Deciders deciders = new Deciders(1);
    private MetadataImage image = Deciders.cluster();

    LogEndElectionsTest() {
        List.of(1, 2, 3).forEach(broker -> register(broker, broker + 10));
        image = Deciders.topic(image, "t", 1, 1, 2, 3);
        while (partition().leaderEpoch() < 5) {
            image = image.apply(new PartitionChangeRecord()
                    .topicId(Deciders.idOf("t"))
                    .partitionId(0)
                    .leader(1));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLongestLogLeadsOnceAllHaveReported(boolean tracksElr) {
        image = tracksElr ? Deciders.withElr(image) : image;
        crashAll();
        assertEquals(NO_LEADER, report(3, -1, 0));
        assertEquals(NO_LEADER, report(1, 5, 100));
        assertEquals(2, report(2, 5, 1_000));
        assertEquals(List.of(2), partition().isr());
        assertEquals(List.of(), partition().lastKnownElr());
    }

    @ParameterizedTest
    @CsvSource({
        "4, 900, 5, 100, 5, 99, 2",
        "5, 100, 5, 100, 5, 100, 1",
        "-1, 0, -1, 0, -1, 0, 1",
        "4, 100, -1, 500, 5, 200, 2",
        "-1, 500, 4, 900, 5, 200, 1",
        "-1, 500, 4, 100, 5, 500, 3"
    })
    void epochsDecideBeforeOffsets(int epoch1, long end1, int epoch2, long end2, int epoch3, long end3, int leader) {
        crashAll();
        report(1, epoch1, end1);
        report(2, epoch2, end2);
        assertEquals(leader, report(3, epoch3, end3));
    }

    /** A changed byte in the header of a batch, which no checksum covers. */
    @ParameterizedTest
    @CsvSource({"99, 2", "100, 2", "101, 1"})
    void anEpochThatThePartitionNeverHadDoesNotDecide(long endOffset, int leader) {
        crashAll();
        report(1, 0x60000005, endOffset);
        report(2, 5, 100);
        assertEquals(leader, report(3, 5, 100));
    }

    @Test
    void itWaitsForTheBestReplicaAndAsksItAgainAfterARestart() {
        crashAll();
        report(1, 5, 1_000);
        image = Deciders.fence(image, 1);
        report(2, 5, 500);
        assertEquals(NO_LEADER, report(3, 5, 100));
        register(1, 99);
        assertEquals(NO_LEADER, report(3, 5, 100));
        assertEquals(2, report(1, -1, 0));
    }

    @Test
    void aReportOfAnEarlierEpochDoesNotCount() {
        crashAll();
        report(1, 5, 10);
        image = image.apply(new PartitionChangeRecord()
                .topicId(Deciders.idOf("t"))
                .partitionId(0)
                .leader(NO_LEADER));
        report(2, 5, 500);
        assertEquals(NO_LEADER, report(3, 5, 100));
        deciders.sessions.forgetOutdatedLogEnds(image);
        assertEquals(Map.of(), deciders.sessions.logEnds(image.cluster().broker(1)));
        assertEquals(1, report(1, 6, 600));
    }

    @Test
    void onlyAnIntactLastLeaderEndsTheWaitForOthers() {
        crashAll();
        image = Deciders.fence(image, 1);
        report(3, 5, 100);
        assertEquals(NO_LEADER, report(2, 5, 90, true));
        assertEquals(3, report(3, 5, 100, true));
    }

    @Test
    void anUncleanElectionTakesTheBestLiveReplica() {
        crashAll();
        image = Deciders.fence(image, 3);
        report(1, -1, 0);
        assertEquals(NO_LEADER, electUncleanly());
        assertEquals(NO_LEADER, report(2, 5, 100));
        assertEquals(2, electUncleanly());
    }

    @Test
    void theConfigForUncleanElectionsDoesSoToo() {
        crashAll();
        image = Deciders.fence(image, 3)
                .apply(Deciders.config(ResourceType.TOPIC, "t", "unclean.leader.election.enable", "true"));
        assertEquals(List.of(), deciders.brokers.electMissingLeaders(image).records());
        assertEquals(NO_LEADER, report(1, -1, 0));
        assertEquals(2, report(2, 5, 100));
    }

    @Test
    void anEmptyLogDoesNotWinAgainstABrokerOfAnEarlierRelease() {
        crashAll();
        image = image.apply(Deciders.registration(2, false));
        report(1, -1, 0);
        assertEquals(NO_LEADER, report(3, -1, 0));
        assertEquals(2, electUncleanly());
    }

    private void register(int broker, long epoch) {
        var record = Deciders.registration(broker, false).brokerEpoch(epoch);
        record.features()
                .add(new RegisterBrokerRecord.BrokerFeature()
                        .name(NodeAbility.LOG_ENDS.feature())
                        .maxSupportedVersion((short) 1));
        image = image.apply(record);
    }

    /** Broker 3 is the last leader. */
    private void crashAll() {
        for (int broker = 1; broker <= 3; broker++) {
            var records = new ArrayList<ApiMessage>();
            deciders.moves.crashed(image, broker, records);
            image = image.applyAll(records);
        }
    }

    private int report(int broker, int lastEpoch, long endOffset) {
        return report(broker, lastEpoch, endOffset, false);
    }

    /** Returns the leader afterwards. */
    private int report(int broker, int lastEpoch, long endOffset, boolean intact) {
        image = image.applyAll(deciders.reportLog(image, "t", broker, lastEpoch, endOffset, intact)
                .records());
        return partition().leader();
    }

    private int electUncleanly() {
        var request = new ElectLeadersRequest().electionType((byte) 1).topicPartitions(null);
        image = image.applyAll(
                deciders.partitions.elect(image, request, Set.of()).records());
        return partition().leader();
    }

    private PartitionImage partition() {
        return image.topics().byName("t").partition(0);
    }
}
