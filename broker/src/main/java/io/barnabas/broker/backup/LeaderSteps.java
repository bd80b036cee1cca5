package io.barnabas.broker.backup;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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

    /** Completes when the committed pointers have all that the logs have now. */
    CompletableFuture<BackupStepResponse> upload(List<LedPartition> partitions) {
        var leaders = partitions.stream().map(this::leader).toList();
        var uploads = leaders.stream()
                .map(leader -> leader.uploadAll().toCompletableFuture())
                .toList();
        return context.atMost(UPLOAD_MS, CompletableFutures.allOf(uploads))
                .handleAsync(
                        (done, failure) -> {
                            var behind = new LinkedHashSet<Uuid>();
                            for (int i = 0; i < uploads.size(); i++) {
                                if (!hasUploaded(leaders.get(i), uploads.get(i))) {
                                    behind.add(partitions.get(i).topicId());
                                }
                            }
                            return new BackupStepResponse().topicsBehind(List.copyOf(behind));
                        },
                        context.threads());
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
                                    + UPLOAD_MS / 1_000 + " s. There are too many, or a transaction is still open."));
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
