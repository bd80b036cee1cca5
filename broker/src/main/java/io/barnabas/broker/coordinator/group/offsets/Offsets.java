package io.barnabas.broker.coordinator.group.offsets;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.broker.coordinator.DecisionBuilder;
import io.barnabas.broker.coordinator.Pending;
import io.barnabas.broker.coordinator.group.records.GroupRecords;
import io.barnabas.broker.coordinator.group.state.Caller;
import io.barnabas.broker.coordinator.group.state.CommittedOffset;
import io.barnabas.broker.coordinator.group.state.Group;
import io.barnabas.broker.coordinator.group.state.GroupConfig;
import io.barnabas.broker.coordinator.group.state.Groups;
import io.barnabas.broker.coordinator.group.state.OffsetCommitAttempt;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.OffsetCommitRequest;
import io.barnabas.protocol.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import io.barnabas.protocol.message.OffsetCommitResponse;
import io.barnabas.protocol.message.OffsetCommitResponse.OffsetCommitResponsePartition;
import io.barnabas.protocol.message.OffsetCommitResponse.OffsetCommitResponseTopic;
import io.barnabas.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.barnabas.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import io.barnabas.protocol.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import io.barnabas.protocol.message.OffsetFetchResponse.OffsetFetchResponseTopics;

/** Handles OffsetCommit (API 8), OffsetFetch (API 9) and TxnOffsetCommit (API 28). */
public final class Offsets {
    private static final int NO_GENERATION = -1;
    private static final long NO_OFFSET = -1;
    private static final long NO_RETENTION = -1;
    private static final short FIRST_VERSION_THAT_KNOWS_MISSING_GROUPS = 9;
    private static final short FIRST_VERSION_WITH_EPOCHS = 9;

    /** Limits how much larger than its request the records of a commit are, because each repeats a long group id. */
    private static final long MAX_REPEATED_ID_CHARS = 512 * 1024;

    private final GroupConfig config;
    private final Groups groups;
    private final OffsetStore store;
    private final Predicate<String> fits = metadata -> !isTooLong(metadata);

    public Offsets(GroupConfig config, Groups groups, OffsetStore store) {
        this.config = config;
        this.groups = groups;
        this.store = store;
    }

    /**
     * Handles an OffsetCommit. The records are written but not applied here. Precondition: the request has the names of
     * its topics, and their ids where they are known.
     */
    public void commit(Caller caller, OffsetCommitRequest request, Pending pending, DecisionBuilder builder) {
        var group = groups.find(request.groupId());
        var error = group == null
                ? checkMissing(caller, request)
                : group.checkCommit(new OffsetCommitAttempt(
                        request, caller.apiVersion() >= FIRST_VERSION_WITH_EPOCHS, false, fits));
        if (error != ErrorCode.NONE) {
            builder.reply(pending, refused(request, error));
            return;
        }
        if (group != null) {
            group.committed(request.memberId(), builder);
        }
        record(request, pending, builder);
    }

    /**
     * Handles a TxnOffsetCommit, which has been turned into an OffsetCommit. The records are written but not applied
     * here. Precondition: the same as for {@link #commit}.
     */
    public void commitInTransaction(OffsetCommitRequest request, Pending pending, DecisionBuilder builder) {
        var error = checkInTransaction(groups.find(request.groupId()), request);
        if (error == ErrorCode.NONE && !hasMemoryForUncommitted(request)) {
            error = ErrorCode.COORDINATOR_NOT_AVAILABLE;
        }
        if (error == ErrorCode.NONE) {
            record(request, pending, builder);
        } else {
            builder.reply(pending, refused(request, error));
        }
    }

    /** Like {@link #commit}, for topics that do not exist yet. No member can own their partitions, so none is checked. */
    public void restore(OffsetCommitRequest request, Pending pending, DecisionBuilder builder) {
        var group = groups.find(request.groupId());
        if (group == null || group.keepsOffsets()) {
            record(request, pending, builder);
        } else {
            builder.reply(pending, refused(request, ErrorCode.GROUP_ID_NOT_FOUND));
        }
    }

