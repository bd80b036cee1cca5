package io.barnabas.broker.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.barnabas.broker.telemetry.CheckResult;

/**
 * What the admin endpoints say about this node. They open before anything else, so that an orchestrator does not kill a
 * node that recovers its logs or waits for the others. Until the node has started, it is healthy but not ready. Any
 * thread.
 */
public final class NodeStatus {
    private final List<AdminEndpoint> withoutPages = new ArrayList<>();
    private volatile String startStep = "opens its directories";
    /** Null until the node has started. */
    private volatile Started started;

    private record Started(
            Supplier<CheckResult> healthz,
            Supplier<CheckResult> readyz,
            Supplier<CheckResult> insyncz,
            Consumer<AdminEndpoint> pages) {}

    /** Says what the node does now. {@code step} continues the sentence "It ...". */
    public void starting(String step) {
        startStep = step;
    }

    /** For a node without replicas, which is in sync when it is ready. */
    public void started(Supplier<CheckResult> healthz, Supplier<CheckResult> readyz, Consumer<AdminEndpoint> pages) {
        started(healthz, readyz, readyz, pages);
    }

    /** Says that the node has started. {@code pages} adds its further routes to an endpoint. */
    public synchronized void started(
            Supplier<CheckResult> healthz,
            Supplier<CheckResult> readyz,
            Supplier<CheckResult> insyncz,
            Consumer<AdminEndpoint> pages) {
        withoutPages.forEach(pages);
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

    public CheckResult insyncz() {
        var node = started;
        return node == null ? CheckResult.fail(starting()) : node.insyncz.get();
    }

    String starting() {
        return "The node is starting. It " + startStep + ".";
    }

    boolean hasStarted() {
        return started != null;
    }

    /** Gives an endpoint the node's further pages, now or when the node has started. */
    synchronized void addPagesTo(AdminEndpoint endpoint) {
        if (started == null) {
            withoutPages.add(endpoint);
        } else {
            started.pages.accept(endpoint);
        }
    }
}
