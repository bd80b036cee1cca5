package io.barnabas.broker.tool.cluster;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.barnabas.broker.planner.BrokerState;
import io.barnabas.broker.planner.ClusterLayout;
import io.barnabas.broker.planner.PartitionState;

/** Says why a cluster cannot do without a node. Each reason continues "Node N cannot be removed: ". No I/O. */
final class RemovalRules {
    static final String CORDON = "cordoned.log.dirs";

    private RemovalRules() {}

    /**
     * Checks the vote of a node.
     *
     * @param working the voters that run
     * @param successors the running nodes that get a vote before it loses its own
     */
    static Optional<String> ofQuorum(
            int id, ClusterMembers members, Set<Integer> working, Collection<Integer> successors) {
        if (!members.voters().containsKey(id)) {
            return Optional.empty();
        }
        int left = members.voters().size() - 1 + successors.size();
        if (left == 0) {
            return Optional.of("it is the only voter, and the cluster would have no controller.");
        }
        if (members.isFixed()) {
            return Optional.of("it is a voter, and controller.quorum.voters fixes the voters of this cluster. Replace"
                    + " that key by controller.quorum.bootstrap.servers on all nodes, and restart them one after the"
                    + " other.");
        }
        var down = members.voters().keySet().stream()
                .filter(voter -> voter != id && !working.contains(voter))
                .toList();
        if (2 * (left - down.size()) <= left) {
            return Optional.of("more than half of the " + left + " other voters must run, and these do not: "
                    + NodeChangeReport.ids(down) + ". Start or remove them first.");
        }
        return Optional.empty();
    }

    /**
     * Checks the replicas of a broker.
     *
     * @param defaultReplicas {@code default.replication.factor}
     * @param minInsync the cluster's {@code min.insync.replicas}
     */
    static Optional<String> ofReplicas(int id, ClusterLayout layout, int defaultReplicas, int minInsync) {
        var others =
                layout.brokers().stream().filter(broker -> broker.id() != id).toList();
        var up = others.stream().filter(BrokerState::up).map(BrokerState::id).toList();
        if (up.isEmpty()) {
            return Optional.of("no other broker is running.");
        }
        boolean isUp = layout.brokers().stream().anyMatch(broker -> broker.id() == id && broker.up());
        var own = layout.partitions().stream()
                .filter(partition -> partition.replicas().contains(id))
                .toList();
        for (var partition : own) {
            if (!isUp && partition.inSync().stream().noneMatch(up::contains)) {
                return Optional.of("it is down, and no running broker has all records of " + name(partition)
                        + ". Start a node that has them, or delete the topic.");
            }
        }
        for (var partition : own) {
            long places = others.stream()
                    .filter(broker -> partition.replicas().contains(broker.id()) || (broker.up() && !broker.cordoned()))
                    .count();
            if (places < partition.replicas().size()) {
                var cordoned = others.stream()
                        .filter(broker -> broker.up() && broker.cordoned())
                        .map(BrokerState::id)
                        .filter(other -> !partition.replicas().contains(other))
                        .toList();
                return Optional.of(name(partition) + " has "
                        + partition.replicas().size() + " replicas, and the other"
                        + " brokers can hold only " + places + ". "
                        + (cordoned.isEmpty() ? "Add" : liftCordons(cordoned) + ", add")
                        + " a node, or lower the number with \"barnabas topic replicate\"."
                        + (cordoned.isEmpty()
                                ? ""
                                : " The cordon of another removal ends with \"barnabas cluster balance --cancel\"."));
            }
        }
        return tooFew("min.insync.replicas", minInsync, up, "producers with acks=all")
                .or(() -> tooFew(
                        "default.replication.factor",
                        defaultReplicas,
                        others.stream().map(BrokerState::id).toList(),
                        "new topics"));
    }

    private static String liftCordons(List<Integer> brokers) {
        var ids = NodeChangeReport.ids(brokers);
        boolean isOne = brokers.size() == 1;
        return (isOne ? "Broker " + ids + " is" : "Brokers " + ids + " are")
                + " cordoned. Lift that with \"barnabas config unset broker " + (isOne ? ids : "N") + " " + CORDON
                + "\"";
    }

    private static Optional<String> tooFew(String key, int needed, List<Integer> brokers, String who) {
        return brokers.size() >= needed
                ? Optional.empty()
                : Optional.of(who + " need " + needed + " brokers (" + key + "), and only " + brokers.size()
                        + " would be left. Add a node, or lower this setting.");
    }

    static String name(PartitionState partition) {
        return partition.topic() + "-" + partition.index();
    }
}