    private boolean hasMemoryForUncommitted(OffsetCommitRequest request) {
        String id = request.groupId();
        long bytes = 0;
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                bytes += OffsetStore.bytesOfUncommitted(id, topic.name(), partition.committedMetadata());
            }
        }
        // If the group itself does not fit, each of its offsets is refused, with an error that is not retried.
        return !groups.accounts().mayStore(id, 0) || groups.accounts().refusalOf(id, 0, bytes) == null;
    }

    /** Whether there is room for all that a commit adds. The offsets are looked up only when the memory is short. */
    private boolean mayGrow(OffsetCommitRequest request) {
        String id = request.groupId();
        long mostBytes = 0;
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                mostBytes += OffsetStore.bytesOfCommitted(id, partition.committedMetadata());
            }
        }
        if (groups.accounts().mayStore(id, mostBytes)) {
            return true;
        }
        long growth = 0;
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                growth += isTooLong(partition.committedMetadata()) ? 0 : growthBy(id, topic.name(), partition);
            }
        }
        return groups.accounts().refusalOf(id, growth, 0) == null;
    }

    private long growthBy(String groupId, String topic, OffsetCommitRequestPartition partition) {
        return Math.max(0, store.growthBy(groupId, topic, partition.partitionIndex(), partition.committedMetadata()));
    }

    private static boolean repeatsTooLongId(OffsetCommitRequest request) {
        long unusualChars = request.groupId().length() - 2L * OffsetStore.USUAL_ID_CHARS;
        return unusualChars > 0
                && request.topics().stream()
                                        .mapToLong(topic -> topic.partitions().size())
                                        .sum()
                                * unusualChars
                        > MAX_REPEATED_ID_CHARS;
    }

    /** Without room, the offsets that replace one of their size are still committed. */
    private void record(OffsetCommitRequest request, Pending pending, DecisionBuilder builder) {
        if (repeatsTooLongId(request)) {
            builder.reply(pending, refused(request, ErrorCode.INVALID_COMMIT_OFFSET_SIZE));
            return;
        }
        boolean mayGrow = mayGrow(request);
        long expireMs = request.retentionTimeMs() == NO_RETENTION
                ? CommittedOffset.NO_EXPIRY
                : builder.epochMs() + request.retentionTimeMs();
        var response = new OffsetCommitResponse();
        var records = new ArrayList<CoordinatorRecord>();
        for (var topic : request.topics()) {
            var answered = new OffsetCommitResponseTopic().name(topic.name()).topicId(topic.topicId());
            for (var partition : topic.partitions()) {
                var result = new OffsetCommitResponsePartition().partitionIndex(partition.partitionIndex());
                answered.partitions().add(result);
                if (isTooLong(partition.committedMetadata())) {
                    result.errorCode(ErrorCode.OFFSET_METADATA_TOO_LARGE.code());
                } else if (!mayGrow && growthBy(request.groupId(), topic.name(), partition) > 0) {
                    result.errorCode(ErrorCode.INVALID_COMMIT_OFFSET_SIZE.code());
                } else {
                    records.add(GroupRecords.offset(
                            request.groupId(),
                            topic.name(),
                            partition.partitionIndex(),
                            offset(partition, topic.topicId(), builder.epochMs(), expireMs)));
                }
            }
            response.topics().add(answered);
        }
        for (var record : records) {
            if (record.sizeBytes() > config.maxRecordBytes()) {
                builder.reply(pending, refused(request, ErrorCode.UNKNOWN_SERVER_ERROR));
                return;
            }
        }
        builder.records(records);
        builder.allowSplit();
        builder.reply(pending, response);
    }

    private static CommittedOffset offset(
            OffsetCommitRequestPartition partition, Uuid topicId, long nowMs, long expireMs) {
        return new CommittedOffset(
                partition.committedOffset(),
                partition.committedLeaderEpoch(),
                partition.committedMetadata() == null ? "" : partition.committedMetadata(),
                nowMs,
                expireMs,
                topicId);
    }

    private boolean isTooLong(String metadata) {
        return metadata != null && metadata.length() > config.offsetMetadataMaxLength();
    }

    private static ErrorCode checkMissing(Caller caller, OffsetCommitRequest request) {
        if (request.generationIdOrMemberEpoch() < 0) {
            // The caller is an administrator, or a consumer that assigns its partitions itself. The offsets create a
            // simple group.
            return ErrorCode.NONE;
        }
        return caller.apiVersion() >= FIRST_VERSION_THAT_KNOWS_MISSING_GROUPS
                ? ErrorCode.GROUP_ID_NOT_FOUND
                : ErrorCode.ILLEGAL_GENERATION;
    }

    /** The member is checked only if the request names one, because older producers do not send it. */
    private ErrorCode checkInTransaction(Group group, OffsetCommitRequest request) {
        int generation = request.generationIdOrMemberEpoch();
        if (group == null) {
            return generation <= NO_GENERATION ? ErrorCode.NONE : ErrorCode.GROUP_ID_NOT_FOUND;
        }
        boolean namesNoMember = request.memberId().isEmpty() && request.groupInstanceId() == null;
        if (group.keepsOffsets() && generation <= NO_GENERATION && (namesNoMember || group.isEmpty())) {
            return ErrorCode.NONE;
        }
        return group.checkCommit(new OffsetCommitAttempt(request, true, true, fits));
    }

    /** A response with the same error for all partitions of a request. */
    public static OffsetCommitResponse refused(OffsetCommitRequest request, ErrorCode error) {
        var response = new OffsetCommitResponse();
        for (var topic : request.topics()) {
            var answered = new OffsetCommitResponseTopic().name(topic.name()).topicId(topic.topicId());
            for (var partition : topic.partitions()) {
                answered.partitions()
                        .add(new OffsetCommitResponsePartition()
                                .partitionIndex(partition.partitionIndex())
                                .errorCode(error.code()));
            }
            response.topics().add(answered);
        }
        return response;
    }

    /**
     * Handles an OffsetFetch. Null topics ask for all committed offsets. Precondition: the request has the names of its
     * topics.
     */
    public OffsetFetchResponseGroup fetch(OffsetFetchRequestGroup request, boolean requireStable) {
        var group = groups.find(request.groupId());
        boolean known = group != null && group.keepsOffsets();
        var error = known ? group.checkFetch(request.memberId(), request.memberEpoch()) : ErrorCode.NONE;
        if (error != ErrorCode.NONE) {
            return new OffsetFetchResponseGroup().groupId(request.groupId()).errorCode(error.code());
        }
        return new OffsetFetchResponseGroup()
                .groupId(request.groupId())
                .topics(
                        request.topics() == null
                                ? known ? all(request.groupId(), requireStable) : new ArrayList<>()
                                : named(request, known, requireStable));
    }

    private List<OffsetFetchResponseTopics> named(
            OffsetFetchRequestGroup request, boolean known, boolean requireStable) {
        var topics = new ArrayList<OffsetFetchResponseTopics>(request.topics().size());
        for (var topic : request.topics()) {
            var answered = new OffsetFetchResponseTopics().name(topic.name()).topicId(topic.topicId());
            for (int partition : topic.partitionIndexes()) {
                var offset = known ? store.get(request.groupId(), topic.name(), partition) : null;
                boolean unstable =
                        known && requireStable && store.isUnstable(request.groupId(), topic.name(), partition);
                answered.partitions()
                        .add(answer(
                                partition,
                                offset != null && offset.isOfTopic(topic.topicId()) ? offset : null,
                                unstable));
            }
            topics.add(answered);
        }
        return topics;
    }

    private List<OffsetFetchResponseTopics> all(String group, boolean requireStable) {
        var topics = new ArrayList<OffsetFetchResponseTopics>();
        for (Map.Entry<String, Map<Integer, CommittedOffset>> topic :
                store.of(group).topics().entrySet()) {
            var answered = new OffsetFetchResponseTopics().name(topic.getKey());
            topic.getValue().forEach((partition, offset) -> answered.partitions()
                    .add(answer(
                            partition, offset, requireStable && store.isUnstable(group, topic.getKey(), partition))));
            topics.add(answered);
        }
        return topics;
    }

    private static OffsetFetchResponsePartitions answer(int partition, CommittedOffset offset, boolean unstable) {
        var answer = new OffsetFetchResponsePartitions().partitionIndex(partition);
        if (unstable) {
            answer.errorCode(ErrorCode.UNSTABLE_OFFSET_COMMIT.code());
        }
        return unstable || offset == null
                ? answer.committedOffset(NO_OFFSET)
                        .committedLeaderEpoch(CommittedOffset.NO_EPOCH)
                        .metadata("")
                : answer.committedOffset(offset.offset())
                        .committedLeaderEpoch(offset.leaderEpoch())
                        .metadata(offset.metadata());
    }
}
