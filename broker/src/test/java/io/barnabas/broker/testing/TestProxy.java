package io.barnabas.broker.testing;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Forwards connections from one loopback port to another. While it is stopped, its port refuses connections. */
public final class TestProxy implements AutoCloseable {
    private final int port;
    private final List<Closeable> open = new ArrayList<>();
    private volatile int target;

    /** Starts the proxy. */
    public TestProxy(int port, int target) throws IOException {
        this.port = port;
        start(target);
    }

    /** Starts the proxy again after {@link #close}, perhaps for another node. */
    public synchronized void start(int newTarget) throws IOException {
        target = newTarget;
        var server = new ServerSocket();
        server.setReuseAddress(true);
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        open.add(server);
        inBackground(() -> {
            while (true) {
                forward(server, server.accept());
            }
        });
    }

    private synchronized void forward(ServerSocket server, Socket client) throws IOException {
        if (server.isClosed()) {
            client.close();
            return;
        }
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
        return open.size() > 1;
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
        for (var socket : open) {
            socket.close();
        }
        open.clear();
    }
}
