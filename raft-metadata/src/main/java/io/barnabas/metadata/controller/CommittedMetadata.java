package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataException;
import io.barnabas.metadata.image.MetadataImage;

/**
 * Holds the newest committed metadata and passes each change to listeners. Only one thread at a time may change it; any
 * thread may read it.
 */
public final class CommittedMetadata {
    private volatile MetadataImage image = MetadataImage.EMPTY;
    private final RecentBatches recent = new RecentBatches();
    private final LongAdder appliedRecords = new LongAdder();
    /** Guarded by this object. */
    private final List<MetadataListener> listeners = new ArrayList<>();

    public MetadataImage image() {
        return image;
    }

    /** How many records were applied since the start, without those of snapshots. */
    public long appliedRecords() {
        return appliedRecords.sum();
    }

    /** The newest committed batches, for nodes without a vote. A batch is added before the listeners are called. */
    public RecentBatches recent() {
        return recent;
    }

    /**
     * Adds a listener, which receives every later change on the thread that publishes it. If there is metadata already,
     * the listener receives it at once, on this thread, as a change from {@link MetadataImage#EMPTY}.
     */
    public synchronized void listen(MetadataListener listener) {
        if (image != MetadataImage.EMPTY) {
            listener.onChange(MetadataChange.between(MetadataImage.EMPTY, image));
        }
        listeners.add(listener);
    }

    /**
     * Applies a committed batch of records to the image and calls the listeners. Does nothing if the image contains the
     * batch already: while a controller joins the quorum, it may receive the log in two ways.
     */
    public synchronized void apply(long index, byte[] recordBatch) {
        if (index <= image.index()) {
            return;
        }
        var records = RecordBatchCodec.decode(recordBatch);
        var change = MetadataChange.of(image, records, index);
        appliedRecords.add(records.size());
        recent.add(index, recordBatch);
        publish(change);
    }

    /**
     * Replaces all metadata by a snapshot and passes the difference to the listeners. Does nothing if the snapshot is
     * not newer.
     *
     * @throws MetadataException if the snapshot has another history
     */
    public synchronized void replace(MetadataImage next) {
        if (next.index() <= image.index()) {
            return;
        }
        if (!next.history().contains(image.history().position())) {
            throw new MetadataException("A controller has sent metadata with another history: it does not contain "
                    + image.history().position() + ", which this node has. No records were deleted. See \"Lost"
                    + " metadata\" in docs/guides/recover.md.");
        }
        recent.restart(next.index());
        publish(MetadataChange.between(image, next));
    }

    private synchronized void publish(MetadataChange change) {
        image = change.after();
        for (var listener : listeners) {
            listener.onChange(change);
        }
    }
}
