package io.barnabas.broker.handler.sharestate;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.coordinator.share.StateAnswer;
import io.barnabas.broker.coordinator.share.StateCall;
import io.barnabas.broker.share.state.ShareCoordinator;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DeleteShareGroupStateRequest;
import io.barnabas.protocol.message.DeleteShareGroupStateResponse;

/**
 * API 86 · DeleteShareGroupState · v0. Deletes the state of share partitions. Group coordinators send it.
 */
final class DeleteShareGroupStateHandler extends StateHandler<DeleteShareGroupStateRequest> {
    DeleteShareGroupStateHandler(ShareCoordinator coordinator) {
        super(ApiKey.DELETE_SHARE_GROUP_STATE, coordinator);
    }

    @Override
    boolean isIgnored(DeleteShareGroupStateRequest request) {
        return request.groupId().isEmpty()
                || request.topics().stream()
                        .anyMatch(topic -> topic.partitions().isEmpty());
    }

    @Override
    List<StateCall> calls(DeleteShareGroupStateRequest request) {
        var calls = new ArrayList<StateCall>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var key = new ShareKey(request.groupId(), topic.topicId(), partition.partition());
                calls.add(new StateCall.Delete(key));
            }
        }
        return calls;
    }

    @Override
    DeleteShareGroupStateResponse emptyResponse() {
        return new DeleteShareGroupStateResponse();
    }

    @Override
    DeleteShareGroupStateResponse response(DeleteShareGroupStateRequest request, Supplier<StateAnswer> answers) {
        var response = emptyResponse();
        for (var topic : request.topics()) {
            var results = new DeleteShareGroupStateResponse.DeleteStateResult().topicId(topic.topicId());
            for (var partition : topic.partitions()) {
                var answer = answers.get();
                var result = new DeleteShareGroupStateResponse.PartitionResult()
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
