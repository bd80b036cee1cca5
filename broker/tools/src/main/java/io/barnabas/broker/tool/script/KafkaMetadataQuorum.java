package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.barnabas.broker.client.ClusterAdmin;
import io.barnabas.broker.tool.terminal.SubcommandParser.Subcommand;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DescribeQuorumResponse;
import io.barnabas.protocol.message.DescribeQuorumResponse.PartitionData;
import io.barnabas.protocol.message.DescribeQuorumResponse.ReplicaState;
import joptsimple.OptionParser;

/** {@code kafka-metadata-quorum.sh}: describes the controllers, or changes which of them vote. */
final class KafkaMetadataQuorum implements Script {
    private static final String[] TITLES = {
        "NodeId", "DirectoryId", "LogEndOffset", "Lag", "LastFetchTimestamp", "LastCaughtUpTimestamp", "Status"
    };

    @Override
    public void declare(OptionParser parser) {
        ScriptCall.declareServer(parser);
        ScriptCall.declareController(parser);
    }

    @Override
    public List<Subcommand> commands() {
        return List.of(
                new Subcommand("describe", "describes the quorum", parser -> {
                    parser.accepts("status", "prints a summary");
                    parser.accepts("replication", "prints a line for each node");
                    parser.accepts("human-readable", "prints how long ago something was, not when");
                }),
                new Subcommand(
                        "add-controller",
                        "makes a voter of the controller whose configuration is --command-config",
                        parser -> parser.accepts("dry-run", "changes nothing")),
                new Subcommand("remove-controller", "removes a controller from the voters", parser -> {
                    parser.acceptsAll(List.of("controller-id", "i"), "its node.id")
                            .withRequiredArg()
                            .describedAs("N");
                    parser.acceptsAll(
                                    List.of("controller-directory-id", "d"), "the directory.id in its meta.properties")
                            .withRequiredArg()
                            .describedAs("ID");
                    parser.accepts("unregister", "also removes its registration");
                    parser.accepts("dry-run", "changes nothing");
                }));
    }

    @Override
    public int run(ScriptCall call) throws IOException {
        switch (call.command()) {
            case "add-controller" -> QuorumVoterCommands.add(call);
            case "remove-controller" -> QuorumVoterCommands.remove(call);
            default -> describe(call);
        }
        return 0;
    }

    private static void describe(ScriptCall call) throws IOException {
        if (call.has("status") == call.has("replication")) {
            throw new UsageException("One of --status or --replication must be specified with describe sub-command");
        }
        if (call.has("status") && call.has("human-readable")) {
            throw new UsageException("The option --human-readable is only supported along with --replication");
        }
        var response = call.client().cluster().quorum();
        var quorum = ClusterAdmin.checkedState(response);
        if (call.has("status")) {
            summary(call, response, quorum);
        } else {
            replication(call, quorum);
        }
    }

    private static ReplicaState leader(PartitionData quorum) {
        return quorum.currentVoters().stream()
                .filter(voter -> voter.replicaId() == quorum.leaderId())
                .findFirst()
                .orElseThrow(() -> new UnsupportedOperationException("No controller is active."));
    }

    private static void summary(ScriptCall call, DescribeQuorumResponse response, PartitionData quorum)
            throws IOException {
        var leader = leader(quorum);
        var last = quorum.currentVoters().stream()
                .min(Comparator.comparingLong(ReplicaState::logEndOffset))
                .orElseThrow();
        boolean isKnown = leader.lastCaughtUpTimestamp() >= 0 && last.lastCaughtUpTimestamp() >= 0;
        long behindMs =
                last.equals(leader) ? 0 : isKnown ? leader.lastCaughtUpTimestamp() - last.lastCaughtUpTimestamp() : -1;
        Function<List<ReplicaState>, String> nodes = replicas ->
                replicas.stream().map(replica -> node(replica, response)).collect(Collectors.joining(", ", "[", "]"));
        line(call, "ClusterId", call.client().describeCluster().clusterId());
        line(call, "LeaderId", quorum.leaderId());
        line(call, "LeaderEpoch", quorum.leaderEpoch());
        line(call, "HighWatermark", quorum.highWatermark());
        line(call, "MaxFollowerLag", leader.logEndOffset() - last.logEndOffset());
        line(call, "MaxFollowerLagTimeMs", behindMs);
        line(call, "CurrentVoters", nodes.apply(quorum.currentVoters()));
        line(call, "CurrentObservers", nodes.apply(quorum.observers()));
    }

    private static void line(ScriptCall call, String title, Object value) {
        call.out().println(String.format("%-24s%s", title + ":", value));
    }

    private static String node(ReplicaState replica, DescribeQuorumResponse response) {
        var directory = replica.replicaDirectoryId();
        var endpoints = response.nodes().stream()
                .filter(node -> node.nodeId() == replica.replicaId())
                .flatMap(node -> node.listeners().stream())
                .map(listener -> '"' + listener.name() + "://" + listener.host() + ":" + listener.port() + '"')
                .collect(Collectors.joining(", "));
        return "{\"id\": " + replica.replicaId()
                + (directory.equals(Uuid.ZERO) ? "" : ", \"directoryId\": \"" + directory + '"')
                + (endpoints.isEmpty() ? "" : ", \"endpoints\": [" + endpoints + "]") + "}";
    }

    private static void replication(ScriptCall call, PartitionData quorum) {
        var leader = leader(quorum);
        List<String[]> rows = new ArrayList<>(List.of(TITLES, row(call, leader, leader, "Leader")));
        quorum.currentVoters().stream()
                .filter(voter -> !voter.equals(leader))
                .forEach(voter -> rows.add(row(call, voter, leader, "Follower")));
        quorum.observers().forEach(observer -> rows.add(row(call, observer, leader, "Observer")));
        for (var row : rows) {
            var line = new StringBuilder();
            for (int column = 0; column < row.length; column++) {
                int at = column;
                int width = rows.stream()
                        .mapToInt(other -> other[at].length())
                        .max()
                        .orElseThrow();
                line.append(row[column])
                        .append(" ".repeat(width - row[column].length()))
                        .append('\t');
            }
            call.out().println(line);
        }
    }

    private static String[] row(ScriptCall call, ReplicaState replica, ReplicaState leader, String status) {
        return new String[] {
            Integer.toString(replica.replicaId()),
            replica.replicaDirectoryId().toString(),
            Long.toString(replica.logEndOffset()),
            Long.toString(leader.logEndOffset() - replica.logEndOffset()),
            time(call, replica.lastFetchTimestamp()),
            time(call, replica.lastCaughtUpTimestamp()),
            status
        };
    }

    private static String time(ScriptCall call, long timestampMs) {
        return timestampMs < 0 || !call.has("human-readable")
                ? Long.toString(timestampMs)
                : Math.max(0, System.currentTimeMillis() - timestampMs) + " ms ago";
    }
}
