package io.barnabas.broker.network.http;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.network.http.HttpSeats.Phase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"ann, 19, TRANSFERRING", "ann, 20, QUEUED", "bob, 5, QUEUED"})
    void theOnlyUserMayWaitLongerForABusyServer(String secondUser, int seconds, Phase expected)
            throws InterruptedException {
        var limits = HttpLimits.ofApplications(1 << 20, 0);
        var seats = new HttpSeats(limits, () -> nanos);
        var evicted = new ArrayList<Phase>();
        for (int i = 0; i < limits.connections(); i++) {
            var seat = seats.take(InetAddress.getLoopbackAddress()).orElseThrow();
            seat.heldBy(i == 1 ? secondUser : "ann");
            seat.begin(i == limits.connections() - 1 ? Phase.TRANSFERRING : Phase.QUEUED);
            seat.eviction().thenAccept(phase -> {
                evicted.add(phase);
                seat.leave();
            });
            nanos++;
        }
        nanos += TimeUnit.SECONDS.toNanos(seconds);
        seats.take(InetAddress.getLoopbackAddress());
        assertEquals(List.of(expected), evicted);
    }

    @Test
    void aClientIsNotSlowWhileItsBytesWaitForTheEventLoop() throws InterruptedException {
        var seats = new HttpSeats(HttpLimits.ofApplications(1 << 20, 0), () -> nanos);
        var greeting = seats.take(InetAddress.getLoopbackAddress()).orElseThrow();
        var endless = seats.take(InetAddress.getLoopbackAddress()).orElseThrow();
        greeting.watchInput(() -> true);
        endless.watchInput(() -> true);
        nanos += HttpSeats.SLOW_NANOS + 1;
        seats.expire();

        greeting.watchInput(() -> false);
        greeting.pauseClock();
        greeting.resumeClock();
        nanos += HttpSeats.SLOW_NANOS;
        seats.expire();
        assertFalse(greeting.eviction().toCompletableFuture().isDone());
        assertTrue(endless.eviction().toCompletableFuture().isDone());
    }
}
