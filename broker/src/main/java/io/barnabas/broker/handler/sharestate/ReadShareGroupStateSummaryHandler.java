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
import io.barnabas.protocol.message.ReadShareGroupStateSummaryRequest;
import io.barnabas.protocol.message.ReadShareGroupStateSummaryResponse;

/**
 * API 87 · ReadShareGroupStateSummary · v0–1. Says how far share partitions have come.
 *
 * <p>v1: the count of finished offsets (KIP-1226).
 */
final class ReadShareGroupStateSummaryHandler extends StateHandler<ReadShareGroupStateSummaryRequest> {
    ReadShareGroupStateSummaryHandler(ShareCoordinator coordinator) {
        super(ApiKey.READ_SHARE_GROUP_STATE_SUMMARY, coordinator);
    }

    @Override
    boolean isIgnored(ReadShareGroupStateSummaryRequest request) {
        return request.groupId().isEmpty()
                || request.topics().stream()
                        .anyMatch(topic -> topic.partitions().isEmpty());
    }

    @Override
    List<StateCall> calls(ReadShareGroupStateSummaryRequest request) {
        var calls = new ArrayList<StateCall>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var key = new ShareKey(request.groupId(), topic.topicId(), partition.partition());
                calls.add(new StateCall.Summarize(key));
            }
        }
        return calls;
    }

    @Override
    ReadShareGroupStateSummaryResponse emptyResponse() {
        return new ReadShareGroupStateSummaryResponse();
    }

    @Override
    ReadShareGroupStateSummaryResponse response(
            ReadShareGroupStateSummaryRequest request, Supplier<StateAnswer> answers) {
        var response = emptyResponse();
        for (var topic : request.topics()) {
            var results = new ReadShareGroupStateSummaryResponse.ReadStateSummaryResult().topicId(topic.topicId());
            for (var partition : topic.partitions()) {
                var answer = answers.get();
                var result = new ReadShareGroupStateSummaryResponse.PartitionResult()
                        .partition(partition.partition())
                        .errorCode(answer.error().code())
                        .errorMessage(answer.message());
                if (answer.error() == ErrorCode.NONE) {
                    var state = answer.state();
                    result.stateEpoch(state.stateEpoch())
                            .leaderEpoch(state.leaderEpoch())
                            .startOffset(state.startOffset())
                            .deliveryCompleteCount(state.deliveryCompleteCount());
                }
                results.partitions().add(result);
            }
            response.results().add(results);
        }
        return response;
    }
}
