package io.barnabas.broker.backup;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Function;

import io.barnabas.broker.coordinator.group.GroupShard;
import io.barnabas.broker.coordinator.group.share.ShareProtocol;
import io.barnabas.broker.coordinator.group.state.Caller;
import io.barnabas.broker.coordinator.group.state.Group;
import io.barnabas.broker.coordinator.group.state.TopicVisibility;
import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.share.state.ShareStates;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.AlterShareGroupOffsetsRequest;
import io.barnabas.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition;
import io.barnabas.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic;
import io.barnabas.protocol.message.AlterShareGroupOffsetsResponse;
import io.barnabas.protocol.message.BackupStepRequest;
import io.barnabas.protocol.message.BackupStepResponse;
import io.barnabas.protocol.message.OffsetCommitRequest;
import io.barnabas.protocol.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import io.barnabas.protocol.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import io.barnabas.protocol.tier.GroupOffsetsData.SavedGroup;
import io.barnabas.protocol.tier.GroupOffsetsData.SavedOffset;

/** Gives the groups of this coordinator the offsets of one request, but never replaces one that a consumer has set. */
final class OffsetsWriter {
    /** The sender tries again after these. */
    private static final Set<ErrorCode> PASSING = Set.of(
            ErrorCode.NOT_COORDINATOR,
            ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
            ErrorCode.COORDINATOR_NOT_AVAILABLE,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            ErrorCode.REQUEST_TIMED_OUT);

    private final BackupContext context;
    private final GroupCoordinator coordinator;
    private final String requester;
    private final List<SavedGroup> groups;
    private final SortedSet<String> problems = Collections.synchronizedSortedSet(new TreeSet<>());

    OffsetsWriter(BackupContext context, BackupStepRequest request) {
        this.context = context;
        coordinator = context.groups();
        requester = request.requester();
        groups = BackupStore.offsets(request.offsets()).groups();
    }

    /** Finds the groups that would refuse their offsets. */
    CompletableFuture<BackupStepResponse> check() {
        return forAll(group -> coordinator
                .read(group.groupId(), shard -> refusal(group, shard.group(group.groupId())), Function.identity())
                .thenAccept(error -> note(group, error.code())));
    }

    private ErrorCode refusal(SavedGroup saved, Group existing) {
        if (existing != null && saved.share() == existing.keepsOffsets()) {
            return ErrorCode.GROUP_ID_NOT_FOUND;
        } else if (existing != null && saved.share() && !existing.isEmpty()) {
            return ErrorCode.NON_EMPTY_GROUP;
        }
        boolean fits = saved.topics().stream()
                .flatMap(topic -> topic.offsets().stream())
                .allMatch(offset ->
                        offset.metadata().length() <= coordinator.config().offsetMetadataMaxLength());
        return fits ? ErrorCode.NONE : ErrorCode.OFFSET_METADATA_TOO_LARGE;
    }

    CompletableFuture<BackupStepResponse> write() {
        return forAll(group -> group.share() ? startShareGroup(group) : commit(group));
    }

    /** Deletes the offsets of a shard in topics that do not exist yet, except for the partitions in the request. */
    CompletableFuture<BackupStepResponse> clearOthers(int shard, List<String> topicNames) {
        var names = Set.copyOf(topicNames);
        var kept = new HashMap<String, Set<TopicPartition>>();
        for (var group : groups) {
            var partitions = kept.computeIfAbsent(group.groupId(), id -> new HashSet<>());
            group.topics().forEach(topic -> topic.offsets()
                    .forEach(offset -> partitions.add(new TopicPartition(topic.name(), offset.partitionId()))));
        }
        BiPredicate<String, TopicPartition> isLeftOver = (group, partition) -> names.contains(partition.topic())
                && !kept.getOrDefault(group, Set.of()).contains(partition)
                && context.cluster().image().topics().byName(partition.topic()) == null;
        return coordinator
                .askToWrite(
                        shard,
                        (state, now, pending) -> state.clearOffsets(now, isLeftOver, pending, new BackupStepResponse()),
                        error -> new BackupStepResponse().errorCode(error.code()))
                .thenApply(response -> {
                    var error = ErrorCode.of(response.errorCode());
                    if (error != ErrorCode.NONE) {
                        throw new ApiException(
                                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                                "Cannot clear the offsets of " + GroupCoordinator.TOPIC + "-" + shard + ": "
                                        + error.message());
                    }
                    return response;
                });
    }

    private CompletableFuture<BackupStepResponse> forAll(Function<SavedGroup, CompletableFuture<Void>> action) {
        return CompletableFutures.allOf(groups.stream().map(action).toList())
                .thenApply(done -> new BackupStepResponse().problems(BackupPhrases.shortened(problems)));
    }

