package io.barnabas.broker.simulation.everything;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

import io.barnabas.broker.simulation.checkers.TopicRules;
import io.barnabas.broker.simulation.clients.DrawnRecordFormat;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.clients.TopicCreator;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;

/** A topic of {@link EverythingSimulation}. Each of its configs is drawn by itself, so that any features may meet in it. */
record DrawnTopic(String name, int partitions, int replicas, Map<String, String> configs, TopicRules rules) {

    static DrawnTopic draw(EventQueue events, Recipe recipe, EverythingSettings settings, String name, int partitions) {
        var configs = new TreeMap<String, String>();
        boolean isCompacted = recipe.has(Ingredient.COMPACTION) && events.chance(0.85);
        boolean expires = recipe.has(Ingredient.DELETIONS) && events.chance(0.4);
        long retentionMs = expires ? settings.maxSkewMs + events.between(2_000, 10_000) : TopicRules.FOR_EVER;
        configs.put("internal.segment.bytes", Long.toString(events.between(DrawnRecordFormat.MAX_BATCH_BYTES, 5_000)));
        configs.put("segment.ms", Long.toString(events.oneOf(List.of(300, 1_000, 4_000))));
        if (isCompacted) {
            boolean deletes = expires || (recipe.has(Ingredient.DELETIONS) && events.chance(0.5));
            configs.put("cleanup.policy", deletes ? "compact,delete" : "compact");
        }
        if (expires) {
            configs.put("retention.ms", Long.toString(retentionMs));
        }
        if (events.chance(0.25)) {
            configs.put(events.chance(0.5) ? "flush.ms" : "flush.messages", Long.toString(events.between(5, 500)));
        }
        if (events.chance(0.15)) {
            // Unless all topics have the journal, this one shares its directory with some that have none.
            configs.put("durability", "fsync");
        }
        if (events.chance(0.1)) {
            configs.put("compression.type", events.oneOf(List.of("gzip", "lz4", "uncompressed")));
        }
        if (recipe.has(Ingredient.TIERING) && events.chance(0.9)) {
            configs.put("remote.storage.enable", "true");
            if (events.chance(0.7)) {
                configs.put("local.retention.bytes", Long.toString(events.between(1, 600)));
            }
        }
        return new DrawnTopic(
                name,
                partitions,
                events.chance(0.8) ? 3 : 2,
                configs,
                new TopicRules(isCompacted, settings.tombstoneMs, retentionMs, settings.producerMs));
    }

    TopicCreator creator(SimulatedCluster cluster, Runnable whenCreated) {
        return new TopicCreator(cluster, name, partitions, replicas, whenCreated).with(configs);
    }

    /** Precondition: the topic exists. */
    List<Target> targets(SimulatedCluster cluster) {
        return IntStream.range(0, partitions)
                .mapToObj(partition -> cluster.target(
                        name, partition, rules, new DrawnRecordFormat(cluster.events(), rules.isCompacted())))
                .toList();
    }

    boolean takesDeleteRecords() {
        return !"compact".equals(configs.get("cleanup.policy"));
    }
}
