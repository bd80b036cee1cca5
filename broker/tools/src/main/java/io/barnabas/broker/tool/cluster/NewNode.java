package io.barnabas.broker.tool.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.quorum.InitialVoters;
import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.broker.tool.launch.CommandRefusedException;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.checkpoint.MetaProperties;

/**
 * Writes the file and the directory of one more node of a cluster on this machine. The file is a copy of that of another
 * node, so it has what the user has added there.
 */
record NewNode(LocalCluster cluster, int id, boolean isController) {
    private static final List<String> NOT_COPIED =
            List.of("broker.id", "log.dir", "metadata.log.dir", "cordoned.log.dirs", "advertised.listeners");

    /**
     * Creates the node. It counts only when its file has its name, so an interrupted call can be repeated.
     *
     * @param listeners what {@link #listeners} has chosen
     */
    void create(String clusterId, Map<String, String> listeners) throws IOException, InterruptedException {
        var file = new NodeFile(cluster.file(model()))
                .titled(id)
                .set("node.id", id)
                .set("process.roles", isController ? "broker,controller" : "broker")
                .set("log.dirs", cluster.directory(id));
        NOT_COPIED.forEach(file::remove);
        listeners.forEach(file::set);
        var secure = new SecureCluster(cluster);
        if (secure.hasAuthority()) {
            secure.equip(id, file);
        }
        var draft = cluster.home().resolve("node-" + id + ".draft");
        file.write(draft);
        format(BrokerConfig.load(draft, Map.of()), clusterId);
        Files.move(draft, cluster.file(id));
    }

    /**
     * Chooses free ports, and returns the settings that have them.
     *
     * @param firstPort where they begin; by default behind those of the copied node
     */
    Map<String, String> listeners(Optional<Integer> firstPort, IntPredicate isFree) {
        var chosen = new LinkedHashMap<String, String>();
        var settings = cluster.settings(model());
        var taken = NodePorts.takenIn(cluster);
        var listeners = settings.list("listeners").stream()
                .filter(listener -> isController
                        || settings.list("controller.listener.names").stream()
                                .noneMatch(name -> listener.startsWith(name + "://")))
                .toList();
        chosen.put("listeners", withNewPorts(listeners, firstPort, taken, isFree));
        for (var key : List.of("admin.listeners", LocalRegistry.KEY)) {
            if (!settings.list(key).isEmpty()) {
                chosen.put(key, withNewPorts(settings.list(key), firstPort, taken, isFree));
            }
        }
        return chosen;
    }

    private int model() {
        var roles = isController ? List.of("broker", "controller") : List.of("broker");
        return cluster.nodes().stream()
                .filter(other -> cluster.settings(other).list("process.roles").containsAll(roles))
                .findFirst()
                .orElseThrow(() -> new CommandRefusedException("No node in " + cluster.home() + " has process.roles="
                        + String.join(",", roles) + ", so there is no configuration to copy."));
    }

    private void format(BrokerConfig config, String clusterId) throws IOException {
        if (isController) {
            // Without this file, the node would found a quorum of its own.
            InitialVoters.write(config, List.of());
        }
        if (Files.notExists(cluster.directory(id).resolve(MetaProperties.FILE))) {
            DirectoryIdentity.format(cluster.directory(id), clusterId, id, Uuid.random());
        }
    }

    private static String withNewPorts(
            List<String> listeners, Optional<Integer> firstPort, Set<Integer> taken, IntPredicate isFree) {
        var changed = new ArrayList<String>();
        for (var listener : listeners) {
            int port = NodePorts.portOf(listener) == 0
                    ? 0
                    : NodePorts.next(
                            firstPort.orElse(NodePorts.portOf(listener)),
                            each -> !taken.contains(each) && isFree.test(each));
            taken.add(port);
            changed.add(listener.substring(0, listener.lastIndexOf(':') + 1) + port);
        }
        return String.join(",", changed);
    }
}
