package io.barnabas.broker.tool.cluster;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.broker.tool.launch.CommandRefusedException;
import io.barnabas.protocol.Uuid;

/** Decides which nodes of a cluster on this machine vote, and keeps their addresses in all files. */
record LocalVoters(LocalCluster cluster) {
    static final int MOST = 5;
    static final String SERVERS = "controller.quorum.bootstrap.servers";

    /**
     * Chooses new voters so that there are 3 or 5. One more than that outlasts no more failures, and two voters even
     * stop when either does.
     *
     * @param candidates running controllers
     */
    static List<Integer> toPromote(Collection<Integer> voters, Collection<Integer> candidates) {
        var others =
                candidates.stream().filter(id -> !voters.contains(id)).sorted().toList();
        int possible = Math.min(MOST, voters.size() + others.size());
        int wanted = possible % 2 == 0 ? possible - 1 : possible;
        return others.subList(0, Math.max(0, wanted - voters.size()));
    }

    List<Integer> controllers() {
        return cluster.nodes().stream()
                .filter(id -> cluster.settings(id).list("process.roles").contains("controller"))
                .toList();
    }

    /** The controllers that could get a vote now. */
    List<Integer> running(ClusterMembers members) {
        return controllers().stream().filter(members::isUnfenced).toList();
    }

    /** Whether a file still has the list of voters with which earlier releases created a cluster. */
    boolean areFixed() {
        return cluster.nodes().stream()
                .anyMatch(id ->
                        !cluster.settings(id).text("controller.quorum.voters").isEmpty());
    }

    void promote(int id, ClusterMembership membership) throws IOException, InterruptedException {
        var settings = cluster.settings(id);
        var named = settings.text("metadata.log.dir");
        var directory = named.isEmpty()
                ? settings.directoriesFrom(cluster.home()).get(0)
                : cluster.home().resolve(named);
        var directoryId = DirectoryIdentity.read(directory).directoryId().orElse(Uuid.ZERO);
        membership.addVoter(id, directoryId, listener(id), address(id));
    }

    private String listener(int id) {
        return cluster.settings(id).list("controller.listener.names").stream()
                .findFirst()
                .orElseThrow(() ->
                        new CommandRefusedException(cluster.file(id) + " does not set controller.listener.names."));
    }

    /** The addresses of the controller listeners that need neither TLS nor authentication. */
    List<HostPort> openAddresses() {
        return controllers().stream()
                .filter(id -> cluster.settings(id).list("listener.security.protocol.map").stream()
                        .filter(entry -> entry.startsWith(listener(id) + ":"))
                        .allMatch(entry -> entry.endsWith(":PLAINTEXT")))
                .map(this::address)
                .toList();
    }

    private HostPort address(int id) {
        var settings = cluster.settings(id);
        var prefix = listener(id) + "://";
        return Stream.concat(settings.list("advertised.listeners").stream(), settings.list("listeners").stream())
                .filter(listener -> listener.startsWith(prefix))
                .map(listener -> HostPort.parse(listener.substring(prefix.length())))
                .map(found -> found.host().isEmpty() ? new HostPort("localhost", found.port()) : found)
                .findFirst()
                .orElseThrow(() ->
                        new CommandRefusedException(cluster.file(id) + " has no listener " + prefix + "HOST:PORT."));
    }

    /** Names all controllers in all files, so that a node finds the quorum whichever of them are removed later. */
    void writeAddresses() throws IOException {
        var servers = controllers().stream().map(id -> address(id).toString()).collect(Collectors.joining(","));
        for (int id : cluster.nodes()) {
            var known = cluster.settings(id).text(SERVERS);
            if (!known.isEmpty() && !known.equals(servers)) {
                new NodeFile(cluster.file(id)).set(SERVERS, servers).write(cluster.file(id));
            }
        }
    }
}
