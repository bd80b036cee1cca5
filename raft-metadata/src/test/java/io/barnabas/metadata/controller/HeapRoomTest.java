package io.barnabas.metadata.controller;

import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

import io.barnabas.metadata.controller.limits.HeapRoom;
import io.barnabas.metadata.controller.limits.PartitionHeap;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest.ReassignablePartition;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest.ReassignableTopic;
import io.barnabas.protocol.message.CreatePartitionsRequest;
import io.barnabas.protocol.message.CreatePartitionsRequest.CreatePartitionsTopic;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsRequest.CreatableReplicaAssignment;
import io.barnabas.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.barnabas.protocol.message.CreateTopicsResponse.CreatableTopicResult;
import io.barnabas.protocol.metadata.PartitionRecord;
import io.barnabas.protocol.metadata.RegisterBrokerRecord;
import io.barnabas.protocol.metadata.RemoveTopicRecord;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Broker 1 has room for about 1,550 replicas. Broker 2 is of a release that does not report its heap. */
class HeapRoomTest {
    private static final short REFUSED = ErrorCode.POLICY_VIOLATION.code();

    private final Deciders deciders = new Deciders();
    private MetadataImage image = Deciders.cluster(2).apply(registration(1, 32));

    private static RegisterBrokerRecord registration(int broker, long heapMib) {
        var heap = new PartitionHeap(heapMib << 20).asFeature();
        var record = Deciders.registration(broker, false);
        record.features()
                .add(new RegisterBrokerRecord.BrokerFeature()
                        .name(heap.name())
                        .minSupportedVersion(heap.minSupportedVersion())
                        .maxSupportedVersion(heap.maxSupportedVersion()));
        return record;
    }

    private static CreatableTopic everywhere(String name, int partitions) {
        return new CreatableTopic().name(name).numPartitions(partitions).replicationFactor((short) 2);
    }

    private static CreatableTopic on(int broker, String name, int partitions) {
        var topic = new CreatableTopic().name(name).numPartitions(-1).replicationFactor((short) -1);
        for (int i = 0; i < partitions; i++) {
            topic.assignments()
                    .add(new CreatableReplicaAssignment().partitionIndex(i).brokerIds(List.of(broker)));
        }
        return topic;
    }

    private List<CreatableTopicResult> create(CreatableTopic... topics) {
        var decision =
                deciders.topics.create(image, new CreateTopicsRequest().topics(List.of(topics)), Deciders.NO_QUOTA);
        image = image.applyAll(decision.records());
        return decision.response().topics();
    }

    private short error(CreatableTopic topic) {
        return create(topic).get(0).errorCode();
    }

    @Test
    void theTopicsOfARequestShareTheRoom() {
        var results = create(everywhere("a", 1_000), everywhere("b", 1_000), everywhere("c", 100));
        assertEquals(
                List.of((short) 0, REFUSED, (short) 0),
                results.stream().map(CreatableTopicResult::errorCode).toList());
        assertEquals(1_100, image.topics().replicasOn(1));
        assertEquals(1_100, image.topics().partitionCount());
        image = image.apply(new RemoveTopicRecord().topicId(results.get(0).topicId()));
        assertEquals(0, error(everywhere("b", 1_000)));
    }

    @Test
    void theRemedyThatTheRefusalNamesWorks() {
        var message = create(everywhere("a", 9_000)).get(0).errorMessage();
        var parts = Pattern.compile(
                        "Broker 1 would have 9000 replicas, .* 32 MiB has room for \\d+ .*KAFKA_HEAP_OPTS=-Xmx(\\d+)m.*")
                .matcher(message);
        assertTrue(parts.matches(), message);
        // The serial collector reports the heap without one survivor space.
        image = image.apply(registration(1, Long.parseLong(parts.group(1)) * 29 / 30));
        assertEquals(0, error(everywhere("a", 9_000)));
    }

    @Test
    void aBrokerWithoutNewReplicasNeedsRoomForTheMetadata() {
        assertEquals(0, error(on(2, "a", 9_000)));
        assertEquals(0, error(on(2, "b", 9_000)));
        assertEquals(0, error(on(2, "c", 9_000)));
        assertEquals(REFUSED, error(on(2, "d", 9_000)));
    }

    @Test
    void groupsStillWorkOnAFullBroker() {
        assertEquals(0, error(everywhere("a", 1_550)));
        assertEquals(REFUSED, error(everywhere("b", 50)));
        assertEquals(0, error(everywhere("__consumer_offsets", 50)));
        assertEquals(REFUSED, error(everywhere("__transaction_state", 5_000)));
    }

    @Test
    void addedPartitionsMustFit() {
        create(everywhere("a", 1), everywhere("b", 1));
        var request = new CreatePartitionsRequest()
                .topics(List.of(
                        new CreatePartitionsTopic().name("a").count(1_000).assignments(null),
                        new CreatePartitionsTopic().name("b").count(1_000).assignments(null)));
        var decision = deciders.partitions.create(image, request, Deciders.NO_QUOTA);
        assertEquals(REFUSED, decision.response().results().get(1).errorCode());
        assertEquals(999, decision.records().size());
    }

    @Test
    void aReassignmentFillsABrokerOnlyToItsLimitAndMayAlwaysEmptyIt() {
        assertEquals(0, error(on(2, "a", 2_000)));
        long most = new PartitionHeap(32 << 20).maxReplicas(1, 2_000);
        assertEquals(most, reassign(List.of(2, 1)));
        assertEquals(most, image.topics().replicasOn(1));

        image = image.apply(registration(1, 17));
        assertEquals(2_000, reassign(List.of(2)));
        assertEquals(0, image.topics().replicasOn(1));
    }

    /** Returns how many partitions of topic "a" were accepted. */
    private long reassign(List<Integer> replicas) {
        var topic = new ReassignableTopic().name("a");
        for (int i = 0; i < 2_000; i++) {
            topic.partitions().add(new ReassignablePartition().partitionIndex(i).replicas(replicas));
        }
        var decision =
                deciders.reassignments.alter(image, new AlterPartitionReassignmentsRequest().topics(List.of(topic)));
        image = image.applyAll(decision.records());
        return decision.response().responses().get(0).partitions().stream()
                .filter(partition -> partition.errorCode() == 0)
                .count();
    }

    @Test
    void theControllerNeedsRoomForTheMetadata() {
        var room = new HeapRoom(Deciders.cluster(2), new PartitionHeap(20 << 20));
        var partitions = Collections.nCopies(5_000, new PartitionRecord().replicas(List.of(2)));
        assertNull(room.addPartitions("a", partitions));
        var message = room.addPartitions("b", partitions).message();
        assertTrue(message.matches(".*10000 partitions.*20 MiB of the active controller.*KAFKA_HEAP_OPTS.*"), message);
    }
}
