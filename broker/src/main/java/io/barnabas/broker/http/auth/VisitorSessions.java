package io.barnabas.broker.http.auth;

import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.barnabas.broker.pool.EvictingPool;

/** Remembers the logins of visitors, so that their browsers need not keep passwords. Any thread. */
final class VisitorSessions {
    static final int MAX_SESSIONS = 256;
    static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(30);
    static final long LONGEST_NANOS = TimeUnit.HOURS.toNanos(12);
    private static final int TOKEN_BYTES = 32;

    private final SecureRandom random = new SecureRandom();
    private final LongSupplier nanos;

    /** By token. */
    private final Map<String, Session> sessions = new HashMap<>();

    private final EvictingPool<String> holders = new EvictingPool<>(MAX_SESSIONS);

    /** Credentials that a broker has accepted, and the mechanism with which it did. */
    record Login(VisitorCredentials credentials, String mechanism) {}

    private record Session(Login login, long beganNanos, long usedNanos) {
        boolean isOver(long now) {
            return now - usedNanos > IDLE_NANOS || now - beganNanos > LONGEST_NANOS;
        }
    }

    VisitorSessions(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Returns the token of a new session. If there are too many, the user with most loses the one that was used longest ago. */
    synchronized String begin(Login login) {
        var bytes = new byte[TOKEN_BYTES];
        random.nextBytes(bytes);
        var token = HexFormat.of().formatHex(bytes);
        long now = nanos.getAsLong();
        sessions.put(token, new Session(login, now, now));
        holders.takeOrReplace(login.credentials().holder(), token, 1).forEach(sessions::remove);
        return token;
    }

    synchronized Optional<Login> use(String token) {
        long now = nanos.getAsLong();
        sessions.keySet().stream()
                .filter(old -> sessions.get(old).isOver(now))
                .toList()
                .forEach(this::end);
        holders.touch(token);
        var found = Optional.ofNullable(sessions.get(token));
        found.ifPresent(session -> sessions.put(token, new Session(session.login, session.beganNanos, now)));
        return found.map(Session::login);
    }

    synchronized void end(String token) {
        sessions.remove(token);
        holders.remove(token);
    }
}
