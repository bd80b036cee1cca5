package io.barnabas.broker.web;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.client.ConfigAdmin.Type;
import io.barnabas.protocol.message.DescribeConfigsRequest;
import io.barnabas.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.barnabas.protocol.message.DescribeConfigsResponse;
import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;

/** Reads the settings of a topic or a broker, and the source of each value. */
final class Configs {
    /** Kafka's id of this type of resource. */
    private static final byte TOPIC = 2;

    private Configs() {}

    static Object read(Parameters parameters, ClusterReader cluster) {
        Type type =
                switch (parameters.text("type")) {
                    case "topic" -> Type.TOPIC;
                    case "broker" -> {
                        parameters.number("name", Integer.MAX_VALUE);
                        yield Type.BROKER;
                    }
                    default -> throw new IllegalArgumentException("The type must be topic or broker.");
                };
        var described = new ConfigAdmin(cluster.client())
                .describe(type, List.of(parameters.text("name")), true)
                .get(0);
        return Answer.of(
                "configs",
                described.configs().stream()
                        .sorted(Comparator.comparing(DescribeConfigsResourceResult::name))
                        .map(Configs::describe)
                        .toList());
    }

    /** One setting of many topics, by their names. Topics that were deleted meanwhile are left out. */
    static Map<String, String> ofTopics(ClusterReader cluster, List<MetadataResponseTopic> topics, String key) {
        var request = new DescribeConfigsRequest()
                .resources(topics.stream()
                        .map(topic -> new DescribeConfigsResource()
                                .resourceType(TOPIC)
                                .resourceName(topic.name())
                                .configurationKeys(List.of(key)))
                        .toList());
        DescribeConfigsResponse response = cluster.client().ask(request);
        Map<String, String> values = new HashMap<>();
        for (var result : response.results()) {
            result.configs().forEach(config -> values.put(result.resourceName(), config.value()));
        }
        return values;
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
