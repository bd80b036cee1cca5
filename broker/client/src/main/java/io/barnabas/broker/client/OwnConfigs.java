package io.barnabas.broker.client;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DescribeConfigsRequest;
import io.barnabas.protocol.message.DescribeConfigsResponse;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest;
import io.barnabas.protocol.message.IncrementalAlterConfigsResponse;
import io.barnabas.protocol.wire.ApiMessage;

/** Reads and writes the values that topics and brokers have of their own, as opposed to those that they inherit. */
public final class OwnConfigs {
    private static final byte SET = 0;
    private static final byte DELETE = 1;

    private static final byte OF_TOPIC = 1;
    private static final byte OF_BROKER = 2;
    private static final byte OF_ALL_BROKERS = 3;

    /**
     * One key of a topic or broker.
     *
     * @param name empty for the default of all brokers
     */
    public record Setting(ConfigAdmin.Type type, String name, String key) {
        public static Setting ofTopic(String topic, String key) {
            return new Setting(ConfigAdmin.Type.TOPIC, topic, key);
        }

        public static Setting ofBroker(int id, String key) {
            return new Setting(ConfigAdmin.Type.BROKER, Integer.toString(id), key);
        }

        public static Setting ofAllBrokers(String key) {
            return new Setting(ConfigAdmin.Type.BROKER, "", key);
        }

        public boolean isOfTopic() {
            return type == ConfigAdmin.Type.TOPIC;
        }

        /** The broker that must be asked for this setting; empty if any can be. */
        public Optional<Integer> broker() {
            return isOfTopic() || name.isEmpty() ? Optional.empty() : Optional.of(Integer.valueOf(name));
        }
    }

    /**
     * The value that applies.
     *
     * @param text null if the broker hides it, as it does with keys that it does not know
     * @param isOwn false if it is inherited
     */
    public record Value(String text, boolean isOwn) {}

    private record Resource(ConfigAdmin.Type type, String name) {}

    private final Client client;

    public OwnConfigs(Client client) {
        this.client = client;
    }

    /** Reads settings. Those without any value, and those of topics that do not exist, are left out. */
    public Map<Setting, Value> read(Collection<Setting> settings) {
        Map<Setting, Value> values = new HashMap<>();
        grouped(settings).forEach((broker, resources) -> {
            var request = new DescribeConfigsRequest();
            resources.forEach((resource, own) -> request.resources()
                    .add(new DescribeConfigsRequest.DescribeConfigsResource()
                            .resourceType(resource.type().id())
                            .resourceName(resource.name())
                            .configurationKeys(own.stream().map(Setting::key).toList())));
            DescribeConfigsResponse response = ask(broker, request);
            for (var result : response.results()) {
                check(result.errorCode(), result.errorMessage());
                boolean isTopic = result.resourceType() == ConfigAdmin.Type.TOPIC.id();
                var type = isTopic ? ConfigAdmin.Type.TOPIC : ConfigAdmin.Type.BROKER;
                byte own = isTopic ? OF_TOPIC : broker.isPresent() ? OF_BROKER : OF_ALL_BROKERS;
                result.configs()
                        .forEach(config -> values.put(
                                new Setting(type, result.resourceName(), config.name()),
                                new Value(config.value(), config.configSource() == own)));
            }
        });
        return values;
    }

    /** Sets values, and deletes those that are empty. The changes of one topic or broker take effect together. */
    public void write(Map<Setting, Optional<String>> values) {
        alter(values, SET);
    }

    /** Throws what {@link #write} would, and changes nothing. */
    public void validate(Map<Setting, Optional<String>> values) {
        alter(values, SET, true);
    }

    void alter(Map<Setting, Optional<String>> values, byte operation) {
        alter(values, operation, false);
    }

    private void alter(Map<Setting, Optional<String>> values, byte operation, boolean validateOnly) {
        grouped(values.keySet()).forEach((broker, resources) -> {
            var request = new IncrementalAlterConfigsRequest().validateOnly(validateOnly);
            resources.forEach((resource, own) -> {
                var changes = new IncrementalAlterConfigsRequest.AlterConfigsResource()
                        .resourceType(resource.type().id())
                        .resourceName(resource.name());
                own.forEach(setting -> changes.configs()
                        .add(new IncrementalAlterConfigsRequest.AlterableConfig()
                                .name(setting.key())
                                .value(values.get(setting).orElse(null))
                                .configOperation(values.get(setting).isPresent() ? operation : DELETE)));
                request.resources().add(changes);
            });
            IncrementalAlterConfigsResponse response = ask(broker, request);
            response.responses().forEach(result -> check(result.errorCode(), result.errorMessage()));
        });
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // The caller knows the response of its request.
    private <R extends ApiMessage> R ask(Optional<Integer> broker, ApiMessage request) {
        return broker.isPresent() ? client.ask(broker.get(), request) : client.ask(request);
    }

    private static void check(short code, String message) {
        if (code != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()) {
            Client.check(code, message);
        }
    }

    private static Map<Optional<Integer>, Map<Resource, List<Setting>>> grouped(Collection<Setting> settings) {
        return settings.stream()
                .collect(Collectors.groupingBy(
                        Setting::broker,
                        Collectors.groupingBy(setting -> new Resource(setting.type(), setting.name()))));
    }
}
