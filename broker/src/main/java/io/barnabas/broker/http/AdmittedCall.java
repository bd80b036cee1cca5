package io.barnabas.broker.http;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A request that has a route and has passed its authentication.
 *
 * @param call with its path parameters, and still without its body
 * @param principal see {@link HttpAuthentication#principalOf}
 * @param handler takes the call with its body
 */
public record AdmittedCall(
        HttpCall call,
        Optional<String> principal,
        int maxBodyBytes,
        Function<HttpCall, CompletionStage<HttpReply>> handler) {}
