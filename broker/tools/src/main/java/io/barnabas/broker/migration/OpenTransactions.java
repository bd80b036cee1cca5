package io.barnabas.broker.migration;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

import io.barnabas.broker.coordinator.transaction.TransactionRecords;
import io.barnabas.broker.coordinator.transaction.TransactionState;
import io.barnabas.protocol.coordinator.TransactionLogKey;
import io.barnabas.protocol.coordinator.TransactionLogValue;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.storage.segment.BatchScan;
import io.barnabas.storage.segment.SegmentNames;

/** Finds the transactions that had not ended when a broker stopped. */
final class OpenTransactions {
    private static final Set<TransactionState> OPEN =
            Set.of(TransactionState.ONGOING, TransactionState.PREPARE_COMMIT, TransactionState.PREPARE_ABORT);

    private OpenTransactions() {}

    /**
     * Returns the transactional ids of these transactions.
     *
     * @param partitions the folders of all partitions of {@code __transaction_state}; nothing in them is changed
     */
    static SortedSet<String> in(Collection<Path> partitions) throws IOException {
        var open = new TreeSet<String>();
        for (var partition : partitions) {
            try (var files = Files.list(partition)) {
                for (var segment : files.filter(file -> file.toString().endsWith(SegmentNames.LOG))
                        .sorted()
                        .toList()) {
                    read(segment, open);
                }
            }
        }
        return open;
    }

    private static void read(Path segment, SortedSet<String> open) throws IOException {
        try (var channel = FileChannel.open(segment)) {
            var scan = new BatchScan(channel, 0, channel.size());
            while (scan.next()) {
                if (!scan.batch().isControl()) {
                    read(scan.batch(), open);
                }
            }
        } catch (CorruptRecordsException | MalformedMessageException e) {
            throw new IOException(segment + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static void read(RecordBatch batch, SortedSet<String> open) {
        for (var each : batch.records()) {
            var record = TransactionRecords.read(each.key(), each.value());
            if (record == null) {
                throw new MalformedMessageException(
                        "the record at offset " + each.offset() + " has an unknown version");
            }
            var id = ((TransactionLogKey) record.key()).transactionalId();
            if (record.value() instanceof TransactionLogValue value
                    && OPEN.contains(TransactionState.of(value.transactionStatus()))) {
                open.add(id);
            } else {
                open.remove(id);
            }
        }
    }
}
