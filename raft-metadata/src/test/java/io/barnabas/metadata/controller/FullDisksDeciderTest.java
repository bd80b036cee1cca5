package io.barnabas.metadata.controller;

import java.util.List;

import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.DirectoryIds;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.FullLogDirsRequest;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FullDisksDeciderTest {
    private final Deciders deciders = new Deciders();
    private MetadataImage image = Deciders.topic(Deciders.cluster(1, 2, 3), "t", 1, 1, 2, 3);

    private ErrorCode report(int broker, FullLogDirsRequest request) {
        request.brokerId(broker).brokerEpoch(image.cluster().broker(broker).epoch());
        var decision = deciders.fullDisks.report(image, request);
        image = image.applyAll(decision.records());
        return ErrorCode.of(decision.response().errorCode());
    }

    private void full(int broker) {
        assertEquals(
                ErrorCode.NONE,
                report(broker, new FullLogDirsRequest().fullLogDirs(List.of(Deciders.directory(broker)))));
    }

    private void almostFull(int broker) {
        assertEquals(
                ErrorCode.NONE,
                report(broker, new FullLogDirsRequest().almostFullLogDirs(List.of(Deciders.directory(broker)))));
    }

    private void hasSpace(int broker) {
        assertEquals(ErrorCode.NONE, report(broker, new FullLogDirsRequest()));
    }

    private PartitionImage partition() {
        return image.topics().byName("t").partition(0);
    }

    @Test
    void anotherReplicaLeadsAndNobodyWaitsForTheFullOne() {
        int epoch = partition().leaderEpoch();
        full(1);
        assertEquals(2, partition().leader());
        assertEquals(List.of(2, 3), partition().isr());
        assertEquals(epoch + 1, partition().leaderEpoch());
    }

    @Test
    void aReplicaThatCanStillFollowStaysInSync() {
        almostFull(1);
        assertEquals(2, partition().leader());
        assertEquals(List.of(1, 2, 3), partition().isr());
    }

    @Test
    void aFollowerThatLeavesHasToAskForRecordsBeforeItIsBack() {
        int epoch = partition().leaderEpoch();
        full(3);
        assertEquals(1, partition().leader());
        assertEquals(List.of(1, 2), partition().isr());
        assertEquals(epoch + 1, partition().leaderEpoch());
    }

    @Test
    void aReplicaThatIsNeededStaysInSync() {
        image = image.apply(Deciders.config(ResourceType.TOPIC, "t", "min.insync.replicas", "3"));
        full(1);
        assertEquals(2, partition().leader());
        assertEquals(List.of(1, 2, 3), partition().isr());
    }

    @Test
    void nothingChangesAgainWhenTheReportIsRepeatedOrAllDisksAreFull() {
        for (int broker : new int[] {1, 2, 3}) {
            almostFull(broker);
        }
        assertEquals(3, partition().leader());
        int epoch = partition().partitionEpoch();
        for (int broker : new int[] {1, 2, 3, 1, 2, 3}) {
            almostFull(broker);
        }
        assertEquals(epoch, partition().partitionEpoch());
    }

    @Test
    void leadershipReturnsOnceThereIsSpace() {
        almostFull(1);
        assertTrue(deciders.electPreferred(image).records().isEmpty());
        hasSpace(1);
        image = image.applyAll(deciders.electPreferred(image).records());
        assertEquals(1, partition().leader());
    }

    @Test
    void aNewReplicaWithoutADirectoryGivesWayIfAllDisksOfItsBrokerHang() {
        image = image.apply(new PartitionChangeRecord()
                .topicId(image.topics().byName("t").id())
                .partitionId(0)
                .directories(List.of(DirectoryIds.UNASSIGNED, Deciders.directory(2), Deciders.directory(3))));
        report(1, new FullLogDirsRequest().hungLogDirs(List.of(Deciders.directory(1))));
        assertEquals(2, partition().leader());
        assertEquals(List.of(2, 3), partition().isr());
    }

    @Test
    void anEarlierProcessIsNotHeard() {
        var request = new FullLogDirsRequest().brokerId(1).brokerEpoch(3);
        assertEquals(
                ErrorCode.STALE_BROKER_EPOCH.code(),
                deciders.fullDisks.report(image, request).response().errorCode());
    }
}
