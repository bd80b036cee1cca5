package io.barnabas.broker.partition;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.compaction.CompactionObstacles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logs of this broker whose retention or compaction is stuck. It warns of each once an hour. The thread {@code
 * maintenance} updates it, and any thread may read it.
 */
public final class StalledLogs {
    /** Longer than any transaction may take by default, and than an ordinary upload or compaction. */
    static final long PATIENCE_MS = TimeUnit.HOURS.toMillis(1);

    private static final Logger LOG = LoggerFactory.getLogger(StalledLogs.class);
    private static final long REPEAT_MS = TimeUnit.HOURS.toMillis(1);
    /** One cause, such as a store that is down, may hold thousands of logs back. */
    private static final int MAX_WARNINGS = 20;

    private static final long NEVER = Long.MIN_VALUE;

    private final CompactionObstacles compaction;
    private Map<Task, Watched> watched = Map.of();
    private volatile List<LogStall> stalls = List.of();

    private record Task(TopicPartition partition, LogStall.Work work) {}

    private record Watched(LogStall stall, long warnedMs) {}

    public StalledLogs(CompactionObstacles compaction) {
        this.compaction = compaction;
    }

    /** As of the last check, with the topics in turns, so that one with many partitions hides no other. */
    public List<LogStall> all() {
        return stalls;
    }

    void check(Iterable<Partition> partitions, long nowMs) {
        update(StallSearch.in(partitions, compaction, nowMs), nowMs);
    }

    void update(List<LogStall> found, long nowMs) {
        var next = new HashMap<Task, Watched>();
        var stuck = new ArrayList<LogStall>();
        var toWarnOf = new ArrayList<LogStall>();
        for (var seen : found) {
            var task = new Task(seen.partition(), seen.work());
            var known = continued(watched.get(task), seen);
            var stall = known.stall;
            if (!stall.obstacle().cause().isNormalForAWhile() || nowMs - stall.sinceMs() >= PATIENCE_MS) {
                stuck.add(stall);
                if (known.warnedMs <= nowMs - REPEAT_MS) {
                    toWarnOf.add(stall);
                    known = new Watched(stall, nowMs);
                }
            }
            next.put(task, known);
        }
        watched = next;
        stalls = inTurns(stuck);
        warnOf(inTurns(toWarnOf));
    }

    private static List<LogStall> inTurns(List<LogStall> stalls) {
        var counts = new HashMap<String, Integer>();
        var turns = new TreeMap<Integer, List<LogStall>>();
        stalls.sort(Comparator.comparingLong(LogStall::sinceMs));
        for (var stall : stalls) {
            int turn = counts.merge(stall.partition().topic(), 1, Integer::sum);
            turns.computeIfAbsent(turn, first -> new ArrayList<>()).add(stall);
        }
        return turns.values().stream().flatMap(List::stream).toList();
    }

    /** A cause that passes by itself counts anew whenever the work has got further. */
    private static Watched continued(Watched before, LogStall seen) {
        var obstacle = seen.obstacle();
        if (before == null
                || before.stall.obstacle().cause() != obstacle.cause()
                || (obstacle.cause().isNormalForAWhile()
                        && before.stall.obstacle().offset() != obstacle.offset())) {
            return new Watched(seen, NEVER);
        }
        return new Watched(
                new LogStall(seen.partition(), seen.work(), obstacle, before.stall.sinceMs()), before.warnedMs);
    }

    private static void warnOf(List<LogStall> stalls) {
        for (var stall : stalls.subList(0, Math.min(MAX_WARNINGS, stalls.size()))) {
            LOG.warn(
                    "The {} of {} is stuck. {} \"barnabas doctor\" has the remedy",
                    stall.work().id(),
                    stall.partition(),
                    stall.obstacle().sentence());
        }
        if (stalls.size() > MAX_WARNINGS) {
            LOG.warn("{} more logs are stuck", stalls.size() - MAX_WARNINGS);
        }
    }
}
