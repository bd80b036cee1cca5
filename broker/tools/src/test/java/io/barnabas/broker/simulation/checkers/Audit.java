package io.barnabas.broker.simulation.checkers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

import io.barnabas.broker.simulation.Site;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchRequest.FetchPartition;
import io.barnabas.protocol.message.FetchRequest.FetchTopic;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.remote.IndexCache;
import io.barnabas.storage.remote.UploadedLog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Compares the logs of a cluster with the {@link Ledger}. It uses none of the code that the commands compare with. */
public final class Audit {
    private static final int ALL_BYTES = 1 << 20;
    private static final int DOWNLOAD_MS = 10_000;

    private final Site site;
    private final Ledger ledger;

    public Audit(Site site, Ledger ledger) {
        this.site = site;
        this.ledger = ledger;
    }

    /** Checks each replica, and what a consumer reads with {@code read_committed}. The cluster must be at rest. */
    public void check(TopicPartition place) {
        var expected = ledger.expected(place);
        for (int node : site.partition(place).replicas()) {
            var log = site.log(node, place).orElseThrow();
            var where = place + " on node " + node + " of " + site;
            assertTrue(log.view().logStartOffset() <= ledger.start(place), () -> where + " begins too late");
            compare(
                    where,
                    expected,
                    withUploads(place, log).tailMap(ledger.start(place), true),
                    log.config().compact());
        }
        var committed = new TreeMap<>(expected);
        committed.values().removeIf(ledger::isAborted);
        boolean isCompacted = site.leaderLog(place).orElseThrow().config().compact();
        compare("What is committed in " + place + " of " + site, committed, readCommitted(place), isCompacted);
    }

    /** The records of a replica, with those that it has left to the object store. */
    private NavigableMap<Long, Ledger.Entry> withUploads(TopicPartition place, PartitionLog log) {
        var records = records(log);
        var pointer = site.cluster.newestImage().tiers().pointer(log.topicId(), place.partition());
        var uploaded = new UploadedLog(site.store(), new IndexCache(ALL_BYTES), pointer);
        try {
            for (long offset = Math.max(pointer.startOffset(), log.view().logStartOffset());
                    offset < log.view().localStartOffset(); ) {
                var part = uploaded.partAt(offset);
                for (var batch : new RecordBatches(uploaded.download(part))) {
                    if (!batch.isControl()) {
                        add(batch, records);
                    }
                }
                offset = part.endOffset();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return records;
    }

    private void compare(
            String what, Map<Long, Ledger.Entry> expected, Map<Long, Ledger.Entry> stored, boolean isCompacted) {
        var found = new TreeMap<>(stored);
        found.entrySet()
                .removeIf(record -> !expected.containsKey(record.getKey()) && ledger.isInDoubt(record.getValue()));
        if (isCompacted) {
            assertTrue(
                    expected.entrySet().containsAll(found.entrySet()),
                    () -> what + " has " + found + ", not " + expected);
            assertEquals(table(expected), table(found), what);
        } else {
            assertEquals(expected, found, what);
        }
    }

    /** The last value of each key that is not deleted. */
    private Map<String, String> table(Map<Long, Ledger.Entry> records) {
        var table = new TreeMap<String, String>();
        records.values().stream()
                .filter(entry -> !ledger.isAborted(entry))
                .forEach(entry -> table.compute(entry.key(), (key, before) -> entry.value()));
        return table;
    }

    /** Reads as a consumer does, to the high watermark. An open transaction fails the test. */
    public NavigableMap<Long, Ledger.Entry> readCommitted(TopicPartition place) {
        var records = new TreeMap<Long, Ledger.Entry>();
        long end = site.highWatermark(place);
        for (long offset = ledger.start(place); offset < end; ) {
            var data = fetch(place, offset);
            var aborted = new ArrayList<>(Objects.requireNonNullElse(data.abortedTransactions(), List.of()));
            long from = offset;
            for (var batch : new RecordBatches(data.records().buffer())) {
                Predicate<FetchResponse.AbortedTransaction> covers =
                        transaction -> transaction.producerId() == batch.producerId()
                                && transaction.firstOffset() <= batch.lastOffset();
                if (batch.isControl()) {
                    aborted.removeIf(covers);
                } else if (!batch.isTransactional() || aborted.stream().noneMatch(covers)) {
                    add(batch, records);
                }
                offset = batch.nextOffset();
            }
            assertTrue(offset > from, () -> "A consumer of " + place + " is stuck at " + from + " before " + end);
        }
        return records.tailMap(ledger.start(place), true);
    }

    private FetchResponse.PartitionData fetch(TopicPartition place, long offset) {
        var partition = new FetchPartition()
                .partition(place.partition())
                .fetchOffset(offset)
                .partitionMaxBytes(ALL_BYTES);
        var topic = new FetchTopic().topic(place.topic()).partitions(List.of(partition));
        var request = new FetchRequest()
                .isolationLevel((byte) 1)
                .maxWaitMs(DOWNLOAD_MS)
                .minBytes(1)
                .maxBytes(ALL_BYTES)
                .sessionEpoch(-1)
                .topics(List.of(topic));
        FetchResponse response = site.ask(() -> site.partition(place).leader(), request, 12);
        return response.responses().get(0).partitions().get(0);
    }

    /** The records of a log without its markers, committed or not. */
    public static NavigableMap<Long, Ledger.Entry> records(PartitionLog log) {
        var records = new TreeMap<Long, Ledger.Entry>();
        batches(log).stream().filter(batch -> !batch.isControl()).forEach(batch -> add(batch, records));
        return records;
    }

    public static List<RecordBatch> batches(PartitionLog log) {
        var batches = new ArrayList<RecordBatch>();
        for (long offset = log.view().localStartOffset(); offset < log.view().logEndOffset(); ) {
            var bytes = read(log, offset);
            if (!bytes.hasRemaining()) {
                break;
            }
            for (var batch : new RecordBatches(bytes)) {
                batches.add(new RecordBatch().wrap(bytes, batch.position()));
                offset = batch.nextOffset();
            }
        }
        return batches;
    }

    private static ByteBuffer read(PartitionLog log, long offset) {
        try {
            var found = log.read(offset, ALL_BYTES, ReadIsolation.LOG_END, true);
            var buffer = ByteBuffer.allocate(found.records().sizeBytes());
            found.copyTo(buffer);
            return buffer.flip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void add(RecordBatch batch, Map<Long, Ledger.Entry> records) {
        batch.records()
                .forEach(record ->
                        records.put(record.offset(), new Ledger.Entry(text(record.key()), text(record.value()))));
    }

    private static String text(ByteBuffer bytes) {
        return bytes == null ? null : StandardCharsets.UTF_8.decode(bytes).toString();
    }
}
