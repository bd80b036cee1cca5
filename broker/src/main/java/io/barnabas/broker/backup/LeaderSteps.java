package io.barnabas.broker.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.tier.StoreProblems.StoreWork;
import io.barnabas.broker.tier.TierLeader;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.BackupStepRequest.LedPartition;
import io.barnabas.protocol.message.BackupStepResponse;
import io.barnabas.protocol.tier.BackupAction;

/** The part of a leader in a backup or a restore. */
record LeaderSteps(BackupContext context, MetadataImage image) {
    /** Less than the hold of the log starts. */
    static final long UPLOAD_MS = BackupAction.HOLD_MS - 2 * ClusterCalls.PATIENCE_MS;

    /** A failing store gives each partition the same one. */
    private static final int MAX_PROBLEMS = 5;

    private static final long MIN_COMMIT_MS = 10_000;
    /** Longer than a producer's default {@code transaction.timeout.ms}, and the check for it. */
    private static final long MAX_COMMIT_MS = 75_000;

    private record PendingUpload(Uuid topicId, TierLeader leader, long endOffset, CompletableFuture<Boolean> done) {
        boolean awaitsCommit() {
            return !done.isDone() && leader.replica().log().view().lastStableOffset() < endOffset;
        }
    }

    /**
     * Completes when the committed pointers have all that the logs have now. A partition whose records stay uncommitted
     * is named as a problem, because one producer must not stop the backups of all topics.
     */
    CompletableFuture<BackupStepResponse> upload(List<LedPartition> partitions) {
        var leaders = partitions.stream().map(this::leader).toList();
        var uploads = IntStream.range(0, leaders.size())
                .mapToObj(i -> begin(partitions.get(i).topicId(), leaders.get(i)))
                .toList();
        long commitMs = commitMs();
        return await(commitMs, uploads).thenCompose(ended -> {
            var byCommit = uploads.stream().collect(Collectors.partitioningBy(PendingUpload::awaitsCommit));
            return await(UPLOAD_MS - commitMs, byCommit.get(false))
                    .thenApply(done -> response(byCommit.get(false), byCommit.get(true), commitMs));
        });
    }

    private static PendingUpload begin(Uuid topicId, TierLeader leader) {
        var done = leader.uploadAll().toCompletableFuture();
        return new PendingUpload(topicId, leader, leader.replica().log().view().logEndOffset(), done);
    }

    private long commitMs() {
        long intervalMs = context.config().longValue(BackupSchedule.INTERVAL_KEY);
        return intervalMs > 0 ? Math.max(MIN_COMMIT_MS, Math.min(MAX_COMMIT_MS, intervalMs / 10)) : MAX_COMMIT_MS;
    }

    private CompletableFuture<Void> await(long timeoutMs, List<PendingUpload> uploads) {
        var all = CompletableFutures.allOf(
                uploads.stream().map(PendingUpload::done).toList());
        return context.atMost(timeoutMs, all).handleAsync((done, failure) -> null, context.threads());
    }

    private BackupStepResponse response(List<PendingUpload> awaited, List<PendingUpload> uncommitted, long commitMs) {
        var behind = Stream.concat(
                awaited.stream().filter(upload -> !hasUploaded(upload.leader, upload.done)), uncommitted.stream());
        return new BackupStepResponse()
                .topicsBehind(behind.map(PendingUpload::topicId).distinct().toList())
                .problems(uncommitted.stream()
                        .limit(MAX_PROBLEMS)
                        .map(upload -> "The records of "
                                + upload.leader.replica().partition().name()
                                + " were not committed within " + commitMs / 1_000
                                + " s: a transaction is open, or the ISR is too small.")
                        .toList());
    }

    private boolean hasUploaded(TierLeader leader, CompletableFuture<Boolean> upload) {
        var partition = leader.replica().partition();
        if (upload.isCompletedExceptionally()) {
            throw notLeader(partition.name());
        }
        if (!upload.isDone()) {
            throw new ApiException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    problem(leader, StoreWork.UPLOAD)
                            .orElse("The records of " + partition.name() + " were not uploaded within "
                                    + UPLOAD_MS / 1_000 + " s."));
        }
        return upload.join();
    }

    BackupStepResponse progress(List<LedPartition> partitions) {
        var problems = new ArrayList<String>();
        long bytes = 0;
        for (var partition : partitions) {
            var leader = leader(partition);
            bytes += leader.restoredBytes();
            problem(leader, StoreWork.RESTORE).ifPresent(problems::add);
        }
        return new BackupStepResponse()
                .copiedBytes(bytes)
                .problems(problems.stream().limit(MAX_PROBLEMS).toList());
    }

    private Optional<String> problem(TierLeader leader, StoreWork work) {
        return Stream.of(StoreWork.RESTART, work)
                .flatMap(each ->
                        context.tier().problems().of(each, leader.replica().partition()).stream())
                .map(problem -> problem.sentence() + ".")
                .findFirst();
    }

    /** A leader of an earlier epoch would say that all is uploaded, although its successor has more. */
    private TierLeader leader(LedPartition led) {
        var topic = image.topics().byId(led.topicId());
        if (topic == null) {
            throw new ApiException(ErrorCode.UNKNOWN_TOPIC_ID, "A topic was deleted meanwhile.");
        }
        var name = new TopicPartition(topic.name(), led.partitionId());
        return context.tiers()
                .leader(name)
                .filter(leader -> leader.replica().ordered().epoch() >= led.leaderEpoch())
                .orElseThrow(() -> notLeader(name));
    }

    private ApiException notLeader(TopicPartition name) {
        return new ApiException(
                ErrorCode.NOT_LEADER_OR_FOLLOWER,
                "Broker " + context.tier().brokerId() + " does not lead " + name + ".");
    }
}
