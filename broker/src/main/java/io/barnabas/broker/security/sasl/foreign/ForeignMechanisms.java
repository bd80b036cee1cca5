package io.barnabas.broker.security.sasl.foreign;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

import javax.security.auth.callback.CallbackHandler;

import io.barnabas.broker.client.security.JaasEntry;
import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.KerberosSupport;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.Listener;
import io.barnabas.broker.config.ListenerPlugins;
import io.barnabas.broker.plugin.PluginLoader;
import io.barnabas.broker.security.sasl.kerberos.KerberosServer;
import io.barnabas.broker.security.sasl.mechanism.ScramServer;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism;
import io.barnabas.broker.security.sasl.mechanism.StoredScramLogins;
import io.barnabas.broker.security.sasl.oauth.OAuthServer;

/** Creates one mechanism of a listener, if a callback handler, a token validator or a principal builder takes part. */
public final class ForeignMechanisms {
    private static final String HANDLER = "sasl.server.callback.handler.class";
    private static final String KAFKAS = "org.apache.kafka.common.security.";
    private static final String PLAIN_HANDLER = KAFKAS + "plain.internals.PlainServerCallbackHandler";

    /** The password of PLAIN may be a bearer token, too. */
    private static final int MAX_TOKEN_BYTES = 128 << 10;

    private final BrokerConfig config;
    private final PluginLoader plugins;
    private final Listener listener;
    private final String mechanism;
    private final SecuritySettings ofListener;
    private final SecuritySettings settings;

    /** A mechanism that closes its handler. */
    private record HandledMechanism(ForeignHandler handler, ServerMechanism dialogs) implements ServerMechanism {
        @Override
        public Dialog begin() {
            return dialogs.begin();
        }

        @Override
        public void close() {
            handler.close();
        }
    }

    public ForeignMechanisms(BrokerConfig config, Listener listener, String mechanism) {
        this.config = config;
        this.listener = listener;
        this.mechanism = mechanism;
        plugins = config.plugins();
        ofListener = ListenerPlugins.settings(config, listener.name());
        settings = ofListener.ofMechanism(mechanism);
    }

    /** If not, the built-in mechanism serves, and no class of the user is loaded. */
    public boolean hasPlugin() {
        return hasBuilder()
                || usersHandler().isPresent()
                || (mechanism.equals("OAUTHBEARER")
                        && OAuthServer.usersValidator(settings).isPresent());
    }

    private boolean hasBuilder() {
        return ListenerPlugins.builder(config, listener.name()).isPresent();
    }

    private Optional<String> usersHandler() {
        return switch (mechanism) {
            case "OAUTHBEARER" -> OAuthServer.usersHandler(settings);
            case KerberosSupport.MECHANISM -> handlerOtherThan(KAFKAS + "authenticator.SaslServerCallbackHandler");
            default -> handlerOtherThan(PLAIN_HANDLER, KAFKAS + "scram.internals.ScramServerCallbackHandler");
        };
    }

    private Optional<String> handlerOtherThan(String... builtIn) {
        return settings.specificText(HANDLER).filter(name -> !List.of(builtIn).contains(name));
    }

    public ServerMechanism plain() {
        var handler = handler(usersHandler().orElse(PLAIN_HANDLER), JaasLookup.PLAIN_MODULE, Map.of());
        return onServer("plain.internals.PlainSaslServer", handler);
    }

    public ServerMechanism oauth() {
        var name = usersHandler().orElseGet(() -> KAFKAS + OAuthServer.kafkasHandler(settings, listener));
        return onServer(
                "oauthbearer.internals.OAuthBearerSaslServer", handler(name, JaasLookup.OAUTH_MODULE, validator()));
    }

    /** Always names the class: in some versions of kafka-clients, the default one checks no signature. */
    private Map<String, Object> validator() {
        var broker = KAFKAS + "oauthbearer.BrokerJwtValidator";
        boolean hasValidators = plugins.classLoader().getResource(broker.replace('.', '/') + ".class") != null;
        return OAuthServer.usersValidator(settings)
                .or(() -> Optional.of(broker)
                        .filter(any -> hasValidators && usersHandler().isEmpty()))
                .<Object>map(name -> plugins.load(name).type())
                .map(type -> Map.of(OAuthServer.VALIDATOR, type, "oauthbearer." + OAuthServer.VALIDATOR, type))
                .orElse(Map.of());
    }

    private ServerMechanism onServer(String serverClass, ForeignHandler handler) {
        var create = plugins.load(KAFKAS + serverClass).constructor(CallbackHandler.class);
        return new HandledMechanism(
                handler, () -> new ForeignDialog(plugins, MAX_TOKEN_BYTES, () -> create.call(handler.callbacks())));
    }

    /** Takes the users from the built-in mechanism, unless a handler replaces them. */
    public ServerMechanism scram(ScramServer stored) {
        var handler = usersHandler().map(name -> handler(name, JaasLookup.SCRAM_MODULE, Map.of()));
        var algorithms = plugins.load(KAFKAS + "scram.internals.ScramMechanism");
        var algorithm = algorithms.method("forMechanismName", String.class).call(mechanism);
        var create = plugins.load(KAFKAS + "scram.internals.ScramSaslServer")
                .constructor(algorithms.type(), Map.class, CallbackHandler.class);
        Function<CallbackHandler, ServerMechanism.Dialog> dialogs = callbacks ->
                new ForeignDialog(plugins, ScramServer.MAX_BYTES, () -> create.call(algorithm, Map.of(), callbacks));
        return handler.isPresent()
                ? new HandledMechanism(
                        handler.get(), () -> dialogs.apply(handler.get().callbacks()))
                : new StoredScramLogins(stored, plugins, dialogs);
    }

    /** Kafka uses the JDK's server, as we do. */
    public ServerMechanism kerberos() {
        var builtIn = KerberosServer.of(ofListener, listener);
        var server = hasBuilder() ? builtIn.withoutNameRules() : builtIn;
        return usersHandler()
                .map(name -> handler(name, JaasLookup.KERBEROS_MODULE, Map.of()))
                .<ServerMechanism>map(handler -> new HandledMechanism(handler, server.authorizingBy(handler::handle)))
                .orElse(server);
    }

    private ForeignHandler handler(String className, String module, Map<String, Object> overrides) {
        var jaas =
                JaasLookup.findOfServer(ofListener, listener.name(), mechanism).orElse(new JaasEntry(module, Map.of()));
        var handler = new ForeignHandler(plugins, settings.specificNameOf(HANDLER), className);
        var configs = ListenerPlugins.values(config, listener.name());
        configs.putAll(overrides);
        return handler.configure(configs, mechanism, jaas);
    }
}
