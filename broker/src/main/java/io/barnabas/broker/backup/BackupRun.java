package io.barnabas.broker.backup;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.broker.backup.BackupUploads.UploadRound;
import io.barnabas.broker.config.TopicConfigs;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.metadata.controller.RecordBatchCodec;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.NewestBackup;
import io.barnabas.metadata.image.TiersImage;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterBackupRequest;
import io.barnabas.protocol.message.AlterBackupResponse;
import io.barnabas.protocol.message.BackupJobResponse;
import io.barnabas.protocol.message.BackupStepRequest;
import io.barnabas.protocol.tier.BackupAction;
import io.barnabas.protocol.tier.BackupData;
import io.barnabas.protocol.tier.BackupData.BackupPage;
import io.barnabas.protocol.tier.BackupData.BackupTopic;
import io.barnabas.protocol.tier.BackupName;
import io.barnabas.protocol.tier.GroupOffsetsData;
import io.barnabas.protocol.tier.TierCodec;
import io.barnabas.protocol.tier.TierPointer;

/**
 * Makes one backup. The order keeps a restore from skipping records: it holds the log starts, reads the offsets, uploads
 * all logs, and only then takes the pointers. So each record that a group has not read is in the backup, and so is all
 * that the group has written for the records before. Source connectors keep their positions in a compacted topic, so
 * the pointers of those come first, and the other topics are uploaded once more.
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
                    .add("Backs up "
                            + BackupPhrases.count(SavedTopics.tiered(image).count(), "tiered topic")
                            + ", the offsets of all groups, configs, ACLs"
                            + (withUsers ? ", quotas and users." : " and quotas."));
            if (!local.isEmpty()) {
                plan.notes()
                        .add("Without their records, because they lack " + TiersImage.ENABLE_KEY + "=true: "
                                + BackupPhrases.names(local) + ".");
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
                        + BackupPhrases.names(restoring) + ".");
    }

    @Override
    public CompletableFuture<BackupJobResponse> run() {
        backup = new BackupData().clusterId(context.tier().clusterId()).withUsers(withUsers);
        // The first upload does most of the work, so that the hold is short.
        return context.threads()
                .call(context.tiers().mark()::verify)
                .thenCompose(layout -> upload((image, topic) -> true))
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
                .thenCompose(done -> upload((image, topic) -> true))
                .thenCompose(first -> uploadUncompacted(first)
                        .thenCompose(last -> ask(BackupAction.CHECK_HOLD).thenCompose(held -> store(first, last))));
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
                    if (page.offsets().length > 0) {
                        backup.offsetPages().add(new BackupPage().content(page.offsets()));
                    }
                    if (offsetBytes > BackupStore.MAX_BYTES) {
                        throw BackupStore.tooLarge(" The offsets of the group " + largestGroup() + " take most.");
                    }
                    return page.lastGroupId() == null
                            ? CompletableFuture.completedFuture(null)
                            : readShard(shard, page.lastGroupId());
                });
    }

    private String largestGroup() {
        return backup.offsetPages().stream()
                .flatMap(page -> BackupStore.offsets(page.content()).groups().stream())
                .max(Comparator.comparingInt(
                        group -> TierCodec.encode(new GroupOffsetsData().groups(List.of(group))).length))
                .orElseThrow()
                .groupId();
    }

    private CompletableFuture<UploadRound> upload(BiPredicate<MetadataImage, TopicImage> isWanted) {
        step = "uploading the newest records";
        return new BackupUploads(context, calls).of(isWanted);
    }

    private CompletableFuture<UploadRound> uploadUncompacted(UploadRound first) {
        return SavedTopics.tiered(first.image()).anyMatch(topic -> isCompacted(first.image(), topic))
                ? upload((image, topic) -> !isCompacted(image, topic) || !hasSameFolders(first.image(), image, topic))
                : CompletableFuture.completedFuture(first);
    }

    private boolean isCompacted(MetadataImage image, TopicImage topic) {
        return TopicConfigs.resolved(context.config(), image.configs().of(ResourceType.TOPIC, topic.name()))
                .get("cleanup.policy")
                .contains("compact");
    }

    private static boolean hasSameFolders(MetadataImage before, MetadataImage after, TopicImage topic) {
        return before.topics().byId(topic.id()) != null
                && after.tiers().of(topic.id()).entrySet().stream().allMatch(each -> each.getValue()
                        .folder()
                        .equals(before.tiers()
                                .pointer(topic.id(), each.getKey())
                                .folder()));
    }

    private BackupTopic save(TopicImage topic, UploadRound first, UploadRound last, Map<String, String> defaults) {
        var image = last.image();
        boolean isEarly = TiersImage.isTiered(image, topic.name())
                && isCompacted(image, topic)
                && hasSameFolders(first.image(), image, topic);
        var round = isEarly ? first : last;
        return SavedTopics.save(
                round.image(),
                round.image().topics().byId(topic.id()),
                defaults,
                round.complete().contains(topic.id()));
    }

    private CompletableFuture<BackupJobResponse> store(UploadRound first, UploadRound last) {
        step = "writing the backup";
        var image = last.image();
        obstacle(first.image()).or(() -> obstacle(image)).ifPresent(sentence -> {
            throw BackupFailures.refusal(sentence);
        });
        if (Stream.concat(first.image().tiers().all(), image.tiers().all())
                .anyMatch(each -> each.getValue().outdated())) {
            throw BackupFailures.refusal("The metadata was replaced by an older one during the backup.");
        }
        var name = new BackupName(image.tiers().storeName(), backup.timeMs());
        var newest = new NewestBackup(name.timeMs(), name.key(), first.image().index(), withUsers);
        return context.threads()
                .call(() -> {
                    var defaults = TopicConfigs.resolved(context.config(), Map.of());
                    backup.nextProducerId(image.producerIds().nextProducerId())
                            .topics(SavedTopics.of(image)
                                    .map(topic -> save(topic, first, last, defaults))
                                    .toList())
                            .settingPages(SavedSettings.of(image, withUsers));
                    new BackupStore(context.tier().store()).write(name, backup);
                    context.tiers().mark().verify();
                    return result(name, image);
                })
                .thenCompose(result -> calls.controller(
                                BackupAction.COMMIT,
                                new AlterBackupRequest().records(RecordBatchCodec.encode(List.of(newest.toRecord()))))
                        .thenApply(committed -> complete(result, first, last)));
    }

    /** The backup counts, so that the other topics have one. But it is no success. */
    private static BackupJobResponse complete(BackupJobResponse result, UploadRound first, UploadRound last) {
        var problems = Stream.concat(first.problems().stream(), last.problems().stream())
                .distinct()
                .toList();
        if (!problems.isEmpty()) {
            throw BackupFailures.refusal(
                    "The backup " + result.backup() + " was made, but lacks records. " + String.join(" ", problems));
        }
        return result;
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
