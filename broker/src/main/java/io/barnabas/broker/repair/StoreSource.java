package io.barnabas.broker.repair;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.partition.TieredReplica;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.remote.UploadedRanges;
import io.barnabas.storage.repair.RangePiece;

/** The uploads of a tiered log, as its pointer named them when an attempt began. */
final class StoreSource implements RangeSource {
    private final TieredReplica replica;
    private final TierPointer pointer;
    private final UploadedRanges uploaded;

    StoreSource(TieredReplica replica) {
        this.replica = replica;
        this.pointer = replica.pointer();
        this.uploaded = new UploadedRanges(replica.remote().uploaded(pointer), replica.log());
    }

    @Override
    public CompletionStage<Answer> read(long fromOffset, long endOffset, long stableOffset) {
        if (has(fromOffset)) {
            return replica.remote().call(() -> new Answer(uploaded.read(fromOffset, endOffset), pointer.startOffset()));
        }
        long first = fromOffset < pointer.startOffset() ? pointer.startOffset() : Long.MAX_VALUE;
        return CompletableFuture.completedFuture(new Answer(RangePiece.noneBefore(first), pointer.startOffset()));
    }

    private boolean has(long offset) {
        return pointer.startOffset() <= offset && offset < pointer.endOffset();
    }

    /** All later uploads of a compacted log are searched for tombstones. */
    @Override
    public boolean isLastResort(long offset) {
        return replica.log().mayHaveGaps() && has(offset);
    }

    @Override
    public boolean isInSync() {
        return true;
    }

    @Override
    public String toString() {
        return "the object store";
    }
}
