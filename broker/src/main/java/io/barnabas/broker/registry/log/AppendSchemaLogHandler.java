package io.barnabas.broker.registry.log;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.partition.WriteMode;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.AppendSchemaLogRequest;
import io.barnabas.protocol.message.AppendSchemaLogResponse;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;

/**
 * API 1024 · AppendSchemaLog · v0, which is our own. Appends a registry's batch if the log still ends where that registry
 * saw it end. This is the one point at which the writes of all brokers are ordered.
 */
public final class AppendSchemaLogHandler extends AbstractHandler<AppendSchemaLogRequest> {
    /** The log ends elsewhere. The sender keeps its turn for one more attempt. */
    public static final ErrorCode CONFLICT = ErrorCode.INVALID_UPDATE_VERSION;

    /** The batch may be committed now, later or never. */
    public static final ErrorCode UNKNOWN_OUTCOME = ErrorCode.REQUEST_TIMED_OUT;

    /** The longest wait for the turn and the commit together. */
    public static final int MAX_WAIT_MS = 10_000;

    private final Partitions partitions;
    private final Timer timer;
    private final AppendTurns turns;

    public AppendSchemaLogHandler(Partitions partitions, Timer timer) {
        super(
                ApiKey.APPEND_SCHEMA_LOG,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.PER_BYTE,
                Ordering.ONE_AT_A_TIME);
        this.partitions = partitions;
        this.timer = timer;
        this.turns = new AppendTurns(timer);
    }

    @Override
    public CompletionStage<AppendSchemaLogResponse> handle(RequestContext context, AppendSchemaLogRequest request) {
        if (led(request) == null) {
            return CompletableFuture.completedFuture(failure(context, request, ErrorCode.NOT_LEADER_OR_FOLLOWER));
        }
        var outcome = new CompletableFuture<ErrorCode>();
        var turn = new AppendTurns.Turn(
                request.brokerId(),
                () -> partitions.ownerOf(SchemaPartition.NAME).execute(() -> append(request, outcome)));
        var deadline = timer.schedule(MAX_WAIT_MS, () -> outcome.complete(UNKNOWN_OUTCOME));
        turns.add(turn);
        return outcome.thenApply(error -> {
            deadline.cancel();
            turns.end(turn, error == CONFLICT);
            return new AppendSchemaLogResponse().errorCode(error.code());
        });
    }

    private Partition led(AppendSchemaLogRequest request) {
        return SchemaPartition.ledIn(partitions, request.topicId(), request.leaderEpoch());
    }

    /** Runs on the partition's worker, so nothing comes between the checks and the append. */
    private void append(AppendSchemaLogRequest request, CompletableFuture<ErrorCode> outcome) {
        var partition = led(request);
        if (partition == null) {
            outcome.complete(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        } else if (request.batch().length == 0) {
            outcome.complete(ErrorCode.NONE);
        } else if (partition.leadership().mode() != WriteMode.REGISTRY) {
            outcome.complete(ErrorCode.POLICY_VIOLATION);
        } else if (partition.log().hasUnwritten()
                || partition.log().view().highWatermark()
                        < partition.log().view().logEndOffset()) {
            // An earlier append is undecided. The sender cannot read it yet, so a second attempt at once would not
            // help.
            outcome.complete(ErrorCode.NOT_ENOUGH_REPLICAS);
        } else if (partition.log().view().logEndOffset() != request.offset()) {
            outcome.complete(CONFLICT);
        } else {
            store(partition, request.batch(), outcome);
        }
    }

    private static void store(Partition partition, byte[] batch, CompletableFuture<ErrorCode> outcome) {
        var result = partition.append(
                ByteBuffer.wrap(batch),
                AppendOrigin.COORDINATOR,
                true,
                partition.clock().nowMs(),
                error -> outcome.complete(error == ErrorCode.NONE ? error : UNKNOWN_OUTCOME));
        if (result instanceof AppendResult.Rejected rejected) {
            partition.telemetry().appendFailed(rejected.error(), batch.length);
            outcome.complete(rejected.error());
        } else if (result instanceof AppendResult.Appended appended) {
            partition.telemetry().appended(appended.lastOffset() - appended.baseOffset() + 1, batch.length);
        }
    }

    @Override
    public AppendSchemaLogResponse failure(RequestContext context, AppendSchemaLogRequest request, ErrorCode error) {
        return new AppendSchemaLogResponse().errorCode(error.code());
    }
}
