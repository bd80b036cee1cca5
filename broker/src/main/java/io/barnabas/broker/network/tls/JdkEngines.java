package io.barnabas.broker.network.tls;

import java.util.concurrent.Executor;

import javax.net.ssl.SSLEngine;

import io.barnabas.broker.config.TlsMaterial;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;

/**
 * The JDK's TLS, which needs more CPU than BoringSSL.
 *
 * @param why the reason for not using BoringSSL
 */
record JdkEngines(TlsMaterial material, String why) implements TlsEngineFactory {
    @Override
    public String name() {
        return "the JDK's engine, because " + why;
    }

    @Override
    public SslHandler server(ByteBufAllocator buffers, ByteBuf hello, Executor tasks) {
        return handler(material.context().createSSLEngine(), false, tasks);
    }

    @Override
    public SslHandler client(ByteBufAllocator buffers, String host, int port, Executor tasks) {
        return handler(material.context().createSSLEngine(host, port), true, tasks);
    }

    private SslHandler handler(SSLEngine engine, boolean isClient, Executor tasks) {
        engine.setUseClientMode(isClient);
        engine.setSSLParameters(material.parameters(isClient));
        return new SslHandler(engine, tasks);
    }

    @Override
    public void release() {
        // All its memory is on the heap.
    }
}
