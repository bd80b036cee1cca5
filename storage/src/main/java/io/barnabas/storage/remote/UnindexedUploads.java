package io.barnabas.storage.remote;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.storage.log.PartitionLog;

/**
 * The parts of the uploads before one whose index is lost, as the listing of their folder shows them. If their indexes
 * are lost too, nothing names these parts, and a sweep deletes them. Used for one repair. Blocks.
 */
final class UnindexedUploads {
    /** Only one upload has an offset in the end. The other candidates have failed or were replaced, which is rare. */
    private static final int MAX_CANDIDATES = 8;

    private static final Comparator<UploadName> YOUNGEST_FIRST =
            UploadName.BY_AGE.thenComparing(UploadName::random).reversed();

    private final PartitionLog log;
    private final UploadedLog uploaded;
    private final UploadName next;
    /** Null until the folder is listed. */
    private List<UploadName> earlier;

    UnindexedUploads(PartitionLog log, UploadedLog uploaded, UploadName next) {
        this.log = log;
        this.uploaded = uploaded;
        this.next = next;
    }

    /** The sound batches of one part, from an offset to the next upload at most. None if no part has that offset. */
    ByteBuffer batchesFrom(long offset) throws IOException {
        var candidates = earlier().stream()
                .filter(name -> name.firstOffset() <= offset)
                .limit(MAX_CANDIDATES)
                .toList();
        for (var name : candidates) {
            var batches = batchesOf(name, offset);
            if (batches.hasRemaining()) {
                return batches;
            }
        }
        return ByteBuffer.allocate(0);
    }

    private List<UploadName> earlier() throws IOException {
        if (earlier == null) {
            var folder = uploaded.pointer().folder();
            var names = new TreeSet<>(YOUNGEST_FIRST);
            uploaded.store().list(folder, page -> {
                page.forEach(object -> UploadName.ofKey(folder, object.key())
                        .filter(name -> name.firstOffset() < next.firstOffset())
                        .filter(name -> UploadName.BY_AGE.compare(name, next) < 0)
                        .ifPresent(names::add));
                return true;
            });
            earlier = List.copyOf(names);
        }
        return earlier;
    }

    /** Reads all parts from the first one on, because a gap may mean that the part before it is damaged. */
    private ByteBuffer batchesOf(UploadName name, long offset) throws IOException {
        try {
            int lastPartBytes = 0;
            for (int number = 0; ; number++) {
                var key = uploaded.ownKey(name.toString(), UploadName.part(number));
                var part = ByteBuffer.wrap(uploaded.store().get(key, UploadWriter.MAX_BYTES));
                var wanted = ByteBuffer.allocate(part.remaining());
                var batches = new RecordBatches(part);
                boolean beginsLaterPart = number > 0;
                for (var batch : batches) {
                    boolean followsCut = beginsLaterPart
                            && batch.baseOffset() > offset
                            && !UploadWriter.explainsGap(log, lastPartBytes, batch);
                    if (followsCut || !batch.crcIsValid() || batch.nextOffset() > next.firstOffset()) {
                        return wanted.flip();
                    } else if (batch.nextOffset() > offset) {
                        wanted.put(batch.bytes());
                    }
                    beginsLaterPart = false;
                }
                lastPartBytes = wanted.capacity();
                if (wanted.position() > 0 || wanted.capacity() == 0 || batches.endsWithPartialBatch()) {
                    return wanted.flip();
                }
            }
        } catch (NoSuchObjectException | CorruptRecordsException e) {
            return ByteBuffer.allocate(0);
        }
    }
}
