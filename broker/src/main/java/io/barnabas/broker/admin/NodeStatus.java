package io.barnabas.broker.admin;

import java.util.function.Function;
import java.util.function.Supplier;

import io.barnabas.broker.http.HttpCall;
import io.barnabas.broker.http.HttpReply;
import io.barnabas.broker.telemetry.AdminEndpoint;
import io.barnabas.broker.telemetry.CheckResult;

/**
 * What the admin endpoints say about this node. They open before anything else, so that an orchestrator does not kill a
 * node that recovers its logs or waits for the others. Until the node has started, it is healthy but not ready. Any
 * thread.
 */
public final class NodeStatus implements AdminEndpoint.Pages {
    private volatile String startStep = "opens its directories";
    /** Null until the node has started. */
    private volatile Started started;

    private record Started(
            Supplier<CheckResult> healthz,
            Supplier<CheckResult> readyz,
            Supplier<CheckResult> insyncz,
            AdminEndpoint.Pages pages) {}

    /** Says what the node does now. {@code step} continues the sentence "It ...". */
    public void starting(String step) {
        startStep = step;
    }

    /** For a node without replicas, which is in sync when it is ready. */
    public void started(Supplier<CheckResult> healthz, Supplier<CheckResult> readyz, AdminEndpoint.Pages pages) {
        started(healthz, readyz, readyz, pages);
    }

    public void started(
            Supplier<CheckResult> healthz,
            Supplier<CheckResult> readyz,
            Supplier<CheckResult> insyncz,
            AdminEndpoint.Pages pages) {
        started = new Started(healthz, readyz, insyncz, pages);
    }

    public CheckResult healthz() {
        var node = started;
        return node == null ? CheckResult.pass("ok\n" + starting()) : node.healthz.get();
    }

    public CheckResult readyz() {
        var node = started;
        return node == null ? CheckResult.fail(starting()) : node.readyz.get();
    }

    @Override
    public CheckResult insyncz() {
        var node = started;
        return node == null ? CheckResult.fail(starting()) : node.insyncz.get();
    }

    private String starting() {
        return "The node is starting. It " + startStep + ".";
    }

    @Override
    public Answer page(String path, String query) {
        var node = started;
        return node == null ? new Answer(503, starting()) : node.pages.page(path, query);
    }

    @Override
    public Function<HttpCall, HttpReply> web(String path) {
        var node = started;
        return node == null ? null : node.pages.web(path);
    }

    /** The names of the node are not known during the start. Its pages then show nothing about topics or clients. */
    @Override
    public boolean isForeign(HttpCall call) {
        var node = started;
        return node != null && node.pages.isForeign(call);
    }
}
