package io.barnabas.broker.request;

import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.protocol.message.ApiKey;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class UnsupportedLogTest {
    private final AtomicLong nanos = new AtomicLong();
    private final UnsupportedLog unsupported = new UnsupportedLog(nanos::get);

    private static RequestContext client(String id) {
        var connection =
                new Connection(1, "PLAINTEXT", InetAddress.getLoopbackAddress(), Runnable::run, Authorizer.ALLOW_ALL);
        return new RequestContext(connection, ApiKey.FIND_COORDINATOR, (short) 4, 1, id);
    }

    private void later(long seconds) {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void eachClientIsLoggedOncePerInterval() {
        try (var log = CapturedLog.of(UnsupportedLog.class.getName())) {
            unsupported.sasl(client("orders"), "PLAIN");
            later(2);
            unsupported.sasl(client("orders"), "PLAIN");
            unsupported.sasl(client("payments"), "PLAIN");
            assertEquals(2, log.lines().size(), () -> log.lines().toString());
            assertTrue(log.lines("\"orders\"").get(0).contains("the listener PLAINTEXT has no SASL"));
            later(600);
            unsupported.sasl(client("orders"), "PLAIN");
            assertEquals(2, log.lines("\"orders\"").size());
        }
    }

    @Test
    void atMostOneLineIsLoggedPerSecond() {
        try (var log = CapturedLog.of(UnsupportedLog.class.getName())) {
            for (int i = 0; i < 100; i++) {
                unsupported.sasl(client("c" + i), "PLAIN\nforged line");
            }
            assertEquals(1, log.lines().size());
            assertTrue(log.lines().get(0).lines().count() == 1, log.lines().get(0));
        }
    }
}
