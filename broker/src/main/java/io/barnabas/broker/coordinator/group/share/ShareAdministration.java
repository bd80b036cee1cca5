package io.barnabas.broker.coordinator.group.share;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.barnabas.broker.coordinator.DecisionBuilder;
import io.barnabas.broker.coordinator.Pending;
import io.barnabas.broker.coordinator.group.share.ShareStateInitializer.Start;
import io.barnabas.broker.coordinator.group.share.StateWork.Failure;
import io.barnabas.broker.coordinator.group.state.Refusal;
import io.barnabas.broker.coordinator.group.state.ShardParts;
import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterShareGroupOffsetsRequest;
import io.barnabas.protocol.message.AlterShareGroupOffsetsResponse;
import io.barnabas.protocol.message.AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponsePartition;
import io.barnabas.protocol.message.AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponseTopic;
import io.barnabas.protocol.message.DeleteShareGroupOffsetsRequest;
import io.barnabas.protocol.message.DeleteShareGroupOffsetsResponse;
import io.barnabas.protocol.message.DeleteShareGroupOffsetsResponse.DeleteShareGroupOffsetsResponseTopic;

/**
 * Changes the state of share groups without members: AlterShareGroupOffsets (API 91), DeleteShareGroupOffsets (API 92)
 * and DeleteGroups (API 42). Each is answered when the share coordinator has done its part, and that is recorded.
 */
final class ShareAdministration {
    private static final ErrorCode UNKNOWN = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;

    private final ShardParts parts;

    private final ShareStateInitializer initializations;

    ShareAdministration(ShardParts parts, ShareStateInitializer initializations) {

        this.parts = parts;
        this.initializations = initializations;
    }

    /**
     * Returns the group, if it may be changed now. Otherwise returns null, and the request is refused, or runs {@code
     * again} when it has its turn.
     */
    private ShareGroup admit(String id, Consumer<DecisionBuilder> again, Consumer<Refusal> refuse) {
        var found = parts.groups().find(id);
        if (!(found instanceof ShareGroup group)) {
            refuse.accept(ShareDescriptions.notFound(id, found));
        } else if (!group.isEmpty()) {
            refuse.accept(new Refusal(ErrorCode.NON_EMPTY_GROUP, ErrorCode.NON_EMPTY_GROUP.message()));
        } else if (!group.queue().isBusy()) {
            return group;
        } else if (!group.queue().postpone(again)) {
            refuse.accept(new Refusal(
                    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "Too many changes of this group wait already. Try again."));
        }
        return null;
    }

    void alterOffsets(AlterShareGroupOffsetsRequest request, Pending pending, DecisionBuilder builder) {
        var response = new AlterShareGroupOffsetsResponse();
        var starts = new LinkedHashMap<ShareKey, Start>();
        var answers = new HashMap<ShareKey, List<AlterShareGroupOffsetsResponsePartition>>();
        var topics = parts.topics().get();
        for (var asked : request.topics()) {
            var topic = topics.byName(asked.topicName());
            var answered = new AlterShareGroupOffsetsResponseTopic()
                    .topicName(asked.topicName())
                    .topicId(topic == null ? Uuid.ZERO : topic.id());
            response.responses().add(answered);
            for (var partition : asked.partitions()) {
                int number = partition.partitionIndex();
                var answer = new AlterShareGroupOffsetsResponsePartition().partitionIndex(number);
                answered.partitions().add(answer);
                if (topic == null || number < 0 || number >= topic.partitionCount()) {
                    answer.errorCode(UNKNOWN.code()).errorMessage(UNKNOWN.message());
                } else {
                    var key = new ShareKey(request.groupId(), topic.id(), number);
                    starts.put(key, new Start(topic, number, partition.startOffset()));
                    answers.computeIfAbsent(key, missing -> new ArrayList<>()).add(answer);
                }
            }
        }
        Consumer<Refusal> refuse = refusal -> builder.reply(
                pending,
                new AlterShareGroupOffsetsResponse()
                        .errorCode(refusal.error().code())
                        .errorMessage(refusal.message()));
        if (parts.groups().find(request.groupId()) == null) {
            if (starts.isEmpty()) {
                builder.reply(pending, response);
                return;
            }
            var refusal = ShareGroupConfig.refusalOfNewGroup(
                    request.groupId(), parts.groups().accounts());
            if (refusal != null) {
                refuse.accept(refusal);
                return;
            }
            parts.writer().write(List.of(ShareRecords.epoch(request.groupId(), ShareGroup.FIRST_EPOCH, 0)), builder);
        }
        var group = admit(request.groupId(), later -> alterOffsets(request, pending, later), refuse);
        if (group == null) {
            return;
        }
        StateQueue.Sequel respond = (failures, later) -> {
            failures.forEach((key, failure) -> answers.get(key)
                    .forEach(answer -> answer.errorCode(failure.error().code()).errorMessage(failure.message())));
            later.reply(pending, response);
        };
        var refusal = initializations.begin(group, List.copyOf(starts.values()), respond, builder);
        if (refusal != null) {
            refuse.accept(refusal);
        }
    }

