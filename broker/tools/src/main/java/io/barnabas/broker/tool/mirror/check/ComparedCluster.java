package io.barnabas.broker.tool.mirror.check;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.LogBound;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.CorruptRecordsException;

/** One of the two clusters that are compared. */
record ComparedCluster(Client client, StoredBatchReader reader) {
    static ComparedCluster of(Client client) {
        return new ComparedCluster(client, new StoredBatchReader(client));
    }

    Map<TopicPartition, Long> bounds(Collection<String> topics, LogBound kind) {
        return client.partitions().bounds(topics, kind);
    }

    /** The bounds of the topics of some spans. */
    Map<TopicPartition, Long> boundsOf(Collection<OffsetSpan> spans, LogBound kind) {
        return bounds(
                spans.stream().map(span -> span.place().topic()).distinct().toList(), kind);
    }

    /**
     * Reads spans, in many partitions at once.
     *
     * @param visitor gets the rest of a span and its first piece, and returns what is then left to read
     */
    void scan(
            List<OffsetSpan> spans,
            StoredBatchReader.Isolation isolation,
            BiFunction<OffsetSpan, FetchedRange, OffsetSpan> visitor) {
        Map<TopicPartition, OffsetSpan> rests = new HashMap<>();
        Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
        for (var span : spans) {
            if (!span.isEmpty()) {
                rests.put(span.place(), span);
                offsets.put(span.place(), span.from());
            }
        }
        while (!offsets.isEmpty()) {
            reader.fetch(offsets, isolation).forEach((place, piece) -> {
                var rest = visit(rests.get(place), piece, visitor);
                rests.put(place, rest);
                if (rest.isEmpty()) {
                    offsets.remove(place);
                } else {
                    offsets.put(place, rest.from());
                }
            });
        }
    }

    private static OffsetSpan visit(
            OffsetSpan rest, FetchedRange piece, BiFunction<OffsetSpan, FetchedRange, OffsetSpan> visitor) {
        try {
            return visitor.apply(rest, piece);
        } catch (CorruptRecordsException e) {
            throw new ApiException(
                    ErrorCode.CORRUPT_MESSAGE,
                    "The log of " + rest.place() + " is damaged at or after offset " + rest.from() + ". "
                            + e.getMessage() + ".");
        }
    }
}
