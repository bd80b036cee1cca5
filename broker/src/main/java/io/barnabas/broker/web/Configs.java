package io.barnabas.broker.web;

import java.util.Comparator;
import java.util.List;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.client.ConfigAdmin.Type;
import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;

/** Reads the settings of a topic or a broker, and the source of each value. */
final class Configs {

    private Configs() {}

    static Object read(Parameters parameters, Client client) {
        Type type =
                switch (parameters.text("type")) {
                    case "topic" -> Type.TOPIC;
                    case "broker" -> {
                        parameters.number("name", Integer.MAX_VALUE);
                        yield Type.BROKER;
                    }
                    default -> throw new IllegalArgumentException("The type must be topic or broker.");
                };
        var described = client.configs()
                .describe(type, List.of(parameters.text("name")), true)
                .get(0);
        return Answer.of(
                "configs",
                described.configs().stream()
                        .sorted(Comparator.comparing(DescribeConfigsResourceResult::name))
                        .map(Configs::describe)
                        .toList());
    }

    private static Object describe(DescribeConfigsResourceResult config) {
        return Answer.of(
                "name", config.name(),
                "value", config.value(),
                "source", ConfigAdmin.source(config.configSource()),
                "isDefault", ConfigAdmin.isDefault(config),
                "sensitive", config.isSensitive(),
                "hidden",
                        // The values that this setting overrides.
                        config.synonyms().stream()
                                .skip(1)
                                .map(other -> Answer.of(
                                        "name", other.name(),
                                        "value", other.value(),
                                        "source", ConfigAdmin.source(other.source())))
                                .toList());
    }
}
