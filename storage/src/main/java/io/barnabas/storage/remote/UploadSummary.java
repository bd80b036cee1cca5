package io.barnabas.storage.remote;

import java.util.List;

import io.barnabas.protocol.tier.UploadIndexData.UploadEntry;

/** One line of an index: an upload, or a group of them. {@code UploadIndexData} describes the fields. */
public record UploadSummary(
        String name,
        long firstOffset,
        long endOffset,
        long bytesBefore,
        long sizeBytes,
        long maxTimestampMs,
        long retainedFromMs) {

    public long bytesAfter() {
        return bytesBefore + sizeBytes;
    }

    static UploadSummary ofGroup(List<UploadSummary> uploads) {
        var first = uploads.get(0);
        var last = uploads.get(uploads.size() - 1);
        return new UploadSummary(
                last.name,
                first.firstOffset,
                last.endOffset,
                first.bytesBefore,
                last.bytesAfter() - first.bytesBefore,
                uploads.stream().mapToLong(UploadSummary::maxTimestampMs).max().orElseThrow(),
                uploads.stream().mapToLong(UploadSummary::retainedFromMs).max().orElseThrow());
    }

    static UploadSummary of(UploadEntry line) {
        return new UploadSummary(
                line.name(),
                line.firstOffset(),
                line.endOffset(),
                line.bytesBefore(),
                line.sizeBytes(),
                line.maxTimestampMs(),
                line.retainedFromMs());
    }

    UploadEntry toEntry() {
        return new UploadEntry()
                .name(name)
                .firstOffset(firstOffset)
                .endOffset(endOffset)
                .bytesBefore(bytesBefore)
                .sizeBytes(sizeBytes)
                .maxTimestampMs(maxTimestampMs)
                .retainedFromMs(retainedFromMs);
    }
}
