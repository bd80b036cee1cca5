package io.barnabas.broker.registry.endpoint;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.http.HttpCall;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.SchemaRegistryCallRequest;
import io.barnabas.protocol.message.SchemaRegistryCallResponse;

/**
 * API 1040 · SchemaRegistryCall · v0, which is our own. Passes a request of a command or of the web UI to the registry's
 * routes, which check the permissions of the connection's user.
 */
public final class SchemaRegistryCallHandler extends AbstractHandler<SchemaRegistryCallRequest> {
    private final CompletionStage<RegistryEndpoint> endpoint;

    /** The stage completes when the endpoint serves, which can be a moment after the first client has connected. */
    public SchemaRegistryCallHandler(CompletionStage<RegistryEndpoint> endpoint) {
        super(ApiKey.SCHEMA_REGISTRY_CALL, Access.FOR_ALL, Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
        this.endpoint = endpoint;
    }

    @Override
    public CompletionStage<SchemaRegistryCallResponse> handle(
            RequestContext context, SchemaRegistryCallRequest request) {
        var call = callOf(context, request);
        if (call.isEmpty()) {
            return CompletableFuture.completedFuture(failure(context, request, ErrorCode.INVALID_REQUEST));
        }
        return endpoint.thenCompose(serving -> serving.answer(call.get(), context))
                .thenApply(reply -> {
                    byte[] body = new byte[reply.body().remaining()];
                    reply.body().get(body);
                    return new SchemaRegistryCallResponse()
                            .status(reply.status())
                            .body(body);
                });
    }

    private static Optional<HttpCall> callOf(RequestContext context, SchemaRegistryCallRequest request) {
        var from = new InetSocketAddress(context.clientAddress(), 0);
        try {
            return Optional.of(new URI(request.target()))
                    .filter(uri -> !uri.isAbsolute())
                    .map(uri ->
                            new HttpCall(from, request.method(), uri, "HTTP/1.1", Map.of()).withBody(request.body()));
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    @Override
    public SchemaRegistryCallResponse failure(
            RequestContext context, SchemaRegistryCallRequest request, ErrorCode error) {
        return new SchemaRegistryCallResponse().errorCode(error.code());
    }
}