    /** The offsets have no leader epoch and no topic id, because the topics will have new ones. */
    private CompletableFuture<Void> commit(SavedGroup group) {
        var request = new OffsetCommitRequest().groupId(group.groupId());
        for (var topic : group.topics()) {
            var partitions = topic.offsets().stream().map(offset -> new OffsetCommitRequestPartition()
                    .partitionIndex(offset.partitionId())
                    .committedOffset(offset.offset())
                    .committedMetadata(offset.metadata()));
            request.topics()
                    .add(new OffsetCommitRequestTopic().name(topic.name()).partitions(partitions.toList()));
        }
        return coordinator
                .askToWrite(
                        group.groupId(),
                        (shard, now, pending) -> {
                            // Another run of this restore may have created a topic, and its consumers have moved on.
                            var topics = context.cluster().image().topics();
                            request.topics().removeIf(topic -> topics.byName(topic.name()) != null);
                            return shard.restoreOffsets(now, requester, request, pending);
                        },
                        error -> GroupShard.refused(request, error))
                .thenAccept(response -> response.topics()
                        .forEach(topic -> topic.partitions().forEach(partition -> note(group, partition.errorCode()))));
    }

    private CompletableFuture<Void> startShareGroup(SavedGroup group) {
        var image = context.cluster().image();
        var unset = new ArrayList<AlterShareGroupOffsetsRequestTopic>();
        var lookups = new ArrayList<CompletableFuture<Void>>();
        for (var topic : group.topics()) {
            var partitions = Collections.synchronizedList(new ArrayList<AlterShareGroupOffsetsRequestPartition>());
            unset.add(new AlterShareGroupOffsetsRequestTopic()
                    .topicName(topic.name())
                    .partitions(partitions));
            var existing = image.topics().byName(topic.name());
            if (existing == null) {
                problems.add("The topic " + topic.name() + " was deleted meanwhile.");
            } else {
                topic.offsets().forEach(offset -> lookups.add(addIfUnset(group, existing, offset, partitions)));
            }
        }
        return CompletableFutures.allOf(lookups).thenCompose(done -> {
            unset.removeIf(topic -> topic.partitions().isEmpty());
            return unset.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : alter(
                            group,
                            new AlterShareGroupOffsetsRequest()
                                    .groupId(group.groupId())
                                    .topics(unset));
        });
    }

    private CompletableFuture<Void> addIfUnset(
            SavedGroup group,
            TopicImage topic,
            SavedOffset offset,
            List<AlterShareGroupOffsetsRequestPartition> unset) {
        return context.shareStates()
                .summary(new ShareKey(group.groupId(), topic.id(), offset.partitionId()))
                .thenAccept(summary -> {
                    if (summary.error() != ErrorCode.NONE) {
                        note(group, summary.error().code());
                    } else if (summary.startOffset() == ShareStates.NO_OFFSET) {
                        unset.add(new AlterShareGroupOffsetsRequestPartition()
                                .partitionIndex(offset.partitionId())
                                .startOffset(offset.offset()));
                    } else if (summary.startOffset() != offset.offset()) {
                        problems.add("The share group " + group.groupId() + " keeps the offsets that it has got in "
                                + topic.name() + " since the restore began, and may have skipped records. For those of"
                                + " the backup, stop it and delete its offsets in that topic.");
                    }
                })
                .toCompletableFuture();
    }

    private CompletableFuture<Void> alter(SavedGroup group, AlterShareGroupOffsetsRequest request) {
        var caller = new Caller((short) 0, "", "", TopicVisibility.of(topic -> true), requester);
        return coordinator
                .askToWrite(
                        group.groupId(),
                        (shard, now, pending) ->
                                shard.protocol(ShareProtocol.class).alterOffsets(now, caller, request, pending),
                        error -> new AlterShareGroupOffsetsResponse().errorCode(error.code()))
                .thenAccept(response -> {
                    note(group, response.errorCode());
                    response.responses().forEach(topic -> topic.partitions()
                            .forEach(partition -> note(group, partition.errorCode())));
                });
    }

    private void note(SavedGroup group, short code) {
        var error = ErrorCode.of(code);
        if (error == ErrorCode.NONE) {
            return;
        }
        var sentence = "The group " + group.groupId() + " cannot get its offsets: "
                + switch (error) {
                    case NON_EMPTY_GROUP -> "it is a share group with members. Stop them.";
                    case GROUP_ID_NOT_FOUND -> "a group of another kind has its id. Delete that.";
                    case OFFSET_METADATA_TOO_LARGE -> "their metadata is longer than offset.metadata.max.bytes.";
                    case INVALID_COMMIT_OFFSET_SIZE -> "its coordinator has too little heap.";
                    default -> error.message();
                };
        if (PASSING.contains(error)) {
            throw new ApiException(error, sentence);
        }
        problems.add(sentence);
    }
}
