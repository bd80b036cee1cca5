package io.barnabas.broker.partition;

import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.protocol.tier.DamagedRanges;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.TieredRange;
import io.barnabas.storage.log.TieredStart;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The role of a {@link Partition} whose topic is tiered. It keeps the local log in line with the committed pointer, and
 * keeps the replica from leading while its log contradicts the object store. Any thread may call the public methods.
 */
public final class TieredReplica {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private final Partition partition;
    private final AtomicInteger endedDownloads = new AtomicInteger();
    /** The downloads whose end wakes the fetches. */
    private final Set<CompletionStage<Void>> awaited = ConcurrentHashMap.newKeySet(0);

    private volatile TierState state;
    private volatile Leadership ordered;
    private volatile boolean retentionDue;

    /** The worker's: the leader epoch for which the log has got all markers that it had lost. */
    private int markersEpoch = -1;

    TieredReplica(Partition partition, TierState state) {
        this.partition = partition;
        this.state = state;
        this.ordered = partition.leadership();
    }

    public Partition partition() {
        return partition;
    }

    public PartitionLog log() {
        return partition.log();
    }

    public TierPointer pointer() {
        return state.pointer();
    }

    public TierSettings settings() {
        return state.settings();
    }

    public RemoteLogs remote() {
        return state.remote();
    }

    /** The leadership in the metadata. Unlike that of the partition, it is local while the replica {@link #awaitsStore}. */
    public Leadership ordered() {
        return ordered;
    }

    /** Whether this broker is elected, but must first bring its log in line with the store. */
    public boolean awaitsStore() {
        return ordered.local() && !partition.leadership().local();
    }

    /** Worker only. */
    void apply(TierState next) {
        long startBefore = log().view().logStartOffset();
        retentionDue |= next.pointer().revision() != pointer().revision();
        // First, so that a reader that finds an offset to be remote also finds the pointer that has it.
        state = next;
        var pointer = next.pointer();
        new TieredStart(log()).restoredUpTo(pointer.restoredEndOffset());
        follow(
                partition,
                pointer.exists() ? new TieredRange(pointer.startOffset(), pointer.endOffset()) : TieredRange.NONE);
        if (partition.leadership().local()) {
            takeLogStart();
        }
        if (log().view().logStartOffset() != startBefore) {
            partition.logStartMoved();
        }
    }

    static void follow(Partition partition, TieredRange range) {
        try {
            new TieredStart(partition.log()).follow(range);
        } catch (StorageException e) {
            LOG.debug("The log of {} cannot follow its pointer", partition, e);
        }
    }

    /** Followers learn the log start from their leader. */
    private void takeLogStart() {
        try {
            log().advanceLogStart(pointer().startOffset());
        } catch (StorageException e) {
            LOG.debug("The log start offset of {} cannot be raised", partition, e);
        }
    }

    /** Worker only. Returns the leadership that the partition may take. */
    Leadership admit(Leadership next) {
        var now = partition.leadership();
        boolean isElected = next.local() && !(now.local() && now.epoch() == next.epoch());
        boolean waits =
                isElected && !new StoreAgreement(log(), pointer()).mayLead(next.mode(), markersEpoch == next.epoch());
        if (isElected && !waits) {
            // All uploaded records were committed, also if this replica has not heard of that.
            log().advanceHighWatermark(pointer().endOffset());
            takeLogStart();
            if (pointer().restoredEndOffset() > 0) {
                new TieredStart(log()).forgetRestoredBatches(pointer().restoredEndOffset());
            }
        }
        ordered = next;
        return waits ? next.withoutLeader() : next;
    }

    /** Worker only. The transactions that are still open have no uploaded records, so they do not delay this epoch. */
    public void hasAllMarkers(int leaderEpoch) {
        markersEpoch = leaderEpoch;
    }

    /** Whether records leave the disks only when the log start passes them. */
    private boolean staysWhole() {
        return log().config().compact()
                || (settings().backupOnly() && !settings().copyDisabled());
    }

