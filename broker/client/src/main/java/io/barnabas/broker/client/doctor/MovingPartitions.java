package io.barnabas.broker.client.doctor;

import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.admin.ReassignmentAdmin;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.TopicPartition;

/**
 * The reassignments in progress, which the metadata does not show.
 *
 * @param keepWriting see {@link ReassignmentAdmin#keepsWritesGoing}
 */
public record MovingPartitions(Map<TopicPartition, ReassignmentAdmin.Ongoing> moves, boolean keepWriting) {
    private static final MovingPartitions NONE = new MovingPartitions(Map.of(), false);
    private static final int ANSWER_MS = 2_000;

    /** Asks only if a partition seems to refuse writes. Without a prompt answer, it is taken to do so. */
    public static MovingPartitions ifInDoubt(Client client, Stream<PartitionFacts> partitions) {
        if (partitions.noneMatch(
                partition -> partition.leader() >= 0 && partition.isr().size() < partition.neededInSync())) {
            return NONE;
        }
        try {
            return read(client.bounded(ANSWER_MS, client.clock().deadlineIn(ANSWER_MS), node -> false));
        } catch (ApiException noAnswer) {
            return NONE;
        }
    }

    static MovingPartitions read(Client client) {
        var admin = new ReassignmentAdmin(client);
        var moves = admin.list();
        return new MovingPartitions(moves, !moves.isEmpty() && admin.keepsWritesGoing());
    }

    public PartitionFacts applyTo(PartitionFacts partition) {
        var move = moves.get(partition.name());
        if (move == null) {
            return partition;
        }
        var moving = partition.movingFrom(move.before());
        return keepWriting ? moving.notWaitingForNewReplicas() : moving;
    }
}
