package io.barnabas.broker.fault;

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
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.message.ProduceResponse.PartitionProduceResponse;
import io.barnabas.protocol.message.ProduceResponse.TopicProduceResponse;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.RecordBytes;

/**
 * Builds the responses that carry a rule's error. In Produce, Fetch and Metadata, only the selected parts get it. This
 * edits requests and responses, so that the handlers need no hook. A response is null for Produce with acks=0.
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
        if (request.message() instanceof MetadataRequest metadata
                && rule.parsed().error() != ErrorCode.REBOOTSTRAP_REQUIRED) {
            return refuseTopic(metadata);
        }
        return CompletableFuture.completedFuture(failure(request.message()));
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
        return failure(request.message());
    }

    private ApiMessage failure(ApiMessage refused) {
        var response = request.handler()
                .failure(request.context(), refused, rule.parsed().error());
        if (response != null) {
            response.explainErrors(explanation(), request.context().apiVersion());
        }
        return response;
    }

    /** The handler must learn of the refused batches, so that later ones of their producer do not overtake them. */
    private CompletionStage<ApiMessage> refuseWrites(ProduceRequest produce) {
        var selected = new ProduceRequest().acks(produce.acks());
        for (var topic : produce.topicData()) {
            var parts = topic.partitionData().stream()
                    .collect(
                            Collectors.partitioningBy(part -> isSelected(topic.name(), topic.topicId(), part.index())));
            topic.partitionData(parts.get(false));
            selected.topicData()
                    .add(new ProduceRequest.TopicProduceData()
                            .name(topic.name())
                            .topicId(topic.topicId())
                            .partitionData(parts.get(true)));
        }
        var refused = (ProduceResponse) failure(selected);
        return request.proceed()
                .thenApply(response -> response == null ? null : merged((ProduceResponse) response, refused));
    }

    private static ProduceResponse merged(ProduceResponse response, ProduceResponse refused) {
        var topics = new LinkedHashMap<Object, TopicProduceResponse>();
        Stream.concat(response.responses().stream(), refused.responses().stream())
                .forEach(topic -> topics.computeIfAbsent(
                                keyOf(topic.name(), topic.topicId()), key -> new TopicProduceResponse()
                                        .name(topic.name())
                                        .topicId(topic.topicId()))
                        .partitionResponses()
                        .addAll(topic.partitionResponses()));
        return response.responses(List.copyOf(topics.values()));
    }

    /** Clients ignore a response without brokers, so the error goes into a real one. */
    private CompletionStage<ApiMessage> refuseTopic(MetadataRequest metadata) {
        metadata.allowAutoTopicCreation(false);
        return request.proceed()
                .thenApply(MetadataResponse.class::cast)
                .thenApply(response -> response.topics(response.topics().stream()
                        .map(topic -> isSelected(topic.name(), topic.topicId(), 0)
                                ? new MetadataResponse.MetadataResponseTopic()
                                        .name(topic.name())
                                        .topicId(topic.topicId())
                                        .errorCode(rule.parsed().error().code())
                                : topic)
                        .toList()));
    }

    private Stream<PartitionProduceResponse> selected(ProduceResponse response) {
        return response.responses().stream().flatMap(topic -> topic.partitionResponses().stream()
                .filter(part -> isSelected(topic.name(), topic.topicId(), part.index())));
    }

    private void fail(PartitionProduceResponse part) {
        part.explainErrors(explanation(), request.context().apiVersion());
        part.errorCode(rule.parsed().error().code())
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

    /** The text of the rule may name a topic that the client must not see. */
    private String explanation() {
        return "Fault rule " + rule.id() + " has caused this error.";
    }
}
