package io.barnabas.broker.controlplane.channel;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ForwardingConnectionsTest {
    private final ForwardingConnections connections = new ForwardingConnections();
    private final CompletableFuture<String> hanging = new CompletableFuture<>();

    private int send(String owner, CompletableFuture<String> response) {
        var chosen = new AtomicInteger();
        connections.use(owner, number -> {
            chosen.set(number);
            return response;
        });
        return chosen.get();
    }

    @Test
    void nobodyWaitsBehindAnotherOwner() {
        var answered = CompletableFuture.completedFuture("done");
        assertEquals(
                List.of(0, 0, 1, 1),
                List.of(send("a", hanging), send("a", hanging), send("b", answered), send("c", answered)));
        hanging.cancel(false);
        assertEquals(0, send("b", answered));
    }

    @Test
    void manyOwnersShareALimitedNumber() {
        assertEquals(
                ForwardingConnections.MOST,
                IntStream.range(0, 100)
                        .map(i -> send("user-" + i, hanging))
                        .distinct()
                        .count());
    }
}
