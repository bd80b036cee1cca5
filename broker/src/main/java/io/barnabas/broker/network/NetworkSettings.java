package io.barnabas.broker.network;

import io.barnabas.broker.network.socket.SocketBuffers;

/**
 * The part of the configuration that the network uses.
 *
 * @param requestMaxBytes {@code socket.request.max.bytes}
 * @param maxIdleMs {@code connections.max.idle.ms}
 * @param backlog {@code socket.listen.backlog.size}
 * @param buffers {@code socket.send.buffer.bytes} and {@code socket.receive.buffer.bytes}
 */
public record NetworkSettings(int requestMaxBytes, long maxIdleMs, int backlog, SocketBuffers buffers) {
    public static final NetworkSettings DEFAULTS = new NetworkSettings(100 << 20, 600_000, 50);

    public NetworkSettings(int requestMaxBytes, long maxIdleMs, int backlog) {
        this(requestMaxBytes, maxIdleMs, backlog, SocketBuffers.OF_KERNEL);
    }
}
