package io.barnabas.broker.tool.cluster;

import java.util.Optional;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.client.connection.ClusterCheck;
import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.tool.terminal.Streams;

/** How every command reaches the cluster that it has chosen. It connects when the command first needs a client. */
public final class ClusterConnection implements AutoCloseable {
    private static final int RETRY_MS = 10_000;

    /** Long enough for the election of a controller after one has hung. */
    static final int CLUSTER_RETRY_MS = 30_000;

    private final TargetCluster target;
    private final int retryMs;
    private final Streams streams;
    private final ClientPlatform platform;
    private final ClusterCheck check;
    private Optional<String> notice;
    private ClientSecurity security;
    private Client client;

    private ClusterConnection(
            TargetCluster target,
            int retryMs,
            boolean changesCluster,
            Streams streams,
            ClientPlatform platform,
            ClusterCheck check) {
        this.target = target;
        this.retryMs = retryMs;
        this.streams = streams;
        this.platform = platform;
        this.check = check;
        notice = target.notice(changesCluster, streams.progress());
    }

    public static ClusterConnection of(
            ClusterChoice choice,
            boolean changesCluster,
            Streams streams,
            ClientPlatform platform,
            ClusterCheck check) {
        var target = choice.target(ClusterChoice.Preference.SINGLE_BROKER);
        return new ClusterConnection(target, RETRY_MS, changesCluster, streams, platform, check);
    }

    /** For the commands below "cluster", which prefer the local cluster. */
    public static ClusterConnection ofClusterCommand(
            ClusterChoice choice,
            boolean changesCluster,
            Streams streams,
            ClientPlatform platform,
            ClusterCheck check) {
        var target = choice.targetOfClusterCommand(changesCluster);
        return new ClusterConnection(target, CLUSTER_RETRY_MS, changesCluster, streams, platform, check);
    }

    public TargetCluster target() {
        return target;
    }

    /** The ports of a local cluster may lead to another while its nodes are stopped, so its folder tells the id. */
    ClusterCheck check() {
        target.local()
                .ifPresent(local -> local.clusterId().ifPresent(id -> check.expect(id, "the folder " + local.home())));
        return check;
    }

    /** Tells the user the cluster, if that is due, but only once. */
    void announce() {
        notice.ifPresent(streams.err()::println);
        notice = Optional.empty();
    }

    public ClientSecurity security() {
        if (security == null) {
            security = target.file().security(streams.err()::println);
        }
        return security;
    }

    public Client client() {
        return client(clientId());
    }

    /** The id counts only in the first call. */
    public Client client(String clientId) {
        if (client == null) {
            announce();
            client = connect(clientId);
            client.onLongWait(streams.err()::println);
            if (target.local().isEmpty()) {
                client.compareBootstrap();
            }
        }
        return client;
    }

    /** A further client, which the caller closes. */
    public Client connect() {
        return connect(clientId());
    }

    private Client connect(String clientId) {
        // bin/barnabas sets this after it has waited for the build of a broker that starts next.
        int connectMs = Integer.getInteger("barnabas.connect.ms", 0);
        return platform.connect(target.bootstrap(), clientId, Client.Limits.patient(connectMs, retryMs), security())
                .useClusterCheck(check());
    }

    private String clientId() {
        return target.file().get("client.id").orElse("barnabas");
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
