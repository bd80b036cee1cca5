package io.barnabas.broker.network.peer;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.client.security.ClientMechanism;
import io.barnabas.broker.client.security.ClientMechanisms;
import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;

/** The SASL credentials of a node for one listener of the other nodes. Any thread. */
final class PeerLogin implements AutoCloseable {
    private final ClientMechanism mechanism;
    private final Optional<String> user;
    /** It starts with the first login. One is enough: what makes a login wait makes all others wait too. */
    private final EventExecutor thread;

    private PeerLogin(ClientMechanism mechanism, Optional<String> user) {
        this(mechanism, user, new DefaultEventExecutor(new DefaultThreadFactory("peer-login", true)));
    }

    private PeerLogin(ClientMechanism mechanism, Optional<String> user, EventExecutor thread) {
        this.mechanism = mechanism;
        this.user = user;
        this.thread = thread;
    }

    /** A login that needs no {@link #close}, because the caller closes the thread and the mechanism. */
    static PeerLogin on(EventExecutor thread, ClientMechanism mechanism) {
        return new PeerLogin(mechanism, Optional.empty(), thread);
    }

    /**
     * Takes the credentials from the listener's own JAAS settings, as Kafka does.
     *
     * @throws SettingsException if they have none
     */
    static PeerLogin of(SecuritySettings settings, String listener, String mechanism) {
        var jaas = JaasLookup.ofServer(settings, listener, mechanism);
        return new PeerLogin(
                ClientMechanisms.of(mechanism, settings.ofMechanism(mechanism), jaas),
                ClientMechanisms.userOf(mechanism, jaas));
    }

    /** With a mechanism that gets its credentials by itself. */
    static PeerLogin by(ClientMechanism mechanism) {
        return new PeerLogin(mechanism, Optional.empty());
    }

    /** For a node that runs without credentials, because it may never meet another one. Each login fails. */
    static PeerLogin lacking(String name, String why) {
        var mechanism = new ClientMechanism() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public Dialog begin(String host) throws IOException {
                throw new IOException(why);
            }
        };
        return new PeerLogin(mechanism, Optional.empty());
    }

    ClientMechanism mechanism() {
        return mechanism;
    }

    /** The name of the node's principal; empty if only the other nodes know it. */
    Optional<String> user() {
        return user;
    }

    /** Runs the steps of a login, which must not hold up an I/O thread. */
    Executor thread() {
        return thread;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The thread may wait for a KDC, and the node need not.
    public void close() {
        thread.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        mechanism.close();
    }
}
