package io.barnabas.broker.handler.sharestate;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.coordinator.share.StateAnswer;
import io.barnabas.broker.coordinator.share.StateBatch;
import io.barnabas.broker.coordinator.share.StateCall;
import io.barnabas.broker.share.state.ShareCoordinator;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.WriteShareGroupStateRequest;
import io.barnabas.protocol.message.WriteShareGroupStateResponse;

/**
 * API 85 · WriteShareGroupState · v0–1. Stores what a leader has changed in its share partitions.
 *
 * <p>v1: the count of finished offsets (KIP-1226).
 */
final class WriteShareGroupStateHandler extends StateHandler<WriteShareGroupStateRequest> {
    WriteShareGroupStateHandler(ShareCoordinator coordinator) {
        super(ApiKey.WRITE_SHARE_GROUP_STATE, coordinator);
    }

    @Override
    boolean isIgnored(WriteShareGroupStateRequest request) {
        return request.groupId().isEmpty()
                || request.topics().stream()
                        .anyMatch(topic -> topic.partitions().isEmpty());
    }

    @Override
    List<StateCall> calls(WriteShareGroupStateRequest request) {
        var calls = new ArrayList<StateCall>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var key = new ShareKey(request.groupId(), topic.topicId(), partition.partition());
                calls.add(new StateCall.Write(
                        key,
                        partition.stateEpoch(),
                        partition.leaderEpoch(),
                        partition.startOffset(),
                        partition.deliveryCompleteCount(),
                        partition.stateBatches().stream()
                                .map(b -> new StateBatch(
                                        b.firstOffset(), b.lastOffset(), b.deliveryState(), b.deliveryCount()))
                                .toList()));
            }
        }
        return calls;
    }

    @Override
    WriteShareGroupStateResponse emptyResponse() {
        return new WriteShareGroupStateResponse();
    }

    @Override
    WriteShareGroupStateResponse response(WriteShareGroupStateRequest request, Supplier<StateAnswer> answers) {
        var response = emptyResponse();
        for (var topic : request.topics()) {
            var results = new WriteShareGroupStateResponse.WriteStateResult().topicId(topic.topicId());
            for (var partition : topic.partitions()) {
                var answer = answers.get();
                var result = new WriteShareGroupStateResponse.PartitionResult()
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