    void deleteOffsets(DeleteShareGroupOffsetsRequest request, Pending pending, DecisionBuilder builder) {
        var response = new DeleteShareGroupOffsetsResponse();
        var group = admit(
                request.groupId(),
                later -> deleteOffsets(request, pending, later),
                refusal -> builder.reply(
                        pending, response.errorCode(refusal.error().code()).errorMessage(refusal.message())));
        if (group == null) {
            return;
        }
        var topics = parts.topics().get();
        var answers = new LinkedHashMap<Uuid, DeleteShareGroupOffsetsResponseTopic>();
        for (var asked : request.topics()) {
            var topic = topics.byName(asked.topicName());
            var answer = new DeleteShareGroupOffsetsResponseTopic().topicName(asked.topicName());
            if (topic != null && group.stored().has(topic.id())) {
                answers.put(topic.id(), answer.topicId(topic.id()));
            } else {
                String message = topic == null ? UNKNOWN.message() : "There is no offset information to delete.";
                response.responses().add(answer.errorCode(UNKNOWN.code()).errorMessage(message));
            }
        }
        StateQueue.Sequel respond = (failures, later) -> {
            failures.forEach((key, failure) ->
                    answers.get(key.topicId()).errorCode(failure.error().code()).errorMessage(failure.message()));
            response.responses().addAll(answers.values());
            later.reply(pending, response);
        };
        deleteState(group, answers.keySet(), respond, builder);
    }

    void deleteGroup(String id, BiConsumer<ErrorCode, DecisionBuilder> done, DecisionBuilder builder) {
        var group = admit(id, later -> deleteGroup(id, done, later), refusal -> done.accept(refusal.error(), builder));
        if (group == null) {
            return;
        }
        StateQueue.Sequel finish = (failures, later) -> {
            // A member may have joined meanwhile. Its group then starts anew.
            var error = failures.values().stream()
                    .map(Failure::error)
                    .findFirst()
                    .orElse(group.isEmpty() ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP);
            if (error == ErrorCode.NONE) {
                parts.writer().write(group.tombstones(), later);
            }
            done.accept(error, later);
        };
        deleteState(group, group.stored().topics(), finish, builder);
    }

    /** A topic whose deletion fails stays marked, so that the next request completes the work. */
    private void deleteState(ShareGroup group, Set<Uuid> topicIds, StateQueue.Sequel then, DecisionBuilder builder) {
        if (topicIds.isEmpty()) {
            then.run(Map.of(), builder);
            return;
        }
        var marked = group.stored().copy();
        var calls = new ArrayList<StateWork.Call>();
        for (var id : topicIds) {
            marked.beginDeleting(id);
            // The share coordinator drops the state of a deleted topic by itself.
            var topic = parts.topics().get().byId(id);
            for (int partition = 0; topic != null && partition < topic.partitionCount(); partition++) {
                calls.add(new StateWork.Delete(new ShareKey(group.id(), id, partition)));
            }
        }
        parts.writer().write(List.of(ShareRecords.stored(group.id(), marked)), builder);
        StateQueue.Sequel sequel = (failures, later) -> {
            if (!failures.isEmpty()) {
                initializations.holdBack(group.id(), later);
            }
            var gone = new HashSet<>(topicIds);
            failures.keySet().forEach(key -> gone.remove(key.topicId()));
            forget(group, gone::contains, later);
            then.run(failures, later);
        };
        group.queue().start(new StateWork(group.id(), calls), sequel, builder);
    }

    /** Removes topics that have no state any more from the group's list. */
    void forget(ShareGroup group, Predicate<Uuid> isGone, DecisionBuilder builder) {
        var gone = group.stored().topics().stream().filter(isGone).toList();
        if (!gone.isEmpty()) {
            var stored = group.stored().copy();
            gone.forEach(stored::forget);
            parts.writer().write(List.of(ShareRecords.stored(group.id(), stored)), builder);
        }
    }
}
