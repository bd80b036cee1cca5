package io.barnabas.broker.security.principal;

import java.util.HashMap;
import java.util.Map;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ListenerPlugins;

/** The principal builders of a node, by listener. Any thread. */
public final class PrincipalBuilders implements AutoCloseable {
    public static final PrincipalBuilders NONE = new PrincipalBuilders(Map.of());

    private final Map<String, ForeignBuilder> builders;

    private PrincipalBuilders(Map<String, ForeignBuilder> builders) {
        this.builders = builders;
    }

    /** Tries each builder's configuration, so that one that cannot work stops the start. */
    public static PrincipalBuilders of(BrokerConfig config) {
        var builders = new HashMap<String, ForeignBuilder>();
        for (var listener : config.listeners()) {
            var name = ListenerPlugins.builder(config, listener.name());
            if (name.isPresent()) {
                builders.put(listener.name(), new ForeignBuilder(config, listener, name.get()));
            }
        }
        return new PrincipalBuilders(builders);
    }

    public boolean isEmpty() {
        return builders.isEmpty();
    }

    /** Null if the listener has none. */
    public ForeignBuilder ofListener(String name) {
        return builders.get(name);
    }

    @Override
    public void close() {
        for (var builder : builders.values()) {
            builder.close();
        }
    }
}
