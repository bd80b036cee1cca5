package io.barnabas.broker.backup;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.message.BackupJobResponse;
import io.barnabas.protocol.message.BackupStepResponse;
import io.barnabas.protocol.tier.BackupName;
import io.barnabas.protocol.tier.TierPointer;

/** Waits until the leaders have copied the objects of restored topics into their own folders. */
final class CopyWatch {
    private static final long CHECK_MS = 200;
    /** After problems without progress for this long, the command ends. The leaders keep trying. */
    private static final long STALLED_MS = 60_000;

    private final BackupContext context;
    private final ClusterCalls calls;
    private final BackupName backup;
    private final List<PlannedTopic> topics;
    private final long totalBytes;
    private final CompletableFuture<List<String>> ended = new CompletableFuture<>();

    private volatile long copiedBytes;
    private volatile List<String> problems = List.of();
    private long wellMs;

    CopyWatch(BackupContext context, ClusterCalls calls, BackupName backup, List<PlannedTopic> topics) {
        this.context = context;
        this.calls = calls;
        this.backup = backup;
        this.topics = topics;
        totalBytes = topics.stream()
                .flatMap(topic -> topic.pointers().values().stream())
                .mapToLong(TierPointer::sizeBytes)
                .sum();
        wellMs = context.steadyMs();
    }

    BackupJobResponse progress() {
        return new BackupJobResponse()
                .step("The topics can be used. The brokers copy their objects")
                .copiedBytes(copiedBytes)
                .totalBytes(totalBytes)
                .problems(problems);
    }

    /** Completes with what was not copied. */
    CompletableFuture<List<String>> await(BooleanSupplier isWanted) {
        watch(isWanted);
        return ended;
    }

    private void watch(BooleanSupplier isWanted) {
        var unused = context.begin(this::check).whenComplete((nothing, failure) -> {
            if (failure != null) {
                problems = List.of(BackupFailures.message(failure));
            }
            if (!isWanted.getAsBoolean()) {
                ended.complete(List.of("The objects are still being copied."));
            } else if (context.steadyMs() - wellMs >= STALLED_MS) {
                ended.complete(
                        Stream.concat(problems.stream(), Stream.of("The brokers keep trying to copy the objects."))
                                .toList());
            } else if (!ended.isDone()) {
                context.tier().timer().schedule(CHECK_MS, () -> watch(isWanted));
            }
        });
    }

    private CompletableFuture<Void> check() {
        var image = context.cluster().image();
        var restoring = new LinkedHashMap<PartitionId, TierPointer>();
        var gone = new ArrayList<String>();
        for (var planned : topics) {
            var topic = image.topics().byName(planned.name());
            var origin = topic == null ? null : image.tiers().origin(topic.id());
            if (origin == null
                    || !origin.isFrom(backup.key(), planned.saved().topicId())
                    || (planned.isNew()
                            && image.tiers().of(topic.id()).size()
                                    < planned.pointers().size())) {
                gone.add("The topic " + planned.name() + " was deleted meanwhile, or its tiering was turned off.");
            } else {
                image.tiers().of(topic.id()).forEach((partition, pointer) -> {
                    if (pointer.isRestoring()) {
                        restoring.put(new PartitionId(topic.id(), partition), pointer);
                    }
                });
            }
        }
        if (restoring.isEmpty()) {
            ended.complete(gone);
            return CompletableFuture.completedFuture(null);
        }
        long doneBytes = totalBytes
                - restoring.values().stream().mapToLong(TierPointer::sizeBytes).sum();
        return calls.leaders(BackupStep.RESTORE_PROGRESS, image, restoring.keySet().stream())
                .thenAccept(responses -> {
                    long bytes = doneBytes
                            + responses.stream()
                                    .mapToLong(BackupStepResponse::copiedBytes)
                                    .sum();
                    problems = responses.stream()
                            .flatMap(response -> response.problems().stream())
                            .toList();
                    if (problems.isEmpty() || bytes > copiedBytes) {
                        wellMs = context.steadyMs();
                    }
                    copiedBytes = Math.max(copiedBytes, bytes);
                });
    }
}
