package io.barnabas.broker.history;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.barnabas.broker.config.QuorumVoter;
import io.barnabas.broker.controlplane.quorum.InitialVoters;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.storage.file.RealDisk;

/** Saves, empties and restores the volumes of a cluster's stopped nodes. */
final class NodeVolumes {
    private final TestCluster cluster;

    NodeVolumes(TestCluster cluster) {
        this.cluster = cluster;
    }

    void empty(int id) throws IOException {
        new RealDisk().deleteRecursively(cluster.directory(id));
        cluster.format(id);
    }

    /** Empties a volume, and formats it for a quorum whose voters can change, like all nodes from now on. */
    void emptyForDynamicQuorum(int id, boolean withInitialControllers) throws IOException {
        var plan = cluster.plan().dynamicQuorum();
        empty(id);
        var voters = plan.ids().stream()
                .filter(plan::isController)
                .map(voter -> new QuorumVoter(voter, "127.0.0.1", plan.controllerPort(voter)))
                .toList();
        InitialVoters.write(cluster.config(id), withInitialControllers ? voters : List.of());
    }

    void save(int id, String name) throws IOException {
        copy(cluster.directory(id), saved(id, name));
    }

    void restore(int id, String name) throws IOException {
        copy(saved(id, name), cluster.directory(id));
    }

    private Path saved(int id, String name) {
        return cluster.directory(id).resolveSibling(name + "-" + id);
    }

    static void copy(Path from, Path to) throws IOException {
        new RealDisk().deleteRecursively(to);
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    /** The names of the directories that begin with the name of a topic. */
    List<String> directories(int id, String topic) throws IOException {
        return new RealDisk()
                .list(cluster.directory(id)).stream()
                        .filter(name -> name.startsWith(topic + "-"))
                        .toList();
    }
}
