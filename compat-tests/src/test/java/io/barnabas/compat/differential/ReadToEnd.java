package io.barnabas.compat.differential;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Fetches one partition as a consumer does, and writes into the transcript what it ends up with. Single responses
 * cannot be compared for records in the store: they end at other batches, and ours may be empty during a download.
 */
final class ReadToEnd {
    private final Session session;
    private final TieredTopic topic;
    private final boolean onlyCommitted;
    private final int version;
    private final List<String> seen = new ArrayList<>();
    /** The first response that had records or an error, or else the last. */
    private String outcome;

    private long position;

    ReadToEnd(Session session, TieredTopic topic, boolean onlyCommitted, int version) {
        this.session = session;
        this.topic = topic;
        this.onlyCommitted = onlyCommitted;
        this.version = version;
    }

    void from(long offset) {
        position = offset;
        Session.await("the end of " + topic.name() + " from " + offset, () -> {
            long before;
            do {
                before = position;
                if (fetchReachesEnd()) {
                    return true;
                }
            } while (position > before);
            return false;
        });
        session.transcript()
                .note("  v" + version + (onlyCommitted ? " committed" : "") + " from " + offset + ": " + outcome + " "
                        + seen);
    }

    private boolean fetchReachesEnd() {
        var request = FetchScenarios.fetch(topic.name(), topic.id(), FetchScenarios.at(0, position))
                .setIsolationLevel(onlyCommitted ? TransactionSteps.READ_COMMITTED : 0)
                .setSessionEpoch(-1);
        FetchResponseData response = session.quietly(request, version);
        var partition = response.responses().get(0).partitions().get(0);
        var summary = Errors.forCode(partition.errorCode()) + " start " + partition.logStartOffset() + " stable "
                + partition.lastStableOffset() + " end " + partition.highWatermark();
        if (seen.isEmpty() || partition.errorCode() != 0) {
            outcome = summary;
        }
        if (partition.records() instanceof MemoryRecords records) {
            take(records, Objects.requireNonNullElse(partition.abortedTransactions(), List.of()));
        }
        return partition.errorCode() != 0
                || position >= (onlyCommitted ? partition.lastStableOffset() : partition.highWatermark());
    }

    /** Like a consumer, it knows only the aborted transactions that this response names. */
    private void take(MemoryRecords records, List<AbortedTransaction> named) {
        var ahead = new ArrayList<>(named);
        Set<Long> aborting = new HashSet<>();
        for (RecordBatch batch : records.batches()) {
            batch.ensureValid();
            ahead.stream()
                    .filter(aborted -> aborted.firstOffset() <= batch.lastOffset())
                    .forEach(aborted -> aborting.add(aborted.producerId()));
            ahead.removeIf(aborted -> aborted.firstOffset() <= batch.lastOffset());
            if (batch.isControlBatch()) {
                aborting.remove(batch.producerId());
            } else if (!aborting.contains(batch.producerId())) {
                take(batch);
            }
            position = Math.max(position, batch.nextOffset());
        }
    }

    private void take(RecordBatch batch) {
        for (var record : batch) {
            if (record.offset() >= position) {
                seen.add(record.offset() + "=" + StandardCharsets.UTF_8.decode(record.value()) + " e"
                        + batch.partitionLeaderEpoch());
            }
        }
    }
}
