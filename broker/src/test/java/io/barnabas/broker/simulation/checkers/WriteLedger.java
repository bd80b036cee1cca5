package io.barnabas.broker.simulation.checkers;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

import io.barnabas.broker.simulation.clients.TopicClient;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.TopicIdPartition;

/** What applications have written to a topic with one partition, and when. A restored topic is compared with it. */
public final class WriteLedger {
    public static final long NO_INPUT = Long.MAX_VALUE;

    private final EventQueue events;
    private final String topic;
    private final Map<String, String> configs;
    private final Set<TopicClient.KeyValue> readable = new HashSet<>();
    private final NavigableMap<Long, Write> writes = new TreeMap<>();
    /** The offsets of DeleteRecords requests, by their time. */
    private final NavigableMap<Long, Long> purges = new TreeMap<>(Map.of(0L, 0L));

    private final LongPredicate isTouchedSince;

    /** A written record. The input is the position in its source from which the application has made it. */
    public record Write(long offset, TopicClient.KeyValue record, long input, long sentMs, long acknowledgedMs) {}

    public WriteLedger(SimulatedCluster cluster, String topic, Map<String, String> configs) {
        this.events = cluster.events();
        this.topic = topic;
        this.configs = configs;
        Predicate<TopicIdPartition> isOwn = id -> id.topicPartition().topic().equals(topic);
        isTouchedSince = timeMs ->
                cluster.losses().excuse("acknowledgements", cluster.losses().touchSince(isOwn, timeMs));
        cluster.destroyed().listen(isOwn, this::lostFrom);
    }

    public String topic() {
        return topic;
    }

    public Map<String, String> configs() {
        return configs;
    }

    boolean isCompacted() {
        return "compact".equals(configs.get("cleanup.policy"));
    }

    /** Faults have destroyed all copies of these records in the cluster itself. */
    void lostFrom(long offset) {
        writes.tailMap(offset).clear();
    }

    public void forgetUnless(Predicate<Write> isSpared) {
        writes.values().retainAll(writes.values().stream().filter(isSpared).toList());
    }

    /** The offset after the last record that was acknowledged and is not lost. */
    public long end() {
        return writes.isEmpty() ? -1 : writes.lastKey() + 1;
    }

    /** The record is sent, and is not of a transaction that will be aborted. */
    public void allow(TopicClient.KeyValue record) {
        readable.add(record);
    }

    boolean allows(TopicClient.KeyValue record) {
        return readable.contains(record);
    }

    public void acknowledged(long offset, TopicClient.KeyValue record, long input, long sentMs) {
        events.log(topic + " has " + record + " at " + offset);
        if (!isTouchedSince.test(sentMs)) {
            writes.put(offset, new Write(offset, record, input, sentMs, events.nowMs()));
        }
    }

    public void purging(long offset) {
        purges.put(events.nowMs(), offset);
    }

    long purgedOffset() {
        return purges.lastEntry().getValue();
    }

    public Collection<Write> writes() {
        return writes.values();
    }

    /** Whether an offset has this record, or may have a later one with its key for which compaction has removed it. */
    boolean mayStandFor(long offset, Write write) {
        var there = writes.get(offset);
        return offset == write.offset
                || (isCompacted()
                        && offset > write.offset
                        && (there == null || there.record.key().equals(write.record.key())));
    }

    /** Whether neither retention nor DeleteRecords could remove a record until this time. */
    boolean wasKeptUntil(Write write, long timeMs) {
        var retentionMs = configs.get("retention.ms");
        return write.offset >= purges.floorEntry(timeMs).getValue()
                && (retentionMs == null || timeMs - write.sentMs < Long.parseLong(retentionMs));
    }
}
