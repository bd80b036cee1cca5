package io.barnabas.broker.tier;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.harness.AcceptLoop;

/** A proxy in front of an S3 server. It counts the GETs of uploaded objects, and can hold them back. */
final class SlowBucket implements AutoCloseable {
    final AtomicInteger gets = new AtomicInteger();
    final AtomicLong answeredBytes = new AtomicLong();
    /** A GET goes on when this has run its task. */
    volatile Executor gate = Runnable::run;

    private final AcceptLoop listener;
    private final int target;

    SlowBucket(String endpoint) throws IOException {
        target = URI.create(endpoint).getPort();
        listener = new AcceptLoop(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), this::serve);
    }

    String endpoint() {
        return "http://127.0.0.1:" + listener.port();
    }

    private void serve(Socket client) {
        try {
            var server = new Socket(InetAddress.getLoopbackAddress(), target);
            pump(client, server, true);
            pump(server, client, false);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void pump(Socket from, Socket to, boolean isRequest) {
        var thread = new Thread(() -> {
            try (from;
                    to) {
                to.setTcpNoDelay(true);
                var bytes = new byte[1 << 16];
                for (int count; (count = from.getInputStream().read(bytes)) > 0; ) {
                    var start = new String(bytes, 0, Math.min(count, 200), StandardCharsets.ISO_8859_1);
                    if (!isRequest) {
                        answeredBytes.addAndGet(count);
                    } else if (start.startsWith("GET ") && start.contains("/topics/")) {
                        gets.incrementAndGet();
                        CompletableFuture.runAsync(() -> {}, gate).join();
                    }
                    to.getOutputStream().write(bytes, 0, count);
                }
            } catch (IOException closed) {
                // The other direction ends with the sockets.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
