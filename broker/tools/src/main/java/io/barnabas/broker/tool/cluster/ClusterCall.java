package io.barnabas.broker.tool.cluster;

import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.tool.balance.MoveOptions;
import io.barnabas.broker.tool.launch.CommandRefusedException;
import io.barnabas.broker.tool.launch.LauncherInvocation;
import io.barnabas.broker.tool.launch.LauncherOptions;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** The arguments of an {@link ClusterAction}, and the cluster that they name. It connects when a command first needs it. */
final class ClusterCall implements AutoCloseable {
    static final String YES = "--yes";
    static final String JSON = "--json";
    static final String RATE = "--rate";

    /** Long enough for the election of a controller after one has hung. */
    private static final int RETRY_MS = 30_000;

    private final LauncherOptions options;
    private final LauncherInvocation invocation;
    private final ClientPlatform platform;
    private final boolean changesCluster;
    private TargetCluster target;
    private ClientSecurity security;
    private Client client;

    ClusterCall(
            LauncherOptions options, LauncherInvocation invocation, ClientPlatform platform, boolean changesCluster) {
        this.changesCluster = changesCluster;
        this.platform = platform;
        this.options = options;
        this.invocation = invocation;
    }

    LauncherOptions options() {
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
        return options.word("node").map(ClusterCall::nodeId);
    }

    static int nodeId(String given) {
        if (!given.matches("[0-9]{1,10}") || Long.parseLong(given) > Integer.MAX_VALUE) {
            throw new CommandRefusedException("\"" + given + "\" is not the number of a node.");
        }
        return Integer.parseInt(given);
    }

    /** Refuses a node, for a command that is about the whole cluster. */
    void needNoNode() {
        options.word("node").ifPresent(word -> {
            throw options.wrong("\"" + word + "\" is one word too many.");
        });
    }

    /** The folder of the cluster on this machine, which may not exist. */
    LocalCluster folder() {
        return new LocalCluster(invocation.dataDirectory(options.value("--data"), "cluster"));
    }

    /** The words with which the user has chosen the cluster, for a command that is printed. They are not quoted. */
    List<String> clusterOptions() {
        return ClusterOptions.of(options).words();
    }

    ClusterChoice choice() {
        return new ClusterChoice(ClusterOptions.of(options), invocation.shell());
    }

    TargetCluster target() {
        if (target == null) {
            target = choice().targetOfClusterCommand(changesCluster);
            target.notice(changesCluster, invocation.isWatched()).ifPresent(invocation.err()::println);
        }
        return target;
    }

    private ClientSecurity security() {
        if (security == null) {
            security = target().file().security(invocation.err()::println);
        }
        return security;
    }

    /** A client that has reached a broker. From then on it waits for brokers and controllers that restart. */
    Client client() {
        if (client == null) {
            target().local().ifPresent(cluster -> new NodeProcesses(cluster, invocation).needOneRunning());
            client = platform.connect(target().bootstrap(), "barnabas", Client.Limits.patient(0, RETRY_MS), security());
            client.onLongWait(invocation.err()::println);
            client.metadata(List.of(), false);
            target().checkIdentity(client);
            client.waitForBrokers(RETRY_MS);
        }
        return client;
    }

    /** Asks all nodes for their state. */
    ClusterState state() {
        var local = target().local();
        if (local.isEmpty()) {
            return new ClusterQuestions(platform, Map.of(), security(), id -> null, invocation.err()::println)
                    .ask(target().bootstrap());
        }
        var nodes = new NodeProcesses(local.get(), invocation);
        nodes.needOneRunning();
        var addresses = local.get().addresses(target().file().protocol());
        try {
            return new ClusterQuestions(platform, addresses, security(), nodes::age, invocation.err()::println)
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

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
        if (security != null) {
            security.close();
        }
    }
}
