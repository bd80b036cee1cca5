package io.barnabas.broker.repair;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.storage.repair.RangePiece;

/** Files on the replica's own disk, which the caller's thread reads. */
record LocalSource(String name, Reader reader) implements RangeSource {
    interface Reader {
        RangePiece read(long fromOffset, long endOffset) throws IOException;
    }

    @Override
    public CompletionStage<Answer> read(long fromOffset, long endOffset, long stableOffset) {
        try {
            return CompletableFuture.completedFuture(new Answer(reader.read(fromOffset, endOffset), 0));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public boolean isInSync() {
        return true;
    }

    @Override
    public String toString() {
        return name;
    }
}
