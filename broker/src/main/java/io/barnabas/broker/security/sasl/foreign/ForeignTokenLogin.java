package io.barnabas.broker.security.sasl.foreign;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;

import io.barnabas.broker.client.security.ClientMechanism;
import io.barnabas.broker.client.security.CredentialRenewal;
import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.OAuthClient;
import io.barnabas.broker.client.security.RenewalWindow;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ListenerPlugins;
import io.barnabas.broker.plugin.ForeignClass;
import io.barnabas.broker.plugin.PluginException;
import io.barnabas.broker.plugin.PluginLoader;
import io.barnabas.broker.security.principal.LoginPluginLimits;
import io.barnabas.storage.runtime.Clock;

/** Lets a node log in to other nodes with the bearer tokens of the user's login callback handler. Any thread. */
public final class ForeignTokenLogin implements ClientMechanism {
    private static final String NAME = "OAUTHBEARER";
    private static final String KEY = "sasl.login.callback.handler.class";
    private static final long LEAST_RENEWAL_MS = 1000;

    private final PluginLoader plugins;
    private final Clock clock;
    private final RenewalWindow window;
    private final ForeignHandler handler;
    private final CredentialRenewal<ClientMechanism> renewal;

    private ForeignTokenLogin(BrokerConfig config, String listener, String className, Clock clock) {
        this.clock = clock;
        plugins = config.plugins();
        var ofListener = ListenerPlugins.settings(config, listener);
        var settings = ofListener.ofMechanism(NAME);
        OAuthClient.checkLoginClasses(settings);
        var jaas = JaasLookup.ofServer(ofListener, listener, NAME);
        window = RenewalWindow.of(settings, "sasl.login.refresh.window.factor", "sasl.login.refresh.window.jitter");
        handler = new ForeignHandler(plugins, settings.nameOf(KEY), className)
                .configure(ListenerPlugins.values(config, listener), NAME, jaas);
        renewal = new CredentialRenewal<>(
                "the OAuth token", this::fetch, CredentialRenewal.backoff(settings, "sasl.login"));
    }

    /**
     * Empty unless the mechanism is OAUTHBEARER with a handler that is not Kafka's. No token is fetched yet.
     *
     * @throws SettingsException if the handler cannot be loaded or configured
     */
    public static Optional<ClientMechanism> of(BrokerConfig config, String listener, String mechanism) {
        try {
            return ListenerPlugins.settings(config, listener)
                    .ofMechanism(NAME)
                    .text(KEY)
                    .filter(name -> mechanism.equals(NAME) && !OAuthClient.isKafkasHandler(name))
                    .map(name -> new ForeignTokenLogin(config, listener, name, Clock.SYSTEM));
        } catch (PluginException e) {
            throw new SettingsException(e.getMessage(), e);
        }
    }

    private CredentialRenewal.Lease<ClientMechanism> fetch() throws IOException {
        var callbacks = plugins.kafka("common.security.oauthbearer.OAuthBearerTokenCallback");
        var callback = ask(callbacks);
        var token = callbacks.method("token").call(callback);
        if (token == null) {
            throw new IOException(
                    KEY + " gives no token (" + callbacks.method("errorCode").call(callback) + ").");
        }
        var tokens = plugins.kafka("common.security.oauthbearer.OAuthBearerToken");
        long endMs = (Long) tokens.method("lifetimeMs").call(token);
        return new CredentialRenewal.Lease<>(
                OAuthClient.withToken((String) tokens.method("value").call(token), extensions()),
                Math.max(LEAST_RENEWAL_MS, window.pointIn(endMs - clock.nowMs())),
                endMs);
    }

    private Map<String, String> extensions() {
        var found = new HashMap<String, String>();
        var callbacks = plugins.kafka("common.security.auth.SaslExtensionsCallback");
        try {
            var extensions = callbacks.method("extensions").call(ask(callbacks));
            var byName = (Map<?, ?>) plugins.kafka("common.security.auth.SaslExtensions")
                    .method("map")
                    .call(extensions);
            byName.forEach((name, value) -> found.put((String) name, (String) value));
        } catch (PluginException e) {
            if (!(e.getCause() instanceof UnsupportedCallbackException)) {
                throw e;
            }
        }
        return found;
    }

    private Callback ask(ForeignClass type) {
        var callback = (Callback) type.constructor().call();
        handler.handle(callback);
        return callback;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Dialog begin(String host) throws IOException {
        return renewal.get().begin(host);
    }

    @Override
    public void close() {
        renewal.close();
        // A handler that hangs must not keep the node from stopping.
        LoginPluginLimits.threads("token").closeWith(handler::close);
    }
}
