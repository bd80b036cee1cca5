package io.barnabas.browser;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A web server on the loopback address, which stands in for another site, or adds faults to a schema registry. */
final class LocalSite implements AutoCloseable {
    private final Map<String, Supplier<Reply>> replies = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;
    private volatile Optional<String> origin = Optional.empty();

    record Reply(int status, String type, String body) {}

    LocalSite() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.setExecutor(threads);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    void serve(String path, Supplier<Reply> reply) {
        replies.put(path, reply);
    }

    /** Lets another server answer the GET requests for all other paths. */
    void forwardTo(String url) {
        origin = Optional.of(url);
    }

    private Reply forward(URI target) throws IOException {
        if (origin.isEmpty()) {
            return new Reply(404, "text/plain", "Not found");
        }
        var http = (HttpURLConnection) URI.create(origin.get() + target).toURL().openConnection();
        try (var body = http.getResponseCode() == 200 ? http.getInputStream() : http.getErrorStream()) {
            return new Reply(http.getResponseCode(), http.getContentType(), new String(body.readAllBytes(), UTF_8));
        }
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            var own = replies.get(exchange.getRequestURI().getPath());
            var reply = own == null ? forward(exchange.getRequestURI()) : own.get();
            byte[] body = reply.body().getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", reply.type());
            exchange.sendResponseHeaders(reply.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
