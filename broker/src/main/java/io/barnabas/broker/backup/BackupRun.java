package io.barnabas.broker.backup;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.broker.config.TopicConfigs;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.metadata.controller.RecordBatchCodec;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.NewestBackup;
import io.barnabas.metadata.image.TiersImage;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterBackupRequest;
import io.barnabas.protocol.message.AlterBackupResponse;
import io.barnabas.protocol.message.BackupJobResponse;
import io.barnabas.protocol.message.BackupStepRequest;
import io.barnabas.protocol.tier.BackupAction;
import io.barnabas.protocol.tier.BackupData;
import io.barnabas.protocol.tier.BackupData.BackupPage;
import io.barnabas.protocol.tier.BackupName;
import io.barnabas.protocol.tier.TierPointer;

/**
 * Makes one backup. The order keeps a restore from skipping records: it holds the log starts, reads the offsets, uploads
 * all logs, and only then takes the pointers. So each record that a group has not read is in the backup, and so is all
 * that the group has written for the records before.
 */
final class BackupRun implements BackupTask {
    private final BackupContext context;
    private final ClusterCalls calls;
    private final boolean withUsers;
    private final Uuid holdId;
    private volatile String step = "waiting for its turn";

    // Each step hands these on to the next.
    private BackupData backup;
    private long offsetBytes;
    private Set<Uuid> uploaded;

    BackupRun(BackupContext context, ClusterCalls calls, boolean withUsers) {
        this.context = context;
        this.calls = calls;
        this.withUsers = withUsers;
        holdId = context.tier().ids().get();
    }

    @Override
    public BackupJobResponse progress() {
        return new BackupJobResponse().step(step);
    }

    @Override
    public CompletableFuture<BackupJobResponse> plan() {
        step = "checking the store";
        return new StoreReadiness(context, calls).await().thenApply(image -> {
            var plan = new BackupJobResponse().cluster(image.tiers().storeName());
            var local = SavedTopics.of(image)
                    .map(TopicImage::name)
                    .filter(name -> !TiersImage.isTiered(image, name))
                    .toList();
            plan.notes()
                    .add("Backs up " + Sentences.count(SavedTopics.tiered(image).count(), "tiered topic")
                            + ", the offsets of all groups, configs, ACLs"
                            + (withUsers ? ", quotas and users." : " and quotas."));
            if (!local.isEmpty()) {
                plan.notes()
                        .add("Without their records, because they lack " + TiersImage.ENABLE_KEY + "=true: "
                                + Sentences.names(local) + ".");
            }
            if (!withUsers && !image.scram().isEmpty()) {
                plan.notes()
                        .add(
                                "SCRAM users are left out, also from the next automatic backups. --with-users adds their keys.");
            }
            obstacle(image).ifPresent(plan.problems()::add);
            return plan;
        });
    }

    /** Some uploads of a partition that is being restored are only in a folder that its pointer will forget. */
    static Optional<String> obstacle(MetadataImage image) {
        var restoring = SavedTopics.of(image)
                .filter(topic -> image.tiers().of(topic.id()).values().stream().anyMatch(TierPointer::isRestoring))
                .map(TopicImage::name)
                .toList();
        return restoring.isEmpty()
                ? Optional.empty()
                : Optional.of("No backup is possible until a restore has copied the objects of "
                        + Sentences.names(restoring) + ".");
    }

    @Override
    public CompletableFuture<BackupJobResponse> run() {
        backup = new BackupData().clusterId(context.tier().clusterId()).withUsers(withUsers);
        // The first upload does most of the work, so that the hold is short.
        return context.threads()
                .call(context.tiers().mark()::verify)
                .thenCompose(layout -> upload())
                .thenCompose(done -> hold())
                .thenCompose(done -> whileHeld())
                .whenComplete((result, failure) -> backup = null);
    }

    private CompletableFuture<?> hold() {
        step = "waiting for another backup";
        return calls.retrying(BackupAction.HOLD_MS, () -> ask(BackupAction.HOLD));
    }

    private CompletableFuture<BackupJobResponse> whileHeld() {
        var result = readOffsets()
                .thenCompose(done -> upload())
                .thenCompose(done -> calls.newestImage())
                .thenCompose(image -> ask(BackupAction.CHECK_HOLD).thenCompose(held -> store(image)));
        return result.handle((response, failure) -> null)
                .thenCompose(ended -> ask(BackupAction.RELEASE))
                .handle((released, failure) -> null)
                .thenCompose(ended -> result);
    }

