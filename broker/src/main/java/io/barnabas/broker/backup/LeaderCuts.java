package io.barnabas.broker.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.tier.LogCut;
import io.barnabas.broker.tier.StoreProblems.StoreWork;
import io.barnabas.broker.tier.TierLeader;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.BackupStepRequest;
import io.barnabas.protocol.message.BackupStepRequest.LedPartition;
import io.barnabas.protocol.message.BackupStepResponse;
import io.barnabas.protocol.message.BackupStepResponse.CutTransaction;
import io.barnabas.protocol.message.BackupStepResponse.PartitionCut;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.tier.TierCodec;
import io.barnabas.storage.log.LogView;

/** The part of a leader in a backup. Each partition gets its own answer, so that none stops the others. */
record LeaderCuts(BackupContext context, LeaderSteps steps) {
    static final int MAX_PAUSE_MS = 2_000;

    private static final long ANSWER_MS = 2_000;

    /** The leader and the cut are null if the problem says why. */
    private record LedCut(LedPartition partition, TierLeader leader, LogCut cut, String problem) {}

    CompletableFuture<BackupStepResponse> answer(BackupStepRequest request) {
        if (request.cutId().equals(Uuid.ZERO)) {
            return cutAndUpload(request.partitions());
        }
        var cuts = request.notesCuts()
                ? note(request.cutId(), request.partitions(), Math.min(request.timeoutMs(), MAX_PAUSE_MS))
                : upload(request.cutId(), request.partitions(), ANSWER_MS);
        return cuts.thenApply(new BackupStepResponse()::cuts);
    }

    /** Reads no log during a pause. */
    private CompletableFuture<List<PartitionCut>> note(Uuid id, List<LedPartition> partitions, int pauseMs) {
        var cuts = new LinkedHashMap<TierLeader, CompletableFuture<LogCut>>();
        partitions.forEach(
                each -> steps.findLeader(each).ifPresent(leader -> cuts.put(leader, leader.cut(id, pauseMs))));
        return answered(List.copyOf(cuts.values()))
                .thenApply(done -> find(partitions, leader -> Optional.ofNullable(cuts.get(leader))
                                .filter(cut -> !cut.isCompletedExceptionally())
                                .map(cut -> cut.getNow(null)))
                        .stream()
                        .map(pauseMs > 0 ? this::describeWithTransactions : this::describeWithContent)
                        .toList());
    }

    CompletableFuture<BackupStepResponse> resume(BackupStepRequest request) {
        var offsets = request.partitions().stream()
                .map(each -> steps.findLeader(each)
                        .map(leader -> leader.resume(request.cutId()))
                        .orElseGet(() -> CompletableFuture.completedFuture(-1L)))
                .toList();
        return answered(offsets).thenApply(done -> new BackupStepResponse()
                .pausedAt(offsets.stream().map(offset -> offset.getNow(-1L)).toList()));
    }

    /** A worker whose disk hangs must not cost the other partitions their answers. */
    private <T> CompletableFuture<Void> answered(List<CompletableFuture<T>> ofWorkers) {
        return context.atMost(ANSWER_MS, CompletableFutures.allOf(ofWorkers)).thenRunAsync(() -> {}, context.threads());
    }

    private CompletableFuture<List<PartitionCut>> upload(Uuid id, List<LedPartition> partitions, long timeoutMs) {
        var cuts = find(partitions, leader -> leader.uploadToCut(id));
        var all = CompletableFutures.allOf(cuts.stream()
                .filter(each -> each.cut != null)
                .map(each -> each.cut.reached())
                .toList());
        return context.atMost(timeoutMs, all)
                .handleAsync(
                        (done, failure) -> cuts.stream().map(this::describe).toList(), context.threads());
    }

