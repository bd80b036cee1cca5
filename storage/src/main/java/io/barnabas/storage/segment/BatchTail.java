package io.barnabas.storage.segment;

/**
 * Remembers where the newest batches of the active segment lie, so that reads near the end of a log need neither an
 * index nor the batch headers. It is a linked list of small chunks, newest first. The owner adds entries; a reader uses
 * only as many entries as its view of the log counts.
 */
public final class BatchTail {
    private static final int CHUNK_BATCHES = 32;
    private static final int MAX_CHUNKS = 16;

    /** The first chunk is small, because every idle log has one. */
    private static final int FIRST_CHUNK_BATCHES = 2;

    /** The position of one batch. */
    public record Place(int position, int endPosition) {
        public int sizeBytes() {
            return endPosition - position;
        }
    }

    private final long firstOffset;
    private final int startPosition;
    private final long[] lastOffsets;
    private final int[] endPositions;
    private BatchTail older;
    private int count;

    private BatchTail(BatchTail older, long firstOffset, int startPosition) {
        this.lastOffsets = new long[older == null ? FIRST_CHUNK_BATCHES : CHUNK_BATCHES];
        this.endPositions = new int[lastOffsets.length];
        this.older = older;
        this.firstOffset = firstOffset;
        this.startPosition = startPosition;
    }

    /** Creates a tail that knows only the batches added from now on. */
    public static BatchTail startingAt(long nextOffset, int position) {
        return new BatchTail(null, nextOffset, position);
    }

    /** Number of entries in this chunk. Only the owner may call this; readers take the number from their view. */
    public int count() {
        return count;
    }

    /** Adds a batch and returns the newest chunk. Only the log's owner may call this. */
    public BatchTail add(long lastOffset, int endPosition) {
        if (count == lastOffsets.length) {
            var next = new BatchTail(this, lastOffsets[count - 1] + 1, endPositions[count - 1]);
            var oldest = next;
            for (int i = 1; i < MAX_CHUNKS && oldest != null; i++) {
                oldest = oldest.older;
            }
            if (oldest != null) {
                oldest.older = null;
            }
            return next.add(lastOffset, endPosition);
        }
        lastOffsets[count] = lastOffset;
        endPositions[count] = endPosition;
        count++;
        return this;
    }

    /**
     * Finds the first batch whose last offset is at or above this one. Returns null if the tail does not reach back
     * that far, or if the reader's view has no such batch.
     */
    public Place find(int visibleCount, long offset) {
        var chunk = this;
        while (chunk != null && offset < chunk.firstOffset) {
            chunk = chunk.older;
        }
        if (chunk == null) {
            return null;
        }
        int visible = chunk == this ? visibleCount : chunk.lastOffsets.length;
        int at = chunk.indexOf(visible, offset);
        if (at == visible) {
            return null;
        }
        return new Place(at == 0 ? chunk.startPosition : chunk.endPositions[at - 1], chunk.endPositions[at]);
    }

    /** End of the last batch that ends at or before a position; −1 if the tail does not reach back that far. */
    public int lastEndUpTo(int visibleCount, int position) {
        var chunk = this;
        while (chunk != null && position < chunk.startPosition) {
            chunk = chunk.older;
        }
        if (chunk == null) {
            return -1;
        }
        int visible = chunk == this ? visibleCount : chunk.lastOffsets.length;
        int end = chunk.startPosition;
        for (int low = 0, high = visible; low < high; ) {
            int middle = (low + high) >>> 1;
            if (chunk.endPositions[middle] <= position) {
                end = chunk.endPositions[middle];
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return end;
    }

    private int indexOf(int visible, long offset) {
        int low = 0;
        int high = visible;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (lastOffsets[middle] < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
