package io.barnabas.broker.network.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import javax.net.ssl.SSLContext;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a table of routes on one or more ports. Each port has a thread that accepts connections while there is room,
 * so further clients wait in the kernel's backlog. The event loop and the codec are loaded with the first connection.
 * One thread at a time opens ports and closes the server.
 */
public final class NettyHttpServer implements AutoCloseable {
    /** Operators may have configured the logger by this name. */
    static final Logger LOG = LoggerFactory.getLogger("io.barnabas.broker.http.AdminHttpServer");

    private static final int BACKLOG = 4_096;
    private static final int AFTER_FAILURE_MS = 100;

    private final HttpService service;
    private final HttpSeats seats;
    private final HttpRequestMemory requestMemory;
    private final Map<ServerSocketChannel, Thread> acceptors = new LinkedHashMap<>();
    /** Null before the first connection. */
    private HttpEventLoop loop;

    public NettyHttpServer(HttpService service, LongSupplier nanoTime) {
        this.service = service;
        seats = new HttpSeats(service.limits(), nanoTime);
        requestMemory = new HttpRequestMemory(service.limits());
    }

    /** For requests that reach the routes in another way. */
    public HttpRequestMemory requestMemory() {
        return requestMemory;
    }

    /**
     * Opens a port, serves it, and returns its number.
     *
     * @param host empty for all interfaces
     * @param port 0 for any free one
     * @param tls asked for each connection; empty for plain HTTP
     */
    public int listen(String host, int port, Optional<SSLContext> tls) throws IOException {
        var listener = ServerSocketChannel.open();
        try {
            listener.socket()
                    .bind(host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port), BACKLOG);
        } catch (IOException e) {
            listener.close();
            throw e;
        }
        var acceptor = new Thread(() -> acceptAll(listener, tls), service.name() + "-accept");
        acceptor.setDaemon(true);
        acceptors.put(listener, acceptor);
        acceptor.start();
        return listener.socket().getLocalPort();
    }

    int connectionCount() {
        return seats.size();
    }

    private void acceptAll(ServerSocketChannel listener, Optional<SSLContext> tls) {
        try {
            while (listener.isOpen()) {
                try {
                    admit(listener.accept(), tls);
                } catch (IOException | RuntimeException | OutOfMemoryError e) {
                    if (listener.isOpen()) {
                        LOG.debug("The {} port cannot accept a connection now", service.name(), e);
                        TimeUnit.MILLISECONDS.sleep(AFTER_FAILURE_MS);
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void admit(SocketChannel socket, Optional<SSLContext> tls) throws IOException, InterruptedException {
        Optional<HttpSeats.Seat> seat = Optional.empty();
        boolean isServed = false;
        try {
            seat = seats.take(socket.socket().getInetAddress());
            if (seat.isPresent()) {
                loop().serve(socket, tls, seat.get());
                isServed = true;
            }
        } finally {
            if (!isServed) {
                seat.ifPresent(HttpSeats.Seat::leave);
                socket.close();
            }
        }
    }

    private synchronized HttpEventLoop loop() {
        if (loop == null) {
            loop = new HttpEventLoop(service, seats, requestMemory);
        }
        return loop;
    }

    /** Ends all connections, interrupts the handlers, and returns when the ports are free. */
    @Override
    public void close() {
        seats.close();
        acceptors.forEach(this::closePort);
        synchronized (this) {
            if (loop != null) {
                loop.close();
            }
        }
        service.threads().close();
    }

    private void closePort(ServerSocketChannel listener, Thread acceptor) {
        try {
            listener.close();
            acceptor.join();
        } catch (IOException e) {
            LOG.debug("Closing the {} port failed", service.name(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
