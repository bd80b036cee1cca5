package io.barnabas.broker.handler.data;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.handler.data.FetchCall.FetchLimits;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.PartitionReads;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.partition.WriteMode;
import io.barnabas.broker.replication.ReplicationThrottle;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.FetchResponse.PartitionData;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.wire.RecordBytes;
import io.barnabas.storage.damage.DamagedRangeException;
import io.barnabas.storage.epoch.EpochEndOffset;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.log.ReadResult;
import io.barnabas.storage.producer.AbortedTransaction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads partitions for Fetch requests. It uses the published views of the logs, so it needs no worker. Any thread. */
final class FetchReader {
    private static final Logger LOG = LoggerFactory.getLogger(FetchReader.class);
    private static final long UNKNOWN_OFFSET = -1;
    /**
     * If responses keep too many files open, further records are copied into memory: at most this much of a partition,
     * and none once a response has this much.
     */
    static final int MAX_COPIED_BYTES = 1 << 20;

    private final Partitions partitions;
    private final Cluster cluster;
    private final NearestReplicas nearest;
    private final ReplicationThrottle throttle;
    private final FetchRotation rotation = new FetchRotation();

    FetchReader(Partitions partitions, Cluster cluster, NearestReplicas nearest, ReplicationThrottle throttle) {
        this.partitions = partitions;
        this.cluster = cluster;
        this.nearest = nearest;
        this.throttle = throttle;
    }

    FetchRotation rotation() {
        return rotation;
    }

    /** Counts records that are being sent to a follower, for the throttle. */
    void copied(FetchedPartition fetched) {
        throttle.count(fetched.partition().name(), fetched.sizeBytes());
    }

    /** Whether this broker may send a consumer to other replicas. */
    boolean mayRedirect(RequestContext context, Fetcher fetcher) {
        return nearest.mayRedirect(fetcher.rack(), context.listenerName());
    }

    void countTimeout(Fetcher fetcher) {
        var expired = partitions.expiredWaits();
        (fetcher.isFollower() ? expired.followerFetches() : expired.consumerFetches()).increment();
    }

    /**
     * How long a fetch may wait for new records. If the throttle held back records that exist, this is only the rest of
     * its pause.
     */
    long waitMs(List<FetchedPartition> fetched, FetchLimits limits) {
        if (limits.fetcher().isFollower()) {
            for (var one : fetched) {
                boolean lacksRecords = one.sizeBytes() == 0
                        && one.seenEndOffset() > one.target().offset();
                if (lacksRecords && throttle.isListed(one.partition().name())) {
                    return Math.min(
                            limits.maxWaitMs(),
                            Math.max(1, throttle.pauseMs(one.partition().name())));
                }
            }
        }
        return limits.maxWaitMs();
    }

    /** Is called before and after the read of a log. */
    interface ReadGate {
        /** Whether the current thread may read the log, which might wait for the disk. */
        boolean mayRead(Partition partition, FetchTarget target);

        /** Not called at the end of a log, after an error, or for records that wait for a throttle or a download. */
        void hasRead(FetchTarget target, ReadResult read);
    }