    private CompletableFuture<AlterBackupResponse> ask(BackupAction action) {
        return calls.controller(action, new AlterBackupRequest().holdId(holdId));
    }

    private CompletableFuture<Void> readOffsets() {
        step = "reading the offsets of the groups";
        var image = context.cluster().image();
        // Names sort by time, also if the clock of this broker is behind that of the last one.
        backup.timeMs(Math.max(
                context.nowMs(),
                image.tiers().newestBackup().map(last -> last.timeMs() + 1).orElse(0L)));
        var topic = image.topics().byName(GroupCoordinator.TOPIC);
        var shards = IntStream.range(0, topic == null ? 0 : topic.partitionCount())
                .boxed()
                .toList();
        return context.each(shards, shard -> readShard(shard, null));
    }

    private CompletableFuture<Void> readShard(int shard, String afterGroupId) {
        return calls.retrying(ClusterCalls.PATIENCE_MS, () -> {
                    var image = context.cluster().image();
                    return calls.broker(
                            RestoredOffsets.coordinator(image, shard),
                            BackupStep.READ_OFFSETS,
                            image,
                            new BackupStepRequest().shard(shard).afterGroupId(afterGroupId));
                })
                .thenCompose(page -> {
                    offsetBytes += page.offsets().length;
                    BackupStore.requireFits(offsetBytes);
                    if (page.offsets().length > 0) {
                        backup.offsetPages().add(new BackupPage().content(page.offsets()));
                    }
                    return page.lastGroupId() == null
                            ? CompletableFuture.completedFuture(null)
                            : readShard(shard, page.lastGroupId());
                });
    }

    /** The leaders come from the newest metadata, so each has all that was committed before. */
    private CompletableFuture<Void> upload() {
        step = "uploading the newest records";
        return calls.retrying(
                ClusterCalls.PATIENCE_MS, () -> calls.newestImage().thenCompose(image -> {
                    var topics = SavedTopics.tiered(image).toList();
                    var partitions = topics.stream().flatMap(topic -> topic.partitions().stream()
                            .map(each -> new PartitionId(topic.id(), each.partition())));
                    return calls.leaders(BackupStep.UPLOAD, image, partitions).thenAccept(responses -> {
                        uploaded = topics.stream().map(TopicImage::id).collect(Collectors.toCollection(HashSet::new));
                        responses.forEach(response -> response.topicsBehind().forEach(uploaded::remove));
                    });
                }));
    }

    private CompletableFuture<BackupJobResponse> store(MetadataImage image) {
        step = "writing the backup";
        obstacle(image).ifPresent(sentence -> {
            throw BackupFailures.refusal(sentence);
        });
        if (image.tiers().all().anyMatch(each -> each.getValue().outdated())) {
            throw BackupFailures.refusal("The metadata was replaced by an older one during the backup.");
        }
        var name = new BackupName(image.tiers().storeName(), backup.timeMs());
        var newest = new NewestBackup(name.timeMs(), name.key(), image.index(), withUsers);
        return context.threads()
                .call(() -> {
                    var defaults = TopicConfigs.resolved(context.config(), Map.of());
                    backup.nextProducerId(image.producerIds().nextProducerId())
                            .topics(SavedTopics.of(image)
                                    .map(topic ->
                                            SavedTopics.save(image, topic, defaults, uploaded.contains(topic.id())))
                                    .toList())
                            .settingPages(SavedSettings.of(image, withUsers));
                    new BackupStore(context.tier().store()).write(name, backup);
                    context.tiers().mark().verify();
                    return result(name, image);
                })
                .thenCompose(result -> calls.controller(
                                BackupAction.COMMIT,
                                new AlterBackupRequest().records(RecordBatchCodec.encode(List.of(newest.toRecord()))))
                        .thenApply(committed -> result));
    }

    private BackupJobResponse result(BackupName name, MetadataImage image) {
        var groups = new HashMap<Uuid, Integer>();
        for (var page : backup.offsetPages()) {
            BackupStore.offsets(page.content()).groups().forEach(group -> group.topics()
                    .forEach(topic -> groups.merge(topic.topicId(), 1, Integer::sum)));
        }
        var result = new BackupJobResponse()
                .cluster(name.cluster())
                .backup(name.name())
                .timeMs(name.timeMs());
        for (var topic : backup.topics()) {
            result.topics()
                    .add(TopicRows.of(topic, image.tiers().of(topic.topicId()).values())
                            .groups(groups.getOrDefault(topic.topicId(), 0)));
        }
        TopicRows.behind(backup.topics()).ifPresent(result.notes()::add);
        return result;
    }
}
