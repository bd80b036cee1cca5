package io.barnabas.storage.repair;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.function.Predicate;

import io.barnabas.storage.damage.WholeBatches;
import io.barnabas.storage.damage.WholeBatches.Extent;

/**
 * Reads the damaged offsets of a segment from the file that has its name now. An operator may have put it back, or its
 * disk may have recovered. For one thread, which asks for ascending offsets.
 */
public final class OwnFileReader implements Closeable {
    private final BatchWalks walks;
    private final Extent file;
    private final long wholeBytes;
    private final Predicate<IOException> isBadSector;

    // Null before the first read.
    private FileChannel channel;
    private WholeBatches batches;
    private boolean hasBatch;
    private long passedOffset;

    OwnFileReader(BatchWalks walks, Extent file, long wholeBytes, Predicate<IOException> isBadSector) {
        this.walks = walks;
        this.file = file;
        this.wholeBytes = wholeBytes;
        this.isBadSector = isBadSector;
    }

    /** Like {@link RangeReader#read}. */
    public RangePiece read(long fromOffset, long endOffset) throws IOException {
        if (file.sizeBytes() == 0 || mayBeOutdated()) {
            return RangePiece.noneBefore(Long.MAX_VALUE);
        }
        try {
            moveTo(fromOffset);
            return collect(fromOffset, endOffset);
        } catch (IOException e) {
            if (isBadSector.test(e)) {
                return RangePiece.noneBefore(Long.MAX_VALUE);
            }
            walks.log().suspect(fromOffset);
            throw e;
        }
    }

    /** A copy from before a compaction has values whose tombstones are gone. */
    private boolean mayBeOutdated() {
        return wholeBytes > 0
                && file.sizeBytes() != wholeBytes
                && file.segment().baseOffset() < walks.log().compactionReach();
    }

    private void moveTo(long offset) throws IOException {
        if (channel == null) {
            channel = walks.log().directory().disk().open(file.segment().log().path());
        }
        // The caller may have used only the beginning of the last piece.
        if (batches == null || offset < passedOffset) {
            passedOffset = 0;
            batches = new WholeBatches(
                            file, new SectorReads(channel::read, isBadSector), file.sizeBytes(), walks.epochsOfCopy())
                    .believingOffsetIndex(walks.checksEpochs())
                    .restoringOffsets();
            // Otherwise the index is that of another file.
            if (file.sizeBytes() == file.segment().sizeBytes()) {
                batches.near(Math.max(file.segment().baseOffset(), offset - 1));
            }
            hasBatch = batches.next();
        }
        while (hasBatch && batches.nextOffset() <= offset) {
            hasBatch = batches.next();
        }
    }

    private RangePiece collect(long fromOffset, long endOffset) throws IOException {
        var out = new ByteArrayOutputStream();
        long next = fromOffset;
        while (hasBatchBefore(endOffset)
                && lacksNothing(next, batches.baseOffset())
                && out.size() < RangeReader.PIECE_BYTES) {
            RangeReader.write(batches.batch().bytes(), out);
            next = batches.nextOffset();
            passedOffset = next;
            hasBatch = batches.next();
        }
        if (out.size() == 0) {
            return RangePiece.noneBefore(hasBatch ? batches.baseOffset() : Long.MAX_VALUE);
        }
        long end = !hasBatchBefore(endOffset) && lacksNothing(next, endOffset) ? endOffset : next;
        return new RangePiece(fromOffset, end, ByteBuffer.wrap(out.toByteArray()), Long.MAX_VALUE);
    }

    private boolean hasBatchBefore(long offset) {
        return hasBatch && batches.baseOffset() < offset;
    }

    /** A gap may also be what a cut or an unfinished repair has left, unless the file has its old size. */
    private boolean lacksNothing(long gapOffset, long endOffset) {
        return endOffset <= gapOffset
                || (file.sizeBytes() == wholeBytes
                        && batches.damage().stream().noneMatch(range -> range.overlaps(gapOffset, endOffset)));
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
        }
    }
}
