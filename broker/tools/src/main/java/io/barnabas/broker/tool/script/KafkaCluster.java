package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.List;

import io.barnabas.broker.client.Client;
import io.barnabas.protocol.message.UnregisterBrokerRequest;
import io.barnabas.protocol.message.UnregisterBrokerResponse;
import joptsimple.OptionParser;

/** {@code kafka-cluster.sh}: prints the id of the cluster, or removes a broker from it. */
final class KafkaCluster implements Script {
    @Override
    public void declare(OptionParser parser) {
        parser.acceptsAll(List.of("bootstrap-server", "b"), "the brokers to connect to")
                .withRequiredArg()
                .describedAs("HOST:PORT,...");
        parser.acceptsAll(List.of("command-config", "config", "c"), "a file with settings for the client")
                .withRequiredArg()
                .describedAs("FILE");
        parser.acceptsAll(List.of("id", "i"), "the broker to remove")
                .withRequiredArg()
                .describedAs("N");
    }

    @Override
    public int run(ScriptCall call) throws IOException {
        switch (call.command("cluster-id", "unregister", "list-endpoints")) {
            case "cluster-id" -> {
                // Health checks call it: they must hear at once that there is no broker.
                var client = call.connect(ClientSettings.read(call, call.value("command-config"), List.of()), 0);
                call.out()
                        .println("Cluster ID: "
                                + client.metadata(List.of(), false).clusterId());
            }
            case "unregister" -> {
                call.require("id");
                int id = call.number("id").orElseThrow();
                UnregisterBrokerResponse response = call.client().ask(new UnregisterBrokerRequest().brokerId(id));
                Client.check(response.errorCode(), response.errorMessage());
                call.out().println("Broker " + id + " is no longer registered.");
            }
            default -> throw call.unsupported("list-endpoints");
        }
        return 0;
    }
}
