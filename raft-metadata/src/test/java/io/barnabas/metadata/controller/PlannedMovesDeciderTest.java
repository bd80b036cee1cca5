package io.barnabas.metadata.controller;

import java.util.List;

import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.MoveCause;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.ReplicaMove;
import io.barnabas.protocol.metadata.BrokerRegistrationChangeRecord;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.move.MoveJobState;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PlannedMovesDeciderTest {
    private final PlannedMovesDecider decider = new PlannedMovesDecider(new Deciders().effective);
    private MetadataImage image = Deciders.topic(Deciders.cluster(1, 2, 3, 4), "t", 1, 1, 2);

    private MoveCause cause = MoveCause.SHARE;

    private PartitionImage partition() {
        return image.topics().byName("t").partition(0);
    }

    private PlannedMove plan(Integer... target) {
        var move = new ReplicaMove(
                Deciders.idOf("t"), 0, cause, partition().oldReplicas(), List.of(target), List.of(), 1_024, "");
        return new PlannedMove(Deciders.idOf("t"), 0, partition().partitionEpoch(), target.length == 0 ? null : move);
    }

    private boolean accepts(PlannedMove move) {
        var decision = decider.apply(image, List.of(move), image);
        image = image.applyAll(decision.records());
        assertEquals(
                2 * decision.response().accepted().size(), decision.records().size());
        assertEquals(partition().isReassigning(), image.moves().isBusy());
        return decision.response().accepted().contains(move);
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
        assertFalse(accepts(new PlannedMove(Deciders.idOf("deleted"), 0, 8, move.begins())));
    }

    @Test
    void nothingMovesIfABrokerHasGoneSinceThePlan() {
        var decision = decider.apply(Deciders.fence(image, 4), List.of(plan(1, 3)), image);
        assertEquals(List.of(), decision.records());
        assertTrue(decision.response().accepted().isEmpty());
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
    void aReplacedMoveLeavesNoIncompleteReplicaBehind() {
        cause = MoveCause.JOB;
        assertTrue(accepts(plan(1, 3)));
        assertTrue(accepts(plan(1, 4)));
        assertEquals(List.of(1, 4, 2), partition().replicas());
        assertTrue(accepts(plan()));
        assertEquals(List.of(1, 2), partition().replicas());
    }

    @Test
    void nothingMovesIfTheJobHasChangedSinceThePlan() {
        var paused = image.apply(image.moves().job().toRecord(MoveJobState.PAUSED));
        assertEquals(
                List.of(), decider.apply(paused, List.of(plan(1, 3)), image).records());
        assertFalse(
                PlannedMovesDecider.store(paused, List.of(image.moves().job().toRecord()), image.moves())
                        .response());
    }

    @Test
    void aPartitionWithoutALeaderStays() {
        change(new PartitionChangeRecord().leader(PartitionImage.NO_LEADER));
        assertFalse(accepts(plan(3, 2)));
    }
}
