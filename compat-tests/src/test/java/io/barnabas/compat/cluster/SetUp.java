package io.barnabas.compat.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The ways in which a cluster with one broker is set up. The broker is node 1. */
public enum SetUp {
    /** One node is broker and controller, with the latest feature levels. */
    ONE_NODE,
    /** The controller is node 2, in a process of its own. Both nodes have the same settings. */
    SEPARATE_CONTROLLER,
    /**
     * One node with the feature levels of Kafka 3.9 (metadata.version 21): without the consumer group protocol, transaction
     * version 2, eligible leader replicas and cordons.
     */
    LEVELS_OF_3_9;

    /** Returns the nodes, ready to start. */
    List<ChildBroker> prepare(Product product, Path home, Map<String, String> settings, Extras extras)
            throws IOException {
        if (this == ONE_NODE && extras.equals(Extras.NONE)) {
            return List.of(new ChildBroker(product, home, settings, ChildBroker.FOR_LITTLE_WORK));
        }
        var roles = this == SEPARATE_CONTROLLER ? List.of(Role.BROKER, Role.CONTROLLER) : List.of(Role.BOTH);
        return extras.prepare(product, home, roles, this == LEVELS_OF_3_9 ? "3.9" : null, settings);
    }
}
