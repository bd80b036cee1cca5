package io.barnabas.broker.http.auth;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.pool.AddressGroups;
import io.barnabas.broker.pool.EvictingPool;
import io.barnabas.storage.runtime.Clock;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Remembers accepted credentials briefly, because HTTP repeats them in each request and SCRAM is slow on purpose.
 * Requests that arrive together share one check. Any thread.
 */
final class LoginCache {
    /** So long, a login outlives a change that only a plugin or an identity provider knows. */
    static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final int MAX_BYTES = 1 << 20;
    private static final int ENTRY_BYTES = 512;

    private final Clock clock;
    private final Supplier<Object> users;
    /** Keeps a heap dump from being searched with a ready table of hashes. */
    private final byte[] salt = ScramAlgorithm.newSalt();

    private final Map<String, CachedLogin> logins = new HashMap<>();
    private EvictingPool<String> shares = new EvictingPool<>(MAX_BYTES);
    private Object knownUsers;

    private record CachedLogin(CompletableFuture<Optional<ProvenLogin>> check, long beganNanos) {}

    /** @param users gives another object whenever a stored password has changed */
    LoginCache(Clock clock, Supplier<Object> users) {
        this.clock = clock;
        this.users = users;
    }

    /**
     * @param proof all that the check depends on besides the address, which a principal builder may use too
     * @param check must not block
     */
    synchronized CompletableFuture<Optional<ProvenLogin>> get(
            InetAddress client, String proof, Supplier<CompletableFuture<Optional<ProvenLogin>>> check) {
        forgetIfUsersChanged();
        var key = client.getHostAddress() + " "
                + HexFormat.of().formatHex(ScramAlgorithm.SHA_256.hmac(salt, proof.getBytes(UTF_8)));
        var login = logins.get(key);
        if (login == null || !isValid(login)) {
            login = new CachedLogin(check.get(), clock.nanoTime());
            logins.put(key, login);
            // A builder's principal may keep the token.
            shares.takeOrReplace(AddressGroups.of(client), key, (long) ENTRY_BYTES + proof.length())
                    .forEach(logins::remove);
        }
        return login.check;
    }

    private void forgetIfUsersChanged() {
        var current = users.get();
        if (!current.equals(knownUsers)) {
            knownUsers = current;
            logins.clear();
            shares = new EvictingPool<>(MAX_BYTES);
        }
    }

    private boolean isValid(CachedLogin login) {
        return !login.check.isDone()
                || (!login.check.isCompletedExceptionally()
                        && clock.nanoTime() - login.beganNanos < KEPT_NANOS
                        && login.check
                                .join()
                                .filter(proven -> clock.nowMs() < proven.expiresAtMs())
                                .isPresent());
    }
}
