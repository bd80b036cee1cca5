package io.barnabas.broker.tool.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.barnabas.broker.config.AdminListener;
import io.barnabas.broker.text.ShellWords;
import io.barnabas.broker.tool.launch.BackgroundBroker;
import io.barnabas.broker.tool.launch.BrokerSignals;
import io.barnabas.broker.tool.launch.CommandRefusedException;
import io.barnabas.broker.tool.launch.LauncherInvocation;
import io.barnabas.broker.tool.process.BrokerProcess;

/** Starts and stops the nodes of a cluster on this machine. */
final class NodeProcesses {
    private final LocalCluster cluster;
    private final LauncherInvocation call;
    /** The nodes that were running when the command began, by id. */
    private final Map<Integer, BrokerProcess> running;

    private final Map<Integer, BackgroundBroker> launched = new TreeMap<>();
    private final long beganNanos = System.nanoTime();

    private enum Outcome {
        STARTED,
        NEEDS_CONTROLLERS,
        FAILED
    }

    NodeProcesses(LocalCluster cluster, LauncherInvocation call) {
        this.cluster = cluster;
        this.call = call;
        running = running(cluster, call.here());
    }

    /** The processes of the nodes that run, by id. */
    static Map<Integer, BrokerProcess> running(LocalCluster cluster, Path here) {
        var running = new TreeMap<Integer, BrokerProcess>();
        var all = BrokerProcess.all();
        for (int id : cluster.nodes()) {
            all.stream()
                    .filter(process -> isNode(cluster, id, process, here))
                    .findFirst()
                    .ifPresent(process -> running.put(id, process));
        }
        return running;
    }

    /** Its log.dirs alone do not tell, because those of a copied cluster name the data of the original. */
    private static boolean isNode(LocalCluster cluster, int id, BrokerProcess process, Path here) {
        return process.uses(cluster.directory(id))
                || (process.wasStartedWith(cluster.file(id))
                        && cluster
                                .settings(id)
                                .directoriesFrom(process.workingDirectory().orElse(here))
                                .stream()
                                .anyMatch(process::uses));
    }

    /** How long a node has been running; null if that is unknown. */
    Duration age(int id) {
        return Optional.ofNullable(running.get(id))
                .flatMap(process -> process.handle().info().startInstant())
                .map(start -> Duration.between(start, Instant.now()))
                .orElse(null);
    }

    void needOneRunning() {
        if (running.isEmpty()) {
            throw new CommandRefusedException("No node of the cluster in " + cluster.home() + " is running. "
                    + startCommand(Optional.empty()) + " starts all nodes.");
        }
    }

    /** Whether a node's process lives that ran when the command began, or that it has started. */
    boolean isAlive(int id) {
        return Optional.ofNullable(launched.get(id))
                .map(BackgroundBroker::handle)
                .or(() -> Optional.ofNullable(running.get(id)).map(BrokerProcess::handle))
                .filter(ProcessHandle::isAlive)
                .isPresent();
    }

    /** Starts all at the same time, because a node is ready only when more than half run. Returns the exit code. */
    int start(Optional<Integer> node) throws IOException, InterruptedException {
        var ids = node.map(List::of).orElseGet(cluster::nodes);
        ids.forEach(cluster::needOwnData);
        for (int id : ids) {
            if (running.containsKey(id)) {
                call.out().println("Node " + id + " is already running.");
            } else {
                launch(id);
            }
        }
        if (call.isWatched() && !launched.isEmpty()) {
            call.err().println("Starting. This takes a few seconds ...");
        }
        var outcomes = EnumSet.noneOf(Outcome.class);
        for (int id : ids) {
            outcomes.add(await(id, node.isEmpty(), call.out()::println));
        }
        if (outcomes.contains(Outcome.FAILED)) {
            return 1;
        }
        if (outcomes.contains(Outcome.NEEDS_CONTROLLERS)) {
            call.out()
                    .println("Clients can connect when more than half of the controllers run. "
                            + startCommand(Optional.empty()) + " starts all nodes.");
            // Nodes are often started one after the other.
            return node.isPresent() ? 0 : 1;
        }
        call.out().println("Clients connect to " + cluster.bootstrapServers());
        cluster.settings(node.orElse(cluster.nodes().get(0))).list("admin.listeners").stream()
                .findFirst()
                .map(AdminListener::parse)
                .ifPresent(page -> call.out()
                        .println("The web UI is at " + page.url(page.address().port())));
        LocalRegistry.sentence(cluster.registryUrls()).ifPresent(call.out()::println);
        return 0;
    }

    private void launch(int id) throws IOException {
        var daemon = BackgroundBroker.start(
                call,
                cluster.settings(id),
                List.of(cluster.file(id).toString()),
                cluster.logs(id),
                BackgroundBroker.USUAL_NAME);
        launched.put(id, daemon);
        if (daemon.outputBegin().isPresent()) {
            PendingStart.begin(
                    cluster.logs(id), daemon.handle(), daemon.outputBegin().getAsLong());
        }
    }

