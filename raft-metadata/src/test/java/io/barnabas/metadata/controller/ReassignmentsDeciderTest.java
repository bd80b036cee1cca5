package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.DirectoryIds;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest;
import io.barnabas.protocol.message.AlterPartitionReassignmentsResponse.ReassignablePartitionResponse;
import io.barnabas.protocol.message.AlterPartitionRequest;
import io.barnabas.protocol.metadata.BrokerRegistrationChangeRecord;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ReassignmentsDeciderTest {
    private final Deciders deciders = new Deciders();
    private MetadataImage image = Deciders.topic(Deciders.cluster(1), "t", 1, 1);

    private ReassignablePartitionResponse alter(String topic, int partition, List<Integer> replicas) {
        var asked = new AlterPartitionReassignmentsRequest.ReassignableTopic().name(topic);
        asked.partitions()
                .add(new AlterPartitionReassignmentsRequest.ReassignablePartition()
                        .partitionIndex(partition)
                        .replicas(replicas));
        var request = new AlterPartitionReassignmentsRequest();
        request.topics().add(asked);
        var decision = deciders.reassignments.alter(image, request);
        image = image.applyAll(decision.records());
        return decision.response().responses().get(0).partitions().get(0);
    }

    private PartitionImage partition() {
        return image.topics().byName("t").partition(0);
    }

    @Test
    void aCordonedBrokerKeepsItsReplicaButGetsNoOther() {
        image = Deciders.topic(Deciders.cluster(1, 2, 3), "t", 1, 1);
        int holder = partition().replicas().get(0);
        int cordoned = holder % 3 + 1;
        int free = cordoned % 3 + 1;
        for (int broker : List.of(holder, cordoned)) {
            image = image.apply(new BrokerRegistrationChangeRecord()
                    .brokerId(broker)
                    .brokerEpoch(image.cluster().broker(broker).epoch())
                    .cordonedLogDirs(List.of(Deciders.directory(broker))));
        }
        assertEquals(
                ErrorCode.INVALID_REPLICA_ASSIGNMENT.code(),
                alter("t", 0, List.of(holder, cordoned)).errorCode());
        assertEquals(0, alter("t", 0, List.of(holder, free)).errorCode());
        assertEquals(List.of(free), partition().addingReplicas());
    }

    @Test
    void theOnlyBrokerAlreadyHasAllReplicas() {
        var before = partition();
        var answer = alter("t", 0, List.of(1));
        assertEquals(0, answer.errorCode());
        assertNull(answer.errorMessage());
        assertEquals(before, partition());
        assertEquals(
                ErrorCode.INVALID_REPLICA_ASSIGNMENT.code(),
                alter("t", 0, List.of(2)).errorCode());
        assertEquals(
                ErrorCode.INVALID_REPLICA_ASSIGNMENT.code(),
                alter("t", 0, List.of()).errorCode());
        assertEquals(
                ErrorCode.INVALID_REPLICA_ASSIGNMENT.code(),
                alter("t", 0, List.of(1, 1)).errorCode());
        assertEquals(
                ErrorCode.NO_REASSIGNMENT_IN_PROGRESS.code(),
                alter("t", 0, null).errorCode());
        assertEquals(
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code(),
                alter("t", 3, List.of(1)).errorCode());
        assertEquals(
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code(),
                alter("x", 0, List.of(1)).errorCode());
    }

    @Test
    void aReassignmentFromImportedMetadataCanBeCancelled() {
        image = image.apply(new PartitionChangeRecord()
                .topicId(Deciders.idOf("t"))
                .partitionId(0)
                .replicas(List.of(1, 2))
                .directories(List.of(Deciders.directory(1), Deciders.directory(2)))
                .addingReplicas(List.of(2)));
        assertTrue(partition().isReassigning());
        assertEquals(0, alter("t", 0, null).errorCode());
        assertFalse(partition().isReassigning());
        assertEquals(List.of(1), partition().replicas());
        assertEquals(List.of(Deciders.directory(1)), partition().directories());
        assertEquals(1, partition().leader());
    }

    private void inSync(Integer... isr) {
        var request = new AlterPartitionRequest()
                .brokerId(partition().leader())
                .brokerEpoch(image.cluster().broker(partition().leader()).epoch());
        var topic = new AlterPartitionRequest.TopicData().topicId(Deciders.idOf("t"));
        topic.partitions()
                .add(new AlterPartitionRequest.PartitionData()
                        .leaderEpoch(partition().leaderEpoch())
                        .partitionEpoch(partition().partitionEpoch())
                        .newIsrWithEpochs(List.of(isr).stream()
                                .map(id -> new AlterPartitionRequest.BrokerState()
                                        .brokerId(id)
                                        .brokerEpoch(-1))
                                .toList()));
        request.topics().add(topic);
        image = image.applyAll(deciders.replicas.alter(image, request).records());
    }

    @Test
    void aPartitionMovesWhenTheNewReplicasAreInSync() {
        image = Deciders.topic(Deciders.cluster(1, 2, 3, 4), "t", 1, 1, 2);
        int epoch = partition().leaderEpoch();

        assertEquals(0, alter("t", 0, List.of(4, 3)).errorCode());
        assertEquals(List.of(4, 3, 1, 2), partition().replicas());
        assertEquals(List.of(3, 4), partition().addingReplicas());
        assertEquals(List.of(1, 2), partition().removingReplicas());
        assertEquals(1, partition().leader());
        assertEquals(epoch, partition().leaderEpoch(), "adding replicas does not start a new epoch");

        inSync(1, 2, 3);
        assertTrue(partition().isReassigning());
        inSync(1, 2, 3, 4);

        assertFalse(partition().isReassigning());
        assertEquals(List.of(4, 3), partition().replicas());
        assertEquals(
                List.of(DirectoryIds.UNASSIGNED, DirectoryIds.UNASSIGNED),
                partition().directories(),
                "the brokers report where their new logs are");
        assertEquals(Set.of(3, 4), Set.copyOf(partition().isr()));
        assertEquals(4, partition().leader());
        assertEquals(epoch + 1, partition().leaderEpoch());
    }

    @Test
    void aNewOrderOfReplicasAppliesAtOnceAndKeepsTheLeader() {
        image = Deciders.topic(Deciders.cluster(1, 2), "t", 1, 1, 2);
        var before = partition();
        assertEquals(0, alter("t", 0, List.of(2, 1)).errorCode());
        assertEquals(List.of(2, 1), partition().replicas());
        assertFalse(partition().isReassigning());
        assertEquals(before.leader(), partition().leader());
        assertEquals(before.leaderEpoch(), partition().leaderEpoch());
    }

    @Test
    void fewerReplicasMustAllBeInSync() {
        image = Deciders.topic(Deciders.cluster(1, 2, 3), "t", 1, 1, 2, 3);
        inSync(1, 2);
        assertEquals(0, alter("t", 0, List.of(1, 3)).errorCode());
        assertTrue(partition().isReassigning());
        int epoch = partition().leaderEpoch();
        inSync(1, 2, 3);
        assertEquals(List.of(1, 3), partition().replicas());
        assertEquals(1, partition().leader());
        assertEquals(epoch + 1, partition().leaderEpoch(), "a removed replica cannot continue as a follower");
    }

    @Test
    void aReassignmentCanBeCancelledOrReplaced() {
        image = Deciders.topic(Deciders.cluster(1, 2, 3, 4), "t", 1, 1, 2);
        alter("t", 0, List.of(3, 4));
        alter("t", 0, List.of(1, 4));
        assertEquals(List.of(1, 4, 3, 2), partition().replicas());
        inSync(1, 2, 4);
        assertEquals(List.of(1, 4), partition().replicas());

        alter("t", 0, List.of(2, 3));
        int epoch = partition().leaderEpoch();
        assertEquals(0, alter("t", 0, null).errorCode());
        assertFalse(partition().isReassigning());
        assertEquals(List.of(1, 4), partition().replicas());
        assertEquals(epoch + 1, partition().leaderEpoch());
    }

    /** Clients repeat a request whose response they have missed. */
    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void aRepeatedRequestChangesNothing(int first) {
        image = Deciders.topic(Deciders.cluster(1, 2, 3, 4), "t", 1, 1);
        alter("t", 0, List.of(first, 2, 3));
        var before = partition();
        assertEquals(0, alter("t", 0, List.of(first, 2, 3)).errorCode());
        assertEquals(before, partition());
        assertEquals(0, alter("t", 0, null).errorCode());
        assertEquals(List.of(1), partition().replicas());
    }

    @Test
    void aTargetWithoutFurtherBrokersStillWaitsForItsNewReplicas() {
        image = Deciders.topic(Deciders.cluster(1, 2, 3), "t", 1, 1);
        alter("t", 0, List.of(1, 2, 3));
        alter("t", 0, List.of(3, 2, 1));
        assertEquals(List.of(2, 3), partition().addingReplicas());
        alter("t", 0, List.of(2, 1));
        assertEquals(List.of(2), partition().addingReplicas());
        inSync(1, 2);
        assertFalse(partition().isReassigning());
        assertEquals(List.of(2, 1), partition().replicas());
    }

    /** A request may name a partition again and again, and each time needs memory for a record. */
    @Test
    void aRequestChangesABoundedNumberOfPartitions() {
        image = Deciders.topic(Deciders.cluster(1, 2), "t", 1, 1);
        var topic = new AlterPartitionReassignmentsRequest.ReassignableTopic().name("t");
        for (int i = 0; i <= Decision.MAX_RECORDS; i++) {
            topic.partitions().add(new AlterPartitionReassignmentsRequest.ReassignablePartition().replicas(List.of(2)));
        }
        var request = new AlterPartitionReassignmentsRequest();
        request.topics().add(topic);

        var decision = deciders.reassignments.alter(image, request);

        assertEquals(Decision.MAX_RECORDS, decision.records().size());
        var results = decision.response().responses().get(0).partitions();
        assertEquals(0, results.get(Decision.MAX_RECORDS - 1).errorCode());
        assertEquals(
                ErrorCode.UNKNOWN_SERVER_ERROR.code(),
                results.get(Decision.MAX_RECORDS).errorCode());
    }

    /** The old replica has failed, and only a new one is in sync. So cancelling loses records. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void afterAnUncleanCancellationTheOldReplicaLeadsWhenItReturns(boolean withElr) {
        image = Deciders.topic(Deciders.cluster(1, 2, 3), "t", 1, 1);
        image = withElr ? Deciders.withElr(image) : image;
        alter("t", 0, List.of(2, 3));
        inSync(1, 2);
        var records = new ArrayList<ApiMessage>();
        deciders.moves.left(image, 1, records);
        image = Deciders.fence(image.applyAll(records), 1);
        assertEquals(2, partition().leader());
        var refusal = alter("t", 0, null);
        assertEquals(ErrorCode.INVALID_REPLICA_ASSIGNMENT.code(), refusal.errorCode());
        assertEquals(
                "Unable to revert partition assignment for t:0 because it would require an unclean leader election.",
                refusal.errorMessage());

        image = image.apply(Deciders.config(ResourceType.TOPIC, "t", "unclean.leader.election.enable", "true"));
        assertEquals(0, alter("t", 0, null).errorCode());
        assertEquals(List.of(1), partition().replicas());
        assertEquals(PartitionImage.NO_LEADER, partition().leader());
        assertEquals(List.of(1), partition().isr());

        image = image.apply(Deciders.config(ResourceType.TOPIC, "t", "unclean.leader.election.enable", null));
        image = image.applyAll(deciders.brokers.electMissingLeaders(image).records());
        assertEquals(PartitionImage.NO_LEADER, partition().leader());
        records.clear();
        deciders.moves.returned(image, 1, records);
        image = image.applyAll(records);
        assertEquals(1, partition().leader());
        assertEquals(List.of(1), partition().isr());
    }
}
