package io.barnabas.broker.security.principal;

import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;

import javax.net.ssl.SSLSession;
import javax.security.sasl.SaslServer;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.Listener;
import io.barnabas.broker.config.ListenerPlugins;
import io.barnabas.broker.plugin.ForeignCall;
import io.barnabas.broker.plugin.PluginException;
import io.barnabas.broker.plugin.PluginInstance;
import io.barnabas.broker.plugin.PluginLoader;
import io.barnabas.broker.plugin.PluginThreads;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.request.ClientPrincipal.Proof;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The principal builder of one listener. Kafka gives each connection an object of its own, which may therefore remember
 * its client. So no object is used twice here. The methods that take a client or a principal may block, and throw
 * {@link PluginException}.
 */
public final class ForeignBuilder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ForeignBuilder.class);
    private static final String BUILDER = AuthenticationContexts.AUTH + "KafkaPrincipalBuilder";
    private static final String SERDE = AuthenticationContexts.AUTH + "KafkaPrincipalSerde";

    /** Room for the largest bearer token, and for its claims once more. */
    private static final int MAX_SERIALIZED_BYTES = 256 << 10;

    private final PluginLoader plugins;
    private final String key;
    private final String className;
    private final Map<String, Object> configs;
    private final AuthenticationContexts contexts;
    private final ForeignPrincipals principals;
    private final ForeignCall build;
    private final ForeignCall serialize;
    private final ForeignCall deserialize;
    private final PluginThreads ofConnections;

    /** Separate, so that forwarded requests cannot keep the nodes of the quorum from connecting. */
    private final PluginThreads ofForwarding;

    ForeignBuilder(BrokerConfig config, Listener listener, String className) {
        this.className = className;
        plugins = config.plugins();
        key = ListenerPlugins.settings(config, listener.name()).nameOf(ListenerPlugins.BUILDER);
        try (var trial = plugins.create(key, className, SERDE)) {
            configs = ListenerPlugins.values(config, listener.name());
            if (!trial.configure(configs).is(BUILDER)) {
                throw new PluginException(trial + " cannot be used, because it is no KafkaPrincipalBuilder.");
            }
        }
        contexts = new AuthenticationContexts(plugins, listener);
        principals = new ForeignPrincipals(plugins);
        build = plugins.kafka(BUILDER)
                .method(
                        "build",
                        plugins.kafka(AuthenticationContexts.AUTH + "AuthenticationContext")
                                .type());
        serialize = plugins.kafka(SERDE)
                .method(
                        "serialize",
                        plugins.kafka(ForeignPrincipals.KAFKA_PRINCIPAL).type());
        deserialize = plugins.kafka(SERDE).method("deserialize", byte[].class);
        ofConnections = LoginPluginLimits.threads(listener.name() + "-principals");
        ofForwarding = LoginPluginLimits.threads(listener.name() + "-forwarding");
    }

    /** Where {@link #withoutSasl} runs. */
    public PluginThreads ofConnections() {
        return ofConnections;
    }

    /** Where {@link #read} runs. */
    PluginThreads ofForwarding() {
        return ofForwarding;
    }

    public ClientPrincipal withoutSasl(InetAddress client, Optional<SSLSession> tls) {
        var made = build(contexts.withoutSasl(client, tls), tls.isPresent() ? Proof.CREDENTIALS : Proof.NONE);
        return made.text().equals(ClientPrincipal.ANONYMOUS.text())
                ? new ClientPrincipal(made.text(), Proof.NONE, made.built())
                : made;
    }

    /** Call it on the thread on which the server has just completed: handlers leave things there for their builders. */
    public ClientPrincipal afterSasl(InetAddress client, Optional<SSLSession> tls, SaslServer server, Proof proof) {
        return build(contexts.afterSasl(client, tls, server), proof);
    }

    private ClientPrincipal build(Object context, Proof proof) {
        try (var builder = create()) {
            var object = build.call(builder.object(), context);
            // Serialized now, so that a broker never waits for the plugin when it forwards a request.
            return principals.adopt(object, proof, () -> serialized(builder, object));
        }
    }

    /** Null if that fails. As in Kafka, the client can still do all that needs no controller. */
    private byte[] serialized(PluginInstance builder, Object principal) {
        try {
            return serialize.call(builder.object(), principal) instanceof byte[] bytes
                            && bytes.length <= MAX_SERIALIZED_BYTES
                    ? bytes
                    : null;
        } catch (PluginException e) {
            LOG.debug("{} cannot serialize a principal", builder, e);
            return null;
        }
    }

    ClientPrincipal read(byte[] bytes, Proof proof) {
        try (var builder = create()) {
            return principals.adopt(deserialize.call(builder.object(), bytes), proof, () -> bytes);
        }
    }

    /** Whether the plugin's own {@code equals} takes them for the same. */
    public boolean areEqual(ClientPrincipal one, ClientPrincipal other) {
        return plugins.call("KafkaPrincipal.equals", () -> principals.of(one).equals(principals.of(other)));
    }

    private PluginInstance create() {
        return plugins.create(key, className, BUILDER).configure(configs);
    }

    @Override
    public void close() {
        ofConnections.close();
        ofForwarding.close();
    }
}
