package io.barnabas.broker.network.peer;

import java.util.Locale;
import java.util.Optional;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.SecurityProtocol;
import io.barnabas.broker.config.TlsListener.ClientCertificates;
import io.barnabas.broker.network.tls.NodeTls;
import io.barnabas.broker.network.tls.SourceTls;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.security.sasl.foreign.ForeignTokenLogin;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How a node proves who it is to one listener of the other nodes. Any thread. */
public final class PeerSecurity implements AutoCloseable {
    /** For a PLAINTEXT listener. */
    public static final PeerSecurity NONE =
            new PeerSecurity("PLAINTEXT", SecurityProtocol.PLAINTEXT, NodeTls.NONE, null, null, null, Role.NODE);

    /** For the source of a mirror that has neither TLS nor SASL. */
    static final PeerSecurity PLAIN_CLIENT = ofClient(SecurityProtocol.PLAINTEXT, null, null);

    private static final Logger LOG = LoggerFactory.getLogger(PeerSecurity.class);
    private static final String BROKERS_KEY = "sasl.mechanism.inter.broker.protocol";
    private static final String CONTROLLERS_KEY = "sasl.mechanism.controller.protocol";
    private static final String ENABLED_KEY = "sasl.enabled.mechanisms";
    private static final String DEFAULT_MECHANISM = "GSSAPI";

    /** The listener whose settings this node uses. */
    private final String listener;

    private final SecurityProtocol protocol;
    private final NodeTls tls;
    /** Null unless this node is a client. */
    private final SourceTls sourceTls;
    /** Null if this node does not log in. */
    private final PeerLogin login;

    private final Role role;
    private final PeerRefusalLog refusals;

    /** What this node is to the other side. */
    private enum Role {
        NODE,
        GUEST,
        CLIENT
    }

    private PeerSecurity(
            String listener,
            SecurityProtocol protocol,
            NodeTls tls,
            SourceTls sourceTls,
            PeerLogin login,
            String mechanismKey,
            Role role) {
        this.listener = listener;
        this.protocol = protocol;
        this.tls = tls;
        this.login = login;
        this.sourceTls = sourceTls;
        this.role = role;
        refusals = new PeerRefusalLog(listener, mechanismKey, this::principal);
    }

    /**
     * For the inter-broker listener. As in Kafka, a broker starts without credentials for it, because it may be the only
     * one.
     *
     * @throws SettingsException if the listener would refuse the mechanism
     */
    public static PeerSecurity toBrokers(BrokerConfig config, NodeTls tls) {
        return of(config, tls, config.interBrokerListenerName(), BROKERS_KEY, false);
    }

    /**
     * For the first controller listener.
     *
     * @throws SettingsException if this node has to log in there, and cannot
     */
    public static PeerSecurity toControllers(BrokerConfig config, NodeTls tls) {
        var listener = config.controllerListenerNames().get(0).toUpperCase(Locale.ROOT);
        return of(config, tls, listener, CONTROLLERS_KEY, !config.isSingleVoter());
    }

    private static PeerSecurity of(BrokerConfig config, NodeTls tls, String listener, String key, boolean isNeeded) {
        var protocol = config.securityProtocol(listener);
        var login = protocol.usesSasl() ? login(config, listener, key, isNeeded) : null;
        return new PeerSecurity(listener, protocol, tls, null, login, key, Role.NODE);
    }

    private static PeerLogin login(BrokerConfig config, String listener, String key, boolean isNeeded) {
        var settings = config.securityOf(listener);
        var mechanism = settings.text(key).orElse(DEFAULT_MECHANISM);
        var enabled = settings.list(ENABLED_KEY, DEFAULT_MECHANISM);
        boolean serves = config.listeners().stream().anyMatch(own -> own.name().equals(listener));
        if (serves && !enabled.contains(mechanism) && (isNeeded || key.equals(BROKERS_KEY))) {
            throw new SettingsException("Nodes log in on the listener " + listener + " with " + mechanism + ", but "
                    + settings.nameOf(ENABLED_KEY) + " does not have it. Set " + key + " to one of " + enabled + ".");
        }
        try {
            return ForeignTokenLogin.of(config, listener, mechanism)
                    .map(PeerLogin::by)
                    .orElseGet(() -> PeerLogin.of(settings, listener, mechanism));
        } catch (SettingsException e) {
            var why = "This node cannot log in to other nodes on the listener " + listener + " (" + key + "="
                    + mechanism + "). " + e.getMessage();
            if (isNeeded) {
                throw new SettingsException(why, e);
            }
            if (!config.isSingleVoter()) {
                LOG.warn("{}", why);
            }
            return PeerLogin.lacking(mechanism, e.getMessage());
        }
    }

    /**
     * What a controller with these credentials uses for a lifeline to any listener of a broker. It does not log in,
     * because its password is not meant for that listener.
     *
     * @return empty if the listener has TLS and this node has no truststore for it
     */
    Optional<PeerSecurity> asGuestOf(SecurityProtocol theirs) {
        return theirs.usesTls() && !protocol.usesTls()
                ? Optional.empty()
                : Optional.of(new PeerSecurity(listener, theirs, tls, null, null, CONTROLLERS_KEY, Role.GUEST));
    }

    /** Whether this comes from {@link #asGuestOf}. */
    boolean isGuest() {
        return role == Role.GUEST;
    }

    /**
     * What a broker uses at the source of a mirror.
     *
     * @param login null without SASL
     */
    static PeerSecurity ofClient(SecurityProtocol protocol, SourceTls tls, PeerLogin login) {
        return new PeerSecurity("", protocol, NodeTls.NONE, tls, login, null, Role.CLIENT);
    }

    /** Whether this comes from {@link #ofClient}. */
    boolean isClient() {
        return role == Role.CLIENT;
    }

    boolean isFor(String listenerName, SecurityProtocol theirs) {
        return listener.equals(listenerName) && protocol == theirs;
    }

    SecurityProtocol protocol() {
        return protocol;
    }

    /** Precondition: the protocol uses TLS. */
    SslHandler newTlsHandler(ByteBufAllocator buffers, HostPort address) {
        if (isClient()) {
            return sourceTls.newHandler(buffers, address.host(), address.port());
        }
        var handler = tls.toPeer(listener, buffers, address.host(), address.port());
        if (handler == null) {
            throw new IllegalStateException("This node has no TLS settings for the listener " + listener);
        }
        return handler;
    }

    Optional<PeerLogin> login() {
        return Optional.ofNullable(login);
    }

    PeerRefusalLog refusals() {
        return refusals;
    }

    /** The principal that the other nodes give this one, if their settings are like its own. */
    private String principal() {
        if (login != null) {
            return login.user()
                    .map(user -> "User:" + user)
                    .orElse("the principal of its " + login.mechanism().name() + " login");
        }
        var material = protocol.usesTls() ? tls.ofListener(listener).material() : null;
        if (material == null
                || material.identities().isEmpty()
                || (material.listener().serves() && material.clientCertificates() == ClientCertificates.NONE)) {
            return ClientPrincipal.ANONYMOUS.text();
        }
        var name = material.identities()
                .get(0)
                .certificate()
                .getSubjectX500Principal()
                .getName();
        return "User:" + material.principalRules().userOf(name).orElse(name);
    }

    @Override
    public void close() {
        if (login != null) {
            login.close();
        }
    }
}
