package io.barnabas.broker.tool.balance;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

import io.barnabas.broker.client.balance.Move;

/** Counts what a command has moved, and estimates the time that the rest takes. No I/O. */
final class Tally {
    private static final int WINDOW_MS = 30_000;

    /**
     * The progress at one moment.
     *
     * @param secondsLeft null while nothing is being copied
     */
    record State(int movesDone, int moves, long bytesDone, long bytes, Long secondsLeft) {
        /** From 0 to 1. */
        double fraction() {
            return bytes > 0 ? bytesDone / (double) bytes : movesDone / (double) Math.max(1, moves);
        }
    }

    private record Point(long timeMs, long bytesDone, long bytesLeft) {}

    private final Deque<Point> points = new ArrayDeque<>();
    private int movesDone;
    private long bytesDone;
    private int movesAhead;
    private long bytesAhead;

    /** Sets the moves that follow the portion under way. */
    void ahead(List<Move> moves) {
        movesAhead = moves.size();
        bytesAhead = moves.stream().mapToLong(Move::bytes).sum();
        // The speed comes from what is left, and new moves are no setback.
        points.clear();
    }

    void begin(List<Move> portion) {
        movesAhead -= portion.size();
        bytesAhead -= portion.stream().mapToLong(Move::bytes).sum();
    }

    void done(Move move, Look look) {
        movesDone++;
        bytesDone += look.bytesCopied(move);
    }

    int movesDone() {
        return movesDone;
    }

    long bytesDone() {
        return bytesDone;
    }

    State at(List<Move> unfinished, Look look) {
        var now = new Point(
                look.timeMs(),
                bytesDone + unfinished.stream().mapToLong(look::bytesCopied).sum(),
                bytesAhead + unfinished.stream().mapToLong(look::bytesLeft).sum());
        points.add(now);
        while (now.timeMs() - points.getFirst().timeMs() > WINDOW_MS) {
            points.removeFirst();
        }
        // Not the speed of copying, because the partitions grow meanwhile.
        long gained = points.getFirst().bytesLeft() - now.bytesLeft();
        double seconds = (now.timeMs() - points.getFirst().timeMs()) / 1_000.0;
        return new State(
                movesDone,
                movesDone + unfinished.size() + movesAhead,
                now.bytesDone(),
                now.bytesDone() + now.bytesLeft(),
                gained > 0 ? Long.valueOf((long) Math.ceil(seconds * now.bytesLeft() / gained)) : null);
    }
}
