package io.barnabas.broker.tool.balance;

import java.util.ArrayDeque;
import java.util.Deque;

import io.barnabas.protocol.message.DescribeMoveJobResponse;

/** Estimates the time that the rest of a job takes. No I/O. */
final class ProgressEstimator {
    private static final int WINDOW_MS = 30_000;

    /**
     * The progress at one moment.
     *
     * @param secondsLeft null while nothing is being copied
     */
    record Estimate(int movesDone, int moves, long bytesDone, long bytes, Long secondsLeft) {
        /** From 0 to 1. */
        double fraction() {
            return bytes > 0 ? bytesDone / (double) bytes : movesDone / (double) Math.max(1, moves);
        }
    }

    private record Point(long timeMs, int movesLeft, long bytesLeft) {}

    private final Deque<Point> points = new ArrayDeque<>();

    Estimate at(long nowMs, DescribeMoveJobResponse job) {
        points.add(new Point(nowMs, job.movesLeft(), job.bytesLeft()));
        // The moves of a further plan are no setback.
        points.removeIf(point -> nowMs - point.timeMs() > WINDOW_MS || point.movesLeft() < job.movesLeft());
        // Not the speed of copying, because the partitions grow meanwhile.
        long gained = points.getFirst().bytesLeft() - job.bytesLeft();
        double seconds = (nowMs - points.getFirst().timeMs()) / 1_000.0;
        return new Estimate(
                job.movesDone(),
                job.movesDone() + job.movesLeft(),
                job.bytesDone(),
                job.bytesDone() + job.bytesLeft(),
                gained > 0 ? Long.valueOf((long) Math.ceil(seconds * job.bytesLeft() / gained)) : null);
    }
}
