package io.barnabas.broker.partition;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.compaction.CompactionObstacles;
import io.barnabas.storage.log.Obstacle;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.partition.StalledLogs.PATIENCE_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** An obstacle counts as a stall if it is never normal, or if the work has not moved for an hour. */
class StalledLogsTest {
    private final StalledLogs stalled = new StalledLogs(new CompactionObstacles(null));

    private void see(Obstacle obstacle, int partitions, long nowMs) {
        var found = IntStream.range(0, partitions)
                .mapToObj(i -> new LogStall(new TopicPartition("orders", i), LogStall.Work.RETENTION, obstacle, nowMs));
        stalled.update(found.toList(), nowMs);
    }

    @Test
    void workThatMovesIsNotStuck() {
        for (int hour = 0; hour < 5; hour++) {
            see(Obstacle.notUploaded(hour), 1, hour * PATIENCE_MS);
            assertEquals(List.of(), stalled.all());
        }
        see(Obstacle.notUploaded(4), 1, 5 * PATIENCE_MS - 1);
        assertEquals(List.of(), stalled.all());
        see(Obstacle.notUploaded(4), 1, 5 * PATIENCE_MS);
        assertEquals(4 * PATIENCE_MS, stalled.all().get(0).sinceMs());
        stalled.update(List.of(), 6 * PATIENCE_MS);
        assertEquals(List.of(), stalled.all());
    }

    @Test
    void aTopicWithManyPartitionsHidesNoOther() {
        see(Obstacle.futureTimestamp(1, 0), 30, 0);
        var later = new LogStall(new TopicPartition("other", 0), LogStall.Work.COMPACTION, Obstacle.error(0, ""), 1);
        stalled.update(Stream.concat(stalled.all().stream(), Stream.of(later)).toList(), 1);
        assertEquals(later, stalled.all().get(1));
    }

    @Test
    void warningsAreFewAndComeOnceAnHour() {
        try (var log = CapturedLog.of(StalledLogs.class.getName())) {
            for (int minute = 0; minute <= 60; minute += 5) {
                see(Obstacle.futureTimestamp(minute, 0), 1_000, minute * 60_000L);
                assertEquals(1_000, stalled.all().size());
            }
            assertEquals(2 * 21, log.lines().size());
        }
    }
}
