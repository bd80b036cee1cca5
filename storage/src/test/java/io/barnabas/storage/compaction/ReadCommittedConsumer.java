package io.barnabas.storage.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;

import io.barnabas.protocol.record.EndTransactionMarker;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.producer.AbortedTransaction;
import io.barnabas.storage.store.StoredLogs;

/**
 * Reads a log from its start to the last stable offset. Like Kafka's consumer, it leaves out the records of aborted
 * transactions with the help of the list that comes with each response.
 */
final class ReadCommittedConsumer {
    private final PartitionLog log;
    private final int maxBytes;
    private final Map<String, String> latestValues = new TreeMap<>();
    private final Set<Long> readOffsets = new HashSet<>();
    private long position;

    ReadCommittedConsumer(PartitionLog log, int maxBytes) {
        this.log = log;
        this.maxBytes = maxBytes;
        this.position = log.view().logStartOffset();
    }

    Map<String, String> latestValues() throws IOException {
        long before;
        do {
            before = position;
            fetch();
        } while (position > before);
        return latestValues;
    }

    /** The offsets of all records that a consumer gets. */
    Set<Long> offsets() throws IOException {
        latestValues();
        return readOffsets;
    }

    private void fetch() throws IOException {
        var response = log.read(position, maxBytes, ReadIsolation.COMMITTED, true);
        var notYetBegun = new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
        notYetBegun.addAll(response.abortedTransactions());
        var aborting = new HashSet<Long>();
        var bytes = StoredLogs.bytes(response);
        while (startsWithWholeBatch(bytes)) {
            var batch = new RecordBatch().wrap(bytes, bytes.position());
            bytes.position(bytes.position() + batch.sizeBytes());
            consume(batch, notYetBegun, aborting);
        }
    }

    private static boolean startsWithWholeBatch(ByteBuffer bytes) {
        return bytes.remaining() >= RecordBatch.HEADER_SIZE_BYTES
                && RecordBatch.statedSizeBytes(bytes, bytes.position()) <= bytes.remaining();
    }

    /** @param aborting producers whose next records belong to an aborted transaction */
    private void consume(RecordBatch batch, Queue<AbortedTransaction> notYetBegun, Set<Long> aborting) {
        while (!notYetBegun.isEmpty() && notYetBegun.peek().firstOffset() <= batch.lastOffset()) {
            aborting.add(notYetBegun.remove().producerId());
        }
        if (batch.isControl()) {
            EndTransactionMarker.of(batch)
                    .filter(marker -> !marker.committed())
                    .ifPresent(abort -> aborting.remove(batch.producerId()));
        } else if (!batch.isTransactional() || !aborting.contains(batch.producerId())) {
            batch.records().forEach(this::consume);
        }
        position = Math.max(position, batch.nextOffset());
    }

    private void consume(Record record) {
        if (record.offset() < position) {
            return;
        }
        readOffsets.add(record.offset());
        if (record.hasValue()) {
            latestValues.put(text(record.key()), text(record.value()));
        } else {
            latestValues.remove(text(record.key()));
        }
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }
}
