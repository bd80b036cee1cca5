package io.barnabas.broker.network.http;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class HttpSeatsTest {
    private long nanos;

    @Test
    void oneSlowClientDoesNotCostTheCrowdAtItsAddressTheirHandshakes() throws InterruptedException {
        var limits = HttpLimits.ofApplications(1 << 20, 0);
        var seats = new HttpSeats(limits, () -> nanos);
        var client = InetAddress.getLoopbackAddress();
        var evicted = new ArrayList<String>();
        for (int i = 0; i < limits.connections() + 2; i++) {
            var kind = i == 0 ? "slow" : i == limits.connections() - 1 ? "silent" : "in its handshake";
            var seat = seats.take(client).orElseThrow();
            seat.eviction().thenRun(() -> {
                evicted.add(kind);
                seat.leave();
            });
            if (kind.equals("in its handshake")) {
                seat.pauseClock();
                seat.resumeClock();
            } else {
                nanos += limits.graceNanos() / 2;
            }
        }
        assertEquals(List.of("slow", "silent"), evicted);
    }

    @Test
    void aClientIsNotSlowWhileItsHandshakeWaitsForTheServer() throws InterruptedException {
        var seats = new HttpSeats(HttpLimits.ofAdminPort(1 << 20), () -> nanos);
        var seat = seats.take(InetAddress.getLoopbackAddress()).orElseThrow();
        var eviction = seat.eviction().toCompletableFuture();
        nanos += HttpSeats.SLOW_NANOS;
        seat.pauseClock();
        nanos += HttpSeats.IDLE_NANOS;
        seats.expire();
        seat.resumeClock();
        seats.expire();
        assertFalse(eviction.isDone());
        nanos++;
        seats.expire();
        assertTrue(eviction.isDone());
    }
}
