package io.barnabas.metadata.controller;

import java.util.List;

import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.metadata.BrokerRegistrationChangeRecord;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PlannedMovesDeciderTest {
    private final PlannedMovesDecider decider = new PlannedMovesDecider(new Deciders().effective);
    private MetadataImage image = Deciders.topic(Deciders.cluster(1, 2, 3, 4), "t", 1, 1, 2);

    private PartitionImage partition() {
        return image.topics().byName("t").partition(0);
    }

    private PlannedMove plan(Integer... target) {
        return new PlannedMove(Deciders.idOf("t"), 0, partition().partitionEpoch(), List.of(target));
    }

    private boolean accepts(PlannedMove move) {
        var decision = decider.apply(image, List.of(move), image.cluster());
        image = image.applyAll(decision.records());
        assertEquals(decision.response().size(), decision.records().size());
        return decision.response().contains(move);
    }

    private void change(PartitionChangeRecord change) {
        image = image.apply(change.topicId(Deciders.idOf("t")).partitionId(0));
    }

    private void cordon(int broker) {
        image = image.apply(new BrokerRegistrationChangeRecord()
                .brokerId(broker)
                .brokerEpoch(image.cluster().broker(broker).epoch())
                .cordonedLogDirs(List.of(Deciders.directory(broker))));
    }

    @Test
    void aMoveIsAnOrdinaryReassignmentThatCanBeCancelled() {
        assertFalse(accepts(plan()));
        assertTrue(accepts(plan(1, 3)));
        assertEquals(List.of(3), partition().addingReplicas());
        assertEquals(List.of(2), partition().removingReplicas());
        assertFalse(accepts(plan(1, 2, 4)), "it does not replace one under way");
        assertTrue(accepts(plan()));
        assertEquals(List.of(1, 2), partition().replicas());
    }

    @Test
    void aMoveIsCancelledUnderANewLeaderIfAnOldReplicaIsInSync() {
        assertTrue(accepts(plan(3, 4)));
        change(new PartitionChangeRecord().isr(List.of(2, 3)).leader(3));
        assertTrue(accepts(plan()));
        assertEquals(List.of(1, 2), partition().replicas());
        assertEquals(2, partition().leader());
    }

    @Test
    void aPartitionThatHasChangedSinceThePlanStays() {
        var move = plan(1, 3);
        change(new PartitionChangeRecord().isr(List.of(1)));
        assertFalse(accepts(move));
        assertFalse(accepts(new PlannedMove(Deciders.idOf("deleted"), 0, 8, List.of(1, 3))));
    }

    @Test
    void nothingMovesIfABrokerHasGoneSinceThePlan() {
        var decision = decider.apply(Deciders.fence(image, 4), List.of(plan(1, 3)), image.cluster());
        assertEquals(List.of(), decision.records());
        assertTrue(decision.response().isEmpty());
    }

    @Test
    void newReplicasGoOnlyToActiveBrokersWithoutACordon() {
        image = Deciders.fence(image, 3);
        cordon(4);
        for (int target : List.of(1, 3, 4, 5)) {
            assertFalse(accepts(plan(1, target)), "to " + target);
        }
        assertFalse(accepts(plan(1)), "fewer replicas");
    }

    @Test
    void aCordonedBrokerMayKeepItsReplica() {
        cordon(1);
        assertTrue(accepts(plan(1, 3)));
    }

    @Test
    void theOnlyCompleteCopyIsNeverGivenUp() {
        image = image.apply(Deciders.config(ResourceType.TOPIC, "t", "unclean.leader.election.enable", "true"));
        assertTrue(accepts(plan(3, 4)));
        change(new PartitionChangeRecord().isr(List.of(3)).leader(3));
        assertFalse(accepts(plan()));
    }

    @Test
    void aPartitionWithoutALeaderStays() {
        change(new PartitionChangeRecord().leader(PartitionImage.NO_LEADER));
        assertFalse(accepts(plan(3, 2)));
    }
}
