package io.barnabas.broker.tool.mirror.check;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.RecordBatch;

/** Says how two batches or records at the same offset differ, in what compaction does not change. */
final class RecordMismatches {
    private RecordMismatches() {}

    /** Looks only at the headers and the checksums. */
    static Optional<CopyDifference> ofBatches(TopicPartition place, RecordBatch source, RecordBatch copy) {
        long offset = Math.min(source.baseOffset(), copy.baseOffset());
        if (!source.crcIsValid() || !copy.crcIsValid()) {
            var side = copy.crcIsValid() ? "source" : "copy";
            return Optional.of(CopyDifference.at(place, offset, "The batch of the " + side + " has a wrong checksum."));
        }
        var theirs = traits(source);
        var ours = traits(copy);
        return IntStream.range(0, theirs.size())
                .filter(i -> !theirs.get(i).equals(ours.get(i)))
                .mapToObj(i -> CopyDifference.at(
                        place,
                        offset,
                        "The batch has " + theirs.get(i) + " at the source, and " + ours.get(i) + " in the copy."))
                .findFirst();
    }

    private static List<String> traits(RecordBatch batch) {
        return List.of(
                "the leader epoch " + batch.partitionLeaderEpoch(),
                "the offsets " + batch.baseOffset() + " to " + batch.lastOffset(),
                "the producer id " + batch.producerId(),
                "the producer epoch " + batch.producerEpoch(),
                "the sequence number " + batch.baseSequence(),
                batch.isControl() ? "a marker" : "records",
                batch.isTransactional() ? "a transaction" : "no transaction",
                "timestamps of the type " + batch.timestampType());
    }

    static Optional<CopyDifference> ofRecords(TopicPartition place, Record source, Record copy) {
        String what;
        if (!Objects.equals(source.key(), copy.key())) {
            what = "another key";
        } else if (!Objects.equals(source.value(), copy.value())) {
            what = "another value";
        } else if (!source.headers().equals(copy.headers())) {
            what = "other headers";
        } else if (source.timestamp() != copy.timestamp()) {
            what = "another timestamp";
        } else {
            return Optional.empty();
        }
        return Optional.of(CopyDifference.at(place, copy.offset(), "The record has " + what + " than at the source."));
    }
}
