package io.barnabas.broker.tool.mirror.groups;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.CommittedPosition;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;

/** Tells whether a cluster can store positions, without making it create an internal topic. */
public final class CoordinatorReadiness {
    private static final String SHARE_FACTOR = "share.coordinator.state.topic.replication.factor";

    private final Client client;
    private final Predicate<DescribeConfigsResourceResult> binding;
    private final Map<String, Optional<String>> topicTroubles = new HashMap<>();
    private Map<String, String> configs;
    private Boolean hasShareGroups;

    private CoordinatorReadiness(Client client, Predicate<DescribeConfigsResourceResult> binding) {
        this.client = client;
        this.binding = binding;
    }

    static CoordinatorReadiness ofSource(Client source) {
        return new CoordinatorReadiness(source, config -> true);
    }

    /** Unless its factor is set, our share state needs no more brokers than the offsets. */
    public static CoordinatorReadiness ofTarget(Client target) {
        return new CoordinatorReadiness(
                target, config -> !config.name().equals(SHARE_FACTOR) || !ConfigAdmin.isDefault(config));
    }

    /** A sentence that says why the cluster has no coordinator for this kind of group. */
    public Optional<String> trouble(boolean isShare) {
        var trouble = ofTopic("__consumer_offsets", "offsets.topic.replication.factor");
        if (trouble.isPresent() || !isShare) {
            return trouble;
        }
        return hasShareGroups()
                ? ofTopic("__share_group_state", SHARE_FACTOR)
                : Optional.of(
                        "Share groups are off or unknown in the cluster that is to get it. See its feature share.version.");
    }

    private boolean hasShareGroups() {
        if (hasShareGroups == null) {
            hasShareGroups = client.groups().servesShareOffsets();
        }
        return hasShareGroups;
    }

    private Optional<String> ofTopic(String name, String factorKey) {
        return topicTroubles.computeIfAbsent(name, any -> {
            var metadata = client.metadata(List.of(name));
            boolean isMissing = metadata.topics().stream()
                    .anyMatch(topic -> topic.errorCode() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
            return isMissing && number(factorKey, 0) > metadata.brokers().size()
                    ? Optional.of("Groups need as many brokers as " + factorKey + " says. Start more, or lower it.")
                    : Optional.empty();
        });
    }

    public boolean takesMetadata(CommittedPosition position) {
        return position.metadata().isEmpty()
                || position.metadata().length() <= number("offset.metadata.max.bytes", Integer.MAX_VALUE);
    }

    private int number(String key, int ifNotTold) {
        if (configs == null) {
            configs = GroupConfigListing.ofBroker(client, binding);
        }
        try {
            return Integer.parseInt(configs.getOrDefault(key, ""));
        } catch (NumberFormatException e) {
            return ifNotTold;
        }
    }
}
