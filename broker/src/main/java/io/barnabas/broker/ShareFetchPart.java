package io.barnabas.broker;

import java.util.List;
import java.util.concurrent.Executor;

import io.barnabas.broker.config.EffectiveGroupConfigs;
import io.barnabas.broker.controlplane.GroupTypes;
import io.barnabas.broker.controlplane.channel.MetadataCatchUp;
import io.barnabas.broker.handler.share.ShareAcknowledgeHandler;
import io.barnabas.broker.handler.share.ShareFetchHandler;
import io.barnabas.broker.handler.share.ShareRequests;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.share.letters.DeadLetters;
import io.barnabas.broker.share.partition.RangeRoom;
import io.barnabas.broker.share.partition.ShareDiskThreads;
import io.barnabas.broker.share.partition.SharePartitions;
import io.barnabas.broker.share.partition.ShareRules;
import io.barnabas.broker.share.partition.ShareSnapshot;
import io.barnabas.broker.share.session.ShareSessions;
import io.barnabas.broker.share.state.ShareStates;
import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.PoolGauges;
import io.barnabas.protocol.wire.Chunk;
import io.barnabas.storage.dir.LogDirectory;

/** The part of a broker that hands out the records of its partitions to share groups. */
final class ShareFetchPart implements BrokerPart {
    private final BrokerContext context;
    private final ReplicasPart replicas;
    private final DeadLetters letters;
    private final EffectiveGroupConfigs settings;
    private final SharePartitions shares;
    private final ShareSessions sessions;

    ShareFetchPart(BrokerContext context, ReplicasPart replicas, ShareStates states, DeadLetters letters) {
        this.context = context;
        this.replicas = replicas;
        this.letters = letters;
        settings = new EffectiveGroupConfigs(context.nodeConfig()::at);
        var disks = new ShareDiskThreads() {
            @Override
            public Executor threads(LogDirectory directory) {
                return replicas.coldReads().threads(directory);
            }

            @Override
            public void warm(Chunk.FileRange range) {
                replicas.coldReads().warm(range);
            }
        };
        var catchUp = new MetadataCatchUp(context.controller(), replicas.cluster());
        var ranges =
                RangeRoom.newPool(context.stateBudget(), context.environment().clock()::nanoTime);
        PoolGauges.register(context.telemetry(), List.of(ranges));
        shares = new SharePartitions(
                states,
                letters,
                this::rulesOf,
                catchUp::await,
                disks,
                context.environment().timer(),
                context.telemetry(),
                ranges);
        sessions = new ShareSessions(context.config().intValue("group.share.max.share.sessions"));
    }

    private ShareRules rulesOf(String groupId) {
        var values = settings.of(groupId, replicas.cluster().image());
        return new ShareRules(
                values.intValue("share.record.lock.duration.ms"),
                values.intValue("share.delivery.count.limit"),
                values.intValue("share.partition.max.record.locks"),
                values.text("share.isolation.level").orElseThrow().equalsIgnoreCase("read_committed"),
                values.booleanValue("share.renew.acknowledge.enable"),
                values.text("share.auto.offset.reset").orElseThrow(),
                letters.enabledFor(groupId));
    }

    @Override
    public List<Handler<?>> handlers(HandlerContext shared) {
        var requests = new ShareRequests(
                replicas.cluster(),
                new GroupTypes(context.config()),
                replicas.partitions(),
                shares,
                sessions,
                context.environment().timer());
        return List.of(
                new ShareFetchHandler(requests, context.config().fetchMaxBytes()),
                new ShareAcknowledgeHandler(requests));
    }

    /** The state of each loaded share partition. Any thread; never blocks. */
    List<ShareSnapshot> snapshots() {
        return shares.snapshots();
    }

    @Override
    public void registerMetrics() {
        var cache = BeanType.server("ShareSessionCache");
        var telemetry = context.telemetry();
        telemetry.series(cache.intGauge("ShareSessionsCount", "Open share sessions"), sessions::count);
        telemetry.series(
                cache.meter("ShareSessionEvictionsPerSec", "evictions", "Share sessions that were evicted for others"),
                sessions::evictions);
        telemetry.series(
                cache.longGauge("SharePartitionsCount", "Partitions of all share sessions"), sessions::partitions);
        telemetry.gauge("barnabas_share_partitions_loaded", "Share partitions in memory", shares::count);
        telemetry.series(
                BeanType.server("SharePartitionMetrics")
                        .intGauge(
                                "InFlightMessageCount",
                                "Offsets between the start and the end of all share partitions"),
                () -> snapshots().stream()
                        .mapToLong(share -> share.endOffset() - share.startOffset())
                        .sum());
    }
}
