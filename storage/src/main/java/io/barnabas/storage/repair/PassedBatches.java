package io.barnabas.storage.repair;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.damage.DroppedBytes;
import io.barnabas.storage.damage.WholeBatches;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.recovery.SetAsideLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The intact batches in the bytes that a {@link SegmentRewrite} passes as damaged. Those that no source sends again become
 * a stray log. For one thread at a time.
 */
final class PassedBatches {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentRewrite.class);
    /** Bounds the heap. A replacement that is not noted only leads to a needless copy. */
    private static final int MAX_REPLACED = 100_000;

    private final PartitionLog log;
    private final WholeBatches walk;
    private final DroppedBytes dropped;
    private final SetAsideLog aside;

    /** By checksum, because the offset of a passed batch may be wrong. */
    private final Set<Long> replaced = new HashSet<>();

    /** Precondition: the walk has not begun. */
    PassedBatches(PartitionLog log, WholeBatches walk) {
        this.log = log;
        this.walk = walk;
        this.dropped = walk.newDroppedBytes();
        this.aside = new SetAsideLog(log.directory(), log.partition());
    }

    /** Moves the walk to its next batch; false if there is none. */
    boolean next() throws IOException {
        boolean hasNext = walk.next();
        if (hasNext) {
            dropped.keep(walk.position(), walk.nextPosition());
        } else {
            dropped.dropRest();
        }
        return hasNext;
    }

    /** Notes a batch of a source. The walk has passed its hole by then. */
    void noteReplacement(RecordBatch batch) {
        if (dropped.hasBatches() && replaced.size() < MAX_REPLACED) {
            replaced.add(batch.crc());
        }
    }

    /** Whether the search may have missed batches. */
    boolean hasGivenUp() {
        return dropped.hasGivenUp();
    }

    /** Durable when it returns. Precondition: the walk has ended. */
    void setAside(long localStartOffset) throws IOException {
        dropped.forEach(bytes -> {
            var batch = new RecordBatch().wrap(bytes, 0);
            if (batch.nextOffset() > localStartOffset && !replaced.contains(batch.crc())) {
                aside.append(bytes);
            }
        });
        aside.force();
    }

    /** @param isInstalled false if the old segment stays, with these batches */
    void close(boolean isInstalled) throws IOException {
        if (isInstalled) {
            aside.path()
                    .ifPresent(path -> LOG.warn(
                            "A repair has found intact batches among the damaged bytes of {}. They are kept in {}",
                            log.partition(),
                            path));
        } else {
            aside.delete();
        }
    }
}
