package io.barnabas.compat.faults;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Forwards a port to the same port of a node. While it is stopped, it refuses connections. Any thread. */
final class Proxy {
    private final InetSocketAddress own;
    private final InetSocketAddress target;
    private final List<Closeable> open = new ArrayList<>();

    /** Starts the proxy. */
    Proxy(String ownIp, String targetIp, int port) throws IOException {
        own = new InetSocketAddress(ownIp, port);
        target = new InetSocketAddress(targetIp, port);
        start();
    }

    synchronized void start() throws IOException {
        var server = new ServerSocket();
        open.add(server);
        server.setReuseAddress(true);
        server.bind(own);
        new Thread(() -> accept(server), "proxy").start();
    }

    /** Closes the port and all connections. */
    synchronized void stop() throws IOException {
        while (!open.isEmpty()) {
            open.remove(0).close();
        }
    }

    private void accept(ServerSocket server) {
        try {
            while (true) {
                var caller = server.accept();
                new Thread(() -> serve(server, caller), "proxy-to-node").start();
            }
        } catch (IOException stopped) {
            // The next start has its own thread.
        }
    }

    private void serve(ServerSocket server, Socket caller) {
        try (caller;
                var node = new Socket()) {
            synchronized (this) {
                if (server.isClosed()) {
                    return;
                }
                open.addAll(List.of(caller, node));
            }
            node.connect(target);
            new Thread(() -> pass(node, caller), "proxy-from-node").start();
            pass(caller, node);
        } catch (IOException nodeIsDown) {
            // The caller sees a closed connection, as with other proxies.
        }
    }

    private static void pass(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException closed) {
            // Closing both sockets passes that on.
        }
    }
}
