package io.barnabas.broker.telemetry;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

import io.barnabas.broker.http.AdminHttpServer;
import io.barnabas.broker.http.HttpCall;
import io.barnabas.broker.http.HttpReply;

/**
 * The HTTP endpoint for operators. It serves /metrics, /healthz, /readyz and further pages of text, for GET and HEAD.
 * A slow client is disconnected after 10 s, or earlier if another client needs its place ({@link AdminHttpServer}).
 */
public final class AdminEndpoint implements AutoCloseable {

    private static final String METRICS = "text/plain; version=0.0.4; charset=utf-8";

    private static final String BUSY = "Another page is still being created. Try again in a moment.";

    private final EndpointProtection protection;
    private final Telemetry telemetry;
    private final Supplier<CheckResult> healthz;
    private final Supplier<CheckResult> readyz;
    private final MetricsPage page;
    private final Pages pages;
    /** Requests for pages wait for each other. They must leave connections for the health checks. */
    private final Semaphore pageThreads = new Semaphore(16);

    private AdminHttpServer server;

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
         * Returns the handler for a path of the web page; null for other paths.
         */
        default Function<HttpCall, HttpReply> web(String path) {
            return null;
        }

        /**
         * Whether the script of another web site may have sent this request through a visitor's browser. Such a request
         * is refused.
         */
        default boolean isForeign(HttpCall call) {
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
            EndpointProtection protection,
            Telemetry telemetry,
            Supplier<CheckResult> healthz,
            Supplier<CheckResult> readyz,
            Pages pages) {
        this.protection = protection;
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
        return open(host, port, EndpointProtection.NONE, telemetry, healthz, readyz, pages);
    }

    /**
     * Opens the endpoint.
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
            EndpointProtection protection,
            Telemetry telemetry,
            Supplier<CheckResult> healthz,
            Supplier<CheckResult> readyz,
            Pages pages)
            throws IOException {
        var address = host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
        var endpoint = new AdminEndpoint(protection, telemetry, healthz, readyz, pages);
        endpoint.server = AdminHttpServer.open(address, protection.tls(), endpoint::answer);
        return endpoint;
    }

    public int port() {
        return server.port();
    }

    @Override
    public void close() {
        server.close();
    }

    private HttpReply answer(HttpCall call) {
        var web = pages.web(call.uri().getPath());
        if (web != null) {
            return web.apply(call);
        }
        if (pages.isForeign(call)) {
            return HttpReply.text(
                    403,
                    "Browsers cannot open this page by this name, because another site could use such a name to"
                            + " read it. Use the IP address or the host name of the node.");
        }
        if (!call.method().equals("GET") && !call.isHead()) {
            return HttpReply.text(405, "Only GET and HEAD are served here.").with("Allow", "GET, HEAD");
        }
        return switch (call.uri().getPath()) {
            case "/metrics" -> metrics(call);
            case "/healthz" -> check(healthz.get());
            case "/readyz" -> check(readyz.get());
            case "/insyncz" -> check(pages.insyncz());
            default -> page(call.uri());
        };
    }

    /** Returns {@code busy} if too many requests for pages wait already. */
    private <T> T createPage(Supplier<T> creation, T busy) {
        if (!pageThreads.tryAcquire()) {
            return busy;
        }
        try {
            return creation.get();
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

    private HttpReply page(URI uri) {
        var answer = createPage(() -> textPage(uri), new Pages.Answer(503, BUSY));
        if (answer == null) {
            return HttpReply.text(
                    404,
                    "The pages are /metrics, /healthz, /readyz, /insyncz, /groups and /groups/NAME/rebalances. Escape"
                            + " NAME as in any URL.");
        }
        return HttpReply.text(answer.status(), answer.text());
    }

    private HttpReply metrics(HttpCall call) {
        if (!protection.showsMetricsTo(call.header("Authorization"))) {
            return HttpReply.text(
                            401,
                            "Send the header \"Authorization: Bearer TOKEN\" with the value of admin.metrics.token.")
                    .with("WWW-Authenticate", "Bearer");
        }
        var body = call.isHead() ? new byte[0] : createPage(page::text, null);
        return body == null ? HttpReply.text(503, BUSY) : new HttpReply(200, METRICS, ByteBuffer.wrap(body));
    }

    private static HttpReply check(CheckResult result) {
        return HttpReply.text(result.passes() ? 200 : 503, result.text());
    }
}
