package io.barnabas.broker.shard;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LoadTurnsTest {
    private final Queue<Runnable> readers = new ArrayDeque<>();
    private final List<String> done = new ArrayList<>();
    private final LoadTurns turns = new LoadTurns(readers::add, 3, 100);
    private long heldBytes;
    private long peakBytes;
    private int mostReads;

    /** A log whose shard grows by 10 bytes with each chunk, until the last chunk deletes everything. */
    private final class GrowingLog {
        private final String name;
        private final LoadTurns.Turn turn = turns.begin(() -> this.bytes, cause -> done.add("rejected"));
        private long bytes;

        GrowingLog(String name, int chunks) {
            this.name = name;
            read(chunks);
        }

        private void read(int chunks) {
            turn.execute(() -> {
                bytes += 10;
                heldBytes += 10;
                peakBytes = Math.max(peakBytes, heldBytes);
                if (chunks > 1) {
                    read(chunks - 1);
                } else {
                    heldBytes -= bytes;
                    done.add(name);
                    turn.end();
                }
            });
        }
    }

    private void runAll() {
        while (!readers.isEmpty()) {
            mostReads = Math.max(mostReads, readers.size());
            readers.remove().run();
        }
    }

    @Test
    void shardsDoNotReachTheirPeaksTogether() {
        var logs = IntStream.range(0, 50)
                .mapToObj(number -> new GrowingLog("log " + number, 100))
                .toList();
        runAll();
        assertEquals(logs.size(), done.size());
        assertEquals(3, mostReads);
        assertTrue(peakBytes <= 1_000 + 100 + 3 * 10, peakBytes + " bytes");
    }

    @Test
    void aClosedShardGivesUpItsTurn() {
        var first = turns.begin(() -> 1_000, cause -> done.add("rejected"));
        first.execute(() -> {});
        var second = new GrowingLog("second", 2);
        runAll();
        assertEquals(List.of(), done);
        first.end();
        runAll();
        assertEquals(List.of(second.name), done);
    }
}
