package io.barnabas.broker.share.state;

import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.coordinator.share.StateAnswer;
import io.barnabas.broker.coordinator.share.StateBatch;
import io.barnabas.broker.coordinator.share.StateCall;
import io.barnabas.broker.coordinator.share.StoredState;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DeleteShareGroupStateRequest;
import io.barnabas.protocol.message.DeleteShareGroupStateResponse;
import io.barnabas.protocol.message.InitializeShareGroupStateRequest;
import io.barnabas.protocol.message.InitializeShareGroupStateResponse;
import io.barnabas.protocol.message.ReadShareGroupStateRequest;
import io.barnabas.protocol.message.ReadShareGroupStateResponse;
import io.barnabas.protocol.message.ReadShareGroupStateSummaryRequest;
import io.barnabas.protocol.message.ReadShareGroupStateSummaryResponse;
import io.barnabas.protocol.message.WriteShareGroupStateRequest;
import io.barnabas.protocol.message.WriteShareGroupStateResponse;
import io.barnabas.protocol.wire.ApiMessage;

/** Turns calls into a request to another broker, and its response into answers in the same order. Stateless. */
final class StateRequests {
    private StateRequests() {}

    /** Creates the request for calls of one kind and one group. */
    static ApiMessage of(List<StateCall> calls) {
        var first = calls.get(0);
        var groupId = first.key().groupId();
        if (first instanceof StateCall.Initialize) {
            return new InitializeShareGroupStateRequest()
                    .groupId(groupId)
                    .topics(calls.stream()
                            .map(call -> entry((StateCall.Initialize) call))
                            .toList());
        }
        if (first instanceof StateCall.Read) {
            return new ReadShareGroupStateRequest()
                    .groupId(groupId)
                    .topics(calls.stream()
                            .map(call -> entry((StateCall.Read) call))
                            .toList());
        }
        if (first instanceof StateCall.Write) {
            return new WriteShareGroupStateRequest()
                    .groupId(groupId)
                    .topics(calls.stream()
                            .map(call -> entry((StateCall.Write) call))
                            .toList());
        }
        if (first instanceof StateCall.Delete) {
            return new DeleteShareGroupStateRequest()
                    .groupId(groupId)
                    .topics(calls.stream()
                            .map(call -> entry((StateCall.Delete) call))
                            .toList());
        }
        return new ReadShareGroupStateSummaryRequest()
                .groupId(groupId)
                .topics(calls.stream()
                        .map(call -> entry((StateCall.Summarize) call))
                        .toList());
    }

    private static InitializeShareGroupStateRequest.InitializeStateData entry(StateCall.Initialize call) {
        var partition = new InitializeShareGroupStateRequest.PartitionData()
                .partition(call.key().partition())
                .stateEpoch(call.stateEpoch())
                .startOffset(call.startOffset());
        return new InitializeShareGroupStateRequest.InitializeStateData()
                .topicId(call.key().topicId())
                .partitions(List.of(partition));
    }

    private static ReadShareGroupStateRequest.ReadStateData entry(StateCall.Read call) {
        var partition = new ReadShareGroupStateRequest.PartitionData()
                .partition(call.key().partition())
                .leaderEpoch(call.leaderEpoch());
        return new ReadShareGroupStateRequest.ReadStateData()
                .topicId(call.key().topicId())
                .partitions(List.of(partition));
    }

    private static WriteShareGroupStateRequest.WriteStateData entry(StateCall.Write call) {
        var partition = new WriteShareGroupStateRequest.PartitionData()
                .partition(call.key().partition())
                .stateEpoch(call.stateEpoch())
                .leaderEpoch(call.leaderEpoch())
                .startOffset(call.startOffset())
                .deliveryCompleteCount(call.deliveryCompleteCount());
        for (var batch : call.batches()) {
            partition
                    .stateBatches()
                    .add(new WriteShareGroupStateRequest.StateBatch()
                            .firstOffset(batch.firstOffset())
                            .lastOffset(batch.lastOffset())
                            .deliveryState(batch.state())
                            .deliveryCount(batch.deliveryCount()));
        }
        return new WriteShareGroupStateRequest.WriteStateData()
                .topicId(call.key().topicId())
                .partitions(List.of(partition));
    }

    private static DeleteShareGroupStateRequest.DeleteStateData entry(StateCall.Delete call) {
        var partition = new DeleteShareGroupStateRequest.PartitionData()
                .partition(call.key().partition());
        return new DeleteShareGroupStateRequest.DeleteStateData()
                .topicId(call.key().topicId())
                .partitions(List.of(partition));
    }

    private static ReadShareGroupStateSummaryRequest.ReadStateSummaryData entry(StateCall.Summarize call) {
        var partition = new ReadShareGroupStateSummaryRequest.PartitionData()
                .partition(call.key().partition());
        return new ReadShareGroupStateSummaryRequest.ReadStateSummaryData()
                .topicId(call.key().topicId())
                .partitions(List.of(partition));
    }

    static List<StateAnswer> answers(ApiMessage response) {
        var answers = new ArrayList<StateAnswer>();
        if (response instanceof InitializeShareGroupStateResponse initialized) {
            for (var topic : initialized.results()) {
                topic.partitions()
                        .forEach(result ->
                                answers.add(answer(result.errorCode(), result.errorMessage(), StoredState.NONE)));
            }
        } else if (response instanceof ReadShareGroupStateResponse read) {
            for (var topic : read.results()) {
                topic.partitions()
                        .forEach(result ->
                                answers.add(answer(result.errorCode(), result.errorMessage(), state(result))));
            }
        } else if (response instanceof WriteShareGroupStateResponse written) {
            for (var topic : written.results()) {
                topic.partitions()
                        .forEach(result ->
                                answers.add(answer(result.errorCode(), result.errorMessage(), StoredState.NONE)));
            }
        } else if (response instanceof DeleteShareGroupStateResponse deleted) {
            for (var topic : deleted.results()) {
                topic.partitions()
                        .forEach(result ->
                                answers.add(answer(result.errorCode(), result.errorMessage(), StoredState.NONE)));
            }
        } else if (response instanceof ReadShareGroupStateSummaryResponse summaries) {
            for (var topic : summaries.results()) {
                topic.partitions()
                        .forEach(result ->
                                answers.add(answer(result.errorCode(), result.errorMessage(), state(result))));
            }
        }
        return answers;
    }

    private static StateAnswer answer(short errorCode, String message, StoredState state) {
        var error = ErrorCode.of(errorCode);
        return error == ErrorCode.NONE ? StateAnswer.of(state) : StateAnswer.refused(error, message);
    }

    private static StoredState state(ReadShareGroupStateResponse.PartitionResult result) {
        var batches = result.stateBatches().stream()
                .map(b -> new StateBatch(b.firstOffset(), b.lastOffset(), b.deliveryState(), b.deliveryCount()))
                .toList();
        return new StoredState(result.stateEpoch(), -1, result.startOffset(), -1, batches);
    }

    private static StoredState state(ReadShareGroupStateSummaryResponse.PartitionResult result) {
        return new StoredState(
                result.stateEpoch(),
                result.leaderEpoch(),
                result.startOffset(),
                result.deliveryCompleteCount(),
                List.of());
    }
}
