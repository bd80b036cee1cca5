package io.barnabas.broker.client;

import java.util.Collection;
import java.util.List;
import java.util.Map;

import io.barnabas.protocol.message.DescribeConfigsRequest;
import io.barnabas.protocol.message.DescribeConfigsResponse;
import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest;
import io.barnabas.protocol.message.IncrementalAlterConfigsResponse;
import io.barnabas.protocol.message.ListConfigResourcesRequest;
import io.barnabas.protocol.message.ListConfigResourcesResponse;

/** Reads and changes settings. All methods throw ApiException with the broker's error message. */
public final class ConfigAdmin {
    /** The types of resources that have settings, with Kafka's ids. */
    public enum Type {
        TOPIC(2),
        BROKER(4),
        BROKER_LOGGER(8),
        CLIENT_METRICS(16),
        GROUP(32);

        private final byte id;

        Type(int id) {
            this.id = (byte) id;
        }

        byte id() {
            return id;
        }
    }

    private static final Map<Integer, String> SOURCES = Map.of(
            1, "topic",
            2, "this broker",
            3, "all brokers",
            4, "server.properties",
            5, "default",
            6, "this broker",
            7, "client metrics",
            8, "group");
    private static final int DEFAULT = 5;

    private static final byte SET = 0;
    private static final byte DELETE = 1;

    private final Client client;

    public ConfigAdmin(Client client) {
        this.client = client;
    }

    /** Describes the source of a value in words. */
    public static String source(byte source) {
        return SOURCES.getOrDefault((int) source, "unknown");
    }

    public static boolean isDefault(DescribeConfigsResourceResult config) {
        return config.configSource() == DEFAULT;
    }

    /**
     * Describes the settings of several topics, brokers and so on. Those of a broker come from the broker itself.
     *
     * @param names the empty name stands for the defaults of all brokers
     * @param synonyms whether to include the sources of each value
     */
    public List<DescribeConfigsResult> describe(Type type, Collection<String> names, boolean synonyms) {
        var request = new DescribeConfigsRequest().includeSynonyms(synonyms);
        names.forEach(name -> request.resources()
                .add(new DescribeConfigsRequest.DescribeConfigsResource()
                        .resourceType(type.id())
                        .resourceName(name)
                        .configurationKeys(null)));
        DescribeConfigsResponse response = isOneBroker(type, names)
                ? client.ask(Integer.parseInt(names.iterator().next()), request)
                : client.ask(request);
        response.results().forEach(result -> Client.check(result.errorCode(), result.errorMessage()));
        return response.results();
    }

    private static boolean isOneBroker(Type type, Collection<String> names) {
        return (type == Type.BROKER || type == Type.BROKER_LOGGER)
                && names.size() == 1
                && !names.iterator().next().isEmpty();
    }

    /**
     * Changes settings.
     *
     * @param changes the new value of each; null deletes the setting, so that the default applies
     */
    public void alter(Type type, String name, Map<String, String> changes) {
        var request = request(type, name, changes);
        check(isOneBroker(type, List.of(name)) ? client.ask(Integer.parseInt(name), request) : client.ask(request));
    }

    /** Like {@link #alter}, for a client of controllers: the active one also stores the settings of a broker. */
    public void alterAtController(Type type, String name, Map<String, String> changes) {
        check(client.ask(request(type, name, changes)));
    }

    private static IncrementalAlterConfigsRequest request(Type type, String name, Map<String, String> changes) {
        var resource = new IncrementalAlterConfigsRequest.AlterConfigsResource()
                .resourceType(type.id())
                .resourceName(name);
        changes.forEach((key, value) -> resource.configs()
                .add(new IncrementalAlterConfigsRequest.AlterableConfig()
                        .name(key)
                        .value(value)
                        .configOperation(value == null ? DELETE : SET)));
        return new IncrementalAlterConfigsRequest().resources(List.of(resource));
    }

    private static void check(IncrementalAlterConfigsResponse response) {
        response.responses().forEach(result -> Client.check(result.errorCode(), result.errorMessage()));
    }

    /** Lists the resources of a type that have settings. */
    public List<String> configured(Type type) {
        ListConfigResourcesResponse response =
                client.ask(new ListConfigResourcesRequest().resourceTypes(List.of(type.id())));
        Client.check(response.errorCode(), null);
        return response.configResources().stream()
                .map(resource -> resource.resourceName())
                .toList();
    }
}
