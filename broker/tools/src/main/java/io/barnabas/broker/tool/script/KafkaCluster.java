package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.broker.tool.terminal.SubcommandParser.Subcommand;
import io.barnabas.protocol.message.DescribeClusterResponse.DescribeClusterBroker;
import joptsimple.OptionParser;

/** {@code kafka-cluster.sh}: describes the nodes of a cluster, or removes one from it. */
final class KafkaCluster implements Script {
    private static final String FENCED = "include-fenced-brokers";

    @Override
    public void declare(OptionParser parser) {
        parser.acceptsAll(List.of("bootstrap-server", "b"), "the brokers to connect to")
                .withRequiredArg()
                .describedAs("HOST:PORT,...");
        parser.acceptsAll(List.of("bootstrap-controller", "C"), "the controllers to connect to instead")
                .withRequiredArg()
                .describedAs("HOST:PORT,...");
        parser.acceptsAll(List.of("command-config", "c"), "a file with settings for the client")
                .withRequiredArg()
                .describedAs("FILE");
        parser.accepts("config", "the old name of --command-config")
                .withRequiredArg()
                .describedAs("FILE");
    }

    @Override
    public List<Subcommand> commands() {
        Consumer<OptionParser> id = parser -> parser.acceptsAll(List.of("id", "i"), "the node to remove")
                .withRequiredArg()
                .describedAs("N");
        return List.of(
                new Subcommand("cluster-id", "prints the id of the cluster", parser -> {}),
                new Subcommand("unregister", "removes a broker from the cluster", id),
                new Subcommand("unregister-controller", "removes the registration of a controller", id),
                new Subcommand(
                        "list-endpoints",
                        "lists the brokers or the controllers",
                        parser -> parser.accepts(FENCED, "also lists brokers that are not running")),
                new Subcommand("api-versions", "prints the APIs of the brokers or the controllers", parser -> {}));
    }

    @Override
    public int run(ScriptCall call) throws IOException {
        call.exclude("config", "command-config");
        if (call.has("config")) {
            call.out()
                    .println("Option --config has been deprecated and will be removed in a future version."
                            + " Use --command-config instead.");
        }
        var settings =
                ClientSettings.read(call, call.value("config").or(() -> call.value("command-config")), List.of());
        switch (call.command()) {
            case "cluster-id" ->
                call.out()
                        .println("Cluster ID: "
                                + call.connectForHealthCheck(settings)
                                        .describeCluster()
                                        .clusterId());
            case "unregister" -> {
                int id = id(call);
                call.connect(settings).cluster().unregisterBroker(id);
                call.out().println("Broker " + id + " is no longer registered.");
            }
            case "unregister-controller" -> {
                int id = id(call);
                call.connect(settings).cluster().unregisterController(id);
                call.out().println("Controller " + id + " is no longer registered.");
            }
            case "list-endpoints" -> {
                call.exclude(FENCED, "bootstrap-controller");
                listEndpoints(call, call.connect(settings));
            }
            default -> KafkaBrokerApiVersions.print(call.connect(settings), call.out());
        }
        return 0;
    }

    private static int id(ScriptCall call) {
        call.require("id");
        return call.number("id").orElseThrow();
    }

    private static void listEndpoints(ScriptCall call, Client client) {
        var cluster = call.has(FENCED) ? client.cluster().registered() : client.describeCluster();
        // Kafka's client also keeps the nodes in a hash table, which decides their order.
        Map<Integer, DescribeClusterBroker> nodes = new HashMap<>();
        cluster.brokers().forEach(node -> nodes.put(node.brokerId(), node));
        int hostWidth =
                nodes.values().stream().mapToInt(node -> node.host().length()).reduce(1, Math::max);
        int rackWidth = nodes.values().stream()
                .map(DescribeClusterBroker::rack)
                .filter(Objects::nonNull)
                .mapToInt(rack -> Math.max(1, rack.length()))
                .max()
                .orElse(10);
        String format = "%-10s %-" + hostWidth + "s %-10s %-" + rackWidth + "s "
                + (call.hasControllers() ? "" : "%5$-10s ") + "%6$-15s%n";
        call.out().printf(format, "ID", "HOST", "PORT", "RACK", "STATE", "ENDPOINT_TYPE");
        for (var node : nodes.values()) {
            call.out()
                    .printf(
                            format,
                            node.brokerId(),
                            TerminalEscapes.name(node.host()),
                            node.port(),
                            TerminalEscapes.name(String.valueOf(node.rack())),
                            node.isFenced() ? "fenced" : "unfenced",
                            call.hasControllers() ? "controller" : "broker");
        }
    }
}
