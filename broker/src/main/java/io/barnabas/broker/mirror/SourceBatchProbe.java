package io.barnabas.broker.mirror;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.record.RecordBatch;

/** Reads a few batches of the source beside the copy, to look at their headers. Used in the {@link MirrorMailbox}. */
record SourceBatchProbe(SourceCluster source, MirrorMailbox mailbox, MirrorCopy copy, MirrorVerdict.FetchFrom leader) {
    private static final int PATIENCE_MS = 3_000;

    /** Passes on the whole batches from an offset on: at least one, unless the source has deleted the offset or sends none. */
    void read(long offset, int maxBytes, Consumer<List<RecordBatch>> found, Consumer<String> failed) {
        var part = new FetchRequest.FetchPartition()
                .currentLeaderEpoch(leader.leaderEpoch())
                .fetchOffset(offset)
                .partitionMaxBytes(maxBytes);
        mailbox.await(
                source.<FetchResponse>askAside(leader.brokerId(), copy.fetchAlone(part, PATIENCE_MS)),
                response -> {
                    var data = response.responses().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .findFirst()
                            .orElse(null);
                    var error = ErrorCode.of(data == null ? response.errorCode() : data.errorCode());
                    var batches = data == null || data.records() == null
                            ? List.<RecordBatch>of()
                            : whole(data.records().buffer());
                    if (batches.isEmpty() && response.throttleTimeMs() > 0 && !copy.ended) {
                        mailbox.postAfter(
                                Math.min(response.throttleTimeMs(), SourceCluster.ANSWER_MS),
                                () -> read(offset, maxBytes, found, failed));
                    } else if (data != null && (error == ErrorCode.NONE || error == ErrorCode.OFFSET_OUT_OF_RANGE)) {
                        found.accept(batches);
                    } else {
                        failed.accept("The source does not send offset " + offset + ": it answers " + error + ".");
                    }
                },
                failed);
    }

    private static List<RecordBatch> whole(ByteBuffer records) {
        var batches = new ArrayList<RecordBatch>();
        for (int at = records.position(); records.limit() - at >= RecordBatch.HEADER_SIZE_BYTES; ) {
            long sizeBytes = RecordBatch.statedSizeBytes(records, at);
            if (sizeBytes < RecordBatch.HEADER_SIZE_BYTES || sizeBytes > records.limit() - at) {
                break;
            }
            batches.add(new RecordBatch().wrap(records, at));
            at += (int) sizeBytes;
        }
        return batches;
    }
}
