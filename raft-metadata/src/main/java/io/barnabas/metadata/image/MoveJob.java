package io.barnabas.metadata.image;

import java.util.List;

import io.barnabas.protocol.metadata.MoveJobRecord;
import io.barnabas.protocol.metadata.MoveJobRecord.StoredObstacle;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.move.MoveJobState;

/** The newest job that moves replicas. The schema of {@link MoveJobRecord} explains the fields. */
public record MoveJob(
        int id,
        MoveJobState state,
        long bytesPerSecond,
        List<Integer> cordonedBrokers,
        List<Integer> expectedBrokers,
        int movesDone,
        long bytesDone,
        int elected,
        String cancellation,
        List<StoredObstacle> obstacles) {
    static final MoveJob NONE = new MoveJob(0, MoveJobState.ENDED, 0, List.of(), List.of(), 0, 0, 0, "", List.of());

    static MoveJob of(MoveJobRecord record) {
        return new MoveJob(
                record.jobId(),
                EnumCodes.decode(MoveJobState.values(), record.state()),
                record.bytesPerSecond(),
                List.copyOf(record.cordonedBrokers()),
                List.copyOf(record.expectedBrokers()),
                record.movesDone(),
                record.bytesDone(),
                record.elected(),
                record.cancellation(),
                List.copyOf(record.obstacles()));
    }

    public MoveJobRecord toRecord() {
        return toRecord(state);
    }

    public MoveJobRecord toRecord(MoveJobState next) {
        return new MoveJobRecord()
                .jobId(id)
                .state(EnumCodes.encode(next))
                .bytesPerSecond(bytesPerSecond)
                .cordonedBrokers(cordonedBrokers)
                .expectedBrokers(expectedBrokers)
                .movesDone(movesDone)
                .bytesDone(bytesDone)
                .elected(elected)
                .cancellation(cancellation)
                .obstacles(obstacles);
    }

    public boolean isRunning() {
        return state == MoveJobState.RUNNING;
    }
}
