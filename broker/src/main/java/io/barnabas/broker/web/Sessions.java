package io.barnabas.broker.web;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Remembers the logins of visitors, so that their browsers need not keep passwords. Any thread. */
final class Sessions {
    static final int MAX_SESSIONS = 256;
    static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(30);
    static final long LONGEST_NANOS = TimeUnit.HOURS.toNanos(12);
    private static final int TOKEN_BYTES = 32;

    private final SecureRandom random = new SecureRandom();
    private final LongSupplier nanos;

    /** By token; the one that was used longest ago comes first. */
    private final Map<String, Session> sessions = new LinkedHashMap<>();

    /** Credentials that a broker has accepted, and the mechanism with which it did. */
    record Login(Credentials credentials, String mechanism) {}

    private record Session(Login login, long beganNanos, long usedNanos) {}

    Sessions(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Returns the token of a new session. If there are too many, the one that was used longest ago ends. */
    synchronized String begin(Login login) {
        var bytes = new byte[TOKEN_BYTES];
        random.nextBytes(bytes);
        var token = HexFormat.of().formatHex(bytes);
        long now = nanos.getAsLong();
        sessions.put(token, new Session(login, now, now));
        if (sessions.size() > MAX_SESSIONS) {
            sessions.remove(sessions.keySet().iterator().next());
        }
        return token;
    }

    synchronized Optional<Login> use(String token) {
        long now = nanos.getAsLong();
        sessions.values().removeIf(old -> now - old.usedNanos > IDLE_NANOS || now - old.beganNanos > LONGEST_NANOS);
        var found = Optional.ofNullable(sessions.remove(token));
        found.ifPresent(session -> sessions.put(token, new Session(session.login, session.beganNanos, now)));
        return found.map(Session::login);
    }

    synchronized void end(String token) {
        sessions.remove(token);
    }
}
