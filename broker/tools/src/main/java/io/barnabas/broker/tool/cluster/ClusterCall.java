package io.barnabas.broker.tool.cluster;

import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.text.ShellWords;
import io.barnabas.broker.tool.balance.MoveOptions;
import io.barnabas.broker.tool.launch.CommandArguments;
import io.barnabas.broker.tool.launch.CommandRefusedException;
import io.barnabas.broker.tool.launch.LauncherInvocation;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** What the commands below {@code barnabas cluster} share: their arguments, and the cluster that these name. */
public final class ClusterCall {
    static final String YES = "--yes";
    static final String JSON = "--json";
    static final String RATE = "--rate";

    private final CommandArguments options;
    private final LauncherInvocation invocation;
    private final ClientPlatform platform;
    private final Supplier<ClusterConnection> connection;
    private final Predicate<String> consent;
    private boolean hasReachedBroker;

    /**
     * @param connection always gives the same one, and is asked only if the command needs it
     * @param consent asks a question if there is a terminal
     */
    public ClusterCall(
            CommandArguments options,
            LauncherInvocation invocation,
            ClientPlatform platform,
            Supplier<ClusterConnection> connection,
            Predicate<String> consent) {
        this.options = options;
        this.invocation = invocation;
        this.platform = platform;
        this.connection = connection;
        this.consent = consent;
    }

    /** For a change that loses data. */
    boolean isConfirmed(String question) {
        return options.has(YES) || consent.test(question);
    }

    CommandArguments options() {
        return options;
    }

    LauncherInvocation invocation() {
        return invocation;
    }

    ClientClock clock() {
        return platform.clock(() -> false);
    }

    Streams streams() {
        return new Streams(InputStream.nullInputStream(), invocation.out(), invocation.err(), invocation.isWatched());
    }

    MoveOptions moveOptions() {
        var rate = OptionalLong.empty();
        for (var text : options.values(RATE)) {
            try {
                rate = MoveOptions.rate(text);
            } catch (IllegalArgumentException e) {
                throw options.wrong(e.getMessage());
            }
        }
        return new MoveOptions(options.has(YES), options.has(JSON), rate);
    }

    NodeChangeReport report() {
        return new NodeChangeReport(invocation.out(), options.has(JSON));
    }

    /** The node that the user has named. */
    Optional<Integer> node() {
        return options.word().map(ClusterCall::nodeId);
    }

    static int nodeId(String given) {
        if (!given.matches("[0-9]{1,10}") || Long.parseLong(given) > Integer.MAX_VALUE) {
            throw new CommandRefusedException("\"" + given + "\" is not the number of a node.");
        }
        return Integer.parseInt(given);
    }

    /** The folder of the cluster on this machine, which may not exist. */
    LocalCluster folder() {
        return new LocalCluster(invocation.dataDirectory(options.value("--data"), "cluster"));
    }

    /** The words with which the user has chosen the cluster, for the end of a command that is printed. */
    String quotedClusterOptions() {
        return ClusterOptions.of(options).words().stream()
                .map(word -> " " + ShellWords.quote(word))
                .collect(Collectors.joining());
    }

    ClusterChoice choice() {
        return new ClusterChoice(ClusterOptions.of(options), invocation.shell());
    }

    TargetCluster target() {
        connection.get().announce();
        return connection.get().target();
    }

    /** A client that has reached a broker. From then on it waits for brokers and controllers that restart. */
    Client client() {
        if (!hasReachedBroker) {
            target().local().ifPresent(cluster -> new NodeProcesses(cluster, invocation).needOneRunning());
            var client = connection.get().client();
            client.metadata(List.of(), false);
            client.waitForBrokers(ClusterConnection.CLUSTER_RETRY_MS);
            hasReachedBroker = true;
        }
        return connection.get().client();
    }

    /** Asks all nodes for their state. */
    ClusterState state() {
        var local = target().local();
        var security = connection.get().security();
        var check = connection.get().check();
        if (local.isEmpty()) {
            return new ClusterQuestions(platform, Map.of(), security, check, id -> null, invocation.err()::println)
                    .ask(target().bootstrap());
        }
        var nodes = new NodeProcesses(local.get(), invocation);
        nodes.needOneRunning();
        var addresses = local.get().addresses(target().file().protocol());
        try {
            return new ClusterQuestions(platform, addresses, security, check, nodes::age, invocation.err()::println)
                    .ask(List.copyOf(addresses.values()));
        } catch (ApiException e) {
            throw e.error() == ErrorCode.BROKER_NOT_AVAILABLE ? withElectorate(e, local.get(), nodes) : e;
        }
    }

    /** A node serves no clients until a controller is active, but its own controller answers. */
    private ApiException withElectorate(ApiException silence, LocalCluster cluster, NodeProcesses nodes) {
        var alive = cluster.nodes().stream().filter(nodes::isAlive).toList();
        var sentences = new ArrayList<>(List.of(silence.getMessage()));
        if (!alive.isEmpty()) {
            sentences.add("These nodes run, and may be starting or waiting for a controller: "
                    + NodeChangeReport.ids(alive) + ".");
        }
        sentences.addAll(
                ClusterQuestions.electorate(platform, new LocalVoters(cluster).openAddresses(), ClientSecurity.NONE)
                        .sentences(false));
        return new ApiException(silence.error(), String.join("\n", sentences));
    }
}
