package io.barnabas.broker.network.tls;

import java.util.concurrent.Executor;

import io.barnabas.broker.config.TlsMaterial;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;

/** The current TLS context of one listener. Open connections keep the one with which they began. Any thread. */
public final class ListenerTls {
    private volatile TlsMaterial material;
    /** Null before the first stores are installed, and after the node has stopped. */
    private TlsEngineFactory engines;

    private boolean closed;

    ListenerTls() {}

    /** Returns the name of the engine. */
    String install(TlsMaterial next) {
        var created = BoringEngines.orJdk(next);
        synchronized (this) {
            release();
            material = next;
            engines = created;
            if (closed) {
                release();
            }
        }
        return created.name();
    }

    public TlsMaterial material() {
        return material;
    }

    /**
     * The handler for a connection that this listener has accepted.
     *
     * @param hello its first bytes, which are not consumed
     * @param tasks runs the expensive steps of the handshake
     */
    public synchronized SslHandler server(ByteBufAllocator buffers, ByteBuf hello, Executor tasks) {
        return engines().server(buffers, hello, tasks);
    }

    synchronized SslHandler client(ByteBufAllocator buffers, String host, int port, Executor tasks) {
        return engines().client(buffers, host, port, tasks);
    }

    private TlsEngineFactory engines() {
        if (engines == null) {
            throw new IllegalStateException("The node has stopped");
        }
        return engines;
    }

    synchronized void close() {
        closed = true;
        release();
    }

    private void release() {
        if (engines != null) {
            engines.release();
            engines = null;
        }
    }
}
