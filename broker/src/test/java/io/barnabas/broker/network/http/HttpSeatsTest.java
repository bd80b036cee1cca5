package io.barnabas.broker.network.http;

import java.net.InetAddress;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class HttpSeatsTest {
    private long nanos;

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
