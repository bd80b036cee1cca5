package io.barnabas.harness;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The port of a test's own server. After {@link #close}, it refuses connections and can be bound again. */
public final class AcceptLoop implements Closeable {
    private final ServerSocket server = new ServerSocket();
    private final CompletableFuture<Void> ended;

    /**
     * Begins to listen.
     *
     * @param handler owns each new connection. It runs on the loop's thread, and must not block
     */
    public AcceptLoop(InetSocketAddress address, Consumer<Socket> handler) throws IOException {
        server.setReuseAddress(true);
        server.bind(address);
        ended = CompletableFuture.runAsync(() -> acceptAll(handler), task -> {
            var thread = new Thread(task, "accept-" + port());
            thread.setDaemon(true);
            thread.start();
        });
    }

    public int port() {
        return server.getLocalPort();
    }

    private void acceptAll(Consumer<Socket> handler) {
        try {
            while (true) {
                handler.accept(server.accept());
            }
        } catch (IOException closed) {
            // This is how the loop ends.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        // Linux keeps the port open until the thread has returned from accept, perhaps with one more connection.
        ended.join();
    }
}
