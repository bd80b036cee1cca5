package io.barnabas.broker.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.EffectiveKeys;
import io.barnabas.broker.config.UnenforcedSecurity;
import io.barnabas.broker.text.Size;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.schema.SchemaTopic;
import io.barnabas.storage.segment.SegmentNames;

/**
 * Describes the consequences of an adoption. Each line can be printed as an item of a list.
 *
 * @param contents what is taken over
 * @param differences what the cluster uses and Barnabas does not have, or does differently
 */
public record AdoptionReport(List<String> contents, List<String> differences) {
    private static final String IGNORED = " will be ignored, as in Apache Kafka 4, which has no such config.";
    private static final String SHARE_GROUPS = "__share_group_state";

    static AdoptionReport of(BrokerConfig config, StoppedNode node, MetadataImage image) throws IOException {
        return new AdoptionReport(contents(node, image), differences(config, image));
    }

    private static List<String> contents(StoppedNode node, MetadataImage image) throws IOException {
        int partitions = 0;
        for (var topic : image.topics().all()) {
            partitions += topic.partitionCount();
        }
        long bytes = 0;
        for (var folder : node.partitions()) {
            try (var files = Files.list(folder.path())) {
                for (var file : files.filter(each -> each.toString().endsWith(SegmentNames.LOG))
                        .toList()) {
                    bytes += Files.size(file);
                }
            }
        }
        var configured = image.configs().names(ResourceType.TOPIC).size();
        var lines = new ArrayList<>(List.of(
                "topics (" + image.topics().size() + ") with their ids, partitions (" + partitions + ") and records ("
                        + new Size(bytes) + ")",
                "configs of topics (" + configured + "), brokers and groups",
                "consumer and streams groups with their offsets, transactional ids, and producers' sequence numbers"));
        if (image.topics().byName(SHARE_GROUPS) != null) {
            lines.add("share groups with their start offsets, finished records and delivery counts");
        }
        if (image.topics().byName(SchemaTopic.NAME) != null) {
            lines.add("schemas with their ids. Your schema registry works on, until `barnabas schema take-over`");
        }
        addIfAny(lines, "SCRAM users", image.scram().users().size());
        addIfAny(lines, "ACLs", image.acls().size());
        addIfAny(
                lines,
                "users, clients and addresses with quotas",
                image.clientQuotas().all().size());
        addIfAny(lines, "delegation tokens", image.tokens().all().size());
        return lines;
    }

    private static void addIfAny(List<String> lines, String things, int count) {
        if (count > 0) {
            lines.add(things + " (" + count + ")");
        }
    }

    private static List<String> differences(BrokerConfig config, MetadataImage image) {
        var lines = new ArrayList<String>();
        if (!image.acls().isEmpty() && !config.enforcesAcls()) {
            lines.add(
                    "ACLs (" + image.acls().size() + ") are kept, but have no effect with this configuration: they need"
                            + " authorizer.class.name, without " + UnenforcedSecurity.ACCEPTED + ".");
        }
        for (var topic : image.configs().names(ResourceType.TOPIC)) {
            var idle = EffectiveKeys.idle(image.configs().of(ResourceType.TOPIC, topic));
            if (!idle.isEmpty()) {
                lines.add("Topic " + topic + ": " + String.join(", ", idle) + " have no effect.");
            }
            var removed = EffectiveKeys.removedFromTopics(image.configs().of(ResourceType.TOPIC, topic));
            if (!removed.isEmpty()) {
                lines.add("Topic " + topic + ": " + String.join(", ", removed) + IGNORED);
            }
        }
        for (var broker : image.configs().names(ResourceType.BROKER)) {
            var unknown = EffectiveKeys.unknownToBrokers(image.configs().of(ResourceType.BROKER, broker));
            if (!unknown.isEmpty()) {
                lines.add((broker.isEmpty() ? "All brokers" : "Broker " + broker) + ": " + String.join(", ", unknown)
                        + IGNORED);
            }
        }
        lines.addAll(config.warnings());
        return lines;
    }
}
