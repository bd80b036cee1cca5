package io.barnabas.broker.controlplane.publisher;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.broker.config.EffectiveKeys;
import io.barnabas.broker.config.TopicConfigs;
import io.barnabas.broker.controlplane.ShownValues;
import io.barnabas.metadata.controller.LegacyMoveNote;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.MirrorImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs what administrators change. An INFO line for each resource shows partitions added to a topic, or the old and new
 * values of configs of topics, brokers, groups and client metrics. A WARN line reports topic configs that have no
 * effect, an ERROR line those that cannot be used. Called on the thread that applies the images. The first image shows
 * the state at the start, so it causes no INFO lines.
 */
public final class ChangeLogger {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeLogger.class);
    private static final List<ResourceType> TYPES =
            List.of(ResourceType.TOPIC, ResourceType.BROKER, ResourceType.GROUP, ResourceType.CLIENT_METRICS);

    public void apply(MetadataChange change) {
        if (change.before() != MetadataImage.EMPTY) {
            lines(change).forEach(LOG::info);
        }
        warnings(change).forEach(LOG::warn);
        errors(change).forEach(LOG::error);
        if (MirrorImage.isChangedBy(change)) {
            if (change.before() != MetadataImage.EMPTY) {
                MirrorLines.lines(change).forEach(LOG::info);
            }
            MirrorLines.warnings(change).forEach(LOG::warn);
        }
    }

    /** Reports new topic configs that cannot be used. A controller of this version would have refused them. */
    static List<String> errors(MetadataChange change) {
        var lines = new ArrayList<String>();
        for (var topic : new TreeSet<>(change.configs(ResourceType.TOPIC))) {
            var before = change.before().configs().of(ResourceType.TOPIC, topic);
            var after = change.after().configs().of(ResourceType.TOPIC, topic);
            new TreeMap<>(after).forEach((key, value) -> {
                if (!value.equals(before.get(key))) {
                    TopicConfigs.flaw(key, value)
                            .ifPresent(reason -> lines.add("The configuration " + key + "=" + value + " of topic "
                                    + topic + " is ignored: " + reason + ". The broker's default applies"));
                }
            });
        }
        return lines;
    }

    /** Reports new topic configs that have no effect. Topics that set the same value share one line. */
    static List<String> warnings(MetadataChange change) {
        var topicsBySetting = new TreeMap<String, List<String>>();
        for (var topic : new TreeSet<>(change.configs(ResourceType.TOPIC))) {
            var before = change.before().configs().of(ResourceType.TOPIC, topic);
            var after = change.after().configs().of(ResourceType.TOPIC, topic);
            for (var key : EffectiveKeys.idle(after)) {
                if (!Objects.equals(before.get(key), after.get(key))) {
                    topicsBySetting
                            .computeIfAbsent(key + "=" + after.get(key), first -> new ArrayList<>())
                            .add(topic);
                }
            }
        }
        var lines = new ArrayList<String>();
        topicsBySetting.forEach((setting, topics) -> lines.add("The configuration " + setting + " of topic "
                + named(topics) + " is accepted but has no effect in this version."));
        return lines;
    }

    static String named(List<String> topics) {
        return topics.get(0) + (topics.size() == 1 ? "" : " and " + (topics.size() - 1) + " more");
    }

    /**
     * Reports topics that grow and configs that change. Configs that a topic is created with, or loses when it is
     * deleted, do not count as changes.
     */
    static List<String> lines(MetadataChange change) {
        var lines = new ArrayList<String>();
        for (var topic : change.topics()) {
            var known = change.before().topics().byId(topic.id());
            if (known != null && known.partitionCount() < topic.partitionCount()) {
                lines.add("Topic " + topic.name() + " grows from " + known.partitionCount() + " to "
                        + topic.partitionCount() + " partitions");
            }
        }
        for (ResourceType type : TYPES) {
            for (var name : new TreeSet<>(change.configs(type))) {
                if (type != ResourceType.TOPIC || isInBoth(name, change.before(), change.after())) {
                    var changes = changes(
                            type,
                            change.before().configs().of(type, name),
                            change.after().configs().of(type, name));
                    if (!changes.isEmpty()) {
                        lines.add("Configuration of " + described(type, name) + " altered: "
                                + String.join(", ", changes));
                    }
                }
            }
        }
        return lines;
    }

    private static boolean isInBoth(String topic, MetadataImage before, MetadataImage after) {
        var known = before.topics().byName(topic);
        var now = after.topics().byName(topic);
        return known != null && now != null && known.id().equals(now.id());
    }

    private static String described(ResourceType type, String name) {
        return switch (type) {
            case TOPIC -> "topic " + name;
            case BROKER -> name.isEmpty() ? "all brokers" : "broker " + name;
            case GROUP -> "group " + name;
            default -> "client metrics " + name;
        };
    }

    private static List<String> changes(ResourceType type, Map<String, String> before, Map<String, String> after) {
        var changes = new ArrayList<String>();
        var keys = new TreeSet<>(before.keySet());
        keys.addAll(after.keySet());
        // A command that moves replicas rewrites it every few seconds.
        keys.remove(LegacyMoveNote.KEY);
        for (var key : keys) {
            var old = before.get(key);
            var now = after.get(key);
            if (old == null ? now != null : !old.equals(now)) {
                changes.add(key + " " + ShownValues.of(type, key, old) + " -> " + ShownValues.of(type, key, now));
            }
        }
        return changes;
    }
}
