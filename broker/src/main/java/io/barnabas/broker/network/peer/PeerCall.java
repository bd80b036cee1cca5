package io.barnabas.broker.network.peer;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import io.barnabas.broker.network.RequestDecoder;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ForwardToControllerRequest;
import io.barnabas.protocol.message.ResponseHeader;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.WireReader;

/** A request to another node that has no response yet. Only the thread of its connection changes it. */
final class PeerCall {
    final ApiKey api;
    final ApiMessage request;
    final long timeoutMs;
    final long deadlineNanos;
    /**
     * Uses the response while it refers to the buffer in which it arrived. Null if the response must not refer to it,
     * because the caller may keep the response for any time.
     */
    final Function<ApiMessage, CompletionStage<Void>> use;
    /** The response; null once {@link #use} has used it. */
    final CompletableFuture<ApiMessage> answer = new CompletableFuture<>();

    // Set when the request is sent.
    int correlationId;
    short version;
    int sizeBytes;

    PeerCall(ApiMessage request, long timeoutMs, long deadlineNanos, Function<ApiMessage, CompletionStage<Void>> use) {
        this.api = ApiKey.of(request.apiKey()).orElseThrow();
        this.request = request;
        this.timeoutMs = timeoutMs;
        this.deadlineNanos = deadlineNanos;
        this.use = use;
    }

    /** @throws MalformedMessageException if the bytes are not the response to this request */
    ApiMessage decode(ByteBuffer bytes) {
        var reader = WireReader.consuming(bytes, RequestDecoder.MAX_HEAP_BYTES);
        var header = ResponseHeader.read(reader, api.responseHeaderVersion(version));
        if (header.correlationId() != correlationId) {
            throw new MalformedMessageException(
                    "it has the correlation id " + header.correlationId() + " instead of " + correlationId);
        }
        return api.readResponse(reader, version);
    }

    /**
     * Whether the response says that this node lacks CLUSTER_ACTION. A refused Fetch names the topics instead, and the
     * refusal of a forwarded request may be meant for the client.
     */
    boolean refusesThisNode(ApiMessage response) {
        if (request instanceof ForwardToControllerRequest forwarded && forwarded.principal() != null) {
            return false;
        }
        var refusal =
                api == ApiKey.FETCH ? ErrorCode.TOPIC_AUTHORIZATION_FAILED : ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
        boolean[] found = new boolean[1];
        response.errorCodes(code -> found[0] |= code == refusal.code());
        return found[0];
    }

    /** Whether this is a request of the controllers' own APIs, whose callers treat a refusing node as unreachable. */
    boolean isForController() {
        return api == ApiKey.RAFT_MESSAGE || api == ApiKey.METADATA_FEED || api == ApiKey.FORWARD_TO_CONTROLLER;
    }

    static String whyMalformed(ApiKey api, short version, MalformedMessageException failure) {
        return "its response to " + api.title() + " v" + version + " is malformed: " + failure.getMessage();
    }
}
