package io.barnabas.broker.balance;

import java.util.List;

import io.barnabas.metadata.controller.LegacyMoveNote;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.message.DescribeMoveJobResponse;
import io.barnabas.protocol.move.EnumCodes;

/**
 * What the metadata does not say about a job, for other threads.
 *
 * @param bytesCopied by the moves under way
 * @param bytesPerSecond their throttle; 0 if the job waits for the reassignments of others
 */
record JobProgress(
        int jobId,
        int movesDone,
        int movesLeft,
        long bytesCopied,
        long bytesLeft,
        long bytesPerSecond,
        List<String> notices) {
    static final JobProgress NONE = new JobProgress(0, 0, 0, 0, 0, 0, List.of());

    DescribeMoveJobResponse describe(MetadataImage image) {
        var job = image.moves().job();
        var response = new DescribeMoveJobResponse()
                .jobId(job.id())
                .command(image.moves().task().command())
                .state(EnumCodes.encode(job.state()))
                .cordonedBrokers(job.cordonedBrokers())
                .movesDone(job.movesDone())
                .bytesDone(job.bytesDone())
                .elected(job.elected())
                .cancellation(job.cancellation())
                .hasLegacyNote(LegacyMoveNote.text(image) != null);
        job.obstacles().forEach(obstacle -> response.obstacles()
                .add(new DescribeMoveJobResponse.JobObstacle()
                        .subject(obstacle.subject())
                        .reason(obstacle.reason())));
        if (job.id() == jobId) {
            response.notices(notices);
            // Otherwise a move that has just finished would count as done and as left.
            if (job.isRunning() && job.movesDone() == movesDone) {
                response.movesLeft(movesLeft)
                        .bytesDone(job.bytesDone() + bytesCopied)
                        .bytesLeft(bytesLeft)
                        .bytesPerSecond(bytesPerSecond);
            }
        }
        return response;
    }
}
