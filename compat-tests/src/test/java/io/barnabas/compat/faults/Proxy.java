package io.barnabas.compat.faults;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.barnabas.harness.AcceptLoop;

/** Forwards a port to the same port of a node. While it is stopped, it refuses connections. Any thread. */
final class Proxy {
    private final InetSocketAddress own;
    private final InetSocketAddress target;
    private final List<Socket> open = new CopyOnWriteArrayList<>();
    private AcceptLoop server;

    /** Starts the proxy. */
    Proxy(String ownIp, String targetIp, int port) throws IOException {
        own = new InetSocketAddress(ownIp, port);
        target = new InetSocketAddress(targetIp, port);
        start();
    }

    synchronized void start() throws IOException {
        server = new AcceptLoop(own, this::forward);
    }

    /** Closes the port and all connections. */
    synchronized void stop() throws IOException {
        server.close();
        for (var socket : open) {
            socket.close();
        }
        open.clear();
    }

    private void forward(Socket caller) {
        var node = new Socket();
        open.addAll(List.of(caller, node));
        new Thread(() -> serve(caller, node), "proxy-to-node").start();
    }

    private void serve(Socket caller, Socket node) {
        try (caller;
                node) {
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