    /**
     * Reads one target.
     *
     * @param left how many bytes the response may still take
     * @param gate is asked before the log is read
     * @return null if {@code gate} says no
     */
    FetchedPartition read(
            RequestContext context,
            FetchTarget target,
            FetchLimits limits,
            int left,
            boolean atLeastOneBatch,
            ReadGate gate) {
        if (target.topic() == null) {
            target.topic(cluster.topicName(target.topicId()));
        }
        if (target.topic() == null) {
            return failed(target, null, ErrorCode.UNKNOWN_TOPIC_ID);
        }
        if (!limits.fetcher().isFollower() && !context.allows(AclOperation.READ, ResourceType.TOPIC, target.topic())) {
            return failed(target, null, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        }
        var name = target.name();
        Partition partition = partitions.find(name);
        if (partition == null ? partitions.isOffline(name) : partition.isOffline()) {
            return failed(target, partition, ErrorCode.KAFKA_STORAGE_ERROR);
        }
        if (partition == null) {
            boolean elsewhere = cluster.contains(name);
            return failed(
                    target, null, elsewhere ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        target.found(partition);
        if (!target.topicId().equals(Uuid.ZERO)
                && !target.topicId().equals(partition.id().topicId())) {
            return failed(target, partition, ErrorCode.INCONSISTENT_TOPIC_ID);
        }
        if (partition.isStuckInOldEpoch()) {
            return failed(target, partition, ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        var leadership = partition.leadership();
        ErrorCode epochCheck = leadership.check(target.leaderEpoch());
        if (epochCheck != ErrorCode.NONE) {
            return failed(target, partition, epochCheck);
        }
        var fetcher = limits.fetcher();
        if (!leadership.local() && (!fetcher.readsFollowers() || partition.awaitsStore())) {
            return failed(target, partition, ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        if (fetcher.isFollower() && !leadership.replicas().contains(fetcher.brokerId())) {
            boolean namesEpoch = target.leaderEpoch() >= 0;
            return failed(
                    target, partition, namesEpoch ? ErrorCode.UNKNOWN_LEADER_EPOCH : ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        if (leadership.local() && !fetcher.isFollower()) {
            int replica = nearest.find(partition, target.offset(), fetcher.rack(), context.listenerName());
            if (replica != NearestReplicas.LEADER) {
                var view = partition.log().view();
                var data = data(target, view).records(RecordBytes.EMPTY).preferredReadReplica(replica);
                return new FetchedPartition(target, partition, data, end(view, fetcher.isolation()));
            }
        }
        if (leadership.mode() == WriteMode.MIRRORED && !fetcher.isFollower()) {
            var view = partition.log().view();
            // The offset may exist at the source, or under a newer leader. An error would reset the consumer.
            if (target.offset() > view.logEndOffset()) {
                var data = data(target, view).records(RecordBytes.EMPTY);
                return new FetchedPartition(target, partition, data, end(view, fetcher.isolation()));
            }
        }
        if (!gate.mayRead(partition, target)) {
            return null;
        }
        try {
            return readLog(context, target, partition, leadership.epoch(), left, fetcher, atLeastOneBatch, gate);
        } catch (IOException e) {
            return failed(target, partition, ErrorCode.KAFKA_STORAGE_ERROR);
        } catch (CorruptRecordsException e) {
            LOG.debug("Offset {} of {} cannot be read", target.offset(), partition, e);
            var refused = failed(target, partition, PartitionReads.errorForDamage(partition));
            return e instanceof DamagedRangeException && !fetcher.isFollower()
                    ? new FetchedPartition(
                            target,
                            partition,
                            refused.data(),
                            end(partition.log().view(), fetcher.isolation()))
                    : refused;
        } catch (RuntimeException | Error e) {
            LOG.error("Reading {} from offset {} failed", partition, target.offset(), e);
            return failed(target, partition, ErrorCode.UNKNOWN_SERVER_ERROR);
        }
    }

    private FetchedPartition readLog(
            RequestContext context,
            FetchTarget target,
            Partition partition,
            int leaderEpoch,
            int left,
            Fetcher fetcher,
            boolean atLeastOneBatch,
            ReadGate gate)
            throws IOException {
        if (target.lastFetchedEpoch() >= 0) {
            var diverging = divergence(target, partition, fetcher);
            if (diverging != null) {
                return diverging;
            }
        } else if (fetcher.isFollower() && partition.leadership().firstEpoch() > 0) {
            var diverging = divergenceWithoutEpoch(target, partition);
            if (diverging != null) {
                return diverging;
            }
        }
        var view = partition.log().view();
        FetchedPartition fetched;
        if (target.offset() == end(view, fetcher.isolation()) && target.offset() >= view.logStartOffset()) {
            fetched = atEnd(target, partition, view, fetcher.isolation());
        } else {
            fetched = readRecords(target, partition, left, fetcher, atLeastOneBatch, gate);
        }
        // While this read has waited for the disk, the follower may have reported a newer offset on another connection.
        if (fetcher.isFollower() && !fetched.failed() && !context.connection().isClosed()) {
            var refusal = partition.followerFetched(
                    fetcher.brokerId(),
                    fetcher.brokerEpoch(),
                    leaderEpoch,
                    target.offset(),
                    target.logStartOffset(),
                    fetched.seenEndOffset());
            if (refusal != ErrorCode.NONE) {
                fetched.drop();
                return failed(target, partition, refusal);
            }
        }
        return fetched;
    }

    /** Most partitions of a request have nothing new. They need no read, and one result for all passes. */
    private static FetchedPartition atEnd(
            FetchTarget target, Partition partition, LogView view, ReadIsolation isolation) {
        var earlier = target.atEnd();
        if (earlier != null && earlier.partition() == partition && earlier.describes(view, isolation)) {
            return earlier;
        }
        var data = data(target, view)
                .records(RecordBytes.EMPTY)
                .abortedTransactions(isolation == ReadIsolation.COMMITTED ? List.of() : null);
        var fetched = new FetchedPartition(target, partition, data, target.offset());
        target.atEnd(fetched);
        return fetched;
    }

    private FetchedPartition readRecords(
            FetchTarget target, Partition partition, int left, Fetcher fetcher, boolean atLeastOneBatch, ReadGate gate)
            throws IOException {
        boolean delayed =
                fetcher.isFollower() && throttle.delays(partition.name()) && !partition.isInSync(fetcher.brokerId());
        int maxBytes = delayed ? 0 : Math.min(target.maxBytes(), left);
        var tier = partition.tier();
        int endedDownloads = tier == null ? 0 : tier.endedDownloads();
        var isolation = fetcher.isolation();
        // A follower does not copy what the object store has.
        ReadResult read = fetcher.isFollower()
                ? partition
                        .log()
                        .readForResponse(
                                target.offset(), maxBytes, MAX_COPIED_BYTES, isolation, atLeastOneBatch && !delayed)
                : PartitionReads.readForResponse(
                        partition, target.offset(), maxBytes, MAX_COPIED_BYTES, isolation, atLeastOneBatch);
        if (read.isRemote() && !fetcher.isFollower()) {
            var data = data(target, read.view())
                    .records(RecordBytes.EMPTY)
                    .abortedTransactions(isolation == ReadIsolation.COMMITTED ? List.of() : null);
            return FetchedPartition.downloading(target, partition, data, endedDownloads);
        }
        if (read.error() != ErrorCode.NONE) {
            return failed(target, partition, read.error());
        }
        if (!delayed) {
            gate.hasRead(target, read);
        }
        var data = data(target, read.view()).records(read.records());
        if (fetcher.isolation() == ReadIsolation.COMMITTED) {
            data.abortedTransactions(aborted(read.abortedTransactions()));
        }
        return new FetchedPartition(target, partition, data, end(read.view(), fetcher.isolation()));
    }

    /** Returns where the log diverges from what the client has read so far (KIP-595); null if it does not. */
    private static FetchedPartition divergence(FetchTarget target, Partition partition, Fetcher fetcher)
            throws IOException {
        EpochEndOffset end = partition.endOffsetForEpoch(target.lastFetchedEpoch());
        var view = partition.log().view();
        if (end.epoch() < 0) {
            return failed(target, partition, ErrorCode.OFFSET_OUT_OF_RANGE);
        }
        if (end.epoch() < target.lastFetchedEpoch()) {
            // That epoch may lie in a hole of this log, and the follower may have the only copy of its records.
            view.damage().ensureNoneBetween(target.offset() - 1, target.offset());
        }
        if (end.epoch() < target.lastFetchedEpoch() || end.endOffset() < target.offset()) {
            return diverged(target, partition, view, end);
        }
        if (!fetcher.isFollower() || target.knownHighWatermark() >= target.offset()) {
            return null;
        }
        // The next epoch may have begun anywhere in a gap before its first batch (decision 83).
        long agreedEnd = Math.max(target.knownHighWatermark(), partition.log().startOfGapBefore(end.endOffset()));
        return agreedEnd < target.offset()
                ? diverged(target, partition, view, new EpochEndOffset(end.epoch(), agreedEnd))
                : null;
    }

    /**
     * Batches that were copied from another cluster may have no leader epoch, but those of this cluster have one. So a
     * follower without an epoch cannot have the right records beyond the end of the copied ones. Returns null if it does
     * not claim to.
     */
    private static FetchedPartition divergenceWithoutEpoch(FetchTarget target, Partition partition) {
        int firstEpoch = partition.leadership().firstEpoch();
        boolean isCutOver = partition.log().latestEpoch().orElse(-1) >= firstEpoch;
        var copied = partition.log().endOffsetForEpoch(firstEpoch - 1);
        boolean hasRecords = target.offset() > target.logStartOffset();
        return isCutOver && hasRecords && copied.epoch() >= 0 && target.offset() > copied.endOffset()
                ? diverged(target, partition, partition.log().view(), copied)
                : null;
    }

    private static FetchedPartition diverged(
            FetchTarget target, Partition partition, LogView view, EpochEndOffset end) {
        var data = data(target, view).records(RecordBytes.EMPTY);
        data.divergingEpoch().epoch(end.epoch()).endOffset(end.endOffset());
        return new FetchedPartition(target, partition, data, UNKNOWN_OFFSET);
    }

    private static PartitionData data(FetchTarget target, LogView view) {
        return new PartitionData()
                .partitionIndex(target.partition())
                .highWatermark(view.highWatermark())
                .lastStableOffset(view.lastStableOffset())
                .logStartOffset(view.logStartOffset())
                .abortedTransactions(null);
    }

    static long end(LogView view, ReadIsolation isolation) {
        return switch (isolation) {
            case LOG_END -> view.logEndOffset();
            case HIGH_WATERMARK -> view.highWatermark();
            case COMMITTED -> view.lastStableOffset();
        };
    }

    private static List<FetchResponse.AbortedTransaction> aborted(List<AbortedTransaction> aborted) {
        if (aborted.isEmpty()) {
            return List.of();
        }
        var listed = new ArrayList<FetchResponse.AbortedTransaction>(aborted.size());
        for (var transaction : aborted) {
            listed.add(new FetchResponse.AbortedTransaction()
                    .producerId(transaction.producerId())
                    .firstOffset(transaction.firstOffset()));
        }
        return listed;
    }

    private static FetchedPartition failed(FetchTarget target, Partition partition, ErrorCode error) {
        var data = failure(target.partition(), error);
        if (partition != null) {
            data.abortedTransactions(null);
        }
        return new FetchedPartition(target, partition, data, UNKNOWN_OFFSET);
    }

    /** The result for a partition that could not be read. */
    static PartitionData failure(int partition, ErrorCode error) {
        return new PartitionData()
                .partitionIndex(partition)
                .errorCode(error.code())
                .highWatermark(UNKNOWN_OFFSET)
                .records(RecordBytes.EMPTY);
    }
}
