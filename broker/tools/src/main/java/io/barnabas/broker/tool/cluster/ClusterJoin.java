package io.barnabas.broker.tool.cluster;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.connection.ClusterCheck;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.QuorumVoter;
import io.barnabas.broker.tool.launch.CommandRefusedException;
import io.barnabas.broker.tool.launch.ShellContext;
import io.barnabas.broker.tool.security.MissingRight;
import io.barnabas.protocol.ApiException;

/** What {@code barnabas format --join} asks the cluster, and tells the user. */
public final class ClusterJoin {
    private static final int RETRY_MS = 10_000;

    private final BrokerConfig config;
    private final NodeChangeReport report;

    public ClusterJoin(BrokerConfig config, PrintStream out, boolean isJson) {
        this.config = config;
        report = new NodeChangeReport(out, isJson);
    }

    /**
     * Returns the id of the cluster, or throws a {@link CommandRefusedException} if this node could not join it.
     *
     * @param isFormatted whether all directories of the node are formatted, so that a running node may be this one
     */
    public String clusterId(
            String servers, Optional<String> clientFile, boolean isFormatted, Consumer<String> notices) {
        JoiningFile.check(config, this::warn);
        try {
            var options = new ClusterOptions(Optional.of(servers), Optional.empty(), Optional.empty(), clientFile);
            var target = new ClusterChoice(options, ShellContext.ofThisProcess())
                    .target(ClusterChoice.Preference.SINGLE_BROKER);
            var file = target.file();
            var bootstrap = target.bootstrap();
            try (var security = file.security(notices);
                    var client = new Client(bootstrap, "barnabas", Client.Limits.patient(0, RETRY_MS), security)) {
                client.useClusterCheck(ClusterCheck.stopping()).compareBootstrap();
                client.onLongWait(notices);
                client.metadata(List.of(), false);
                var membership = new ClusterMembership(client);
                var members = membership.read();
                needOthers(members);
                if (!isFormatted && membership.runs(config.nodeId())) {
                    throw new CommandRefusedException(
                            "Node " + config.nodeId() + " is running in this cluster. Choose another node.id;"
                                    + " these are in use: " + NodeChangeReport.ids(members.ids()) + ".");
                }
                if (!isFormatted && members.ids().contains(config.nodeId())) {
                    needOtherCopies(client, membership.read());
                    report.note("The cluster has a node " + config.nodeId() + " that is down. This one takes its place,"
                            + " and copies its replicas from the others.");
                }
                var addresses = new JoiningAddresses(config, client, members, this::warn);
                addresses.check();
                if (config.isBroker()) {
                    addresses
                            .brokerToAsk(bootstrap)
                            .ifPresent(broker -> JoiningListeners.check(config, client, broker, this::warn));
                }
                var lack = JoiningStore.lack(config, client);
                if (lack.isPresent() && !isFormatted) {
                    throw new CommandRefusedException(lack.get());
                }
                lack.ifPresent(this::warn);
                return members.clusterId();
            }
        } catch (ApiException e) {
            throw new CommandRefusedException(e.getMessage()
                    + MissingRight.explain(e.error(), List.of())
                            .map("\n"::concat)
                            .orElse(""));
        } catch (IllegalArgumentException e) {
            throw new CommandRefusedException(e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandRefusedException("The command was interrupted.");
        }
    }

    private void warn(String sentence) {
        report.note("Warning: " + sentence);
    }

    /** An empty node with this id could become the leader, and lock out the node that has the records. */
    private void needOtherCopies(Client client, ClusterMembers members) {
        ClusterQuestions.needAllTopics(client);
        int id = config.nodeId();
        for (var topic : client.metadata(null, false).topics()) {
            for (var partition : topic.partitions()) {
                if (partition.replicaNodes().contains(id)
                        && partition.isrNodes().stream().noneMatch(other -> other != id && members.isUnfenced(other))) {
                    throw new CommandRefusedException(
                            "Node " + id + " is down, and no running broker has all records of " + topic.name()
                                    + "-" + partition.partitionIndex()
                                    + ". Choose another node.id. If its disk is lost for good,"
                                    + " format with --cluster-id " + members.clusterId()
                                    + " --no-initial-controllers instead.");
                }
            }
        }
    }

    /** No formatting keeps a node with these settings from founding a quorum. */
    private void needOthers(ClusterMembers members) {
        var voters = List.copyOf(members.voters().keySet());
        var configured =
                config.quorumVoters().stream().map(QuorumVoter::id).sorted().toList();
        if (config.isController() && !configured.isEmpty() && !configured.equals(voters)) {
            throw new CommandRefusedException(
                    "controller.quorum.voters names the voters " + NodeChangeReport.ids(configured)
                            + ", but the cluster"
                            + " has " + NodeChangeReport.ids(voters) + ". Replace this key by " + LocalVoters.SERVERS
                            + " with the"
                            + " addresses of the cluster's controllers.");
        }
        if (config.isSingleVoter()) {
            throw new CommandRefusedException(
                    "The configuration names no other controller, so this node would found a cluster of its"
                            + " own. Set " + LocalVoters.SERVERS + " to the addresses of the cluster's controllers.");
        }
    }

    /** Says which directories are going to be formatted. */
    public void plan(String clusterId, Collection<Path> directories, boolean acts) {
        if (!directories.isEmpty()) {
            report.plan(
                    "Prepare node " + config.nodeId() + " to join the cluster " + clusterId + ":",
                    directories.stream().map(dir -> "format " + dir).toList(),
                    Map.of("node", config.nodeId(), "clusterId", clusterId));
            if (!acts) {
                report.askForYes();
            }
        }
    }

    public void note(String sentence) {
        report.note(sentence);
    }

    public void done(String clusterId) {
        report.tell(
                "formatted",
                "Node " + config.nodeId() + " is formatted for the cluster " + clusterId
                        + ", and joins it when it starts.",
                Map.of("node", config.nodeId(), "clusterId", clusterId));
    }
}
