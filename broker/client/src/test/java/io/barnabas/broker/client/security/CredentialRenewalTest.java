package io.barnabas.broker.client.security;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.broker.client.security.CredentialRenewal.Lease;
import io.barnabas.protocol.pacing.ExponentialBackoff;
import org.junit.jupiter.api.Test;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class CredentialRenewalTest {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long HOUR_MS = 3_600_000;

    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicBoolean isAway = new AtomicBoolean();

    private CredentialRenewal<Integer> renewal(long renewInMs, long expiresAtMs, long pauseMs) {
        CredentialRenewal.Source<Integer> source = () -> {
            int call = calls.incrementAndGet();
            if (isAway.get() && call > 1) {
                throw new IOException("away");
            }
            return new Lease<>(call, renewInMs, expiresAtMs);
        };
        return new CredentialRenewal<>("a number", source, new ExponentialBackoff(pauseMs, pauseMs));
    }

    @Test
    void theOldValueServesUntilTheProviderIsBack() throws IOException {
        isAway.set(true);
        try (var renewal = renewal(0, NEVER, 0)) {
            assertEquals(1, renewal.get());
            await().until(() -> calls.get() > 3);
            assertEquals(1, renewal.get());

            isAway.set(false);
            await().until(() -> renewal.get() > 3);
        }
    }

    @Test
    void anExpiredValueIsNotUsedAndAFailureIsRememberedForThePause() throws IOException {
        try (var renewal = renewal(NEVER, 0, HOUR_MS)) {
            assertEquals(1, renewal.get());
            assertEquals(2, renewal.get());

            isAway.set(true);
            for (int i = 0; i < 5; i++) {
                assertEquals(
                        "away", assertThrows(IOException.class, renewal::get).getMessage());
            }
            assertEquals(3, calls.get());
        }
    }

    @Test
    void earlyRenewalsKeepTheirDistance() throws IOException {
        try (var renewal = renewal(NEVER, NEVER, 0)) {
            renewal.get();
            renewal.renewEarly(0);
            await().until(() -> {
                renewal.renewEarly(HOUR_MS);
                return renewal.get() == 2;
            });
            assertEquals(2, calls.get());
        }
    }

    @Test
    void closingEndsTheThread() throws IOException {
        try (var renewal = renewal(NEVER, NEVER, 0)) {
            renewal.get();
        }
        await().until(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("renewal of a number")));
    }
}
