package io.barnabas.broker.partition;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.telemetry.TopicTelemetry;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.compaction.RemovalLimit;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.epoch.EpochEndOffset;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;
import io.barnabas.storage.log.DamagedSegments;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.TieredRange;
import io.barnabas.storage.producer.ProducerLedger;
import io.barnabas.storage.runtime.Clock;

/**
 * One replica on this broker: its log, its leadership, and the requests that wait for it. Only {@link #worker()}
 * appends and changes the leadership. Any thread may read the leadership and the log's view.
 *
 * <p>The work is divided among roles: {@link LeaderReplica}, {@link FollowerReplica} and {@link MirrorReplica} stage records,
 * {@link StagedAppends} writes them, and {@link FutureLogSwap} replaces the log. This class holds what they share, and decides
 * whose turn it is.
 */
public final class Partition {
    private final TopicIdPartition id;
    private final TopicPartition name;
    private final Worker worker;
    private volatile PartitionLog log;
    private final TopicTelemetry telemetry;
    private final Clock clock;
    private final Replication replication;
    private final Waiters waiters = new Waiters();
    /** Appends that are complete once they are written on this broker (acks=1). */
    private final PendingAppends unwritten = new PendingAppends(this);

    private final FollowerReplica following = new FollowerReplica(this, unwritten);
    private final StagedAppends writing = new StagedAppends(this);
    private final FutureLogSwap swapping = new FutureLogSwap(this);
    private final LeaderReplica leading;
    private final PageCacheGuess pageCache = new PageCacheGuess();

    /** Null until it is needed, because few partitions are copies. */
    private volatile MirrorReplica mirroring;

    /** Null unless the topic is tiered. */
    private volatile TieredReplica tier;

    private volatile Leadership leadership = Leadership.NONE;
    /** The leader epoch in the newest metadata, which the worker may not have applied yet. */
    private volatile int orderedEpoch = -1;

    private volatile boolean hasLostRecords;
    private volatile EpochLimit removalLimit = EpochLimit.NONE;
    private volatile int minInsyncReplicas;

