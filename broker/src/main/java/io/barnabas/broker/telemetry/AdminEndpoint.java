package io.barnabas.broker.telemetry;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;

/**
 * The HTTP endpoint for operators. It serves /metrics, /healthz, /readyz and further pages of text, for GET and HEAD.
 * A slow client is disconnected after 10 s, or earlier if another client needs its thread ({@link ExchangeThreads}).
 */
public final class AdminEndpoint implements AutoCloseable {

    private static final int WAITING_CONNECTIONS = 1_024;
    /** The length to pass to the JDK's server for responses to HEAD. It logs a warning for any other length. */
    private static final int NO_BODY = -1;

    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String METRICS = "text/plain; version=0.0.4; charset=utf-8";

    private static final String BUSY = "Another page is still being created. Try again in a moment.";

    private final HttpServer server;
    private final Protection protection;
    private final ExchangeThreads threads;
    private final Telemetry telemetry;
    private final Supplier<CheckResult> healthz;
    private final Supplier<CheckResult> readyz;
    private final MetricsPage page;
    private final Pages pages;
    /** Requests for pages wait for each other. They must leave threads for the health checks. */
    private final Semaphore pageThreads = new Semaphore(ExchangeThreads.MAX_THREADS / 2);

    /**
     * Further pages. Called on the endpoint's threads, one call at a time and not during a scrape. It may block for a
     * few seconds.
     */
    public interface Pages {
        /**
         * Returns a page. Path and query are passed as the client sent them, with their escapes.
         *
         * @param query null if there is none
         * @return null if there is no such page
         */
        Answer page(String path, String query);

        /**
         * Returns the handler for a path of the web page; null for other paths. The handler responds on its own threads
         * and closes the exchange.
         */
        default HttpHandler web(String path) {
            return null;
        }

        /**
         * Whether the script of another web site may have sent this request through a visitor's browser. Such a request
         * is refused.
         */
        default boolean isForeign(HttpExchange exchange) {
            return false;
        }

        /** Answers /insyncz. Unlike a page, it is called at any time, because a check must not wait for a scrape. */
        default CheckResult insyncz() {
            return CheckResult.fail("The state of the replicas is unknown.");
        }

        /** @param text lines; the last one has no line break */
        record Answer(int status, String text) {}
    }

    private AdminEndpoint(
            HttpServer server,
            Protection protection,
            ExchangeThreads threads,
            Telemetry telemetry,
            Supplier<CheckResult> healthz,
            Supplier<CheckResult> readyz,
            Pages pages) {
        this.server = server;
        this.protection = protection;
        this.threads = threads;
        this.telemetry = telemetry;
        this.page = new MetricsPage(telemetry, System::nanoTime);
        this.healthz = healthz;
        this.readyz = readyz;
        this.pages = pages;
    }

    /** Opens an endpoint without TLS and without a token. */
    public static AdminEndpoint open(
            String host,
            int port,
            Telemetry telemetry,
            Supplier<CheckResult> healthz,
            Supplier<CheckResult> readyz,
            Pages pages)
            throws IOException {
        return open(host, port, Protection.NONE, telemetry, healthz, readyz, pages);
    }

    /**
     * Opens the endpoint. Call it from a daemon thread that nobody waits for, because it loads some 200 classes.
     *
     * @param port 0 for any free port
     * @param healthz answers /healthz. Called on the endpoint's threads; may block for a few seconds
     * @param readyz the same for /readyz
     * @param pages the further pages
     * @throws IOException if the port cannot be opened; the broker then logs this and runs without the endpoint
     */
    public static AdminEndpoint open(
            String host,
            int port,
            Protection protection,
            Telemetry telemetry,
            Supplier<CheckResult> healthz,
            Supplier<CheckResult> readyz,
            Pages pages)
            throws IOException {
        limit("sun.net.httpserver.maxReqTime", "10");
        limit("sun.net.httpserver.maxRspTime", "10");
        limit("sun.net.httpserver.maxIdleConnections", "16");
        // Without this setting, each response is delayed by 40 ms, until the client has acknowledged the headers.
        limit("sun.net.httpserver.nodelay", "true");
        var address = host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
        var server = protection.listen(address, WAITING_CONNECTIONS);
        var threads = new ExchangeThreads();
        var endpoint = new AdminEndpoint(server, protection, threads, telemetry, healthz, readyz, pages);
        server.createContext("/", endpoint::answer);
        server.setExecutor(threads);
        server.start();
        return endpoint;
    }

