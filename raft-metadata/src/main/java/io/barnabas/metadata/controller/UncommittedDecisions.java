package io.barnabas.metadata.controller;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.HeapWeight;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.metadata.NoOpRecord;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Holds the uncommitted decisions of the active controller: the image that includes them, the batch that is being
 * committed, the next batches, and the calls that wait for them. Only the controller's thread uses it.
 */
final class UncommittedDecisions {
    /** A batch is in the heap several times while it is written and sent. */
    private static final long FULL_BATCH_BYTES = 2 << 20;

    private final ReplicaIndex replicas;

    /** The committed metadata with all later decisions; null while no decision is allowed. */
    private MetadataImage image;

    /** Full batches, to be proposed in this order before {@link #collecting}. */
    private final ArrayDeque<Batch> full = new ArrayDeque<>();

    private Batch collecting = new Batch();
    /** The batch that has been proposed; null if there is none. */
    private Batch inFlight;

    /** @param replicas follows the decisions */
    UncommittedDecisions(ReplicaIndex replicas) {
        this.replicas = replicas;
    }

    /** Decisions that are committed together, and the calls that wait for them. */
    static final class Batch {
        private final List<ApiMessage> records = new ArrayList<>();
        private final List<Waiter> waiters = new ArrayList<>();
        private long heapBytes;

        List<ApiMessage> records() {
            return records;
        }
    }

    /** A call that waits until the decisions behind its response are committed. */
    interface Waiter {
        void committed();

        /** The call fails, because it is not known whether the decisions will be committed. */
        void lost(String reason);
    }

    /** The image on which the next decision is based; null while no decision is allowed. */
    MetadataImage image() {
        return image;
    }

    /** Allows decisions, starting with this image. Precondition: there are no uncommitted decisions. */
    void begin(MetadataImage committed) {
        image = committed;
        replicas.reset();
    }

    /** Whether the next batch is full. Further calls then wait until it has been proposed. */
    boolean isFull() {
        return !full.isEmpty()
                || collecting.records.size() >= Decision.MAX_RECORDS
                || collecting.heapBytes >= FULL_BATCH_BYTES;
    }

    void add(Decision<?> decision) {
        List<? extends ApiMessage> records = decision.records();
        if (records.isEmpty()) {
            return;
        }
        image = image.applyAll(records);
        replicas.note(records);
        if (decision.divisible()) {
            while (collecting.records.size() + records.size() > Decision.MAX_RECORDS) {
                int fitting = Math.max(0, Decision.MAX_RECORDS - collecting.records.size());
                collecting.records.addAll(records.subList(0, fitting));
                records = records.subList(fitting, records.size());
                endBatch();
            }
        }
        collecting.records.addAll(records);
        for (var record : records) {
            collecting.heapBytes += HeapWeight.of(record);
        }
    }

    private void endBatch() {
        full.add(collecting);
        collecting = new Batch();
        image = image.at(image.index() + 1);
    }

    /** Notifies a call when all decisions so far are committed, which may be now. */
    void whenCommitted(Waiter waiter) {
        if (!collecting.records.isEmpty()) {
            collecting.waiters.add(waiter);
        } else if (!full.isEmpty()) {
            full.getLast().waiters.add(waiter);
        } else if (inFlight != null) {
            inFlight.waiters.add(waiter);
        } else {
            waiter.committed();
        }
    }

    /** Returns the batch to propose now; null if there is none, or if one is in flight. */
    Batch takeNext() {
        if (image == null || inFlight != null) {
            return null;
        }
        if (full.isEmpty() && !collecting.records.isEmpty()) {
            endBatch();
        }
        inFlight = full.poll();
        return inFlight;
    }

    /**
     * Returns a batch that changes nothing. When it is committed after {@link #forget}, it is known what the log
     * contains. Returns null if a batch is in flight, or if decisions are allowed again.
     */
    Batch takeProbe() {
        if (image != null || inFlight != null) {
            return null;
        }
        inFlight = new Batch();
        inFlight.records.add(new NoOpRecord());
        return inFlight;
    }

    /** Whether this batch is in flight; false if it was dropped meanwhile. */
    boolean isInFlight(Batch batch) {
        return batch == inFlight;
    }

    /**
     * Called when the batch in flight has been committed.
     *
     * @param committed the newest committed metadata, including that batch
     */
    void committed(long index, MetadataImage committed) {
        var batch = inFlight;
        inFlight = null;
        if (image == null || full.isEmpty() && collecting.records.isEmpty()) {
            image = committed;
        } else {
            image = image.at(Math.max(image.index(), index + full.size()));
        }
        for (var waiter : batch.waiters) {
            waiter.committed();
        }
    }

    /**
     * Drops all uncommitted decisions. No decision is allowed until {@link #begin} is called or a probe is committed.
     *
     * @return the calls that waited for them
     */
    List<Waiter> forget() {
        image = null;
        // It has followed the decisions that are dropped now.
        replicas.reset();
        var lost = new ArrayList<>(collecting.waiters);
        full.forEach(batch -> lost.addAll(batch.waiters));
        full.clear();
        if (inFlight != null) {
            lost.addAll(inFlight.waiters);
        }
        collecting = new Batch();
        inFlight = null;
        return lost;
    }
}
