package io.barnabas.broker.network.tls;

import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.LongSupplier;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.TlsListener;
import io.barnabas.broker.config.TlsMaterial;
import io.barnabas.broker.telemetry.Telemetry;

/**
 * The certificates of an HTTP endpoint: {@code listener.name.NAME.ssl.*}, else {@code ssl.*}. They are renewed like
 * those of other listeners. Any thread.
 */
public final class AdminTls implements AutoCloseable {
    private final String name;
    private final KeyStoreRenewal renewal;
    private final TlsThreads threads;
    private volatile TlsMaterial material;

    /**
     * Reads the stores, and watches them.
     *
     * @param nowMs the time of day
     * @throws io.barnabas.broker.client.security.SettingsException if the settings cannot be used
     */
    public AdminTls(String name, BrokerConfig config, Telemetry telemetry, LongSupplier nowMs) {
        this.name = name;
        renewal = new KeyStoreRenewal(settingsIn(config), nowMs, next -> {
            material = next;
            return "the JDK's engine";
        });
        renewal.report(telemetry);
        threads = new TlsThreads(List.of(renewal));
    }

    /**
     * A context that always has the current certificates, because the admin port keeps the one with which it
     * starts. Its default parameters are the configured ones.
     */
    public SSLContext context() {
        return new SSLContext(new Current(), material.context().getProvider(), "TLS") {};
    }

    /** Takes changed TLS settings for new connections. */
    public void reconfigure(BrokerConfig current) {
        renewal.reconfigure(settingsIn(current));
    }

    TlsListener settingsIn(BrokerConfig config) {
        return TlsListener.ofHttp(name, config);
    }

    KeyStoreRenewal renewal() {
        return renewal;
    }

    @Override
    public void close() {
        threads.close();
    }

    private final class Current extends SSLContextSpi {
        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
                throws KeyManagementException {
            throw new KeyManagementException("This context has its stores from the node's configuration");
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return engineCreateSSLEngine(null, -1);
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            var current = material;
            var engine = current.context().createSSLEngine(host, port);
            engine.setSSLParameters(current.parameters(false));
            return engine;
        }

        @Override
        protected SSLParameters engineGetDefaultSSLParameters() {
            return material.parameters(false);
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            return material.context().getSocketFactory();
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            return material.context().getServerSocketFactory();
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return material.context().getServerSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return material.context().getClientSessionContext();
        }
    }
}
