package io.barnabas.broker.web;

import java.util.Comparator;
import java.util.List;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.doctor.Doctor;
import io.barnabas.broker.text.ShellSyntax;

/** Runs the checks of {@code barnabas doctor} with the user's permissions. */
final class Diagnosis {
    private Diagnosis() {}

    static Object read(Parameters parameters, Client client) {
        var options = clusterOptions(parameters, client);
        return new Doctor(client).examine().json(options, ShellSyntax.ANY);
    }

    static Object readFirst(Parameters parameters, Client client) {
        var options = clusterOptions(parameters, client);
        return new Doctor(client).examineNodesAndPartitions().json(options, ShellSyntax.ANY);
    }

    /** A pasted command must not go to the default cluster of the user's shell. This node is the one known to run. */
    static List<String> clusterOptions(Parameters parameters, Client client) {
        return client.brokers().stream()
                .min(Comparator.comparing(broker -> broker.nodeId() != parameters.nodeId()))
                .map(broker -> List.of("--server", new HostPort(broker.host(), broker.port()).toString()))
                .orElse(List.of());
    }
}
