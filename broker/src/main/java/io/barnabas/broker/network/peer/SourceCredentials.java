package io.barnabas.broker.network.peer;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.ClientProperties;
import io.barnabas.broker.config.SecurityProtocol;
import io.barnabas.broker.network.tls.SourceTls;
import io.barnabas.broker.peer.SourceAccess;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the client file of a source and its stores before each connection, so that a new password or certificate needs
 * no restart. Any thread.
 */
final class SourceCredentials implements PeerCredentials, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SourceCredentials.class);

    private final SourceAccess access;
    /** It starts with the first connection to a secured source, and runs the logins too. */
    private final EventExecutor thread = new DefaultEventExecutor(new DefaultThreadFactory("mirror-login", true));

    private final SourceTls tls = new SourceTls(thread);

    // Only that thread uses these. The login is kept while the file is the same, because it may hold a token.
    private Map<String, String> values = Map.of();
    private ClientSecurity loaded = ClientSecurity.NONE;
    private boolean closed;
    private String logged = "";

    SourceCredentials(SourceAccess access) {
        this.access = access;
    }

    @Override
    public CompletionStage<PeerSecurity> toConnect() {
        if (!access.secured()) {
            return CompletableFuture.completedFuture(PeerSecurity.PLAIN_CLIENT);
        }
        var security = new CompletableFuture<PeerSecurity>();
        try {
            thread.execute(() -> {
                try {
                    security.complete(read());
                } catch (SettingsException e) {
                    security.completeExceptionally(e);
                } catch (RuntimeException | LinkageError e) {
                    // The message of an unknown exception may quote a secret.
                    security.completeExceptionally(new SettingsException(
                            "reading the client file failed with "
                                    + e.getClass().getName(),
                            e));
                }
            });
        } catch (RejectedExecutionException e) {
            security.completeExceptionally(ended());
        }
        return security;
    }

    private static SettingsException ended() {
        return new SettingsException("the mirror has ended");
    }

    private PeerSecurity read() {
        if (closed) {
            throw ended();
        }
        var file = SourceFile.read(access, this::logOnce);
        try {
            load(file.values());
        } catch (SettingsException e) {
            throw file.unusable(e);
        }
        var login = loaded.mechanism().map(mechanism -> PeerLogin.on(thread, mechanism));
        return PeerSecurity.ofClient(protocol(), tls, login.orElse(null));
    }

    /** Connections are tried again and again. */
    private void logOnce(String line) {
        if (!line.equals(logged)) {
            logged = line;
            LOG.warn("{}", line);
        }
    }

    private void load(Map<String, String> current) {
        if (!current.equals(values)) {
            var next = ClientProperties.security(current);
            loaded.close();
            loaded = next;
            values = current;
        }
        if (loaded.usesTls()) {
            tls.load(values);
        }
    }

    private SecurityProtocol protocol() {
        if (loaded.mechanism().isEmpty()) {
            return SecurityProtocol.SSL;
        }
        return loaded.usesTls() ? SecurityProtocol.SASL_SSL : SecurityProtocol.SASL_PLAINTEXT;
    }

    /** Does not block. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The thread may wait for a KDC, and the caller must not.
    public synchronized void close() {
        if (access.secured() && !thread.isShuttingDown()) {
            thread.execute(() -> {
                closed = true;
                loaded.close();
                tls.close();
            });
            thread.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }
}
