package io.barnabas.broker.security.sasl;

import java.util.HashMap;
import java.util.Map;

import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.Listener;
import io.barnabas.broker.config.SecurityProtocol;
import io.barnabas.broker.plugin.PluginException;
import io.barnabas.broker.security.principal.PrincipalBuilders;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.LoggerFactory;

/** How clients log in on the listeners of a node. Any thread. */
public final class SaslListeners implements AutoCloseable {
    /** For a node whose listeners are all PLAINTEXT, and have no principal builder. */
    public static final SaslListeners NONE = new SaslListeners(PrincipalBuilders.NONE);

    private final Map<String, SecuredListener> listeners = new HashMap<>();
    private final PrincipalBuilders builders;
    private ServerMechanisms mechanisms;
    private volatile MetadataImage image;

    private SaslListeners(PrincipalBuilders builders) {
        this.builders = builders;
    }

    /**
     * Reads the settings of all listeners, and logs warnings about them.
     *
     * @throws io.barnabas.broker.client.security.SettingsException if they cannot be used
     */
    public static SaslListeners of(BrokerConfig config, Telemetry telemetry, Clock clock) {
        try {
            return create(config, telemetry, clock);
        } catch (PluginException e) {
            throw new SettingsException(e.getMessage(), e);
        }
    }

    private static SaslListeners create(BrokerConfig config, Telemetry telemetry, Clock clock) {
        var secured = config.listeners().stream()
                .filter(listener -> listener.protocol() != SecurityProtocol.PLAINTEXT)
                .toList();
        var builders = PrincipalBuilders.of(config);
        if (secured.isEmpty() && builders.isEmpty()) {
            return NONE;
        }
        var logins = new SaslListeners(builders);
        logins.mechanisms = new ServerMechanisms(
                config, () -> logins.image, clock, LoggerFactory.getLogger(SaslListeners.class)::warn);
        try {
            secured.forEach(listener -> logins.add(listener, config, telemetry, clock));
        } catch (RuntimeException e) {
            logins.close();
            throw e;
        }
        return logins;
    }

    private void add(Listener listener, BrokerConfig config, Telemetry telemetry, Clock clock) {
        var settings = config.securityOf(listener.name());
        var size = "sasl.server.max.receive.size";
        long maxFrameBytes = settings.number(size, config.intValue(size));
        int maxRequestBytes = config.socketRequestMaxBytes();
        listeners.put(
                listener.name(),
                new SecuredListener(
                        listener.protocol(),
                        listener.protocol().usesSasl() ? mechanisms.of(listener) : Map.of(),
                        builders.ofListener(listener.name()),
                        // Kafka takes -1 for no limit.
                        (int) (maxFrameBytes < 0 ? maxRequestBytes : Math.min(maxFrameBytes, maxRequestBytes)),
                        config.intValue("connection.failed.authentication.delay.ms"),
                        LoginCounts.of(telemetry, listener.name()),
                        clock));
    }

    /** Whether all listeners are PLAINTEXT. */
    public boolean isEmpty() {
        return listeners.isEmpty();
    }

    public PrincipalBuilders builders() {
        return builders;
    }

    /** Null for a PLAINTEXT listener. */
    public SecuredListener ofListener(String name) {
        return listeners.get(name);
    }

    /** Makes the SCRAM users and the delegation tokens of new metadata count. */
    public void apply(MetadataChange change) {
        if (!isEmpty()) {
            image = change.after();
        }
    }

    @Override
    public void close() {
        builders.close();
        if (mechanisms != null) {
            mechanisms.close();
        }
    }
}