    /** A broker of release 0.4.0 asks once, and takes the pointers from the metadata. */
    private CompletableFuture<BackupStepResponse> cutAndUpload(List<LedPartition> partitions) {
        var id = context.tier().ids().get();
        var noted = partitions.stream()
                .map(partition -> steps.leader(partition).cut(id, 0))
                .toList();
        return answered(noted)
                .thenCompose(done -> upload(id, partitions, LeaderSteps.UPLOAD_MS))
                .thenApply(cuts -> {
                    var behind = new LinkedHashSet<Uuid>();
                    for (var cut : cuts) {
                        var state = EnumCodes.decode(CutState.values(), cut.state());
                        if (state == CutState.DELAYED) {
                            behind.add(cut.topicId());
                        } else if (state != CutState.UPLOADED) {
                            // That broker would save offsets that are ahead of these records.
                            throw new ApiException(
                                    ErrorCode.REQUEST_TIMED_OUT,
                                    cut.problem().isEmpty()
                                            ? "Records were not committed and uploaded in time."
                                            : cut.problem());
                        }
                    }
                    return new BackupStepResponse().topicsBehind(List.copyOf(behind));
                });
    }

    private List<LedCut> find(List<LedPartition> partitions, Function<TierLeader, Optional<LogCut>> cutOf) {
        var found = new ArrayList<LedCut>();
        for (var partition : partitions) {
            try {
                var leader = steps.leader(partition);
                found.add(new LedCut(
                        partition, leader, cutOf.apply(leader).orElse(null), "Its leader has changed, or is stalled."));
            } catch (ApiException e) {
                found.add(new LedCut(partition, null, null, e.getMessage()));
            }
        }
        return found;
    }

    private PartitionCut describeWithTransactions(LedCut led) {
        var answer = describe(led);
        return led.cut == null
                ? answer
                : answer.open(led.cut.open().stream()
                        .map(each -> new CutTransaction()
                                .producerId(each.producerId())
                                .firstOffset(each.firstOffset()))
                        .toList());
    }

    private PartitionCut describeWithContent(LedCut led) {
        var answer = describe(led);
        if (led.cut == null) {
            return answer;
        }
        if (led.leader.replica().awaitsStore()) {
            return in(
                    CutState.UNKNOWN,
                    answer.problem(steps.problem(led.leader, StoreWork.RESTART)
                            .orElse("Its leader is still downloading the log.")));
        }
        var log = led.leader.replica().log();
        try {
            return answer.hasPositions(log.config().compact() && ConnectorPositions.areIn(log));
        } catch (IOException | CorruptRecordsException e) {
            return in(CutState.UNKNOWN, answer.problem("Its log cannot be read: " + e.getMessage() + "."));
        }
    }

    private PartitionCut describe(LedCut led) {
        var id = new PartitionId(led.partition.topicId(), led.partition.partitionId());
        var answer = new PartitionCut().topicId(id.topicId()).partitionId(id.partition());
        boolean isDone = led.cut != null && led.cut.reached().isDone();
        if (led.cut == null || led.cut.reached().isCompletedExceptionally()) {
            return in(CutState.UNKNOWN, answer.problem(led.problem));
        }
        answer.offset(led.cut.offset());
        if (isDone) {
            return led.cut
                    .reached()
                    .join()
                    .map(pointer -> in(CutState.UPLOADED, answer.pointer(TierCodec.encode(pointer.toRecord(id)))))
                    .orElseGet(() -> in(CutState.DELAYED, answer));
        }
        return steps.problem(led.leader, StoreWork.UPLOAD)
                .map(problem -> in(CutState.FAILING, answer.problem(problem)))
                .orElseGet(() -> in(progress(led.leader.replica().log().view(), led.cut.offset()), answer));
    }

    private static CutState progress(LogView view, long offset) {
        if (view.highWatermark() < offset) {
            return CutState.UNREPLICATED;
        }
        return view.lastStableOffset() < offset ? CutState.IN_TRANSACTION : CutState.UPLOADING;
    }

    private static PartitionCut in(CutState state, PartitionCut answer) {
        return answer.state(EnumCodes.encode(state));
    }
}
