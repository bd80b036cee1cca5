package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;

import io.barnabas.protocol.record.StreamedBatch;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.segment.Segment;

/** Writes the batches that a compaction or a repair keeps to a new segment, as long as the disk has room. Not thread-safe. */
public final class CleanedSegmentWriter {
    private final Segment cleaned;
    private final LogDirectory directory;
    private final int indexIntervalBytes;
    private final ByteBuffer out;
    private long nextOffset;
    /** Where the last batch begins; −1 before the first. */
    private int lastPosition = -1;

    /** @param out a buffer that nobody else uses meanwhile */
    public CleanedSegmentWriter(Segment cleaned, LogDirectory directory, int indexIntervalBytes, ByteBuffer out) {
        this.cleaned = cleaned;
        this.directory = directory;
        this.indexIntervalBytes = indexIntervalBytes;
        this.out = out.clear();
        this.nextOffset = cleaned.baseOffset();
    }

    /** Writes what stays of a batch, which keeps its range of offsets. */
    public void append(StreamedBatch kept, long baseOffset, long lastOffset) throws IOException {
        indexBeforeGap(baseOffset);
        lastPosition = Math.addExact(cleaned.sizeBytes(), out.position());
        cleaned.note(lastPosition, kept.sizeBytes(), lastOffset, kept.maxTimestamp(), indexIntervalBytes);
        if (baseOffset > nextOffset) {
            cleaned.index(lastPosition, lastOffset);
        }
        nextOffset = lastOffset + 1;
        kept.writeTo(this::put);
    }

    private void indexBeforeGap(long offset) throws IOException {
        if (offset > nextOffset && lastPosition >= 0) {
            cleaned.index(lastPosition, nextOffset - 1);
        }
    }

    private void put(ByteBuffer kept) throws IOException {
        int sizeBytes = kept.remaining();
        if (sizeBytes > out.remaining()) {
            writeOut();
        }
        if (sizeBytes > out.capacity()) {
            write(kept);
        } else {
            out.put(kept);
        }
    }

    /**
     * Makes the segment complete and durable, with a file of this date.
     *
     * @param endOffset the base offset of the next segment
     */
    public void finish(long endOffset, long modifiedMs) throws IOException {
        indexBeforeGap(endOffset);
        writeOut();
        if (cleaned.sizeBytes() == 0) {
            cleaned.createFiles();
        }
        cleaned.seal();
        cleaned.log().backdate(modifiedMs);
        cleaned.force(true);
    }

    /** Writes what waits in the buffer, so that the segment can be read. */
    public void writeOut() throws IOException {
        if (out.position() > 0) {
            write(out.flip());
            out.clear();
        }
    }

    private void write(ByteBuffer batches) throws IOException {
        if (batches.remaining() > directory.reserve().roomToCompact()) {
            throw new StorageException(
                    "The disk of log directory " + directory + " became full while a segment was written again", null);
        }
        cleaned.write(new ByteBuffer[] {batches}, 1, batches.remaining());
    }
}
