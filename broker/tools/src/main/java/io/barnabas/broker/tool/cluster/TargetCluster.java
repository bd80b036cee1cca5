package io.barnabas.broker.tool.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

import io.barnabas.broker.client.Addresses;
import io.barnabas.broker.client.HostPort;
import io.barnabas.broker.tool.launch.CommandRefusedException;
import io.barnabas.broker.tool.launch.LauncherInvocation;
import io.barnabas.broker.tool.launch.LauncherOptions;
import io.barnabas.broker.tool.security.ClientFile;

/**
 * The cluster that a command talks to.
 *
 * @param local its folder; empty if the user has named it by an address
 */
record TargetCluster(Optional<LocalCluster> local, List<HostPort> bootstrap, ClientFile file) {
    private static final String CONFIG = "--command-config";
    private static final int DEFAULT_PORT = 9092;

    /** The commands for topics and groups take either name for the server, so these do too. */
    static final List<String> OPTIONS = List.of("--data", "--bootstrap-server", "--server", CONFIG);

    static LocalCluster folder(LauncherOptions options, LauncherInvocation call) {
        return new LocalCluster(call.dataDirectory(options.value("--data"), "cluster"));
    }

    static Optional<String> servers(LauncherOptions options) {
        return options.value("--bootstrap-server").or(() -> options.value("--server"));
    }

    static TargetCluster of(LauncherOptions options, LauncherInvocation call) {
        var servers = servers(options);
        var name = options.value(CONFIG).or(() -> call.variable(ClientFile.VARIABLE));
        if (servers.isEmpty()) {
            var cluster = folder(options, call);
            if (name.isEmpty() || options.has("--data") || !cluster.nodes().isEmpty()) {
                var file = options.has(CONFIG) ? clientFile(name, call) : fileFor(cluster, name, call);
                cluster.need(Optional.empty());
                return new TargetCluster(
                        Optional.of(cluster),
                        List.copyOf(cluster.addresses(file.protocol()).values()),
                        file);
            }
        }
        var file = clientFile(name, call);
        var bootstrap = servers.or(file::servers)
                .orElseThrow(
                        () -> options.wrong("There is no cluster here, and the client file has no bootstrap.servers."));
        return new TargetCluster(Optional.empty(), Addresses.parse(bootstrap, DEFAULT_PORT), file);
    }

    /** The variable may be meant for another cluster. */
    private static ClientFile fileFor(LocalCluster cluster, Optional<String> variable, LauncherInvocation call) {
        if (Files.exists(cluster.adminFile())) {
            return clientFile(Optional.of(cluster.adminFile().toString()), call);
        }
        var file = clientFile(variable, call);
        return cluster.speaks(file.protocol()) ? file : ClientFile.NONE;
    }

    private static ClientFile clientFile(Optional<String> name, LauncherInvocation call) {
        try {
            return name.isPresent()
                    ? ClientFile.read(call.here().resolve(name.get()).toString())
                    : ClientFile.NONE;
        } catch (IOException e) {
            throw new CommandRefusedException(e.getMessage());
        }
    }
}
