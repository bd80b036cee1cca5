package io.barnabas.broker.client.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.SchemaTopicRequest;
import io.barnabas.protocol.message.SchemaTopicResponse;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.schema.SchemaTopic;
import io.barnabas.protocol.schema.SchemaTopicAction;

/** Tells and changes who writes the topic of the schema registry. All methods throw ApiException with a sentence. */
public record SchemaTopicAdmin(Client client) {
    /** The instances of Confluent's registry and of Karapace elect their writer in a group of this protocol type. */
    private static final String REGISTRY_PROTOCOL = "sr";

    private static final int FIRST_LEVEL = 2;

    /** Whether all brokers know the other calls. Kafka and earlier releases hang up on them. */
    public boolean isSupported() {
        var answers = client.cluster().versions(client.brokerIds()).values();
        return !answers.isEmpty()
                && answers.stream().allMatch(versions -> versions.supportedFeatures().stream()
                        .anyMatch(feature ->
                                feature.name().equals("barnabas.version") && feature.maxVersion() >= FIRST_LEVEL));
    }

    public SchemaTopicResponse describe() {
        return ask(SchemaTopicAction.DESCRIBE, false);
    }

    /** All that prevents a take-over, also what the controller cannot see. */
    public List<String> obstacles(SchemaTopicResponse described) {
        var obstacles = new ArrayList<>(described.obstacles());
        if (described.ours() || described.topicId().equals(Uuid.ZERO)) {
            return obstacles;
        }
        client.groups().listComplete().values().stream()
                .filter(group -> group.protocolType().equals(REGISTRY_PROTOCOL))
                .filter(group -> !Set.of("Empty", "Dead").contains(group.groupState()))
                .forEach(group -> obstacles.add("Another schema registry is running: its group "
                        + TerminalEscapes.name(group.groupId()) + " has members. Stop all its instances."));
        client.partitions().openTransactions(List.of(new TopicPartition(SchemaTopic.NAME, 0))).values().stream()
                .flatMap(List::stream)
                .forEach(open -> obstacles.add("Producer " + open.producerId() + " has an open transaction in _schemas."
                        + " Let it end, or use `barnabas transaction abort`."));
        return obstacles;
    }

    /** Lets the built-in registry write the topic, unless there are {@link #obstacles}. */
    public void takeOver(boolean onlyChecks) {
        var obstacles = obstacles(describe());
        if (!obstacles.isEmpty()) {
            throw new ApiException(ErrorCode.POLICY_VIOLATION, String.join("\n", obstacles));
        }
        ask(SchemaTopicAction.TAKE_OVER, onlyChecks);
    }

    public void release(boolean onlyChecks) {
        ask(SchemaTopicAction.RELEASE, onlyChecks);
    }

    private SchemaTopicResponse ask(SchemaTopicAction action, boolean onlyChecks) {
        if (!isSupported()) {
            throw new ApiException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Not all brokers run a release of Barnabas that has a schema registry.");
        }
        SchemaTopicResponse response = client.ask(
                new SchemaTopicRequest().action(EnumCodes.encode(action)).validateOnly(onlyChecks));
        Client.check(response.errorCode(), response.errorMessage());
        return response;
    }
}
