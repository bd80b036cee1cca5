package io.barnabas.broker.admin;

import java.util.List;

import io.barnabas.broker.telemetry.CheckResult;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.PartitionRecord;
import io.barnabas.protocol.metadata.RegisterBrokerRecord;
import io.barnabas.protocol.metadata.TopicRecord;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

class CatchUpTest {
    private static final Uuid TOPIC = Uuid.random();
    private static final long EPOCH = 7;
    private static final CheckResult READY = CheckResult.pass("ready");

    private final CatchUp catchUp = new CatchUp(1, true);
    private MetadataImage image = MetadataImage.EMPTY
            .apply(new RegisterBrokerRecord().brokerId(1).brokerEpoch(EPOCH).fenced(false))
            .apply(new TopicRecord().topicId(TOPIC).name("t"));

    @Test
    void waitsForEachOwnReplica() {
        set(partition(0, 2).isr(List.of(1, 2)));
        set(partition(1, 2));
        assertEquals(CheckResult.fail("Replicas that are not in sync yet: 1, such as t-1."), check());
        set(partition(1, 2).isr(List.of(1, 2)));
        assertEquals(READY, check());
    }

    @Test
    void aSecuredNodeNamesNoTopic() {
        set(partition(0, 2));
        assertEquals(
                CheckResult.fail("Replicas that are not in sync yet: 1."),
                new CatchUp(1, false).insyncz(READY, image, EPOCH));
    }

    @Test
    void replicasOfOthersAndNewOnesDoNotCount() {
        set(partition(0, 2).replicas(List.of(2, 3)));
        set(partition(1, 2).addingReplicas(List.of(1)));
        assertEquals(READY, check());
    }

    @Test
    void fallingBehindLaterDoesNotCountButBeingFencedDoes() {
        assertEquals(READY, check());
        set(partition(0, 2));
        assertEquals(READY, check());
        var fenced = CheckResult.fail("fenced");
        assertEquals(fenced, catchUp.insyncz(fenced, image, EPOCH));
    }

    @Test
    void aPartitionCountsOnlyOnceItHasALeader() {
        set(partition(0, PartitionImage.NO_LEADER).isr(List.of()));
        assertEquals(CheckResult.pass("ready\nReplicas that have no leader to copy from: 1."), check());
        set(partition(0, 2));
        assertFalse(check().passes());
    }

    @Test
    void metadataFromBeforeTheRestartProvesNothing() {
        set(partition(0, 2).isr(List.of(1, 2)));
        assertFalse(catchUp.insyncz(READY, image, EPOCH + 1).passes());
        assertFalse(catchUp.insyncz(READY, MetadataImage.EMPTY, EPOCH).passes());
    }

    private CheckResult check() {
        return catchUp.insyncz(READY, image, EPOCH);
    }

    private void set(PartitionRecord partition) {
        image = image.apply(partition);
    }

    /** A partition whose replica on broker 1 is not in sync. */
    private static PartitionRecord partition(int number, int leader) {
        return new PartitionRecord()
                .topicId(TOPIC)
                .partitionId(number)
                .replicas(List.of(1, 2))
                .isr(List.of(2))
                .leader(leader);
    }
}
