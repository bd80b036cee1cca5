package io.barnabas.broker;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.NodeConfig;
import io.barnabas.broker.controlplane.publisher.TopicSettings;
import io.barnabas.broker.network.Descriptors;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.producer.ProducerSettings;
import io.barnabas.storage.runtime.StateBudget;
import io.barnabas.storage.runtime.StatePool;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.LogStoreConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the logs of this broker on a separate thread while the metadata quorum starts. The recovery of some logs needs
 * the metadata, and waits for it. If the start fails, {@link #close} ends that wait.
 */
final class RecoveringLogs implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveringLogs.class);

    private static final StatePool.Kind PRODUCERS = new StatePool.Kind(
            HeapShare.PRODUCERS,
            "producer ids",
            "Reuse producers, lower producer.id.expiration.ms, or raise the heap of the brokers.");

    private final BrokerConfig config;
    private final NodeConfig nodeConfig;
    private final CompletableFuture<Supplier<MetadataImage>> metadata = new CompletableFuture<>();
    private final FutureTask<LogStore> opening;

    /**
     * Starts to open the logs.
     *
     * @param whenAllOffline called when the last log directory has failed, now or later
     */
    RecoveringLogs(
            BrokerConfig config,
            NodeConfig nodeConfig,
            String clusterId,
            BrokerEnvironment environment,
            StateBudget budget,
            Runnable whenAllOffline) {
        this.config = config;
        this.nodeConfig = nodeConfig;
        this.opening = new FutureTask<>(() -> open(clusterId, environment, budget, whenAllOffline));
        var thread = environment.threads().pool("log-opening", 1);
        thread.execute(opening);
        thread.shutdown();
    }

    /**
     * Returns once all logs are open; throws what {@link LogStore#load} throws.
     *
     * @param image the newest committed metadata. The metadata on this disk must be loaded already
     */
    LogStore await(Supplier<MetadataImage> image) {
        metadata.complete(image);
        // Opens the logs on this thread if the other thread has not started to.
        opening.run();
        return opened();
    }

    /** Closes the logs. If the metadata never arrived, nothing is written to them. */
    @Override
    public void close() {
        boolean isAbandoned = metadata.completeExceptionally(new IllegalStateException("The start was given up"));
        // Opens the logs on this thread if the other thread has not started to, as in await().
        opening.run();
        LogStore logs;
        try {
            logs = opened();
        } catch (RuntimeException e) {
            LOG.debug("There are no logs to close, because they could not be opened", e);
            return;
        }
        if (isAbandoned) {
            logs.abandon();
        } else {
            logs.close();
        }
    }

    private LogStore opened() {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return opening.get();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new CompletionException(e.getCause());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private LogStore open(
            String clusterId, BrokerEnvironment environment, StateBudget budget, Runnable whenAllOffline) {
        var defaults = TopicSettings.of(config, Map.of()).log();
        var settings = LogStoreConfig.builder(config.logDirs(), config.nodeId(), clusterId)
                .maxOpenFiles(Descriptors.forLogFiles(LogStoreConfig.DEFAULT_MAX_OPEN_FILES))
                .recoveryThreadsPerDir(config.intValue("num.recovery.threads.per.data.dir"))
                .topicConfig(topic -> defaults)
                .producerSettings(new ProducerSettings(
                        config.intValue("producer.id.expiration.ms"),
                        config.booleanValue("transaction.partition.verification.enable"),
                        budget.newPool(PRODUCERS, () -> 1, environment.clock()::nanoTime)))
                .held(this::isHere)
                .compacted(this::isCompacted)
                .recordedTopicId(this::topicId)
                .recordedIn(this::isIn)
                .pageCacheId(environment::pageCacheId)
                .minFreeBytes(config.longValue("log.dir.min.free.bytes"))
                .indispensable(Set.of(config.metadataLogDir()))
                .whenAllOffline(whenAllOffline)
                .threads(environment.threads())
                .ids(environment::newId)
                .build();
        return LogStore.load(settings, environment.disk(), environment.clock());
    }

    private boolean isCompacted(String topic) {
        var image = image();
        var own = image.configs().of(ResourceType.TOPIC, topic);
        return TopicSettings.of(nodeConfig.at(image), own).log().compact();
    }

    private boolean isHere(TopicPartition partition) {
        var replicas = replicas(partition);
        return replicas != null && replicas.replicas().contains(config.nodeId());
    }

    private boolean isIn(TopicPartition partition, LogDirectory directory) {
        var replicas = replicas(partition);
        return replicas != null
                && directory.id().isPresent()
                && directory.id().get().equals(replicas.directoryOf(config.nodeId()));
    }

    private Uuid topicId(TopicPartition partition) {
        var topic = image().topics().byName(partition.topic());
        return topic == null ? Uuid.ZERO : topic.id();
    }

    /** The metadata of a partition; null if there is no such partition. */
    private PartitionImage replicas(TopicPartition partition) {
        var topic = image().topics().byName(partition.topic());
        return topic == null ? null : topic.partition(partition.partition());
    }

    /** Waits until the metadata is loaded. */
    private MetadataImage image() {
        return metadata.join().get();
    }
}
