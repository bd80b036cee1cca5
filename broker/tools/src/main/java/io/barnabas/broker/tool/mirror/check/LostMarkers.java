package io.barnabas.broker.tool.mirror.check;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.barnabas.broker.client.LogBound;
import io.barnabas.protocol.TopicPartition;

/**
 * Finds transactions that stay open in the copy, because the source has compacted their markers away before they were
 * copied. A comparison of committed records ends before such a transaction, and would never see it.
 */
final class LostMarkers {
    private final ComparedCluster source;
    private final ComparedCluster copy;

    LostMarkers(ComparedCluster source, ComparedCluster copy) {
        this.source = source;
        this.copy = copy;
    }

    /** @param spans of partitions that are still mirrored, each up to the high watermark that the copy has had */
    void find(List<OffsetSpan> spans, FirstDifferences findings) {
        var open = openHere(spans);
        var stable = source.boundsOf(spans, LogBound.LAST_STABLE);
        var starts = source.boundsOf(spans, LogBound.START);
        var ends = source.boundsOf(spans, LogBound.HIGH_WATERMARK);
        // What is open at the source too is no concern. Its last stable offset is never below its start.
        open.forEach((place, firstOffsets) ->
                firstOffsets.values().removeIf(first -> Math.max(first, starts.get(place)) >= stable.get(place)));

        var ahead = spans.stream()
                .filter(span -> !open.get(span.place()).isEmpty())
                .map(span -> new OffsetSpan(span.place(), span.to(), ends.get(span.place())))
                .toList();
        source.scan(ahead, StoredBatchReader.Isolation.UNCOMMITTED, (rest, piece) -> {
            var waiting = open.get(rest.place());
            for (var batch : piece.batches()) {
                if (batch.isControl() && batch.count() > 0) {
                    waiting.remove(batch.producerId());
                }
            }
            return rest.startingAt(waiting.isEmpty() ? rest.to() : piece.next());
        });

        // The copy may have got a marker that the source has removed since.
        var stillOpen = openHere(
                ahead.stream().filter(span -> !open.get(span.place()).isEmpty()).toList());
        stillOpen.forEach((place, firstOffsets) -> firstOffsets.forEach((producer, first) -> {
            if (first.equals(open.get(place).get(producer))) {
                findings.add(CopyDifference.at(
                        place,
                        first,
                        "The transaction of producer " + producer + " is open in the copy. The source has ended it,"
                                + " and has removed its marker before it was copied."));
            }
        }));
    }

    /** The first offsets of the open transactions, by producer id. */
    private Map<TopicPartition, Map<Long, Long>> openHere(List<OffsetSpan> spans) {
        Map<TopicPartition, Map<Long, Long>> open = new TreeMap<>();
        copy.client()
                .partitions()
                .openTransactions(spans.stream().map(OffsetSpan::place).toList())
                .forEach((place, producers) -> {
                    var firstOffsets = open.computeIfAbsent(place, key -> new TreeMap<>());
                    producers.forEach(each -> firstOffsets.put(each.producerId(), each.currentTxnStartOffset()));
                });
        return open;
    }
}
