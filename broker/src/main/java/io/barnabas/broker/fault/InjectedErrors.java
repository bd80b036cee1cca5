package io.barnabas.broker.fault;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.FetchResponse.FetchableTopicResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.message.ProduceResponse.PartitionProduceResponse;
import io.barnabas.protocol.message.ProduceResponse.TopicProduceResponse;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.RecordBytes;

/**
 * Builds the responses that carry a rule's error. In Produce and Fetch, only the selected partitions get it. This edits
 * requests and responses, so that the handlers need no hook. A response is null for Produce with acks=0.
 */
record InjectedErrors(ActiveRule rule, InterceptedRequest request) {
    /** Answers the request so that what the rule selects has no effect. */
    CompletionStage<ApiMessage> refuse() {
        if (request.message() instanceof ProduceRequest produce) {
            return refuseWrites(produce);
        }
        if (request.message() instanceof FetchRequest fetch && !isErrorOfFetchSession()) {
            return refuseReads(fetch);
        }
        return CompletableFuture.completedFuture(failure());
    }

    /** Whether the selected writes of the request have taken effect. */
    boolean hasSucceeded(ApiMessage response) {
        var codes = IntStream.builder();
        if (response instanceof ProduceResponse produced) {
            selected(produced).forEach(part -> codes.add(part.errorCode()));
        } else if (response != null) {
            response.errorCodes(codes);
        }
        return codes.build().allMatch(code -> code == ErrorCode.NONE.code());
    }

    /** Turns the response to a write that has succeeded into an error. */
    ApiMessage replace(ApiMessage response) {
        if (response instanceof ProduceResponse produced) {
            selected(produced).forEach(this::fail);
            return produced;
        }
        return failure();
    }

    private ApiMessage failure() {
        var response = request.handler()
                .failure(request.context(), request.message(), rule.parsed().error());
        if (response != null) {
            response.explainErrors(explanation(), request.context().apiVersion());
        }
        return response;
    }

    private CompletionStage<ApiMessage> refuseWrites(ProduceRequest produce) {
        var refused = new ArrayList<TopicProduceResponse>();
        for (var topic : produce.topicData()) {
            var parts = topic.partitionData().stream()
                    .collect(
                            Collectors.partitioningBy(part -> isSelected(topic.name(), topic.topicId(), part.index())));
            topic.partitionData(parts.get(false));
            refused.add(new TopicProduceResponse()
                    .name(topic.name())
                    .topicId(topic.topicId())
                    .partitionResponses(parts.get(true).stream()
                            .map(part -> fail(new PartitionProduceResponse().index(part.index())))
                            .toList()));
        }
        return request.proceed()
                .thenApply(response -> response == null ? null : withRefused((ProduceResponse) response, refused));
    }

    /** The handler has answered for each topic, also if none of its partitions was left. */
    private static ProduceResponse withRefused(ProduceResponse response, List<TopicProduceResponse> refused) {
        var byTopic = refused.stream().collect(Collectors.groupingBy(topic -> keyOf(topic.name(), topic.topicId())));
        for (var topic : response.responses()) {
            byTopic.get(keyOf(topic.name(), topic.topicId()))
                    .forEach(same -> topic.partitionResponses().addAll(same.partitionResponses()));
        }
        return response;
    }

    private Stream<PartitionProduceResponse> selected(ProduceResponse response) {
        return response.responses().stream().flatMap(topic -> topic.partitionResponses().stream()
                .filter(part -> isSelected(topic.name(), topic.topicId(), part.index())));
    }

    private PartitionProduceResponse fail(PartitionProduceResponse part) {
        part.explainErrors(explanation(), request.context().apiVersion());
        return part.errorCode(rule.parsed().error().code())
                .baseOffset(-1)
                .logAppendTimeMs(-1)
                .logStartOffset(-1);
    }

    private boolean isErrorOfFetchSession() {
        return switch (rule.parsed().error()) {
            case FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH, FETCH_SESSION_TOPIC_ID_ERROR -> true;
            default -> false;
        };
    }

    /** The handler still gets all partitions, so that its session stays the same as the client's. */
    private CompletionStage<ApiMessage> refuseReads(FetchRequest fetch) {
        var refused = RequestSubjects.partitions(request)
                .filter(rule.parsed().selectors()::include)
                .toList();
        // An error ends the wait of a Fetch.
        fetch.maxWaitMs(0);
        return request.proceed().thenApply(response -> withRefused((FetchResponse) response, refused));
    }

    /** Builds new lists, because the broker may use those of the response again. */
    private FetchResponse withRefused(FetchResponse response, List<TopicIdPartition> refused) {
        var topics = new LinkedHashMap<Object, FetchableTopicResponse>();
        var dropped = new FetchableTopicResponse();
        for (var topic : response.responses()) {
            for (var part : topic.partitions()) {
                var target = isSelected(topic.topic(), topic.topicId(), part.partitionIndex())
                        ? dropped
                        : entry(topics, topic.topic(), topic.topicId());
                target.partitions().add(part);
            }
        }
        request.handler().discard(new FetchResponse().responses(List.of(dropped)));
        for (var named : refused) {
            entry(topics, Objects.toString(named.topic(), ""), named.topicId())
                    .partitions()
                    .add(new FetchResponse.PartitionData()
                            .partitionIndex(named.partition())
                            .errorCode(rule.parsed().error().code())
                            .highWatermark(-1)
                            .records(RecordBytes.EMPTY));
        }
        return new FetchResponse()
                .throttleTimeMs(response.throttleTimeMs())
                .errorCode(response.errorCode())
                .sessionId(response.sessionId())
                .nodeEndpoints(response.nodeEndpoints())
                .responses(List.copyOf(topics.values()));
    }

    private static FetchableTopicResponse entry(Map<Object, FetchableTopicResponse> topics, String name, Uuid id) {
        return topics.computeIfAbsent(
                keyOf(name, id), key -> new FetchableTopicResponse().topic(name).topicId(id));
    }

    private static Object keyOf(String topic, Uuid topicId) {
        return topicId.equals(Uuid.ZERO) ? topic : topicId;
    }

    private boolean isSelected(String topic, Uuid topicId, int index) {
        return rule.parsed().selectors().include(request.partition(topic, topicId, index));
    }

    private String explanation() {
        return rule + " has caused this error.";
    }
}
