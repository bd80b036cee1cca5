package io.barnabas.broker.registry.log;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.PartitionReads;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.partition.Waiters;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ReadSchemaLogRequest;
import io.barnabas.protocol.message.ReadSchemaLogResponse;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.segment.Segment;

/** API 1023 · ReadSchemaLog · v0, which is our own. A registry reads committed records, or waits for new ones. */
public final class ReadSchemaLogHandler extends AbstractHandler<ReadSchemaLogRequest> {
    /** The longest wait for new records. */
    public static final int MAX_WAIT_MS = 30_000;

    private static final int CHUNK_BYTES = 256 << 10;

    private final Partitions partitions;
    private final Executor readers;
    private final Timer timer;

    /** Guarded by this object, like {@link #rewrites}. */
    private List<Segment> lastSegments = List.of();

    private int rewrites;

    public ReadSchemaLogHandler(Partitions partitions, Executor readers, Timer timer) {
        super(
                ApiKey.READ_SCHEMA_LOG,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.PER_BYTE,
                Ordering.ONE_AT_A_TIME);
        this.partitions = partitions;
        this.readers = readers;
        this.timer = timer;
    }

    @Override
    public CompletionStage<ReadSchemaLogResponse> handle(RequestContext context, ReadSchemaLogRequest request) {
        var partition = led(request);
        if (partition == null) {
            return CompletableFuture.completedFuture(refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER));
        }
        if (request.waitMs() > 0) {
            return awaitChange(partition, request);
        }
        long from = request.offset() == 0 ? partition.log().view().logStartOffset() : request.offset();
        return PartitionReads.whenReadable(partition, from)
                .handleAsync(
                        (readable, failure) -> failure == null
                                ? answer(partition, from, request)
                                : refusal(ErrorCode.KAFKA_STORAGE_ERROR),
                        readers);
    }

    private Partition led(ReadSchemaLogRequest request) {
        return SchemaPartition.ledIn(partitions, request.topicId(), request.leaderEpoch());
    }

    private CompletionStage<ReadSchemaLogResponse> awaitChange(Partition partition, ReadSchemaLogRequest request) {
        var changed = new CompletableFuture<Void>();
        Waiters.Waiter waiter = () -> {
            if (led(request) == null || partition.log().view().lastStableOffset() > request.offset()) {
                changed.complete(null);
            }
        };
        var ticket = partition.waiters().add(waiter);
        var deadline = timer.schedule(Math.min(request.waitMs(), MAX_WAIT_MS), () -> changed.complete(null));
        waiter.changed();
        // A waiter must not cancel its own ticket, so another thread does.
        return changed.thenApplyAsync(
                done -> {
                    ticket.cancel();
                    deadline.cancel();
                    return new ReadSchemaLogResponse();
                },
                readers);
    }

    private ReadSchemaLogResponse answer(Partition partition, long from, ReadSchemaLogRequest request) {
        try {
            var response = read(partition, from, request);
            // A broker that has lost the lead meanwhile may have truncated its log during the read.
            return led(request) == null ? refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER) : response;
        } catch (IOException e) {
            return refusal(ErrorCode.KAFKA_STORAGE_ERROR);
        } catch (CorruptRecordsException e) {
            partition.log().suspect(from);
            return refusal(PartitionReads.errorForDamage(partition));
        }
    }

    private ReadSchemaLogResponse read(Partition partition, long from, ReadSchemaLogRequest request)
            throws IOException {
        var log = partition.log();
        boolean continues = request.offset() > 0;
        if (continues && log.epochAt(from - 1).orElse(-1) != request.lastEpoch()) {
            return refusal(ErrorCode.OFFSET_OUT_OF_RANGE);
        }
        // This must be asked first, because the high watermark may become known after the read has taken its view.
        boolean isCommitUnknown = partition.isCommitUnknown();
        var read = PartitionReads.read(partition, from, CHUNK_BYTES, ReadIsolation.COMMITTED, true);
        if (read.error() != ErrorCode.NONE) {
            return refusal(read.error());
        }
        var chunk = CommittedChunk.of(read, from);
        long version = version(request.leaderEpoch(), read.view());
        if (chunk.hasGaps()) {
            if (continues && version != request.logVersion()) {
                // Compaction may have removed the tombstone of a record that the reader has.
                return refusal(ErrorCode.OFFSET_OUT_OF_RANGE);
            }
            if (chunk.firstOffset() > from) {
                log.verifyGap(from, chunk.firstOffset());
            }
        }
        return new ReadSchemaLogResponse()
                .batches(chunk.batches())
                .nextOffset(chunk.nextOffset())
                .lastEpoch(log.epochAt(chunk.nextOffset() - 1).orElse(-1))
                .logVersion(continues ? request.logVersion() : version)
                .stableOffset(read.view().lastStableOffset())
                .highWatermark(isCommitUnknown ? -1 : read.view().highWatermark())
                .maxBatchBytes(
                        Math.min(log.config().maxMessageBytes(), log.config().segmentBytes()));
    }

    /** A number that stays the same only while the leader does, and no segment is replaced or deleted. */
    private synchronized long version(int leaderEpoch, LogView view) {
        var segments = view.segments();
        if (Collections.indexOfSubList(segments, lastSegments) != 0) {
            rewrites++;
        }
        lastSegments = segments;
        return ((long) leaderEpoch << Integer.SIZE) + rewrites;
    }

    private static ReadSchemaLogResponse refusal(ErrorCode error) {
        return new ReadSchemaLogResponse().errorCode(error.code());
    }

    @Override
    public ReadSchemaLogResponse failure(RequestContext context, ReadSchemaLogRequest request, ErrorCode error) {
        return refusal(error);
    }
}
