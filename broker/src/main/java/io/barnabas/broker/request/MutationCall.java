package io.barnabas.broker.request;

import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.IntPredicate;

import io.barnabas.protocol.wire.ApiMessage;

/**
 * Calls a method of the controller that creates or deletes partitions, under the client's {@code
 * controller_mutation_rate}.
 *
 * @param method takes the request, and asks the predicate whether it may change a number of partitions
 */
public record MutationCall<Q extends ApiMessage, R extends ApiMessage>(
        BiFunction<Q, IntPredicate, CompletionStage<R>> method) implements ControllerCall<Q, R> {
    @Override
    public CompletionStage<R> ask(RequestContext context, Q request) {
        var mutations = context.connection().quotas().mutations(context);
        return method.apply(request, mutations::take).thenApply(response -> {
            response.throttle(mutations.throttleMs(), context.apiVersion());
            return response;
        });
    }
}
