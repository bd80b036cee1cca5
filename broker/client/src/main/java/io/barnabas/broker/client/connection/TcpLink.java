package io.barnabas.broker.client.connection;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * The TCP connection to a node. This is the only class that touches a socket, and none of its methods waits.
 *
 * <p>It tries all addresses of the host. One name may stand for all brokers, or have an address for IPv6 that the
 * broker does not use.
 */
final class TcpLink implements TransportLayer {
    /** The JDK copies each heap buffer whole into native memory, however little of it the socket takes. */
    private static final int PIECE_BYTES = 256 << 10;

    private final Selector selector;
    private final ClientClock clock;
    private final Queue<InetAddress> untried;
    private final int port;
    private final int connectMs;
    private SocketChannel channel;
    private WaitDeadline attempt = WaitDeadline.never();
    private IOException firstFailure;

    /** @param connectMs how long to wait at each address */
    TcpLink(Selector selector, ClientClock clock, List<InetAddress> candidates, int port, int connectMs) {
        this.selector = selector;
        this.clock = clock;
        this.port = port;
        this.connectMs = connectMs;
        untried = new ArrayDeque<>(candidates);
    }

    /**
     * Goes on connecting, and returns whether that is done.
     *
     * @throws IOException the failure of the first address, if none accepts the connection
     */
    @Override
    public boolean connect() throws IOException {
        while (channel != null || !untried.isEmpty()) {
            try {
                if (channel == null) {
                    begin(untried.remove());
                }
                if (channel.finishConnect()) {
                    return true;
                }
                if (attempt.hasPassed()) {
                    throw new SocketTimeoutException();
                }
                return false;
            } catch (IOException e) {
                close();
                firstFailure = firstFailure == null ? e : firstFailure;
            }
        }
        throw firstFailure;
    }

    private void begin(InetAddress address) throws IOException {
        attempt = clock.deadlineIn(connectMs);
        channel = SocketChannel.open();
        channel.configureBlocking(false);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.register(selector, SelectionKey.OP_CONNECT);
        channel.connect(new InetSocketAddress(address, port));
    }

    @Override
    public boolean read(ByteBuffer to) throws IOException {
        int before = to.position();
        int count = 1;
        while (count > 0 && to.hasRemaining()) {
            count = channel.read(piece(to));
            if (count < 0) {
                throw new EOFException();
            }
            to.position(to.position() + count);
        }
        return to.position() > before;
    }

    @Override
    public boolean write(ByteBuffer from) throws IOException {
        int before = from.position();
        int count = 1;
        while (count > 0 && from.hasRemaining()) {
            count = channel.write(piece(from));
            from.position(from.position() + count);
        }
        return from.position() > before;
    }

    private static ByteBuffer piece(ByteBuffer buffer) {
        return buffer.slice(buffer.position(), Math.min(PIECE_BYTES, buffer.remaining()));
    }

    @Override
    public void watch(boolean toWrite) {
        channel.keyFor(selector).interestOps(SelectionKey.OP_READ | (toWrite ? SelectionKey.OP_WRITE : 0));
    }

    @Override
    public void close() {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            // The socket is not needed any more, so this failure does not matter.
        }
        channel = null;
    }
}
