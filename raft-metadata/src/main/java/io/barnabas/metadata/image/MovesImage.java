package io.barnabas.metadata.image;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.MoveJobRecord;
import io.barnabas.protocol.metadata.MoveTaskRecord;
import io.barnabas.protocol.metadata.ReplicaMoveRecord;
import io.barnabas.protocol.move.MoveTask;
import io.barnabas.protocol.wire.ApiMessage;
import org.pcollections.TreePMap;

/** The newest job that moves replicas, and the reassignments that the controller has begun itself. Immutable. */
public record MovesImage(MoveTask task, MoveJob job, TreePMap<String, ReplicaMove> byKey) {
    static final MovesImage EMPTY = new MovesImage(MoveTask.BALANCE, MoveJob.NONE, TreePMap.empty());

    /** A record replaces the one with the same key. Returns null for a record that does not belong here. */
    static String key(ApiMessage record) {
        if (record instanceof ReplicaMoveRecord move) {
            return key(move.topicId(), move.partitionId());
        }
        return record instanceof MoveJobRecord ? "job" : record instanceof MoveTaskRecord ? "task" : null;
    }

    private static String key(Uuid topicId, int partition) {
        return topicId + ":" + partition;
    }

    /** Removes the move with this key. */
    static ReplicaMoveRecord removal(String key) {
        var parts = key.split(":", 2);
        return new ReplicaMoveRecord()
                .topicId(Uuid.parse(parts[0]))
                .partitionId(Integer.parseInt(parts[1]))
                .removed(true);
    }

    /** What to write for a record of this image, so that every node of the cluster can read it. */
    public static List<ApiMessage> write(MetadataImage image, ApiMessage record) {
        return LegacyConfigRecords.ifNeeded(image, null, record);
    }

    MovesImage with(ApiMessage record) {
        if (record instanceof ReplicaMoveRecord move) {
            return new MovesImage(
                    task, job, move.removed() ? byKey.minus(key(move)) : byKey.plus(key(move), ReplicaMove.of(move)));
        }
        return record instanceof MoveJobRecord next
                ? new MovesImage(task, MoveJob.of(next), byKey)
                : new MovesImage(MoveTask.of((MoveTaskRecord) record), job, byKey);
    }

    Stream<ApiMessage> records() {
        return Stream.concat(
                job.id() == 0 ? Stream.empty() : Stream.of(task.toRecord(), job.toRecord()),
                all().stream().map(ReplicaMove::toRecord));
    }

    public Collection<ReplicaMove> all() {
        return byKey.values();
    }

    /** Also those of earlier jobs. */
    public List<ReplicaMove> ofJobs() {
        return all().stream().filter(move -> move.cause() == MoveCause.JOB).toList();
    }

    /** Returns null if the controller is not moving this partition. */
    public ReplicaMove of(Uuid topicId, int partition) {
        return byKey.get(key(topicId, partition));
    }

    /** Whether the controller has work to do, even without the automatic balance. */
    public boolean isBusy() {
        return job.isRunning() || !byKey.isEmpty();
    }
}
