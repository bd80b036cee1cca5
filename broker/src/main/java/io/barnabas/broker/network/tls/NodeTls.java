package io.barnabas.broker.network.tls;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.TlsListener;
import io.barnabas.broker.telemetry.Telemetry;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;

/** The certificates of a node, for its listeners and for its connections to other nodes. Any thread. */
public final class NodeTls implements AutoCloseable {
    /** For listeners without TLS. */
    public static final NodeTls NONE = new NodeTls(Map.of(), Map.of());

    private final Map<String, ListenerTls> listeners;
    private final Map<String, KeyStoreRenewal> renewals;
    /** Null without TLS. */
    private final TlsThreads threads;

    private NodeTls(Map<String, ListenerTls> listeners, Map<String, KeyStoreRenewal> renewals) {
        this.listeners = Map.copyOf(listeners);
        this.renewals = Map.copyOf(renewals);
        threads = renewals.isEmpty() ? null : new TlsThreads(this.renewals.values());
    }

    /**
     * Reads the stores of all listeners with TLS, and watches them.
     *
     * @param nowMs the time of day
     * @throws io.barnabas.broker.client.security.SettingsException if the settings cannot be used
     */
    public static NodeTls start(BrokerConfig config, Telemetry telemetry, LongSupplier nowMs) {
        var listeners = new HashMap<String, ListenerTls>();
        var renewals = new HashMap<String, KeyStoreRenewal>();
        try {
            for (var listener : TlsListener.allOf(config)) {
                var tls = new ListenerTls();
                listeners.put(listener.name(), tls);
                renewals.put(listener.name(), new KeyStoreRenewal(listener, nowMs, tls::install));
            }
        } catch (RuntimeException e) {
            listeners.values().forEach(ListenerTls::close);
            throw e;
        }
        renewals.values().forEach(renewal -> renewal.report(telemetry));
        return listeners.isEmpty() ? NONE : new NodeTls(listeners, renewals);
    }

    /** Null if the listener has no TLS. */
    public ListenerTls ofListener(String listenerName) {
        return listeners.get(listenerName);
    }

    /**
     * The handler that secures a connection to another node, and checks its host name; null if the listener has no TLS.
     * The handler must be added to a pipeline, which releases it.
     *
     * @param listenerName the inter-broker listener, or the first of {@code controller.listener.names}
     */
    public SslHandler toPeer(String listenerName, ByteBufAllocator buffers, String host, int port) {
        var listener = listeners.get(listenerName.toUpperCase(Locale.ROOT));
        return listener == null ? null : listener.client(buffers, host, port, threads);
    }

    /**
     * Takes changed TLS settings for new connections.
     *
     * @param current the node's configuration with its dynamic configs
     */
    public void reconfigure(BrokerConfig current) {
        if (threads != null) {
            TlsListener.allOf(current)
                    .forEach(listener -> renewals.get(listener.name()).reconfigure(listener));
        }
    }

    Optional<KeyStoreRenewal> renewalOf(TlsListener listener) {
        return Optional.ofNullable(renewals.get(listener.name()));
    }

    @Override
    public void close() {
        if (threads != null) {
            threads.close();
            listeners.values().forEach(ListenerTls::close);
        }
    }
}
