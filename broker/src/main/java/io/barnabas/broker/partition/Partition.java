package io.barnabas.broker.partition;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.telemetry.TopicTelemetry;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.compaction.RemovalLimit;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.move.Swaps;
import io.barnabas.storage.producer.ProducerLedger;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.store.GroupCommit;
import io.barnabas.storage.store.LogMove;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica on this broker: its log, its leadership, and the requests that wait for it. Only {@link #worker()}
 * appends and changes the leadership. Any thread may read the leadership and the log's view.
 */
public final class Partition {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private static final String DISK_FULL =
            "The disk of the partition is almost full; the broker takes records again once there is space";

    private final TopicIdPartition id;
    private final TopicPartition name;
    private final Worker worker;
    private volatile PartitionLog log;
    private final TopicTelemetry telemetry;
    private final Clock clock;
    private final Replication replication;
    private final Waiters waiters = new Waiters();
    /** Appends that are complete once the high watermark has passed them. */
    private final PendingAppends uncommitted = new PendingAppends(this);
    /** Appends that are complete once they are written on this broker (acks=1). */
    private final PendingAppends unwritten = new PendingAppends(this);

    private final Following following = new Following(this, unwritten);
    private final PendingDeletions deletions = new PendingDeletions();
    private final PageCacheGuess pageCache = new PageCacheGuess();
    /** Tracks the followers; null unless this broker leads the partition and there are followers. */
    private volatile Followers followers;

    private volatile Leadership leadership = Leadership.NONE;
    private volatile EpochLimit removalLimit = new EpochLimit(-1, RemovalLimit.UNKNOWN);
    /** See {@link #holdingBack}. */
    private volatile List<Integer> holdingBack = List.of();

    private volatile int minInsyncReplicas;
    private boolean touched;
    private int stagedBytes;
    /** How much of the current drain's staged records has been written. Stays NOT if the write fails. */
    private Written written = Written.NOT;
    /** See {@link #awaitsFlush}. */
    private volatile boolean awaitsFlush;
    /** The swap to make at the end of the current drain; null if there is none. */
    private LogSwapOrder swap;

    Partition(
            TopicIdPartition id,
            Worker worker,
            PartitionLog log,
            TopicTelemetry telemetry,
            Clock clock,
            Replication replication,
            int minInsyncReplicas) {
        this.id = id;
        this.name = new TopicPartition(id.topic(), id.partition());
        this.worker = worker;
        this.log = log;
        this.telemetry = telemetry;
        this.clock = clock;
        this.replication = replication;
        this.minInsyncReplicas = minInsyncReplicas;
    }

    public TopicIdPartition id() {
        return id;
    }

    public TopicPartition name() {
        return name;
    }

    /** The worker that makes all changes to this partition. */
    public Worker worker() {
        return worker;
    }

    /**
     * The log, for reading on any thread; only this class and {@link Following} change it. A move to another log
     * directory replaces it by another object.
     */
    public PartitionLog log() {
        return log;
    }

    /** Whether reads of older records have to wait for the disk. */
    public PageCacheGuess pageCache() {
        return pageCache;
    }

    /** The clock by which records are appended. */
    public Clock clock() {
        return clock;
    }

    /** Counters of the topic. */
    public TopicTelemetry telemetry() {
        return telemetry;
    }

    /**
     * Whether the log directory of this replica has failed. Then every request gets KAFKA_STORAGE_ERROR, until the
     * broker restarts. Any thread.
     */
    public boolean isOffline() {
        return !log.directory().isOnline();
    }

    /** Whether the disk is so full that this replica can store nothing. Any thread. */
    public boolean isDiskFull() {
        return log.directory().reserve().refusesAll();
    }

    /**
     * Whether the last records in the log may not be durable, although the topic requires it, because no file descriptor
     * was left for that. A follower must not tell the leader that it has them. Any thread.
     */
    public boolean awaitsFlush() {
        return awaitsFlush;
    }

    /** Tries again to make the last records durable. Any thread; {@link #awaitsFlush} has the result later. */
    public void flushAgain() {
        worker.execute(this::touch);
    }

    public Leadership leadership() {
        return leadership;
    }

    /** Makes the changes to the log that its leader demands, if that is another broker. */
    public Following following() {
        return following;
    }

    /** The requests that wait for new committed records. */
    public Waiters waiters() {
        return waiters;
    }

    /**
     * Worker only. Appends batches. Their offsets and leader epoch are patched in place. The buffer must stay valid
     * until {@code done} is called.
     *
     * @param allInsync true for acks=all: the append is refused with NOT_ENOUGH_REPLICAS if too few replicas are in
     *     sync, unless the log already has the batch
     * @param done called once, unless the result is Rejected: when the batches are committed (acks=all) or written
     *     (otherwise), or when it is no longer known whether they will be. Never called before this method returns
     */
    public AppendResult append(
            ByteBuffer batches, AppendOrigin origin, boolean allInsync, long nowMs, Completion done) {
        return append(batches, origin, allInsync, ProducerLedger.NO_GUARD, (short) 0, nowMs, done);
    }

    /**
     * Worker only. Like the other {@code append}, for a batch that may belong to a transaction.
     *
     * @param verificationGuard for the first batch of a transaction in this partition, see {@link #startVerification}
     * @param transactionVersion for a transaction marker, the {@code transaction.version} it is written under, 0 to 2
     */
    public AppendResult append(
            ByteBuffer batches,
            AppendOrigin origin,
            boolean allInsync,
            long verificationGuard,
            short transactionVersion,
            long nowMs,
            Completion done) {
        worker.assertOwner();
        if (isOffline()) {
            return rejected(ErrorCode.KAFKA_STORAGE_ERROR);
        }
        var leader = leadership;
        if (!leader.local()) {
            return rejected(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        var refusal = refusalOfNewRecords(leader, origin, allInsync);
        // A refusal would reach the producer after the responses to its later batches, which may still succeed. By its
        // next retry, the log would have forgotten the batch (decision 12 of storage).
        if (refusal != null && !(origin == AppendOrigin.CLIENT && log.isDuplicate(batches))) {
            return refusal;
        }
        int sizeBytes = batches.remaining();
        AppendResult result;
        try {
            result = log.stage(batches, leader.epoch(), origin, verificationGuard, transactionVersion, nowMs);
        } catch (StorageException e) {
            return rejected(ErrorCode.KAFKA_STORAGE_ERROR);
        }
        if (result instanceof AppendResult.Appended appended) {
            stagedBytes += sizeBytes;
            await(appended.lastOffset(), allInsync, done);
        } else if (result instanceof AppendResult.Duplicate duplicate) {
            await(duplicate.lastOffset(), allInsync, done);
        }
        return result;
    }

    /** Returns null if this leader takes new records. */
    private AppendResult refusalOfNewRecords(Leadership leader, AppendOrigin origin, boolean allInsync) {
        if (allInsync && isrSize(leader) < minInsyncReplicas) {
            return rejected(ErrorCode.NOT_ENOUGH_REPLICAS);
        }
        var reserve = log.directory().reserve();
        if (origin == AppendOrigin.CLIENT ? reserve.refusesClients() : reserve.refusesAll()) {
            return new AppendResult.Rejected(
                    ErrorCode.KAFKA_STORAGE_ERROR,
                    DISK_FULL,
                    List.of(),
                    log.view().logStartOffset());
        }
        return null;
    }

    /** The number of in-sync replicas. {@link #followers} knows a change before it arrives with the metadata. */
    private int isrSize(Leadership leader) {
        var known = followers;
        return known == null ? leader.isr().size() : known.isr().size();
    }

    /**
     * Whether this broker can commit a coordinator's records now: it leads the partition, enough replicas are in sync,
     * and the disk has space. Any thread.
     */
    public boolean takesCoordinatorRecords() {
        var leader = leadership;
        return !isOffline() && leader.local() && isrSize(leader) >= minInsyncReplicas && !isDiskFull();
    }

    /** Worker only. See {@link ProducerLedger#startVerification}. */
    public long startVerification(long producerId, short epoch, int sequence, boolean supportsEpochBump, long nowMs) {
        worker.assertOwner();
        return log.startVerification(producerId, epoch, sequence, supportsEpochBump, nowMs);
    }

    AppendResult rejected(ErrorCode error) {
        return new AppendResult.Rejected(error, null, List.of(), log.view().logStartOffset());
    }

    private void await(long lastOffset, boolean allInsync, Completion done) {
        (allInsync || followers == null ? uncommitted : unwritten).add(lastOffset, done);
        touch();
    }

    /**
     * Worker only. Waits until all records that the log has now are committed.
     *
     * @param done like that of {@link #append}, but called at once if they are committed already
     */
    public void whenCommitted(Completion done) {
        worker.assertOwner();
        var view = log.view();
        if (view.highWatermark() >= view.logEndOffset()) {
            done.complete(ErrorCode.NONE);
        } else {
            await(view.logEndOffset() - 1, true, done);
        }
    }

    /** Worker only. Has the log written and committed at the end of this drain. */
    void touch() {
        if (!touched) {
            touched = true;
            worker.touch(this);
        }
    }

    /** Whether {@link #writeStaged} may wait for an fsync ({@code flush.messages}). */
    boolean flushesWrites() {
        return log.config().flushMessages() != Long.MAX_VALUE;
    }

    /**
     * Worker only, at the end of a drain. Writes the staged records. An unexpected exception takes the log directory
     * offline, too, because nobody knows which records it then holds.
     *
     * @return whether {@link #addTo} and its commit must come before {@link #commitWritten}
     */
    boolean writeStaged() {
        touched = false;
        write(() -> {
            log.writeStaged(clock.nowMs());
            return log.awaitsJournal() ? Written.BUT_NOT_JOURNALED : Written.WHOLLY;
        });
        return written == Written.BUT_NOT_JOURNALED;
    }

    /** Worker only. Adds the written records to the next fsync of the journal. */
    void addTo(GroupCommit durable) {
        if (written == Written.BUT_NOT_JOURNALED) {
            write(() -> {
                durable.add(log);
                return Written.FOR_THE_JOURNAL;
            });
        }
    }

    private interface Write {
        Written make() throws StorageException;
    }

    private void write(Write write) {
        written = Written.NOT;
        try {
            written = write.make();
        } catch (StorageException e) {
            LOG.debug("Cannot write to {}", this, e);
        } catch (RuntimeException | Error e) {
            LOG.error("Records could not be written to {}", this, e);
            log.directory().fail("Cannot write to " + this, e);
        }
    }

    /**
     * Worker only. Commits the written records, unless writing them or making them durable failed.
     *
     * @param durable the log directories whose journaled records are on stable storage
     */
    void commitWritten(Set<LogDirectory> durable) {
        int newBytes = stagedBytes;
        stagedBytes = 0;
        boolean kept =
                written == Written.WHOLLY || written == Written.FOR_THE_JOURNAL && durable.contains(log.directory());
        boolean offline = isOffline();
        boolean flushFailed = !kept && !offline;
        if (awaitsFlush != flushFailed) {
            awaitsFlush = flushFailed;
        }
        if (!leadership.local()) {
            // Appends from before this broker lost the leadership. They end only now, because the log referred to their
            // buffers until it was written.
            uncommitted.failAll(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        if (!kept || offline) {
            unwritten.failAll(ErrorCode.KAFKA_STORAGE_ERROR);
            uncommitted.failAll(ErrorCode.KAFKA_STORAGE_ERROR);
            return;
        }
        long end = log.view().logEndOffset();
        if (!leadership.local()) {
            // First, because the next fetch tells the leader where this log begins.
            following.takeLeaderOffsets();
            unwritten.completeBelow(end);
            return;
        }
        unwritten.completeBelow(end);
        if (followers == null) {
            commit(end, newBytes, newBytes);
        } else {
            followers.appendedUpTo(end);
            commit(committedOffset(followers), newBytes, Waiters.ANY_NUMBER);
        }
    }

    /**
     * Advances the high watermark, and completes the appends below it.
     *
     * @param writtenBytes how much the log has grown, for the fetches of followers
     * @param committedBytes how many bytes became readable for consumers
     */
    private void commit(long offset, int writtenBytes, int committedBytes) {
        var before = log.view();
        boolean advanced = log.advanceHighWatermark(offset);
        uncommitted.completeBelow(log.view().highWatermark());
        int newBytes = advanced ? committedBytes : 0;
        if (writtenBytes > 0 || newBytes > 0) {
            waiters.advanced(
                    followers == null ? writtenBytes : 0, newBytes, newStableBytes(newBytes, before, log.view()));
        }
        if (writtenBytes > 0 && followers != null) {
            // Their fetches know of the records now, but are woken later. A follower that is woken for the first
            // partition of a Produce request would need a second round trip for the others.
            replication.afterOtherWrites(() -> waiters.advanced(writtenBytes, 0, 0));
        }
    }

    private long committedOffset(Followers known) {
        var view = log.view();
        return known.committedOffset(view.logEndOffset(), view.highWatermark(), minInsyncReplicas);
    }

    /**
     * Handles the fetch offset of a follower, which has all records before it. Any thread.
     *
     * @param leaderEpoch the epoch in which the follower's log was compared with this one. In a later epoch, the logs
     *     may differ
     * @param logStartOffset where the follower's log begins
     * @param leaderEndOffset the log end when this broker read the log for the fetch
     * @return NONE, or the error with which to refuse the fetch
     */
    public ErrorCode followerFetched(
            int follower, long brokerEpoch, int leaderEpoch, long offset, long logStartOffset, long leaderEndOffset) {
        var known = followers;
        if (known == null || !known.isReplica(follower)) {
            return ErrorCode.UNKNOWN_LEADER_EPOCH;
        }
        if (known.leaderEpoch() != leaderEpoch) {
            return ErrorCode.FENCED_LEADER_EPOCH;
        }
        if (!known.fetched(follower, brokerEpoch, offset, logStartOffset, leaderEndOffset)) {
            return ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        var view = log.view();
        boolean commits = offset > view.highWatermark() && committedOffset(known) > view.highWatermark();
        if (commits || deletions.exist() || known.mayJoin(follower, view)) {
            worker.execute(this::reviewFollowers);
        }
        return ErrorCode.NONE;
    }

    /**
     * Worker only. Advances the high watermark, and requests a change of the in-sync replicas if some have fallen
     * behind or caught up. Called when a follower has made progress, and at regular intervals to detect followers that
     * have failed.
     */
    void reviewFollowers() {
        var known = followers;
        if (known == null || isOffline()) {
            return;
        }
        commit(committedOffset(known), 0, Waiters.ANY_NUMBER);
        completeDeletions();
        var isr = known.wantedIsr(log.view(), minInsyncReplicas);
        if (isr != null) {
            LOG.info(
                    "Asking the controller to change the in-sync replicas of {} from {} to {}",
                    this,
                    known.isr(),
                    isr.stream().map(InSyncReplica::brokerId).toList());
            known.proposed(isr.stream().map(InSyncReplica::brokerId).toList());
            replication.changeIsr(this, leadership.epoch(), known.partitionEpoch(), isr);
        }
    }

    /**
     * Worker only. Handles the controller's answer to a change of the in-sync replicas.
     *
     * @param isr the in-sync replicas now; null if the controller refused the change
     * @param partitionEpoch the partition epoch of {@code isr}; for a refused change, the partition epoch in the
     *     request
     */
    public void isrAnswered(int leaderEpoch, List<Integer> isr, int partitionEpoch) {
        worker.assertOwner();
        var known = followers;
        if (known == null || leadership.epoch() != leaderEpoch) {
            return;
        }
        if (isr == null) {
            known.refused(partitionEpoch);
        } else {
            known.update(leadership.replicas(), isr, partitionEpoch);
        }
        reviewFollowers();
    }

    /**
     * How many bytes became readable for consumers with read_committed. The marker that ends a transaction may make any
     * number of older bytes readable; then the answer is {@link Waiters#ANY_NUMBER}.
     */
    private static int newStableBytes(int newBytes, LogView before, LogView now) {
        if (now.lastStableOffset() == before.lastStableOffset()) {
            return 0;
        }
        boolean noneOpen =
                before.lastStableOffset() == before.highWatermark() && now.lastStableOffset() == now.highWatermark();
        return noneOpen ? newBytes : Waiters.ANY_NUMBER;
    }

    /** Worker only. Replaces the log by its copy at the end of this drain, when all written records are committed. */
    void swapAtEnd(LogMove move, Swaps.Answer answer) {
        worker.assertOwner();
        swap = new LogSwapOrder(move, answer);
        worker.runLast(this::swap);
    }

    private void swap() {
        var order = swap;
        swap = null;
        try {
            var next = order.move.source() == log ? order.move.swap(clock.nowMs()) : null;
            if (next != null) {
                log = next;
                worker.writesTo(next.directory());
            }
            order.answer.swapped(next != null);
        } catch (StorageException | RuntimeException | Error e) {
            order.answer.failed(e);
        }
    }

    /**
     * Worker only. Moves the log start offset up (DeleteRecords). Retention deletes the segments later.
     *
     * @param offset −1 for the high watermark
     * @return NONE, or the error if nothing changed
     */
    public ErrorCode deleteRecords(long offset) {
        worker.assertOwner();
        if (isOffline()) {
            return ErrorCode.KAFKA_STORAGE_ERROR;
        }
        if (!leadership.local()) {
            return ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        if (log.config().compact() && !log.config().delete()) {
            return ErrorCode.POLICY_VIOLATION;
        }
        long highWatermark = log.view().highWatermark();
        long target = offset == -1 ? highWatermark : offset;
        if (target < 0 || target > highWatermark) {
            return ErrorCode.OFFSET_OUT_OF_RANGE;
        }
        try {
            if (log.advanceLogStart(target)) {
                waiters.logStartMoved();
                LOG.info("A client deleted the records of {} before offset {}", this, target);
            }
            return ErrorCode.NONE;
        } catch (StorageException e) {
            return ErrorCode.KAFKA_STORAGE_ERROR;
        }
    }

    /**
     * Worker only. Moves the log start offset up, for a coordinator that no longer needs the records before it.
     *
     * @return whether it has moved
     */
    public boolean prune(long offset) throws StorageException {
        worker.assertOwner();
        boolean moved = !isOffline() && leadership.local() && log.advanceLogStart(offset);
        if (moved) {
            waiters.logStartMoved();
        }
        return moved;
    }

    /** Worker only. Deletes old segments because of the topic's retention, see {@link PartitionLog#deleteSegmentsUpTo}. */
    public int deleteSegmentsUpTo(long offset) throws StorageException {
        worker.assertOwner();
        int deleted = log.deleteSegmentsUpTo(offset, clock.nowMs());
        if (deleted > 0) {
            waiters.logStartMoved();
            if (!leadership.local()) {
                // The leader must learn this, or it would go on sending consumers here for the deleted records.
                replication.follow(this);
            }
        }
        return deleted;
    }

    /**
     * Worker only. Completes the stage with NONE when the logs of all live replicas begin at this offset or later, or
     * with NOT_LEADER_OR_FOLLOWER when this broker is no longer the leader. A caller that stops waiting must complete
     * the stage itself.
     */
    public void whenDeleted(long offset, CompletableFuture<ErrorCode> deleted) {
        worker.assertOwner();
        deletions.add(offset, deleted);
        completeDeletions();
    }

    private void completeDeletions() {
        if (deletions.exist()) {
            deletions.complete(leadership.local(), lowWatermark());
        }
    }

    /** The lowest log start offset of all live replicas, as far as the leader knows. Any thread. */
    public long lowWatermark() {
        var known = followers;
        long logStartOffset = log.view().logStartOffset();
        return known == null ? logStartOffset : known.lowWatermark(logStartOffset);
    }

    /**
     * Whether this broker is the leader but does not know the high watermark yet, because followers have not confirmed
     * the records of earlier leaders. Any thread.
     */
    public boolean isCommitUnknown() {
        var known = followers;
        return known != null && known.isCommitUnknown(log.view().highWatermark());
    }

    /** Whether this broker is the leader, and the other broker is in sync. Any thread. */
    public boolean isInSync(int broker) {
        var known = followers;
        return known != null && known.isr().contains(broker);
    }

    /**
     * If this broker leads: the in-sync followers from which a consumer can read this offset, the one with the longest
     * log first. Any thread.
     */
    public List<Integer> followersHaving(long offset) {
        var known = followers;
        return known == null ? List.of() : known.having(offset);
    }

    /**
     * If this broker leads in this epoch: the offset up to which a follower is known to have the same records; otherwise
     * −1. Any thread.
     */
    public long copiedBy(int follower, int leaderEpoch) {
        var known = followers;
        return known == null || known.leaderEpoch() != leaderEpoch ? -1 : known.logEndOffset(follower);
    }

    /** Which tombstones and markers compaction may remove from this replica. Any thread. */
    public RemovalLimit removalLimit() {
        var now = leadership;
        return now.local() && !now.isReplicated() ? RemovalLimit.UNLIMITED : removalLimit(now.epoch());
    }

    /**
     * The limit that the leader of an epoch has found. That of another epoch does not count, because after an unclean
     * election its offsets may belong to other records. Any thread.
     */
    public RemovalLimit removalLimit(int leaderEpoch) {
        var known = removalLimit;
        return known.leaderEpoch == leaderEpoch ? known.limit : RemovalLimit.UNKNOWN;
    }

    /** Sets the limit that the leader of an epoch has found. Any thread. */
    public void removalLimit(int leaderEpoch, RemovalLimit limit) {
        removalLimit = new EpochLimit(leaderEpoch, limit);
    }

    /** If this broker leads: the followers for which its last compaction had to keep tombstones or markers. Any thread. */
    public List<Integer> holdingBack() {
        return followers == null ? List.of() : holdingBack;
    }

    /** Any thread. */
    public void holdingBack(List<Integer> brokers) {
        holdingBack = brokers;
    }

    /** How many replicas are in sync, as far as this broker knows. Any thread. */
    public int insyncReplicas() {
        return isrSize(leadership);
    }

    /** {@code min.insync.replicas}, but not more than there are replicas. Any thread. */
    public int minInsyncReplicas() {
        return minInsyncReplicas;
    }

    /**
     * Worker only. Applies the leadership from the metadata. Returns true if this broker becomes the leader, or leads
     * in a new epoch.
     */
    boolean applyLeadership(Leadership next) {
        worker.assertOwner();
        var before = leadership;
        boolean newLeaderEpoch = next.local() && (!before.local() || before.epoch() != next.epoch());
        if (newLeaderEpoch) {
            log.startEpoch(next.epoch());
        }
        leadership = next;
        if (next.epoch() != before.epoch()) {
            following.forgetLeaderOffsets();
        }
        takeFollowers(next, newLeaderEpoch);
        if (next.local()) {
            commit(followers == null ? log.view().logEndOffset() : committedOffset(followers), 0, Waiters.ANY_NUMBER);
        } else if (before.local()) {
            // Lets commitWritten() end the waiting appends.
            touch();
        }
        completeDeletions();
        waiters.leadershipChanged();
        return newLeaderEpoch;
    }

    private void takeFollowers(Leadership next, boolean newLeaderEpoch) {
        if (!next.local() || !next.isReplicated()) {
            followers = null;
        } else if (newLeaderEpoch || followers == null) {
            followers = new Followers(next, log.view().logEndOffset(), replication, clock);
        } else {
            followers.update(next.replicas(), next.isr(), next.partitionEpoch());
        }
    }

    /** Worker only. */
    void reconfigure(LogConfig config, int minInsyncReplicas) {
        worker.assertOwner();
        this.minInsyncReplicas = minInsyncReplicas;
        log.reconfigure(config);
    }

    @Override
    public String toString() {
        return name.toString();
    }

    private enum Written {
        NOT,
        BUT_NOT_JOURNALED,
        FOR_THE_JOURNAL,
        WHOLLY
    }

    private record EpochLimit(int leaderEpoch, RemovalLimit limit) {}

    private record LogSwapOrder(LogMove move, Swaps.Answer answer) {}
}
