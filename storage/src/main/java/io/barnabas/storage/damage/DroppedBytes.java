package io.barnabas.storage.damage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds each batch with a matching checksum in the bytes that a cut or a repair drops from one file. It believes no length
 * of a bad batch and compares no offsets, so a wrong guess about a flaw cannot hide a batch from it. For one thread.
 */
public final class DroppedBytes {
    private final BatchesBehindDamage search;
    private final List<Run> found = new ArrayList<>();
    private int droppedFrom;

    /** Intact batches with no bytes between them. */
    private record Run(int position, int endPosition) {}

    /** @param position the bytes before it stay */
    public DroppedBytes(WholeBatches.Reads reads, int fileBytes, long segmentOffset, int position) {
        this.search = new BatchesBehindDamage(reads, fileBytes, segmentOffset);
        this.droppedFrom = position;
    }

    /** Notes bytes that stay. Those since the last call are dropped. */
    public void keep(int position, int endPosition) throws IOException {
        for (int at = search.firstIntact(droppedFrom, position); at >= 0; ) {
            int end = at + search.batchAt(at).remaining();
            boolean follows = hasBatches() && found.get(found.size() - 1).endPosition == at;
            found.add(new Run(follows ? found.remove(found.size() - 1).position : at, end));
            at = search.firstIntact(end, position);
        }
        droppedFrom = endPosition;
    }

    /** Drops all behind the last bytes that stay. */
    public void dropRest() throws IOException {
        keep(Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    public boolean hasBatches() {
        return !found.isEmpty();
    }

    /** Whether false headers have ended the search, which may then have missed batches. */
    public boolean hasGivenUp() {
        return search.hasGivenUp();
    }

    /** Passes on the batches, in the order of the file. */
    public void forEach(BatchesBehindDamage.BatchSink sink) throws IOException {
        for (var run : found) {
            for (int at = run.position; at < run.endPosition; ) {
                var batch = search.batchAt(at);
                at += batch.remaining();
                sink.accept(batch);
            }
        }
    }
}
