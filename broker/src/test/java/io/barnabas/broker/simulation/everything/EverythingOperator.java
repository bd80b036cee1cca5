package io.barnabas.broker.simulation.everything;

import java.util.List;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.checkers.DestroyedRecords;
import io.barnabas.broker.simulation.clients.Clients;
import io.barnabas.broker.simulation.clients.ConfigChanger;
import io.barnabas.broker.simulation.clients.DrawnRecordFormat;
import io.barnabas.broker.simulation.clients.Elector;
import io.barnabas.broker.simulation.clients.MoveJobOperator;
import io.barnabas.broker.simulation.clients.Reassigner;
import io.barnabas.broker.simulation.clients.SingleRequest;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.move.MoveTask;

/** What the operator does in one run of {@link EverythingSimulation}, without regard to the faults. */
final class EverythingOperator {
    private final SimulatedCluster cluster;
    private final EventQueue events;
    private final Recipe recipe;
    private final Clients clients;
    private long seenIndex;

    EverythingOperator(SimulatedCluster cluster, Recipe recipe, Clients clients) {
        this.cluster = cluster;
        this.events = cluster.events();
        this.recipe = recipe;
        this.clients = clients;
        cluster.alwaysCheck(this::noteMoves);
    }

    void plan(int minInsyncReplicas) {
        recipe.plan(
                Ingredient.JOBS,
                1,
                () -> clients.begin(new MoveJobOperator(cluster, (int) events.between(1, 3), this::anyTask)));
        recipe.plan(Ingredient.REASSIGNMENTS, 4, () -> clients.begin(new Reassigner(cluster, anyTopic(), 2)));
        recipe.plan(Ingredient.REASSIGNMENTS, 4, () -> clients.begin(new Elector(cluster, anyTopic(), 2)));
        recipe.plan(
                Ingredient.QUOTAS,
                1,
                () -> clients.begin(SingleRequest.limitClients(cluster, events.between(1_000, 4_000))));
        recipe.plan(Ingredient.CHANGED_CONFIGS, 1, () -> {
            recipe.arose(Ingredient.CHANGED_CONFIGS);
            clients.begin(new ConfigChanger(cluster, EverythingLoad.EVENTS, 3, DrawnRecordFormat.MAX_BATCH_BYTES));
        });
        recipe.plan(
                Ingredient.CHANGED_CONFIGS,
                3,
                () -> configure(anyTopic(), "min.insync.replicas", events.between(minInsyncReplicas, 3)));
        if (recipe.has(Ingredient.CHANGED_CONFIGS)) {
            cluster.destroyed().onChange((image, id, was, now) -> {
                if (was.elr().isEmpty() && !now.elr().isEmpty() && now.leader() >= 0 && !recipe.isOver()) {
                    lowerMinInsyncReplicas(id.topic(), now.leader());
                }
            });
        }
        recipe.plan(Ingredient.UNCLEAN_ELECTIONS, 1, this::allowUncleanElections);
    }

    /** What an operator does when a topic refuses writes. For one broker it must fail, because the controller counts on it. */
    private void lowerMinInsyncReplicas(String topic, int leader) {
        if (topic.equals(EverythingLoad.EVENTS) && events.chance(0.5)) {
            clients.begin(
                    events.chance(0.5)
                            ? SingleRequest.configure(cluster, topic, "min.insync.replicas", "1")
                            : SingleRequest.configureBroker(cluster, leader, "min.insync.replicas", "1"));
        }
    }

    private void allowUncleanElections() {
        recipe.arose(Ingredient.UNCLEAN_ELECTIONS);
        cluster.destroyed().allowUncleanElections(EverythingLoad.EVENTS);
        configure(EverythingLoad.EVENTS, "unclean.leader.election.enable", true);
    }

    private void configure(String topic, String key, Object value) {
        clients.begin(SingleRequest.configure(cluster, topic, key, value.toString()));
    }

    private String anyTopic() {
        var names = cluster.newestImage().topics().all().stream()
                .map(TopicImage::name)
                .sorted()
                .toList();
        return events.oneOf(names);
    }

    private MoveTask anyTask() {
        return switch (events.random().nextInt(3)) {
            case 0 -> MoveTask.BALANCE;
            case 1 -> MoveTask.remove(cluster.any().nodeId());
            default -> MoveTask.replicate(List.of(), (int) events.between(2, 3));
        };
    }

    /** The operator may move the replicas of an absent node away, and may restore the assignment at about its return. */
    void nodeIsAway(int nodeId, long downMs) {
        if (!recipe.has(Ingredient.REASSIGNMENTS) || events.chance(0.2)) {
            return;
        }
        DestroyedRecords.partitions(cluster.newestImage()).forEach((id, partition) -> {
            if (partition.replicas().contains(nodeId) && events.chance(0.8)) {
                if (!recipe.has(Ingredient.REPAIRS) || events.chance(0.5)) {
                    moveAway(id, partition, nodeId);
                }
                recipe.later(
                        downMs + events.between(-2_000, 500),
                        () -> clients.begin(
                                SingleRequest.reassign(cluster, id.topicPartition(), partition.targetReplicas())));
            }
        });
    }

    private void moveAway(TopicIdPartition id, PartitionImage partition, int nodeId) {
        // The controller refuses a new replica on a broker that is being removed.
        var cordoned = cluster.newestImage().moves().job().cordonedBrokers();
        var replicas = Stream.concat(partition.targetReplicas().stream(), cluster.living().stream())
                .distinct()
                .filter(other -> other != nodeId)
                .filter(other ->
                        !cordoned.contains(other) || partition.replicas().contains(other))
                .limit(partition.targetReplicas().size())
                .toList();
        clients.begin(SingleRequest.reassign(cluster, id.topicPartition(), replicas));
    }

    /** Moves the replicas of a destroyed node that no repair will move. Called at intervals after the faults. */
    void replaceLostNodes() {
        var image = cluster.newestImage();
        DestroyedRecords.partitions(image).forEach((id, partition) -> {
            boolean isOwnMove =
                    partition.isReassigning() && image.moves().of(id.topicId(), partition.partition()) == null;
            boolean isRepairable = recipe.has(Ingredient.REPAIRS)
                    && !isOwnMove
                    && !partition.replicas().containsAll(cluster.living());
            if (!isRepairable) {
                partition.targetReplicas().stream()
                        .filter(nodeId -> cluster.machine(nodeId).isScrapped())
                        .forEach(nodeId -> moveAway(id, partition, nodeId));
            }
        });
    }

    private void noteMoves() {
        var image = cluster.newestImage();
        if (image.index() == seenIndex) {
            return;
        }
        seenIndex = image.index();
        var byMover = image.moves().job().isRunning() ? Ingredient.JOBS : Ingredient.REPAIRS;
        DestroyedRecords.partitions(image).forEach((id, partition) -> {
            if (partition.isReassigning()) {
                recipe.arose(
                        image.moves().of(id.topicId(), partition.partition()) == null
                                ? Ingredient.REASSIGNMENTS
                                : byMover,
                        id);
            }
        });
    }
}
