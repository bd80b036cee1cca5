package io.barnabas.broker.simulation.clients;

import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

import io.barnabas.broker.client.consumer.AbortedTransactions;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.record.RecordBatches;

/**
 * What a consumer gets from one response.
 *
 * @param firstEpoch that of the first batch; −1 without batches
 * @param ids of the records that reach the application, by their offsets
 */
public record FetchedRecords(
        long fromOffset,
        long nextOffset,
        int firstEpoch,
        int lastEpoch,
        boolean readsCommitted,
        NavigableMap<Long, String> ids,
        Set<Long> markers) {

    static FetchedRecords of(FetchResponse.PartitionData part, long fromOffset, boolean readsCommitted) {
        var aborted = new AbortedTransactions(readsCommitted ? part.abortedTransactions() : null);
        var ids = new TreeMap<Long, String>();
        var markers = new HashSet<Long>();
        long next = fromOffset;
        int firstEpoch = -1;
        int lastEpoch = -1;
        for (var batch : new RecordBatches(part.records().buffer())) {
            if (!batch.crcIsValid()) {
                throw new AssertionError("A consumer got a damaged batch at " + batch.baseOffset());
            }
            if (!aborted.hides(batch) && !batch.isControl()) {
                batch.records().forEach(record -> ids.put(record.offset(), RecordFormat.idOf(record)));
            }
            if (batch.isControl() && batch.count() > 0) {
                markers.add(batch.baseOffset());
            }
            next = Math.max(next, batch.nextOffset());
            lastEpoch = batch.partitionLeaderEpoch();
            firstEpoch = firstEpoch < 0 ? lastEpoch : firstEpoch;
        }
        return new FetchedRecords(
                fromOffset, next, firstEpoch, lastEpoch, readsCommitted, ids.tailMap(fromOffset, true), markers);
    }

    public boolean isEmpty() {
        return nextOffset == fromOffset;
    }
}
