package io.barnabas.broker.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.barnabas.harness.AcceptLoop;

/** Forwards connections from one loopback port to another. While it is stopped, its port refuses connections. */
public final class TestProxy implements AutoCloseable {
    private final int port;
    private final List<Socket> open = new CopyOnWriteArrayList<>();
    private AcceptLoop server;
    private volatile int target;

    /** Starts the proxy. */
    public TestProxy(int port, int target) throws IOException {
        this.port = port;
        start(target);
    }

    /** Starts the proxy again after {@link #close}, perhaps for another node. */
    public synchronized void start(int newTarget) throws IOException {
        target = newTarget;
        server = new AcceptLoop(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), this::forward);
    }

    private void forward(Socket client) {
        var node = new Socket();
        open.add(client);
        open.add(node);
        inBackground(() -> {
            try (client;
                    node) {
                node.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
                node.setTcpNoDelay(true);
                client.setTcpNoDelay(true);
                inBackground(() -> copy(node, client));
                copy(client, node);
            }
        });
    }

    /** Whether it has accepted a connection since its last start. */
    public synchronized boolean isInUse() {
        return !open.isEmpty();
    }

    private static void copy(Socket from, Socket to) throws IOException {
        try (to) {
            from.getInputStream().transferTo(to.getOutputStream());
        }
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void inBackground(Task task) {
        var thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException e) {
                        // One of the two ends, or the test, has closed the socket.
                    }
                },
                "test-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    /** Closes the port and all connections. */
    @Override
    public synchronized void close() throws IOException {
        server.close();
        for (var socket : open) {
            socket.close();
        }
        open.clear();
    }
}