    Partition(
            TopicIdPartition id,
            Worker worker,
            PartitionLog log,
            TopicTelemetry telemetry,
            Clock clock,
            Replication replication,
            int minInsyncReplicas) {
        this.id = id;
        this.name = log.partition();
        this.worker = worker;
        this.log = log;
        this.telemetry = telemetry;
        this.clock = clock;
        this.replication = replication;
        this.minInsyncReplicas = minInsyncReplicas;
        this.leading = new LeaderReplica(this, writing, unwritten, replication);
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
     * The log, for reading on any thread; only this class and its roles change it. A move to another log
     * directory replaces it by another object.
     */
    public PartitionLog log() {
        return log;
    }

    /** Worker only, for {@link FutureLogSwap}. */
    void replaceLog(PartitionLog next) {
        log = next;
        waiters.changed();
    }

    /** Changes the log on its worker, while nothing is staged. The change may wait for the disk. Any thread. */
    public <T> CompletableFuture<T> changeLog(Callable<T> change) {
        var done = new CompletableFuture<T>();
        worker.execute(() -> worker.runLast(() -> {
            try {
                T result = change.call();
                waiters.changed();
                done.complete(result);
            } catch (Exception | Error e) {
                done.completeExceptionally(e);
            }
        }));
        return done;
    }

    /** Any thread. Whether the object store serves the records below an offset, so that this disk need not have them. */
    public boolean mayLeaveToStore(long offset) {
        return tierWithPointer() != null && deletableOf(offset) >= offset;
    }

    /** Worker only, while nothing is staged. Lets the local log begin behind missing records; false if it already does. */
    public boolean dropMissingStart(long endOffset) throws StorageException {
        boolean hasMoved = new DamagedSegments(log).dropStart(endOffset, clock.nowMs());
        if (hasMoved) {
            logStartMoved();
        }
        return hasMoved;
    }

    /** Whether the last repair has found records that no source has. */
    public boolean hasLostRecords() {
        return hasLostRecords;
    }

    public void hasLostRecords(boolean hasAny) {
        hasLostRecords = hasAny;
    }

    /** Worker only. Follows the other replicas, which have deleted the records that this one lacks. */
    public boolean dropRecordsBelow(long offset) throws StorageException {
        boolean hasMoved = log.advanceLogStart(offset);
        if (hasMoved) {
            logStartMoved();
        }
        return hasMoved;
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
        return writing.awaitsFlush();
    }

    /** Tries again to make the last records durable. Any thread; {@link #awaitsFlush} has the result later. */
    public void flushAgain() {
        worker.execute(writing::touch);
    }

    public Leadership leadership() {
        return leadership;
    }

    void orderedEpoch(int epoch) {
        orderedEpoch = epoch;
    }

    /** Whether {@link #leadership} is outdated, and stays so until the worker's disk answers. Any thread. */
    public boolean isStuckInOldEpoch() {
        return orderedEpoch > leadership.epoch() && worker.isStalled();
    }

    /** Makes the changes to the log that its leader demands, if that is another broker. */
    public FollowerReplica following() {
        return following;
    }

    /** Stores the records of another cluster, if this broker leads a copy. Any thread. */
    public MirrorReplica mirroring() {
        var known = mirroring;
        return known != null ? known : createMirroring();
    }

    /** Null unless the topic is tiered. Any thread. */
    public TieredReplica tier() {
        return tier;
    }

    /** Whether this broker is elected, but must first bring its log in line with the object store. Any thread. */
    public boolean awaitsStore() {
        var known = tier;
        return known != null && known.awaitsStore();
    }

    /** Null unless the pointer decides where the log begins. Any thread. */
    TieredReplica tierWithPointer() {
        var known = tier;
        return known != null && known.pointer().exists() ? known : null;
    }

    /** Worker only. The state is null unless the topic is tiered. */
    void applyTier(TierState state) {
        var before = tier;
        if (state != null) {
            tier = before != null ? before : new TieredReplica(this, state);
            tier.apply(state);
            return;
        }
        TieredReplica.follow(this, TieredRange.NONE);
        if (before != null) {
            tier = null;
            before.remote().follow(before);
            logStartMoved();
        }
    }

    /** Worker only. */
    void logStartMoved() {
        waiters.logStartMoved();
        leading.completeDeletions();
        if (!leadership.local()) {
            // The leader must learn this, or it would go on sending consumers here for the deleted records.
            replication.follow(this);
        }
    }

    private synchronized MirrorReplica createMirroring() {
        if (mirroring == null) {
            mirroring = new MirrorReplica(this, unwritten);
        }
        return mirroring;
    }

    /**
     * Like {@link PartitionLog#endOffsetForEpoch}. The epochs in which a copy is led are not in its log, but clients
     * and followers may ask for them, or for epochs of the source that have not arrived. Any thread.
     */
    public EpochEndOffset endOffsetForEpoch(int epoch) {
        var now = leadership;
        return now.mode() == WriteMode.MIRRORED && epoch <= now.epoch()
                ? log.endOffsetOfEpochsUpTo(epoch)
                : log.endOffsetForEpoch(epoch);
    }

    /**
     * Like {@link #endOffsetForEpoch}, but the source's last epoch has no end in a copy. The source or a newer leader
     * may have more records in that epoch, and a consumer beyond our log end would rewind to it. Any thread.
     */
    public EpochEndOffset endOffsetForConsumer(int epoch) {
        boolean isOpen = leadership.mode() == WriteMode.MIRRORED
                && epoch >= log.latestEpoch().orElse(-1);
        var end = endOffsetForEpoch(epoch);
        return isOpen && end.epoch() >= 0 ? new EpochEndOffset(end.epoch(), Long.MAX_VALUE) : end;
    }

    LeaderReplica leading() {
        return leading;
    }

    StagedAppends writing() {
        return writing;
    }

    FutureLogSwap swapping() {
        return swapping;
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
        return leading.append(batches, origin, allInsync, verificationGuard, transactionVersion, nowMs, done);
    }

    /**
     * Whether this broker can commit a coordinator's records now: it leads the partition, enough replicas are in sync,
     * and the disk has space. Any thread.
     */
    public boolean takesCoordinatorRecords() {
        return leading.takesCoordinatorRecords();
    }

    /** Whether appends with acks=1 wait for the ISR too, because another broker is about to lead. Any thread. */
    public boolean isHandingOver() {
        return leading.isHandingOver();
    }

    /** Worker only. See {@link ProducerLedger#startVerification}. */
    public long startVerification(long producerId, short epoch, int sequence, boolean supportsEpochBump, long nowMs) {
        worker.assertOwner();
        return log.startVerification(producerId, epoch, sequence, supportsEpochBump, nowMs);
    }

    AppendResult rejected(ErrorCode error) {
        return new AppendResult.Rejected(error, null, List.of(), log.view().logStartOffset());
    }

    /**
     * Worker only. Waits until all records that the log has now are committed.
     *
     * @param done like that of {@link #append}, but called at once if they are committed already
     */
    public void whenCommitted(Completion done) {
        leading.whenCommitted(done);
    }

    /**
     * Worker only. Commits the written records, unless writing them or making them durable failed.
     *
     * @param durable the log directories whose journaled records are on stable storage
     */
    void commitWritten(Set<LogDirectory> durable) {
        boolean kept = writing.finish(durable);
        if (!leadership.local()) {
            // Appends from before this broker lost the leadership. They end only now, because the log referred to their
            // buffers until it was written.
            leading.failUncommitted(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        if (!kept) {
            unwritten.failAll(ErrorCode.KAFKA_STORAGE_ERROR);
            leading.failUncommitted(ErrorCode.KAFKA_STORAGE_ERROR);
            return;
        }
        // Only now: after a failed flush, the records stay in the log, and a later drain must tell the fetches.
        int newBytes = writing.takeStagedBytes();
        long end = log.view().logEndOffset();
        if (!leadership.local()) {
            // First, because the next fetch tells the leader where this log begins.
            following.takeLeaderOffsets();
            unwritten.completeBelow(end);
            return;
        }
        unwritten.completeBelow(end);
        leading.commitWritten(end, newBytes);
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
        return leading.followerFetched(follower, brokerEpoch, leaderEpoch, offset, logStartOffset, leaderEndOffset);
    }

    /**
     * Worker only. Forgets a change of the in-sync replicas that the controller has refused.
     *
     * @param partitionEpoch the one in the request
     */
    public void isrRefused(int leaderEpoch, int partitionEpoch) {
        leading.isrRefused(leaderEpoch, partitionEpoch);
    }

    /**
     * Worker only. Moves the log start offset up (DeleteRecords); if the topic is tiered, only once the controller has
     * committed that. Retention deletes the segments later.
     *
     * @param offset −1 for the high watermark
     * @return NONE, or the error if nothing changed
     */
    public ErrorCode deleteRecords(long offset) {
        return leading.deleteRecords(offset);
    }

    /**
     * Worker only. Moves the log start offset up, for a coordinator that no longer needs the records before it.
     *
     * @return whether it has moved
     */
    public boolean prune(long offset) throws StorageException {
        return leading.prune(offset);
    }

    /** Worker only. Deletes old segments because of the topic's retention, see {@link PartitionLog#deleteSegmentsUpTo}. */
    public int deleteSegmentsUpTo(long offset) throws StorageException {
        worker.assertOwner();
        int deleted = log.deleteSegmentsUpTo(deletableOf(offset), clock.nowMs());
        if (deleted > 0) {
            logStartMoved();
        }
        return deleted;
    }

    /** The offset up to which retention deletes local segments now. Any thread; may wait for the disk. */
    long deletableUpTo(long nowMs) throws StorageException {
        var tiered = tierWithPointer();
        return tiered != null ? tiered.deletableUpTo(nowMs) : deletableOf(log.deletableUpTo(nowMs));
    }

    /** Limits the offset up to which retention would delete. Only a writable partition loses records by it. Any thread. */
    long deletableOf(long offset) {
        var tiered = tierWithPointer();
        if (tiered != null) {
            return tiered.deletableOf(offset);
        }
        return leadership.mode() == WriteMode.WRITABLE
                ? offset
                : Math.min(offset, log.view().logStartOffset());
    }

    /**
     * Worker only. Completes the stage with NONE when the logs of all live replicas begin at this offset or later, or
     * with NOT_LEADER_OR_FOLLOWER when this broker is no longer the leader. A caller that stops waiting must complete
     * the stage itself.
     */
    public void whenDeleted(long offset, CompletableFuture<ErrorCode> deleted) {
        leading.whenDeleted(offset, deleted);
    }

    /** The lowest log start offset of all live replicas, as far as the leader knows. Any thread. */
    public long lowWatermark() {
        return leading.lowWatermark();
    }

    /**
     * Whether this broker is the leader but does not know the high watermark yet, because followers have not confirmed
     * the records of earlier leaders. Any thread.
     */
    public boolean isCommitUnknown() {
        return leading.isCommitUnknown();
    }

    /** Whether this broker is the leader, and the other broker is in sync. Any thread. */
    public boolean isInSync(int broker) {
        return leading.isInSync(broker);
    }

    /**
     * If this broker leads: the in-sync followers from which a consumer can read this offset, the one with the longest
     * log first. Any thread.
     */
    public List<Integer> followersHaving(long offset) {
        return leading.followersHaving(offset);
    }

    /**
     * If this broker leads in this epoch: the offset up to which a follower is known to have the same records; otherwise
     * −1. Any thread.
     */
    public long copiedBy(int follower, int leaderEpoch) {
        return leading.copiedBy(follower, leaderEpoch);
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
        return leading.holdingBack();
    }

    /** Any thread. */
    public void holdingBack(List<Integer> brokers) {
        leading.holdingBack(brokers);
    }

    /** How many replicas are in sync, as far as this broker knows. Any thread. */
    public int insyncReplicas() {
        return leadership.isr().size();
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
        // In a copy, the next batch of the source would erase the epoch again.
        if (newLeaderEpoch && next.mode() != WriteMode.MIRRORED) {
            log.startEpoch(next.epoch());
        }
        leadership = next;
        if (next.epoch() != before.epoch()) {
            following.forgetLeaderOffsets();
        }
        leading.leadershipChanged(before, next, newLeaderEpoch);
        waiters.leadershipChanged();
        return newLeaderEpoch;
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

    private record EpochLimit(int leaderEpoch, RemovalLimit limit) {
        static final EpochLimit NONE = new EpochLimit(-1, RemovalLimit.UNKNOWN);
    }
}
