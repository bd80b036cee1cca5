package io.barnabas.broker.handler.sharestate;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.coordinator.share.StateAnswer;
import io.barnabas.broker.coordinator.share.StateCall;
import io.barnabas.broker.share.state.ShareCoordinator;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.InitializeShareGroupStateRequest;
import io.barnabas.protocol.message.InitializeShareGroupStateResponse;

/**
 * API 83 · InitializeShareGroupState · v0. Replaces the state of share partitions. Group coordinators send it.
 */
final class InitializeShareGroupStateHandler extends StateHandler<InitializeShareGroupStateRequest> {
    InitializeShareGroupStateHandler(ShareCoordinator coordinator) {
        super(ApiKey.INITIALIZE_SHARE_GROUP_STATE, coordinator);
    }

    @Override
    boolean isIgnored(InitializeShareGroupStateRequest request) {
        return request.groupId().isEmpty()
                || request.topics().stream()
                        .anyMatch(topic -> topic.partitions().isEmpty());
    }

    @Override
    List<StateCall> calls(InitializeShareGroupStateRequest request) {
        var calls = new ArrayList<StateCall>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var key = new ShareKey(request.groupId(), topic.topicId(), partition.partition());
                calls.add(new StateCall.Initialize(key, partition.stateEpoch(), partition.startOffset()));
            }
        }
        return calls;
    }

    @Override
    InitializeShareGroupStateResponse emptyResponse() {
        return new InitializeShareGroupStateResponse();
    }

    @Override
    InitializeShareGroupStateResponse response(
            InitializeShareGroupStateRequest request, Supplier<StateAnswer> answers) {
        var response = emptyResponse();
        for (var topic : request.topics()) {
            var results = new InitializeShareGroupStateResponse.InitializeStateResult().topicId(topic.topicId());
            for (var partition : topic.partitions()) {
                var answer = answers.get();
                var result = new InitializeShareGroupStateResponse.PartitionResult()
                        .partition(partition.partition())
                        .errorCode(answer.error().code())
                        .errorMessage(answer.message());
                results.partitions().add(result);
            }
            response.results().add(results);
        }
        return response;
    }
}
