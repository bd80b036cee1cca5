package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.tier.TieredTopics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** A test with clusters that share an object store. */
abstract class OnOneStore {
    @TempDir
    Path home;

    private final List<BackedUpCluster> running = new ArrayList<>();

    BackedUpCluster start(String id, String... settings) throws Exception {
        var cluster = BackedUpCluster.start(home, id, settings);
        running.add(cluster);
        return cluster;
    }

    void stop(BackedUpCluster cluster) {
        running.remove(cluster);
        cluster.close();
    }

    /** The parts of a cluster's uploads, oldest first in each partition. */
    List<Path> parts(String clusterId) throws IOException {
        return TieredTopics.objects(BackedUpCluster.store(home)).stream()
                .filter(file -> file.toString().contains("/clusters/" + clusterId + "."))
                .filter(file -> file.getFileName().toString().startsWith("part-"))
                .toList();
    }

    @AfterEach
    void stopAll() {
        running.forEach(BackedUpCluster::close);
    }
}
