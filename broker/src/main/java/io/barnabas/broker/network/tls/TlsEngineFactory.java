package io.barnabas.broker.network.tls;

import java.util.concurrent.Executor;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;

/** Creates the TLS handlers for one version of a listener's stores. */
interface TlsEngineFactory {
    /** The name for the log. */
    String name();

    /** For a connection that began with these bytes. The executor runs the signatures and the checks of certificates. */
    SslHandler server(ByteBufAllocator buffers, ByteBuf hello, Executor tasks);

    SslHandler client(ByteBufAllocator buffers, String host, int port, Executor tasks);

    /** No more handlers are created. Those that exist go on working. */
    void release();
}
