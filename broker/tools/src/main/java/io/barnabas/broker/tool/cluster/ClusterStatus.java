package io.barnabas.broker.tool.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ErrorCategories;
import io.barnabas.broker.client.TieringAdmin;
import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.doctor.Doctor;
import io.barnabas.broker.client.doctor.FindingKind;
import io.barnabas.broker.client.doctor.MirrorFindings;
import io.barnabas.broker.client.doctor.Severity;
import io.barnabas.broker.client.fault.FaultAdmin;
import io.barnabas.broker.text.Table;
import io.barnabas.broker.tool.balance.MoveJobNotice;
import io.barnabas.broker.tool.restore.StrayReplica;
import io.barnabas.protocol.ApiException;

/**
 * {@code barnabas cluster status}: prints the state of a cluster, or whether one node can be restarted.
 *
 * @param waits whether to ask again as long as the answer may get better
 * @param dataOption see {@link ClusterState#lines}
 */
public record ClusterStatus(
        NodeChangeReport report,
        Optional<Integer> node,
        boolean waits,
        Optional<String> dataOption,
        ClientClock clock) {
    /** The exit code if the cluster responds but something is wrong. */
    private static final int NOT_WHOLE = 2;

    /** How long commands wait for nodes that may be starting. */
    static final Duration PATIENCE = Duration.ofMinutes(10);

    private static final int PAUSE_MS = 500;

    private static final Set<FindingKind> ALREADY_SHOWN =
            Set.of(FindingKind.PARTITION_OFFLINE, FindingKind.PARTITION_READ_ONLY);

    public static int run(ClusterCall call) throws InterruptedException {
        var node = call.node();
        call.target().local().ifPresent(cluster -> cluster.need(node));
        var report = call.report();
        var dataOption = call.target().local().map(cluster -> NodeProcesses.dataOption(cluster, call.invocation()));
        var last = new AtomicReference<ClusterState>();
        int code = new ClusterStatus(report, node, call.options().has("--wait"), dataOption, call.clock())
                .show(() -> last.updateAndGet(earlier -> call.state()), state -> wayBack(call, state));
        if (node.isEmpty()) {
            var urls = call.target().local().map(LocalCluster::registryUrls).orElse(List.of());
            LocalRegistry.sentence(urls)
                    .ifPresent(sentence -> report.tell("schemaRegistry", sentence, Map.of("urls", urls)));
            faultNotice(call, last.get()).ifPresent(report::note);
        }
        List<String> findings = List.of();
        // While nodes are down, further questions would only delay the report.
        if (node.isEmpty()
                && last.get().controllerId() >= 0
                && last.get().nodes().stream().allMatch(ClusterState.Node::works)) {
            var urgent = urgentFindings(call.client());
            // These questions would wait for a disk that hangs.
            if (!urgent.hasHungDisk()) {
                MoveJobNotice.sentence(call.client()).ifPresent(report::note);
                StrayReplica.notice(call.client()).ifPresent(report::note);
                storeProblems(call.client()).forEach(report::note);
            }
            findings = urgent.sentences();
            findings.forEach(report::note);
        }
        if (node.isEmpty() && !report.isJson() && (code != 0 || !findings.isEmpty())) {
            report.note("\"barnabas doctor" + call.quotedClusterOptions() + "\" shows causes and remedies.");
        }
        return code;
    }

    private static Optional<WayBack> wayBack(ClusterCall call, ClusterState state) {
        try {
            return state.nodes().stream().anyMatch(ClusterState.Node::works)
                    ? WayBack.ask(call.client(), state)
                    : Optional.empty();
        } catch (ApiException e) {
            return Optional.empty();
        }
    }

    private static Optional<String> faultNotice(ClusterCall call, ClusterState state) {
        var working = state.nodes().stream()
                .filter(ClusterState.Node::works)
                .map(ClusterState.Node::id)
                .toList();
        try {
            return working.isEmpty() ? Optional.empty() : new FaultAdmin(call.client()).notice(working);
        } catch (ApiException e) {
            return Optional.empty();
        }
    }

    private record UrgentFindings(List<String> sentences, boolean hasHungDisk) {}

    /** The critical findings, and those of a mirror. Like the store's problems, they do not change the exit code. */
    private static UrgentFindings urgentFindings(Client client) {
        try {
            var findings = new Doctor(client)
                    .examineWithoutGroups().findings().stream()
                            .filter(finding -> finding.severity() == Severity.CRITICAL
                                    || MirrorFindings.KINDS.contains(finding.kind()))
                            .filter(finding -> !ALREADY_SHOWN.contains(finding.kind()))
                            .toList();
            return new UrgentFindings(
                    findings.stream()
                            .map(finding -> Table.visible(finding.summary()))
                            .toList(),
                    findings.stream().anyMatch(finding -> finding.kind() == FindingKind.DISK_HUNG));
        } catch (ApiException e) {
            return new UrgentFindings(List.of("The doctor's checks did not run. " + e.getMessage()), false);
        }
    }

    /** They do not change the exit code: scripts wait for it between restarts, and a restart may be the remedy. */
    private static List<String> storeProblems(Client client) {
        try {
            var admin = new TieringAdmin(client);
            var problems = admin.problems(client.brokerIds()).entrySet().stream()
                    .map(problem -> "Broker " + problem.getKey() + ": " + Table.visible(problem.getValue()));
            return Stream.concat(problems, admin.leftOutNotice(client.brokerIds()).map(Table::visible).stream())
                    .toList();
        } catch (ApiException e) {
            return List.of();
        }
    }

    int show(Supplier<ClusterState> ask) throws InterruptedException {
        return show(ask, state -> Optional.empty());
    }

    /** Returns the exit code. */
    int show(Supplier<ClusterState> ask, Function<ClusterState, Optional<WayBack>> wayBack)
            throws InterruptedException {
        long endMs = clock.nowMs() + PATIENCE.toMillis();
        boolean hasTold = false;
        while (true) {
            boolean mayWait = waits && clock.nowMs() < endMs;
            String obstacle;
            try {
                var state = ask.get();
                if (!mayWait || !mayGetBetter(state)) {
                    return print(state, node.isEmpty() ? wayBack.apply(state) : Optional.empty());
                }
                obstacle = node.flatMap(state::obstacleToRestart).orElse("Not all nodes are up and in sync.");
            } catch (ApiException e) {
                if (!mayWait || !ErrorCategories.isTemporary(e.error())) {
                    throw e;
                }
                obstacle = e.getMessage().replace('\n', ' ');
            }
            if (!hasTold) {
                report.note(obstacle + " Waiting ...");
            }
            hasTold = true;
            clock.sleep(PAUSE_MS);
        }
    }

    private int print(ClusterState state, Optional<WayBack> wayBack) {
        var obstacle = node.flatMap(state::obstacleToRestart);
        var facts = new HashMap<>(state.facts());
        node.ifPresent(id -> facts.put("canRestart", obstacle.isEmpty()));
        var lines = new ArrayList<>(node.map(id -> List.of(obstacle.orElse("Node " + id + " can be restarted now.")))
                .orElseGet(() -> state.lines(dataOption)));
        wayBack.ifPresent(way -> {
            facts.put("wayBack", way.facts());
            lines.addAll(way.lines());
        });
        if (report.isJson()) {
            report.tell("status", String.join("\n", lines), facts);
        } else {
            lines.forEach(report.out()::println);
        }
        return (node.isEmpty() ? state.isWhole() : obstacle.isEmpty()) ? 0 : NOT_WHOLE;
    }

    private boolean mayGetBetter(ClusterState state) {
        return state.lockedOut().isEmpty() && (node.isEmpty() ? !state.isWhole() : state.mustWaitForOthers(node.get()));
    }
}
