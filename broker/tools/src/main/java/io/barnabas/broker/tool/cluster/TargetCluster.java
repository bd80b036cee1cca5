package io.barnabas.broker.tool.cluster;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.broker.tool.security.ClientFile;

/**
 * The cluster that a command talks to, as {@link ClusterChoice} has found it.
 *
 * @param local its folder, if it is the local cluster
 * @param origin what has chosen it, in words for the user
 */
public record TargetCluster(
        Optional<LocalCluster> local, List<HostPort> bootstrap, ClientFile file, String origin, Clarity clarity) {
    /** How well the user can tell the cluster without being told. */
    public enum Clarity {
        /** The command line has its address or folder. */
        TYPED,
        /** A file, a variable or a default has chosen it. */
        IMPLIED,
        /** The user may well have meant another. */
        CONTESTED
    }

    public String servers() {
        return bootstrap.stream().map(HostPort::toString).collect(Collectors.joining(","));
    }

    /** The line that tells the user the cluster, if one is due. */
    public Optional<String> notice(boolean changesCluster, boolean isWatched) {
        boolean isDue = clarity == Clarity.CONTESTED || (changesCluster && (isWatched || clarity == Clarity.IMPLIED));
        return isDue
                ? Optional.of(TerminalEscapes.name("Cluster: " + servers() + " (" + origin + ")"))
                : Optional.empty();
    }
}
