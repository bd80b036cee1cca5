package io.barnabas.broker.controlplane;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.barnabas.broker.partition.Leadership;
import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;

/**
 * The cluster metadata that this broker shows to clients: the newest committed metadata that its own replicas have
 * caught up with. Clients can therefore write to every partition that they see. Any thread; every call reads the newest
 * image.
 */
public final class Cluster {
    private final int brokerId;
    private final String clusterId;
    private final Supplier<CompletionStage<Void>> replicas;
    private final Predicate<TopicPartition> offlineHere;
    private volatile MetadataImage image = MetadataImage.EMPTY;
    /** Guarded by this object. */
    private final List<Waiting> waiting = new ArrayList<>();

    /** Creates a cluster for a node without replicas. It always shows the newest committed metadata. */
    public static Cluster withoutReplicas(int nodeId, String clusterId) {
        return new Cluster(nodeId, clusterId, () -> CompletableFuture.completedFuture(null), partition -> false);
    }

    /**
     * @param replicas returns a stage that completes once this broker has finished all changes to its replicas that
     *     were started before. The stages complete in the order of the calls
     * @param offlineHere whether this broker's replica of a partition is in a log directory that has failed
     */
    public Cluster(
            int brokerId,
            String clusterId,
            Supplier<CompletionStage<Void>> replicas,
            Predicate<TopicPartition> offlineHere) {
        this.brokerId = brokerId;
        this.clusterId = clusterId;
        this.replicas = replicas;
        this.offlineHere = offlineHere;
    }

    /** Whether a broker's replica is in a failed log directory. This broker knows that only of its own replicas. */
    public boolean isOffline(String topic, int partition, int broker) {
        return broker == brokerId && offlineHere.test(new TopicPartition(topic, partition));
    }

    /**
     * Receives every change, on the thread that applies them. Must be called after the listeners that start changes to
     * replicas.
     */
    public void apply(MetadataChange change) {
        replicas.get().thenRun(() -> show(change.after()));
    }

    private void show(MetadataImage next) {
        var reached = new ArrayList<Waiting>();
        synchronized (this) {
            if (next.index() <= image.index()) {
                return;
            }
            image = next;
            waiting.removeIf(each -> each.index <= next.index() && reached.add(each));
        }
        reached.forEach(each -> each.applied.complete(null));
    }

    /**
     * Completes once this broker shows clients all metadata that was committed up to this index of the metadata log,
     * and its replicas have caught up with it.
     */
    public synchronized CompletionStage<Void> applied(long index) {
        if (index <= image.index()) {
            return CompletableFuture.completedFuture(null);
        }
        var next = new Waiting(index, new CompletableFuture<>());
        waiting.add(next);
        return next.applied;
    }

    private record Waiting(long index, CompletableFuture<Void> applied) {}

    /** This broker's own id. */
    public int brokerId() {
        return brokerId;
    }

    public String clusterId() {
        return clusterId;
    }

    public MetadataImage image() {
        return image;
    }

    /** The name of a topic; null if no topic has this id. */
    public String topicName(Uuid id) {
        var topic = image().topics().byId(id);
        return topic == null ? null : topic.name();
    }

    /** The id of a topic; {@link Uuid#ZERO} if there is no such topic. */
    public Uuid topicId(String name) {
        var topic = image().topics().byName(name);
        return topic == null ? Uuid.ZERO : topic.id();
    }

    public boolean contains(TopicPartition partition) {
        var topic = image().topics().byName(partition.topic());
        return topic != null && topic.partition(partition.partition()) != null;
    }

    /**
     * The partition of a coordinator's topic that holds a group or a transactional id, as Apache Kafka hashes them.
     *
     * @param configuredPartitions how many partitions the topic will have; used as long as it does not exist
     */
    public int partitionOf(String coordinatorTopic, String id, int configuredPartitions) {
        var topic = image().topics().byName(coordinatorTopic);
        int count = topic == null ? configuredPartitions : topic.partitions().size();
        int hash = id.hashCode();
        return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % count;
    }

    /** Whether the brokers keep their own data in this topic. */
    public boolean isInternal(String topic) {
        return InternalTopic.named(topic) != null;
    }

    /**
     * Leader id and epoch of a partition; {@link Leadership#NONE} if it does not exist or its leader's disk has failed.
     */
    public Leadership leaderOf(TopicPartition partition) {
        var topic = image().topics().byName(partition.topic());
        var state = topic == null ? null : topic.partition(partition.partition());
        return state == null || isOffline(partition.topic(), partition.partition(), state.leader())
                ? Leadership.NONE
                : new Leadership(
                        state.leader(),
                        state.leaderEpoch(),
                        state.leader() == brokerId,
                        state.replicas(),
                        state.isr(),
                        state.partitionEpoch());
    }

    /** A broker's endpoint on a listener; empty if the broker is unknown, fenced, or lacks the listener. */
    public Optional<Node> node(int id, String listener) {
        var broker = image().cluster().broker(id);
        return broker == null || broker.fenced() ? Optional.empty() : nodeOf(broker, listener);
    }

    /** Whether a broker, alive or fenced, has registered the listener. */
    public boolean hasListener(int id, String listener) {
        var broker = image().cluster().broker(id);
        return broker != null && broker.listeners().containsKey(listener);
    }

    /** All registered brokers that have the listener, fenced ones too, ordered by id. */
    public List<Node> nodes(String listener) {
        var nodes = new ArrayList<Node>();
        for (var broker : image().cluster().brokers()) {
            nodeOf(broker, listener).ifPresent(nodes::add);
        }
        nodes.sort((a, b) -> Integer.compare(a.id(), b.id()));
        return nodes;
    }

    private static Optional<Node> nodeOf(BrokerImage broker, String listener) {
        var endpoint = broker.listeners().get(listener);
        return endpoint == null
                ? Optional.empty()
                : Optional.of(new Node(broker.id(), endpoint.host(), endpoint.port(), broker.rack(), broker.fenced()));
    }

    /**
     * The address of a broker.
     *
     * @param rack null if it has none
     */
    public record Node(int id, String host, int port, String rack, boolean fenced) {}
}
