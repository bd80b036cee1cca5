package io.barnabas.broker.http.auth;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLSession;

import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.plugin.PluginException;
import io.barnabas.broker.plugin.PluginThreads;
import io.barnabas.broker.pool.AddressGroups;
import io.barnabas.broker.security.principal.LoginPluginLimits;
import io.barnabas.broker.security.sasl.SecuredListener;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Challenge;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Refusal;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Success;
import io.barnabas.protocol.pacing.LogRateLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a password or a token with the SASL mechanisms of one of this broker's listeners. Both sides of the exchange
 * run in this process, so the same users, callback handlers and principal builder apply as for a Kafka client. Any
 * thread.
 */
final class ListenerLogins implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerLogins.class);
    /** One address gets a quarter of them. */
    private static final int THREADS = 4;

    private static final int WAITING_PER_ADDRESS = 1_000;

    private final SecuredListener listener;
    private final PageAccess access;
    private final PluginThreads threads = new PluginThreads("http-login", THREADS, WAITING_PER_ADDRESS);
    private final LogRateLimit failures;

    ListenerLogins(SecuredListener listener, PageAccess access) {
        this.listener = listener;
        this.access = access;
        failures =
                new LogRateLimit(new LogRateLimit.Rate(10, 1_000), new LogRateLimit.Rate(100, 100), listener::nanoTime);
    }

    /** Empty, after the listener's delay, if the credentials are wrong. Fails if they cannot be checked now. */
    CompletableFuture<Optional<ProvenLogin>> check(
            VisitorCredentials credentials, InetAddress client, Optional<SSLSession> tls) {
        var result = CompletableFuture.completedFuture(Optional.<ProvenLogin>empty());
        for (var mechanism : access.mechanismsFor(credentials)) {
            result = result.thenCompose(earlier -> earlier.isPresent()
                    ? CompletableFuture.completedFuture(earlier)
                    : Objects.requireNonNullElse(
                                    listener.mechanisms().get(mechanism).pluginThreads(), threads)
                            .call(AddressGroups.of(client), () -> exchange(mechanism, credentials, client, tls))
                            .orTimeout(LoginPluginLimits.ANSWER_MS, TimeUnit.MILLISECONDS));
        }
        return result.thenCompose(login -> {
            if (login.isPresent()) {
                listener.counts().successful().increment();
                return CompletableFuture.completedFuture(login);
            }
            listener.counts().failed().increment();
            if (failures.tryTake(AddressGroups.of(client))) {
                LOG.info(
                        "Failed authentication over HTTP from {}, with {}",
                        client.getHostAddress(),
                        access.forLog(credentials));
            }
            return new CompletableFuture<Optional<ProvenLogin>>()
                    .completeOnTimeout(login, listener.refusalDelayMs(), TimeUnit.MILLISECONDS);
        });
    }

    private Optional<ProvenLogin> exchange(
            String mechanism, VisitorCredentials credentials, InetAddress address, Optional<SSLSession> tls) {
        try (var security = credentials.over(ClientSecurity.NONE, mechanism);
                var server = listener.mechanisms().get(mechanism).server().begin()) {
            var client = security.mechanism().orElseThrow().begin("localhost");
            for (var message = client.respond(new byte[0]); message != null; ) {
                var step = server.accept(message);
                if (step instanceof Success success) {
                    var principal = listener.builder() == null
                            ? success.principal()
                            : listener.builder()
                                    .afterSasl(
                                            address,
                                            tls,
                                            server.server().orElseThrow(),
                                            success.principal().proof());
                    return Optional.of(new ProvenLogin(principal, success.expiresAtMs()));
                } else if (step instanceof Refusal refusal && refusal.message() == null) {
                    throw new PluginException(refusal.reason());
                }
                message = step instanceof Challenge challenge ? client.respond(bytesOf(challenge)) : null;
            }
        } catch (IOException e) {
            LOG.debug("A login with {} has ended early", mechanism, e);
        }
        return Optional.empty();
    }

    private static byte[] bytesOf(Challenge challenge) {
        var bytes = new byte[challenge.bytes().remaining()];
        challenge.bytes().duplicate().get(bytes);
        return bytes;
    }

    @Override
    public void close() {
        threads.close();
    }
}
