package io.barnabas.broker;

import java.util.List;

import io.barnabas.broker.config.EffectiveGroupConfigs;
import io.barnabas.broker.controlplane.GroupTypes;
import io.barnabas.broker.controlplane.channel.AutoTopics;
import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.handler.sharestate.ShareStateHandlers;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.share.letters.DeadLetters;
import io.barnabas.broker.share.letters.LetterProducer;
import io.barnabas.broker.share.letters.LetterTopics;
import io.barnabas.broker.share.letters.LetterWriter;
import io.barnabas.broker.share.state.ClusterShareStates;
import io.barnabas.broker.share.state.ShareCoordinator;
import io.barnabas.broker.share.state.ShareStates;
import io.barnabas.broker.telemetry.PoolGauges;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.protocol.TopicPartition;

/** The part of a broker that stores the state of share partitions, and writes their dead letters. */
final class SharePart implements BrokerPart {
    private final BrokerContext context;
    private final ShareCoordinator coordinator;
    private final ShareStates states;
    private final LetterWriter letters;

    SharePart(BrokerContext context, ReplicasPart replicas, AutoTopics autoTopics) {
        this.context = context;
        var environment = context.environment();
        coordinator = ShareCoordinator.start(
                context.config(),
                replicas.cluster(),
                context.image(),
                replicas.partitions(),
                context.stateBudget(),
                environment.readThreads(),
                environment.timer(),
                environment.clock());
        states = new ClusterShareStates(
                coordinator, replicas.cluster(), autoTopics, context.peers(), environment.timer(), environment.clock());
        var topics = new LetterTopics(
                replicas.cluster(),
                context.nodeConfig(),
                autoTopics,
                new GroupTypes(context.config()),
                new EffectiveGroupConfigs(context.nodeConfig()::at));
        letters = new LetterWriter(
                topics,
                new LetterProducer(replicas.partitions(), context.peers(), environment.timer()),
                key -> replicaOf(key, replicas.partitions()),
                environment.readThreads(),
                environment.timer(),
                environment.clock());
    }

    private Partition replicaOf(ShareKey key, Partitions partitions) {
        var topic = context.image().get().topics().byId(key.topicId());
        return topic == null ? null : partitions.find(new TopicPartition(topic.name(), key.partition()));
    }

    ShareStates states() {
        return states;
    }

    DeadLetters deadLetters() {
        return letters;
    }

    void apply(MetadataChange change) {
        coordinator.apply(change);
        letters.apply(change);
    }

    @Override
    public List<Handler<?>> handlers(HandlerContext shared) {
        return ShareStateHandlers.all(coordinator);
    }

    @Override
    public void registerMetrics() {
        context.telemetry().declare(coordinator::listMetrics);
        PoolGauges.register(context.telemetry(), coordinator.pools());
        letters.registerMetrics(context.telemetry());
    }
}
