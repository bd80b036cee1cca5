package io.barnabas.broker.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * One row of {@link HttpRoutes}.
 *
 * @param method GET also serves HEAD
 * @param path a segment {@code {name}} matches any one that is not empty, and a last segment {@code {name...}} matches
 *     one or more. See {@link HttpCall#pathParameter}
 * @param maxBodyBytes a larger body is refused. With {@link #NO_BODY}, the handler is called without reading it
 */
public record HttpRoute<U>(
        String method, String path, HttpAuthentication<U> authentication, int maxBodyBytes, RouteHandler<U> handler) {
    public static final String ANY_METHOD = "*";
    public static final int NO_BODY = 0;

    /** Runs on one of the server's handler threads, never on its event loop. It may fail with {@link HttpRefusal}. */
    @FunctionalInterface
    public interface RouteHandler<U> {
        CompletionStage<HttpReply> answer(HttpCall call, U user);
    }

    /** A route whose handler keeps its thread until it has the reply. */
    public static <U> HttpRoute<U> blocking(
            String method,
            String path,
            HttpAuthentication<U> authentication,
            int maxBodyBytes,
            Function<HttpCall, HttpReply> handler) {
        return new HttpRoute<>(
                method,
                path,
                authentication,
                maxBodyBytes,
                (call, user) -> CompletableFuture.completedFuture(handler.apply(call)));
    }

    /** A {@link #blocking} route for GET and HEAD. */
    public static <U> HttpRoute<U> get(
            String path, HttpAuthentication<U> authentication, Function<HttpCall, HttpReply> handler) {
        return blocking("GET", path, authentication, NO_BODY, handler);
    }

    CompletionStage<AdmittedCall> admit(HttpCall call) {
        return authentication
                .authenticate(call)
                .thenApply(user -> new AdmittedCall(
                        call, authentication.principalOf(user), maxBodyBytes, whole -> handler.answer(whole, user)));
    }

    boolean serves(HttpCall call) {
        return method.equals(call.method()) || method.equals(ANY_METHOD) || (call.isHead() && method.equals("GET"));
    }
}