    /** Whether a follower should start at the tiered end, although its leader would send it the next records. */
    public boolean skipsUploaded() {
        var view = log().view();
        return view.logEndOffset() < pointer().endOffset()
                && view.logEndOffset() == view.localStartOffset()
                && pointer().hasRecords()
                && !staysWhole()
                && remote().skipsUploaded();
    }

    /** Estimates the local bytes that the store does not have. */
    public long pendingBytes() {
        return log().view().bytesFrom(pointer().endOffset());
    }

    /** On the leader: estimates what a new replica would copy, if its broker is configured like this one. */
    public long newReplicaBytes() {
        var view = log().view();
        boolean startsAtTieredEnd = pointer().hasRecords()
                && !log().config().compact()
                && ((remote().skipsUploaded() && !staysWhole()) || view.localStartOffset() > view.logStartOffset());
        return startsAtTieredEnd ? pendingBytes() : view.sizeBytes();
    }

    /** What a replica keeps on a disk that needs the space; −1 if it keeps everything. */
    public long keptBytes() {
        return staysWhole() ? -1 : pendingBytes();
    }

    /**
     * Estimates the bytes that go when the disk needs the space. A segment goes only as a whole, so its uploaded part
     * counts only if the rest can follow.
     */
    public long reclaimableBytes(boolean doesStoreWork) {
        if (staysWhole()) {
            return 0;
        }
        var view = log().view();
        long offset = deletableOf(view.highWatermark());
        return doesStoreWork && !settings().copyDisabled()
                ? view.sizeBytes() - view.bytesFrom(offset)
                : view.bytesOfSegmentsUpTo(offset);
    }

    /** The offset up to which {@code local.retention.*} would delete segments, if all were uploaded. */
    public long localRetentionEnd(long nowMs) throws StorageException {
        var settings = settings();
        boolean applies = !log().config().compact();
        // As in Kafka, the total retention counts while nothing is uploaded.
        return applies && (settings.copyDisabled() || settings.backupOnly())
                ? log().deletableUpTo(nowMs)
                : log().deletableUpTo(applies, settings.localRetentionMs(), settings.localRetentionBytes(), nowMs);
    }

    /** Whether the disk is so full that uploaded segments go before their time. */
    public boolean isShortOfSpace() {
        return log().directory().reserve().isShort() && !staysWhole();
    }

    long deletableUpTo(long nowMs) throws StorageException {
        return deletableOf(isShortOfSpace() ? log().view().highWatermark() : localRetentionEnd(nowMs));
    }

    /** Only what the store has may go, and what lies below the log start. */
    long deletableOf(long offset) {
        var pointer = pointer();
        boolean keepsAll = pointer.outdated() || staysWhole();
        long localStart = log().view().localStartOffset();
        // This replica may have the last copy of a damaged upload.
        long sound = pointer.damaged().ranges().stream()
                .mapToLong(DamagedRanges.DamagedRange::firstOffset)
                .filter(first -> first >= localStart)
                .findFirst()
                .orElse(pointer.endOffset());
        return Math.min(offset, Math.max(localStart, keepsAll ? 0 : sound));
    }

    /** Whether local retention should not wait for its regular check. It is true once for each new pointer. */
    boolean takeRetentionDue() {
        boolean due = retentionDue;
        if (due) {
            retentionDue = false;
        }
        return due || isShortOfSpace();
    }

    /** Whether the active segment keeps uploaded records on a disk that needs the space. */
    boolean shouldRoll() {
        var view = log().view();
        return isShortOfSpace()
                && view.segmentCount() == 1
                && view.active().baseOffset() < deletableOf(view.highWatermark());
    }

    /** Downloads the records at an offset, and wakes the fetches of the partition when that has ended. */
    void download(long offset) {
        var download = remote().whenReadable(this, offset);
        if (awaited.add(download)) {
            download.whenComplete((nothing, failure) -> {
                awaited.remove(download);
                endedDownloads.incrementAndGet();
                partition
                        .worker()
                        .execute(() -> partition.waiters().advanced(0, Waiters.ANY_NUMBER, Waiters.ANY_NUMBER));
            });
        }
    }

    /** Changes before the fetches are woken. So a fetch that began to wait too late can see that. */
    public int endedDownloads() {
        return endedDownloads.get();
    }
}