    public int port() {
        return server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.close();
    }

    private void answer(HttpExchange exchange) throws IOException {
        var web = threads.compute(() -> pages.web(exchange.getRequestURI().getPath()));
        if (web != null) {
            web.handle(exchange);
            return;
        }
        try (exchange) {
            if (threads.compute(() -> pages.isForeign(exchange))) {
                text(
                        exchange,
                        403,
                        "Browsers cannot open this page by this name, because another site could use such a name to"
                                + " read it. Use the IP address or the host name of the node.");
                return;
            }
            if (!exchange.getRequestMethod().equals("GET") && !isHead(exchange)) {
                exchange.getResponseHeaders().set("Allow", "GET, HEAD");
                text(exchange, 405, "Only GET and HEAD are served here.");
                return;
            }
            switch (exchange.getRequestURI().getPath()) {
                case "/metrics" -> metrics(exchange);
                case "/healthz" -> check(exchange, threads.compute(healthz));
                case "/readyz" -> check(exchange, threads.compute(readyz));
                case "/insyncz" -> check(exchange, threads.compute(pages::insyncz));
                default -> page(exchange);
            }
        }
    }

    /** Returns {@code busy} if too many requests for pages wait already. */
    private <T> T createPage(Supplier<T> creation, T busy) {
        if (!pageThreads.tryAcquire()) {
            return busy;
        }
        try {
            return threads.compute(creation);
        } finally {
            pageThreads.release();
        }
    }

    private Pages.Answer textPage(URI uri) {
        if (!telemetry.beginCollecting()) {
            return new Pages.Answer(503, BUSY);
        }
        try {
            return pages.page(uri.getRawPath(), uri.getRawQuery());
        } finally {
            telemetry.endCollecting();
        }
    }

    private void page(HttpExchange exchange) throws IOException {
        var answer = createPage(() -> textPage(exchange.getRequestURI()), new Pages.Answer(503, BUSY));
        if (answer == null) {
            text(
                    exchange,
                    404,
                    "The pages are /metrics, /healthz, /readyz, /insyncz, /groups and /groups/NAME/rebalances. Escape"
                            + " NAME as in any URL.");
        } else {
            text(exchange, answer.status(), answer.text());
        }
    }

    private void metrics(HttpExchange exchange) throws IOException {
        if (!protection.showsMetricsTo(exchange.getRequestHeaders().getFirst("Authorization"))) {
            exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer");
            text(
                    exchange,
                    401,
                    "Send the header \"Authorization: Bearer TOKEN\" with the value of admin.metrics.token.");
            return;
        }
        if (isHead(exchange)) {
            exchange.getResponseHeaders().set("Content-Type", METRICS);
            exchange.sendResponseHeaders(200, NO_BODY);
            return;
        }
        var body = createPage(page::text, null);
        if (body == null) {
            text(exchange, 503, BUSY);
            return;
        }
        exchange.getResponseHeaders().set("Content-Type", METRICS);
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
    }

    private static void check(HttpExchange exchange, CheckResult result) throws IOException {
        text(exchange, result.passes() ? 200 : 503, result.text());
    }

    private static void text(HttpExchange exchange, int status, String text) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", TEXT);
        if (isHead(exchange)) {
            exchange.sendResponseHeaders(status, NO_BODY);
            return;
        }
        var body = (text + "\n").getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    private static boolean isHead(HttpExchange exchange) {
        return exchange.getRequestMethod().equals("HEAD");
    }

    private static void limit(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }
}
