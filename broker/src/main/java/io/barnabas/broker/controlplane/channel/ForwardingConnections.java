package io.barnabas.broker.controlplane.channel;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;

/**
 * Chooses the connection for a forwarded request. Responses come in order, so a request that waits for a plugin on the
 * controller would delay all behind it. Only requests of one owner share a connection, until all are in use. Any thread.
 */
final class ForwardingConnections {
    static final int MOST = 16;

    private final Object[] owners = new Object[MOST];
    private final int[] inFlight = new int[MOST];

    /** @param send gets the number of the connection */
    <R> CompletionStage<R> use(Object owner, IntFunction<CompletionStage<R>> send) {
        int number = take(owner);
        return CompletableFuture.completedFuture(number)
                .thenCompose(send::apply)
                .whenComplete((response, failure) -> release(number));
    }

    private synchronized int take(Object owner) {
        int number = Arrays.asList(owners).indexOf(owner);
        if (number < 0) {
            number = Arrays.asList(owners).indexOf(null);
        }
        if (number < 0) {
            number = Math.floorMod(owner.hashCode(), MOST);
        } else {
            owners[number] = owner;
        }
        inFlight[number]++;
        return number;
    }

    private synchronized void release(int number) {
        if (--inFlight[number] == 0) {
            owners[number] = null;
        }
    }
}
