package io.barnabas.compat.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * All three nodes get {@link Injuries} at the same moment. Without an operator, the files of each replica must become
 * whole, and consumers must read the same whichever replica leads.
 */
enum DiskDamage implements Fault {
    /** The pause keeps the files still while they are chosen. It is too short for any timeout. */
    WHILE_RUNNING("disk damage") {
        @Override
        void halt(Scene scene) throws IOException {
            for (var node : scene.nodes().all()) {
                node.pause();
            }
        }

        @Override
        void resume(Node node) throws IOException {
            node.resume();
        }
    },
    /** The target stops cleanly, and then the others are killed. */
    WHILE_STOPPED("cold disk damage") {
        @Override
        void halt(Scene scene) throws IOException {
            scene.victims().get(0).stop();
            for (var node : scene.bystanders()) {
                node.kill();
            }
        }

        @Override
        void resume(Node node) throws IOException {
            node.start();
        }
    };

    private static final Map<String, String> TABLE =
            Map.of("internal.segment.bytes", "1000", "delete.retention.ms", "3000");
    private static final int TABLE_BATCHES = 60;
    private static final int UPDATES_A_BATCH = 20;

    private static final Duration SLOW_STEP = Duration.ofMillis(20);

    private final String title;

    DiskDamage(String title) {
        this.title = title;
    }

    abstract void halt(Scene scene) throws IOException;

    abstract void resume(Node node) throws IOException;

    @Override
    public boolean suits(Target target) {
        return target == Target.LEADER;
    }

    @Override
    public Setup setup() {
        return Setup.QUICK_SCAN;
    }

    @Override
    public void cause(Scene scene) throws Exception {
        var nodes = scene.nodes();
        nodes.configureBrokers("log.roll.ms", "500");
        var anomalies = new Anomalies();
        try (var table = new CompactedTable(nodes, TABLE, new Random(title.hashCode()), anomalies)) {
            for (int i = 0; i < TABLE_BATCHES; i++) {
                table.update(UPDATES_A_BATCH);
            }
            Nodes.await(
                    "compaction",
                    Scene.RECOVERY,
                    () -> table.check() > 0 ? Optional.empty() : Optional.of("nothing is removed"));
            var injuries = new Injuries(nodes);
            injuries.awaitSegments();
            halt(scene);
            injuries.inflict();
            for (var node : nodes.all()) {
                resume(node);
            }
            Nodes.await("whole replicas", Scene.RECOVERY, () -> {
                // More updates would overwrite the keys that a wrong repair brings back.
                table.update(1);
                return injuries.unhealed();
            });
            // A read needs a request for each segment, so on a slow machine it would never catch up with the producers.
            nodes.configureBrokers("log.roll.ms", "3600000");
            scene.workloads().values().forEach(workload -> workload.slowDown(SLOW_STEP));
            readFromEachReplica(scene, table, injuries, anomalies);
        }
        if (anomalies.count() > 0) {
            throw new IOException(anomalies.first().toString());
        }
        nodes.delete(List.of(CompactedTable.TOPIC));
    }

    /** The coordinators move too, so each loads its state from a repaired log. */
    private static void readFromEachReplica(Scene scene, CompactedTable table, Injuries injuries, Anomalies anomalies)
            throws Exception {
        var earlier = new TreeMap<String, Map<Integer, TreeMap<Long, Long>>>();
        for (int turn = 0; turn < Nodes.COUNT; turn++) {
            scene.nodes().awaitInSync(Scene.RECOVERY);
            scene.nodes().rotateLeaders();
            scene.awaitSteps();
            table.check();
            for (var workload : scene.workloads().values()) {
                var log = workload.read();
                earlier.getOrDefault(workload.topic, Map.of()).forEach((partition, before) -> {
                    if (!before.equals(log.get(partition).headMap(before.lastKey(), true))) {
                        anomalies.add("Two leaders of " + workload.topic + "-" + partition + " have other records");
                    }
                });
                earlier.put(workload.topic, log);
            }
            injuries.wrongLookups(scene.workloads().get("idempotent")).forEach(anomalies::add);
        }
    }

    @Override
    public String toString() {
        return title;
    }
}
