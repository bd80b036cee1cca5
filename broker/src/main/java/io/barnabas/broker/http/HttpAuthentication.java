package io.barnabas.broker.http;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Decides who may use a route. It is asked before the body is read, on one of the server's handler threads.
 *
 * @param <U> what the handler learns about the user
 */
@FunctionalInterface
public interface HttpAuthentication<U> {
    /** Admits everybody. */
    HttpAuthentication<Void> NONE = call -> CompletableFuture.completedFuture(null);

    /** Throws or fails with {@link HttpRefusal} if the request is not admitted. */
    CompletionStage<U> authenticate(HttpCall call);

    /** Whose share of connections, threads and heap the request uses. If empty, that of the client's address. */
    default Optional<String> principalOf(U user) {
        return Optional.empty();
    }

    /** Admits the requests for which the function has no reply. */
    static HttpAuthentication<Void> refusing(Function<HttpCall, Optional<HttpReply>> refusal) {
        return call -> refusal.apply(call)
                .map(reply -> CompletableFuture.<Void>failedStage(new HttpRefusal(reply)))
                .orElseGet(() -> NONE.authenticate(call));
    }
}