    /** Starts a node unless it runs, and tells whether it serves clients now. */
    boolean ensureRunning(int id, Consumer<String> sentences) throws IOException, InterruptedException {
        if (!running.containsKey(id)) {
            launch(id);
        }
        return await(id, true, sentences) == Outcome.STARTED;
    }

    void ensureStopped(int id, Consumer<String> sentences) throws IOException, InterruptedException {
        if (running.containsKey(id)) {
            end("TERM", Optional.of(id));
            sentences.accept("Node " + id + " has stopped.");
        }
    }

    private Outcome await(int id, boolean withOthers, Consumer<String> sentences)
            throws IOException, InterruptedException {
        var daemon = launched.get(id);
        var start = PendingStart.of(
                cluster.logs(id), daemon == null ? running.get(id).handle() : daemon.handle());
        var controllers = new LocalVoters(cluster).controllers();
        BooleanSupplier mayElect =
                () -> 2 * controllers.stream().filter(this::isAlive).count() > controllers.size();
        start.await(id, beganNanos, mayElect, call.err()::println);
        if (daemon != null && !report(id, daemon, withOthers, sentences)) {
            return Outcome.FAILED;
        }
        // The node may have got its controller while the report waited for one.
        start.await(id, beganNanos, mayElect, call.err()::println);
        if (start.hasStarted()) {
            return Outcome.STARTED;
        }
        if (isAlive(id) && start.waitsForController() && !mayElect.getAsBoolean()) {
            return Outcome.NEEDS_CONTROLLERS;
        }
        call.err()
                .println("barnabas: Node " + id
                        + (isAlive(id) ? " has not started within ten minutes, and keeps trying" : " has ended")
                        + ". Its log is in " + cluster.logs(id) + ".");
        return Outcome.FAILED;
    }

    /** Returns false if the node has ended. What a single start would print goes into its file start.out. */
    private boolean report(int id, BackgroundBroker daemon, boolean withOthers, Consumer<String> sentences)
            throws IOException, InterruptedException {
        var lines = new ArrayList<String>();
        try {
            var state = daemon.await(lines::add, withOthers);
            lines.add(state);
            sentences.accept("Node " + id + ": " + state);
            return true;
        } catch (CommandRefusedException failed) {
            lines.add(failed.getMessage());
            if (failed.getMessage().contains("BindException")) {
                adviceOnSharedPorts(id).ifPresent(lines::add);
            }
            call.err().println("barnabas: Node " + id + " did not start:\n" + String.join("\n", lines));
            return false;
        } finally {
            Files.write(cluster.logs(id).resolve("start.out"), lines);
        }
    }

    private Optional<String> adviceOnSharedPorts(int id) {
        var agents = Stream.of("EXTRA_ARGS", "KAFKA_OPTS")
                .filter(name -> call.variable(name).orElse("").contains("-javaagent"));
        return Stream.concat(call.variable("JMX_PORT").map(port -> "JMX_PORT").stream(), agents)
                .reduce((first, second) -> first + " and " + second)
                .map(names ->
                        "Each node gets " + names + ", but only one can listen on a port. Set another port, and run "
                                + startCommand(Optional.of(id)) + ".");
    }

    void stop(Optional<Integer> node) throws IOException, InterruptedException {
        end("TERM", node);
        call.out()
                .println("Stopped " + node.map(id -> "node " + id + " of ").orElse("") + "the cluster in "
                        + cluster.home() + ". " + startCommand(node) + " starts it again.");
    }

    void kill(int node) throws IOException, InterruptedException {
        end("KILL", Optional.of(node));
        call.out().println("Killed node " + node + ". " + startCommand(Optional.of(node)) + " starts it again.");
    }

    /** The command in quotes, as the user can paste it into a shell. */
    private String startCommand(Optional<Integer> node) {
        return "\"barnabas cluster start" + node.map(id -> " " + id).orElse("") + dataOption(cluster, call) + '"';
    }

    /** What a command needs at its end to find this cluster; empty for the usual folder. */
    static String dataOption(LocalCluster cluster, LauncherInvocation call) {
        return cluster.home().equals(call.here().resolve("cluster")) ? "" : " --data " + shellWord(cluster.home());
    }

    static String shellWord(Path path) {
        return ShellWords.quote(path.toString());
    }

    private void end(String signal, Optional<Integer> node) throws IOException, InterruptedException {
        if (node.isPresent() && !running.containsKey(node.get())) {
            throw new CommandRefusedException("Node " + node.get() + " is not running.");
        }
        needOneRunning();
        var processes = node.map(id -> List.of(running.get(id))).orElse(List.copyOf(running.values()));
        for (var process : processes) {
            BrokerSignals.send(signal, process);
        }
        BrokerSignals.awaitEnd(processes, notice -> {});
    }
}
