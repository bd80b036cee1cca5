package io.barnabas.broker.backup;

import java.util.ArrayList;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.barnabas.broker.coordinator.group.GroupShard;
import io.barnabas.broker.coordinator.group.share.ShareProtocol;
import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.share.state.ShareStates;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.BackupStepResponse;
import io.barnabas.protocol.tier.GroupOffsetsData;
import io.barnabas.protocol.tier.GroupOffsetsData.SavedGroup;
import io.barnabas.protocol.tier.GroupOffsetsData.SavedOffset;
import io.barnabas.protocol.tier.GroupOffsetsData.SavedTopic;
import io.barnabas.protocol.tier.TierCodec;

/**
 * Reads one page of the offsets of a shard, for a backup. An offset of a transaction counts only once its marker has
 * arrived. Until then the one before it is read, so the group repeats records after a restore, and never skips any.
 */
record OffsetsReader(BackupContext context, MetadataImage image) {
    /** A page takes no further group once it has this many groups and offsets, so that the shard is soon free again. */
    private static final int PAGE_ENTRIES = 1_000;

    private static final int METADATA_CHARS_PER_ENTRY = 100;

    CompletableFuture<BackupStepResponse> read(int shard, String afterGroupId) {
        var page = new GroupOffsetsData();
        return context.groups()
                .read(shard, groups -> fill(page, groups, afterGroupId), error -> new BackupStepResponse()
                        .errorCode(error.code()))
                .thenComposeAsync(
                        response -> {
                            check(ErrorCode.of(response.errorCode()), GroupCoordinator.TOPIC + "-" + shard);
                            return addStartOffsets(page)
                                    .thenApplyAsync(done -> response.offsets(encode(page)), context.threads());
                        },
                        context.threads());
    }

    /** On the shard's worker. */
    private BackupStepResponse fill(GroupOffsetsData page, GroupShard shard, String afterGroupId) {
        long entries = 0;
        for (var id : shard.groupIdsAfter(afterGroupId)) {
            var group = shard.group(id).keepsOffsets() ? committingGroup(shard, id) : shareGroup(shard, id);
            page.groups().add(group);
            entries += 1
                    + offsets(group)
                            .mapToLong(offset -> 1L + offset.metadata().length() / METADATA_CHARS_PER_ENTRY)
                            .sum();
            if (entries >= PAGE_ENTRIES) {
                return new BackupStepResponse().lastGroupId(id);
            }
        }
        return new BackupStepResponse();
    }

    private SavedGroup committingGroup(GroupShard shard, String id) {
        var topics = new TreeMap<String, SavedTopic>();
        shard.forEachCommitted(id, (partition, offset) -> {
            var topic = image.topics().byName(partition.topic());
            if (topic != null && offset.isOfTopic(topic.id()) && offset.offset() >= 0) {
                topics.computeIfAbsent(
                                topic.name(),
                                name -> new SavedTopic().name(name).topicId(topic.id()))
                        .offsets()
                        .add(new SavedOffset()
                                .partitionId(partition.partition())
                                .offset(offset.offset())
                                .metadata(offset.metadata()));
            }
        });
        return new SavedGroup().groupId(id).topics(new ArrayList<>(topics.values()));
    }

    private SavedGroup shareGroup(GroupShard shard, String id) {
        var group = new SavedGroup().groupId(id).share(true);
        shard.protocol(ShareProtocol.class).initialized(id).forEach((topicId, partitions) -> {
            var topic = image.topics().byId(topicId);
            if (topic != null) {
                var saved = new SavedTopic().name(topic.name()).topicId(topicId);
                partitions.forEach(partition -> saved.offsets().add(new SavedOffset().partitionId(partition)));
                group.topics().add(saved);
            }
        });
        return group;
    }

    private CompletableFuture<Void> addStartOffsets(GroupOffsetsData page) {
        var reads = new ArrayList<CompletableFuture<Void>>();
        for (var group : page.groups().stream().filter(SavedGroup::share).toList()) {
            for (var topic : group.topics()) {
                topic.offsets()
                        .forEach(offset -> reads.add(context.shareStates()
                                .summary(new ShareKey(group.groupId(), topic.topicId(), offset.partitionId()))
                                .thenAccept(summary -> {
                                    check(summary.error(), "the share group " + group.groupId());
                                    offset.offset(summary.startOffset());
                                })
                                .toCompletableFuture()));
            }
        }
        return CompletableFutures.allOf(reads);
    }

    /** A page without offsets has no bytes. */
    private static byte[] encode(GroupOffsetsData page) {
        for (var group : page.groups()) {
            group.topics()
                    .forEach(topic -> topic.offsets().removeIf(offset -> offset.offset() == ShareStates.NO_OFFSET));
            group.topics().removeIf(topic -> topic.offsets().isEmpty());
        }
        page.groups().removeIf(group -> group.topics().isEmpty());
        return page.groups().isEmpty() ? new byte[0] : TierCodec.encode(page);
    }

    private static Stream<SavedOffset> offsets(SavedGroup group) {
        return group.topics().stream().flatMap(topic -> topic.offsets().stream());
    }

    private static void check(ErrorCode error, String subject) {
        if (error != ErrorCode.NONE) {
            throw new ApiException(
                    ErrorCode.COORDINATOR_NOT_AVAILABLE,
                    "Cannot read the offsets of " + subject + ": " + error.message());
        }
    }
}
