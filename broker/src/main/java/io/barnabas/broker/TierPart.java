package io.barnabas.broker;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.backup.SweepProtection;
import io.barnabas.broker.handler.cluster.DescribeTieringHandler;
import io.barnabas.broker.objectstore.ObjectStores;
import io.barnabas.broker.objectstore.RoutedStore;
import io.barnabas.broker.partition.TieredReplica;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.tier.MissingStore;
import io.barnabas.broker.tier.StoreProblems;
import io.barnabas.broker.tier.StoreTrouble;
import io.barnabas.broker.tier.TierCapacity;
import io.barnabas.broker.tier.TierConfig;
import io.barnabas.broker.tier.TierContext;
import io.barnabas.broker.tier.TierCounts;
import io.barnabas.broker.tier.TierLeader;
import io.barnabas.broker.tier.TierManager;
import io.barnabas.broker.tier.TierSeries;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.protocol.tier.StoreAccess;
import io.barnabas.storage.remote.IndexCache;
import io.barnabas.storage.store.LogStore;

/** The part of a broker that tiers logs. Without a store or a tiered replica, it creates nothing. */
final class TierPart implements BrokerPart {
    private static final long INDEX_HEAP_BYTES = Math.min(64 << 20, HeapShare.TIER_INDEXES.bytes());

    private final BrokerContext context;
    private final ReplicasPart replicas;
    private final LogStore logs;
    private volatile TierConfig config;
    private volatile TierManager manager;

    TierPart(BrokerContext context, ReplicasPart replicas, LogStore logs) {
        this.context = context;
        this.replicas = replicas;
        this.logs = logs;
    }

    /** Empty while this broker has neither a store nor a tiered replica. */
    Optional<TierManager> existing() {
        return Optional.ofNullable(manager);
    }

    synchronized TierManager manager() {
        if (manager == null) {
            var environment = context.environment();
            config = new TierConfig(context.nodeConfig().at(context.image().get()));
            var tierContext = new TierContext(
                    context.config().nodeId(),
                    replicas.cluster().clusterId(),
                    context.brokerEpoch(),
                    () -> config,
                    context.image(),
                    context.controller(),
                    replicas.partitions(),
                    openStores(),
                    new IndexCache(INDEX_HEAP_BYTES),
                    new StoreProblems(environment.clock()),
                    new TierCounts(),
                    environment.timer(),
                    environment.clock(),
                    environment::newId);
            manager = new TierManager(
                    tierContext, environment.threads(), logs.directories(), new SweepProtection(tierContext.store()));
            manager.start();
        }
        return manager;
    }

    private RoutedStore openStores() {
        var environment = context.environment();
        return new RoutedStore(
                environment.objectStore(context.config()).orElseGet(MissingStore::new),
                ObjectStores.openForRestores(context.config(), environment.disk()),
                () -> context.image().get().tiers().storeName());
    }

    @Override
    public List<Handler<?>> unlistedHandlers(HandlerContext shared) {
        return List.of(new DescribeTieringHandler(this::existing, this::capacity));
    }

    /** Checks the store, if there is one. */
    @Override
    public void serve() {
        if (context.config().value("remote.store.url") != null) {
            manager();
        }
    }

    @Override
    public void registerMetrics() {
        context.telemetry().declare(sink -> existing().map(TierSeries::new).ifPresent(series -> series.list(sink)));
        context.telemetry().source(() -> existing()
                .map(TierSeries::new)
                .map(TierSeries::ownFamilies)
                .orElse(List.of()));
    }

    /** A broker reports its disks before it has created the manager. */
    TierCapacity capacity() {
        return existing()
                .map(TierManager::capacity)
                .orElseGet(() -> context.config().value("remote.store.url") == null
                        ? TierCapacity.NONE
                        : new TierCapacity(StoreAccess.UNKNOWN, Map.of()));
    }

    /** Empty unless this broker leads this tiered partition. */
    Optional<TieredReplica> ledReplica(TopicPartition partition) {
        return existing().flatMap(tiers -> tiers.leader(partition)).map(TierLeader::replica);
    }

    /** What the health checks say about the store; empty if all works. */
    Optional<String> trouble() {
        boolean showsDetails = !context.config().isSecured();
        return existing()
                .flatMap(tiers -> StoreTrouble.of(tiers.context().problems().all(), showsDetails));
    }

    void apply(MetadataChange change) {
        if (manager != null) {
            config = new TierConfig(context.nodeConfig().at(change.after()));
        }
    }

    @Override
    public void close() {
        if (manager != null) {
            manager.close();
        }
    }
}
