package io.barnabas.broker.handler.sharestate;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.coordinator.share.StateAnswer;
import io.barnabas.broker.coordinator.share.StateCall;
import io.barnabas.broker.share.state.ShareCoordinator;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ReadShareGroupStateRequest;
import io.barnabas.protocol.message.ReadShareGroupStateResponse;

/**
 * API 84 · ReadShareGroupState · v0. Gives a leader the state of its share partitions, and fences earlier leaders.
 */
final class ReadShareGroupStateHandler extends StateHandler<ReadShareGroupStateRequest> {
    ReadShareGroupStateHandler(ShareCoordinator coordinator) {
        super(ApiKey.READ_SHARE_GROUP_STATE, coordinator);
    }

    @Override
    boolean isIgnored(ReadShareGroupStateRequest request) {
        return request.groupId().isEmpty()
                || request.topics().stream()
                        .anyMatch(topic -> topic.partitions().isEmpty());
    }

    @Override
    List<StateCall> calls(ReadShareGroupStateRequest request) {
        var calls = new ArrayList<StateCall>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var key = new ShareKey(request.groupId(), topic.topicId(), partition.partition());
                calls.add(new StateCall.Read(key, partition.leaderEpoch()));
            }
        }
        return calls;
    }

    @Override
    ReadShareGroupStateResponse emptyResponse() {
        return new ReadShareGroupStateResponse();
    }

    @Override
    ReadShareGroupStateResponse response(ReadShareGroupStateRequest request, Supplier<StateAnswer> answers) {
        var response = emptyResponse();
        for (var topic : request.topics()) {
            var results = new ReadShareGroupStateResponse.ReadStateResult().topicId(topic.topicId());
            for (var partition : topic.partitions()) {
                var answer = answers.get();
                var result = new ReadShareGroupStateResponse.PartitionResult()
                        .partition(partition.partition())
                        .errorCode(answer.error().code())
                        .errorMessage(answer.message());
                if (answer.error() == ErrorCode.NONE) {
                    var state = answer.state();
                    result.stateEpoch(state.stateEpoch()).startOffset(state.startOffset());
                    for (var batch : state.batches()) {
                        result.stateBatches()
                                .add(new ReadShareGroupStateResponse.StateBatch()
                                        .firstOffset(batch.firstOffset())
                                        .lastOffset(batch.lastOffset())
                                        .deliveryState(batch.state())
                                        .deliveryCount(batch.deliveryCount()));
                    }
                }
                results.partitions().add(result);
            }
            response.results().add(results);
        }
        return response;
    }
}
