package io.barnabas.broker.replication;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.runtime.Clock;

/**
 * Limits how fast this broker copies partitions from leaders, or how fast followers copy from it (KIP-73). It only
 * applies to the partitions that an administrator has configured as throttled, or that the controller moves. Callers
 * must not delay replicas that are in sync, because producers wait for them. Thread-safe.
 */
public final class ReplicationThrottle {
    /** Stands for all partitions of a topic. */
    public static final int ALL = -1;

    private final RatePacer configured;
    /** A slow job must not delay a repair, so each has its own rate. */
    private final RatePacer ofJob;

    private final RatePacer automatic;
    private final LongAdder countedBytes = new LongAdder();
    private volatile Map<String, Set<Integer>> listed = Map.of();
    private volatile Map<TopicPartition, RatePacer> moving = Map.of();

    public ReplicationThrottle(Clock clock) {
        configured = new RatePacer(clock);
        ofJob = new RatePacer(clock);
        automatic = new RatePacer(clock);
    }

    /** Sets the rate. Bytes that were copied before do not count towards a new rate. */
    public void limit(long newBytesPerSecond) {
        configured.limit(newBytesPerSecond);
    }

    /** Sets the partitions that the controller moves. Those of each kind share the highest of their rates. */
    public void throttleMoves(Map<TopicPartition, Long> ratesOfJob, Map<TopicPartition, Long> automaticRates) {
        var next = new HashMap<TopicPartition, RatePacer>();
        Map.of(ofJob, ratesOfJob, automatic, automaticRates).forEach((pacer, rates) -> {
            rates.values().stream().max(Long::compare).ifPresent(pacer::limit);
            rates.keySet().forEach(partition -> next.put(partition, pacer));
        });
        moving = Map.copyOf(next);
    }

    /** Sets the throttled partitions of a topic; {@link #ALL} stands for all of them. */
    public synchronized void throttlePartitions(String topic, Set<Integer> partitions) {
        var next = new HashMap<>(listed);
        if (partitions.isEmpty()) {
            next.remove(topic);
        } else {
            next.put(topic, Set.copyOf(partitions));
        }
        listed = Map.copyOf(next);
    }

    /** Whether this partition is throttled. */
    public boolean isListed(TopicPartition partition) {
        return isConfigured(partition) || moving.containsKey(partition);
    }

    private boolean isConfigured(TopicPartition partition) {
        var partitions = listed.get(partition.topic());
        return partitions != null && (partitions.contains(ALL) || partitions.contains(partition.partition()));
    }

    /** Whether replicas of this partition must pause now, unless they are in sync. */
    public boolean delays(TopicPartition partition) {
        return pauseMs(partition) > 0;
    }

    /** Counts the copied bytes of a partition, if it is throttled. */
    public void count(TopicPartition partition, int bytes) {
        boolean isLimited = bytes > 0 && isConfigured(partition);
        if (isLimited) {
            configured.count(bytes);
        }
        var ofMove = bytes > 0 ? moving.get(partition) : null;
        if (ofMove != null) {
            ofMove.count(bytes);
        }
        if (isLimited || ofMove != null) {
            countedBytes.add(bytes);
        }
    }

    /** The bytes that have counted against any of the limits. */
    public long countedBytes() {
        return countedBytes.sum();
    }

    /** The rest of a partition's pause in ms; 0 if there is none. */
    public long pauseMs(TopicPartition partition) {
        var ofMove = moving.get(partition);
        return Math.max(ofMove == null ? 0 : ofMove.pauseMs(), isConfigured(partition) ? configured.pauseMs() : 0);
    }

    /** The rest of the pause that ends first, in ms; 0 if there is none. */
    public long pauseMs() {
        return Stream.of(configured, ofJob, automatic)
                .mapToLong(RatePacer::pauseMs)
                .filter(ms -> ms > 0)
                .min()
                .orElse(0);
    }
}
