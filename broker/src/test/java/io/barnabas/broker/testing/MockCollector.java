package io.barnabas.broker.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;

import static org.junit.jupiter.api.Assertions.assertNotNull;

/** An OTLP/HTTP endpoint on loopback that keeps the requests which it gets. */
public final class MockCollector implements AutoCloseable {
    private final HttpServer server;
    private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();
    private volatile CompletableFuture<Integer> status = CompletableFuture.completedFuture(200);

    /** One request; its line has the method, the path and the query. */
    public record Request(String line, String contentType, String authorization, MetricsData metrics) {}

    public MockCollector() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            var answer = status;
            var headers = exchange.getRequestHeaders();
            requests.add(new Request(
                    exchange.getRequestMethod() + " " + exchange.getRequestURI(),
                    headers.getFirst("Content-Type"),
                    headers.getFirst("Authorization"),
                    MetricsData.parseFrom(exchange.getRequestBody())));
            exchange.getResponseHeaders().set("Retry-After", "1");
            exchange.sendResponseHeaders(answer.join(), -1);
        }
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** From now on, requests wait until the future is completed with their status. */
    public CompletableFuture<Integer> stall() {
        status = new CompletableFuture<>();
        return status;
    }

    /** Waits for the next request. */
    public Request next() throws InterruptedException {
        var request = requests.poll(1, TimeUnit.MINUTES);
        assertNotNull(request, "no request has arrived");
        return request;
    }

    @Override
    public void close() {
        status.complete(200);
        server.stop(0);
    }
}
