package io.barnabas.broker.security.sasl;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.KerberosSupport;
import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.Listener;
import io.barnabas.broker.security.principal.LoginPluginLimits;
import io.barnabas.broker.security.sasl.SecuredListener.Offer;
import io.barnabas.broker.security.sasl.foreign.ForeignMechanisms;
import io.barnabas.broker.security.sasl.kerberos.KerberosServer;
import io.barnabas.broker.security.sasl.mechanism.PlainServer;
import io.barnabas.broker.security.sasl.mechanism.ScramServer;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism;
import io.barnabas.broker.security.sasl.oauth.OAuthServer;
import io.barnabas.broker.security.token.TokenSecret;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.storage.runtime.Clock;

/** Creates the SASL mechanisms that the configuration of a listener asks for, and closes them. */
final class ServerMechanisms implements AutoCloseable {
    static final String PLAIN = "PLAIN";

    private static final String ENABLED = "sasl.enabled.mechanisms";
    private static final String JAAS = "sasl.jaas.config";
    private static final String HANDLER = "sasl.server.callback.handler.class";
    private static final String KAFKAS = "org.apache.kafka.common.security.";

    /** The classes that Kafka uses for PLAIN and SCRAM if a key is not set. Any other could have rules of its own. */
    private static final Map<String, Set<String>> CLASSES = Map.of(
            "sasl.login.class",
            Set.of(KAFKAS + "authenticator.DefaultLogin"),
            "sasl.login.callback.handler.class",
            Set.of(KAFKAS + "authenticator.AbstractLogin$DefaultLoginCallbackHandler"));

    private final BrokerConfig config;
    private final Supplier<MetadataImage> metadata;
    private final Clock clock;
    private final Consumer<String> warnings;
    private final List<Offer> created = new ArrayList<>();

    ServerMechanisms(BrokerConfig config, Supplier<MetadataImage> metadata, Clock clock, Consumer<String> warnings) {
        this.config = config;
        this.metadata = metadata;
        this.clock = clock;
        this.warnings = warnings;
    }

    /**
     * The mechanisms of a listener with SASL, by name.
     *
     * @throws SettingsException if one of them cannot work as it is configured
     */
    Map<String, Offer> of(Listener listener) {
        var settings = config.securityOf(listener.name());
        var names = settings.list(
                ENABLED, settings.has(ENABLED) ? new String[0] : new String[] {KerberosSupport.MECHANISM});
        if (names.isEmpty()) {
            throw new SettingsException(
                    settings.nameOf(ENABLED) + " names no mechanism for the listener " + listener.name() + ".");
        }
        // Kafka's handshake lists the names in the order of such a map.
        var offers = new HashMap<String, Offer>();
        for (var name : names) {
            if (!offers.containsKey(name)) {
                long maxSessionMs = settings.ofMechanism(name).number("connections.max.reauth.ms", 0);
                var foreign = new ForeignMechanisms(config, listener, name);
                var offer = new Offer(
                        create(listener, settings, name, foreign),
                        maxSessionMs,
                        foreign.hasPlugin() ? LoginPluginLimits.threads(listener.name() + "-" + name) : null);
                created.add(offer);
                offers.put(name, offer);
                warn(listener, settings.ofMechanism(name), name);
            }
        }
        return offers;
    }

    private ServerMechanism create(
            Listener listener, SecuritySettings settings, String name, ForeignMechanisms foreign) {
        return switch (name) {
            case PLAIN -> plain(listener, settings, foreign);
            case "SCRAM-SHA-256", "SCRAM-SHA-512" -> {
                var stored = scram(listener, settings, name);
                yield foreign.hasPlugin() ? foreign.scram(stored) : stored;
            }
            case "OAUTHBEARER" -> foreign.hasPlugin() ? foreign.oauth() : OAuthServer.of(settings, listener, clock);
            case KerberosSupport.MECHANISM ->
                foreign.hasPlugin() ? foreign.kerberos() : KerberosServer.of(settings, listener);
            default ->
                throw new SettingsException(settings.nameOf(ENABLED) + " names " + name
                        + ", which is no SASL mechanism of Barnabas. Use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER"
                        + " or GSSAPI.");
        };
    }

    private ServerMechanism plain(Listener listener, SecuritySettings settings, ForeignMechanisms foreign) {
        refuseClasses(settings.ofMechanism(PLAIN));
        if (foreign.hasPlugin()) {
            return foreign.plain();
        }
        var users = JaasLookup.ofServer(settings, listener.name(), PLAIN).optionsAfter("user_");
        if (users.isEmpty()) {
            warnings.accept("Nobody can log in with PLAIN on the listener " + listener.name()
                    + ", because its JAAS settings have no option user_NAME=\"PASSWORD\".");
        }
        return new PlainServer(users);
    }

    private ScramServer scram(Listener listener, SecuritySettings settings, String name) {
        refuseClasses(settings.ofMechanism(name));
        // SCRAM needs no options, but this refuses a foreign login module.
        JaasLookup.findOfServer(settings, listener.name(), name);
        return new ScramServer(
                ScramAlgorithm.named(name).orElseThrow(),
                metadata,
                TokenSecret.of(config),
                clock,
                ScramAlgorithm::newSalt);
    }

    /** As in Kafka, these keys count only with the prefix of a listener and a mechanism. */
    private static void refuseClasses(SecuritySettings settings) {
        CLASSES.forEach((key, known) -> settings.specificText(key)
                .filter(name -> !known.contains(name))
                .ifPresent(name -> {
                    throw new SettingsException(settings.specificNameOf(key) + " names " + name
                            + ", but Barnabas runs no such class for PLAIN and SCRAM. Remove this key. A class that checks clients belongs in "
                            + settings.specificNameOf(HANDLER) + ".");
                }));
    }

    private void warn(Listener listener, SecuritySettings settings, String name) {
        for (var key : List.of(JAAS, HANDLER)) {
            if (settings.text(key).isPresent() && !settings.nameOf(key).equals(settings.specificNameOf(key))) {
                warnings.accept(settings.nameOf(key) + " has no effect on " + name + " of the listener "
                        + listener.name() + ". As in Kafka, the key for that is " + settings.specificNameOf(key) + ".");
            }
        }
        if (!listener.protocol().usesTls() && !name.equals(KerberosSupport.MECHANISM)) {
            warnings.accept("The listener " + listener.name() + " has " + name + " without TLS. Whoever can read its"
                    + " traffic can " + (name.startsWith("SCRAM") ? "guess passwords offline" : "log in as its clients")
                    + ". Use SASL_SSL.");
        }
    }

    @Override
    public void close() {
        created.forEach(Offer::close);
    }
}
