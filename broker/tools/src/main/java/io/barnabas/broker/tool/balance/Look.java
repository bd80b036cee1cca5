package io.barnabas.broker.tool.balance;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.LogDirs;
import io.barnabas.broker.client.balance.Move;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.MetadataResponse;

/**
 * Some partitions and the brokers at one moment.
 *
 * @param partitions those that exist
 * @param brokers those that run and answer
 */
record Look(long timeMs, Map<TopicPartition, Replicas> partitions, Map<Integer, LogDirs> brokers) {
    /** Where a partition is. Its leader is negative if it has none. */
    record Replicas(int leader, List<Integer> all, List<Integer> inSync) {}

    static Look at(Client client, List<Move> moves) {
        var ids = moves.stream().map(Look::id).collect(Collectors.toSet());
        var metadata =
                client.metadata(moves.stream().map(Move::topic).distinct().toList(), false);
        var partitions = partitions(metadata);
        partitions.keySet().retainAll(ids);
        var running = metadata.brokers().stream().map(broker -> broker.nodeId()).toList();
        var brokers = LogDirs.read(client, running, ids);
        return new Look(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()), partitions, brokers);
    }

    static Map<TopicPartition, Replicas> partitions(MetadataResponse metadata) {
        Map<TopicPartition, Replicas> partitions = new TreeMap<>();
        for (var topic : metadata.topics()) {
            if (topic.errorCode() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()) {
                Client.check(topic.errorCode(), null);
            }
            topic.partitions()
                    .forEach(partition -> partitions.put(
                            new TopicPartition(topic.name(), partition.partitionIndex()),
                            new Replicas(partition.leaderId(), partition.replicaNodes(), partition.isrNodes())));
        }
        return partitions;
    }

    static TopicPartition id(Move move) {
        return new TopicPartition(move.topic(), move.index());
    }

    /** The leader of a move's partition; negative if it has none. */
    int leader(Move move) {
        var replicas = partitions.get(id(move));
        return replicas == null ? -1 : replicas.leader();
    }

    /** Whether a move's partition has the replicas that it had before, in any order. */
    boolean hasOldReplicas(Move move) {
        var replicas = partitions.get(id(move));
        return replicas != null && Set.copyOf(replicas.all()).equals(Set.copyOf(move.before()));
    }

    /** The size of one replica; 0 if it is unknown. */
    long size(Move move, int broker) {
        return brokers.containsKey(broker) ? brokers.get(broker).sizes().getOrDefault(id(move), 0L) : 0;
    }

    /** The brokers that must get in sync before a move ends. With fewer replicas than before, that is all of them. */
    List<Integer> awaited(Move move) {
        var replicas = partitions.get(id(move));
        return (move.after().size() < move.before().size() ? move.after() : move.added())
                .stream()
                        .filter(broker -> replicas != null && !replicas.inSync().contains(broker))
                        .toList();
    }

    /**
     * Whether an old replica has all records. If a topic allows unclean elections, the controller also cancels a move
     * without one, and deletes the only complete copies.
     */
    boolean mayTakeBack(Move move) {
        var replicas = partitions.get(id(move));
        return replicas != null
                && move.before().stream().anyMatch(old -> replicas.inSync().contains(old) && brokers.containsKey(old));
    }

    long bytesLeft(Move move, int broker) {
        return Math.max(0, size(move, leader(move)) - size(move, broker));
    }

    long bytesLeft(Move move) {
        return awaited(move).stream()
                .mapToLong(broker -> bytesLeft(move, broker))
                .sum();
    }

    long bytesCopied(Move move) {
        return move.added().stream().mapToLong(broker -> size(move, broker)).sum();
    }
}
