package io.barnabas.broker.admin;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.barnabas.broker.audit.AuditActor;
import io.barnabas.broker.audit.AuditTrail;
import io.barnabas.broker.config.AdminListener;
import io.barnabas.broker.http.FairThreads;
import io.barnabas.broker.http.HttpAuthentication;
import io.barnabas.broker.http.HttpCall;
import io.barnabas.broker.http.HttpReply;
import io.barnabas.broker.http.HttpRoute;
import io.barnabas.broker.http.HttpRoutes;
import io.barnabas.broker.network.http.HttpLimits;
import io.barnabas.broker.network.http.HttpService;
import io.barnabas.broker.network.http.NettyHttpServer;
import io.barnabas.broker.telemetry.CheckResult;
import io.barnabas.broker.telemetry.MetricsPage;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.protocol.heap.HeapShare;

/**
 * The HTTP endpoint for operators. It serves /metrics and the health checks. When the node has started, the web UI and
 * the pages about groups add their routes.
 */
public final class AdminEndpoint implements AutoCloseable {
    private static final String METRICS = "text/plain; version=0.0.4; charset=utf-8";
    private static final String BUSY = "Another page is still being created. Try again in a moment.";

    private final EndpointProtection protection;
    private final Telemetry telemetry;
    private final NodeStatus status;
    private final MetricsPage page;
    /** This port refuses a form that is too large with 400. */
    private final HttpRoutes routes =
            new HttpRoutes((code, sentence) -> HttpReply.text(code == 413 ? 400 : code, sentence));

    private final HttpAuthentication<Void> noOtherSite = HttpAuthentication.refusing(this::refusalOfOtherSite);
    /** Requests for pages wait for each other. They must leave connections for the health checks. */
    private final Semaphore pageThreads = new Semaphore(16);

    private final NettyHttpServer server;
    /** The names of the node are not known during the start. Its pages then show nothing about topics or clients. */
    private volatile Predicate<HttpCall> isOfOtherSite = call -> false;

    private int port;

    private AdminEndpoint(EndpointProtection protection, Telemetry telemetry, NodeStatus status, long heapBytes) {
        this.protection = protection;
        this.telemetry = telemetry;
        this.status = status;
        page = new MetricsPage(telemetry, System::nanoTime);
        routes.add(HttpRoute.get("/metrics", HttpAuthentication.refusing(this::refusalOfMetrics), this::metrics))
                .add(check("/healthz", status::healthz))
                .add(check("/readyz", status::readyz))
                .add(check("/insyncz", status::insyncz))
                .otherwise(HttpRoute.blocking(
                        HttpRoute.ANY_METHOD, "/{path...}", noOtherSite, HttpRoute.NO_BODY, this::noSuchPage));
        // Handlers may block, so each connection can have a thread.
        var threads = new FairThreads("admin-http", HttpLimits.ADMIN_CONNECTIONS);
        server = new NettyHttpServer(
                new HttpService("admin", routes, threads, HttpLimits.ofAdminPort(heapBytes)), System::nanoTime);
    }

    /** Opens the endpoint of a started node, without TLS and without a token. */
    public static AdminEndpoint open(
            String host,
            int port,
            Telemetry telemetry,
            Supplier<CheckResult> healthz,
            Supplier<CheckResult> readyz,
            Consumer<AdminEndpoint> pages)
            throws IOException {
        var status = new NodeStatus();
        status.started(healthz, readyz, pages);
        return open(host, port, EndpointProtection.NONE, telemetry, status, HeapShare.ADMIN_HTTP.bytes());
    }

    /**
     * Opens the endpoint.
     *
     * @param port 0 for any free port
     * @throws IOException if the port cannot be opened; the broker then logs this and runs without the endpoint
     */
    static AdminEndpoint open(
            String host,
            int port,
            EndpointProtection protection,
            Telemetry telemetry,
            NodeStatus status,
            long heapBytes)
            throws IOException {
        var endpoint = new AdminEndpoint(protection, telemetry, status, heapBytes);
        status.addPagesTo(endpoint);
        endpoint.port = endpoint.server.listen(host, port, protection.tls());
        return endpoint;
    }

    public int port() {
        return port;
    }

    public AuditTrail audit() {
        return protection.audit();
    }

    public HttpRoutes routes() {
        return routes;
    }

    /**
     * Adds a page that reads the node's memory. Such pages are created one at a time, and not during a scrape.
     *
     * @param text may block for a few seconds; empty if there is no such page
     */
    public void addTextPage(String path, Function<HttpCall, Optional<HttpReply>> text) {
        routes.add(HttpRoute.get(
                path, noOtherSite, call -> createPage(() -> textPage(call, text), HttpReply.text(503, BUSY))));
    }

    /** Sets how to recognise a request that the script of another web site may have sent through a visitor's browser. */
    public void refuseOtherSites(Predicate<HttpCall> test) {
        isOfOtherSite = test;
    }

    @Override
    public void close() {
        server.close();
    }

    private Optional<HttpReply> refusalOfOtherSite(HttpCall call) {
        if (!isOfOtherSite.test(call)) {
            return Optional.empty();
        }
        return Optional.of(HttpReply.text(
                403,
                "Browsers cannot open this page by this name, because another site could use such a name to"
                        + " read it. Use the IP address or the host name of the node."));
    }

    private Optional<HttpReply> refusalOfMetrics(HttpCall call) {
        var refusal = refusalOfOtherSite(call);
        if (refusal.isPresent() || protection.showsMetricsTo(call.header("Authorization"))) {
            return refusal;
        }
        if (call.header("Authorization") != null) {
            var actor = new AuditActor(null, call.from().getAddress(), AdminListener.NAME, "");
            protection.audit().failedLogin(actor, "wrong token for /metrics");
        }
        return Optional.of(HttpReply.text(
                        401, "Send the header \"Authorization: Bearer TOKEN\" with the value of admin.metrics.token.")
                .with("WWW-Authenticate", "Bearer"));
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

    private HttpReply textPage(HttpCall call, Function<HttpCall, Optional<HttpReply>> text) {
        if (!telemetry.beginCollecting()) {
            return HttpReply.text(503, BUSY);
        }
        try {
            return text.apply(call).orElseGet(() -> noSuchPage(call));
        } finally {
            telemetry.endCollecting();
        }
    }

    private HttpReply noSuchPage(HttpCall call) {
        if (!call.isRead()) {
            return HttpReply.text(405, "Only GET and HEAD are served here.").with("Allow", "GET, HEAD");
        }
        return status.hasStarted()
                ? HttpReply.text(
                        404,
                        "The pages are /metrics, /healthz, /readyz, /insyncz, /groups and /groups/NAME/rebalances. Escape"
                                + " NAME as in any URL.")
                : HttpReply.text(503, status.starting());
    }

    private HttpReply metrics(HttpCall call) {
        var body = call.isHead() ? new byte[0] : createPage(page::text, null);
        return body == null ? HttpReply.text(503, BUSY) : new HttpReply(200, METRICS, ByteBuffer.wrap(body));
    }

    private HttpRoute<Void> check(String path, Supplier<CheckResult> check) {
        return HttpRoute.get(path, noOtherSite, call -> {
            var result = check.get();
            return HttpReply.text(result.passes() ? 200 : 503, result.text());
        });
    }
}
