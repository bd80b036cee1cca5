package io.barnabas.broker;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.controlplane.channel.AutoTopics;
import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.handler.sharestate.ShareStateHandlers;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.share.letters.DeadLetters;
import io.barnabas.broker.share.state.ClusterShareStates;
import io.barnabas.broker.share.state.ShareCoordinator;
import io.barnabas.broker.share.state.ShareStates;
import io.barnabas.metadata.image.MetadataChange;

/** The part of a broker that stores the state of share partitions, and writes their dead letters. */
final class SharePart {
    private final BrokerContext context;
    private final ShareCoordinator coordinator;
    private final ShareStates states;

    SharePart(BrokerContext context, ReplicasPart replicas, AutoTopics autoTopics) {
        this.context = context;
        var environment = context.environment();
        coordinator = ShareCoordinator.start(
                context.config(),
                replicas.cluster(),
                context.image(),
                replicas.partitions(),
                environment.readThreads(),
                environment.timer(),
                environment.clock());
        states = new ClusterShareStates(
                coordinator, replicas.cluster(), autoTopics, context.peers(), environment.timer(), environment.clock());
    }

    ShareStates states() {
        return states;
    }

    DeadLetters deadLetters() {
        return new DeadLetters() {
            @Override
            public boolean enabledFor(String groupId) {
                return false;
            }

            @Override
            public CompletionStage<Boolean> write(ShareKey source, List<Range> ranges) {
                return CompletableFuture.completedFuture(false);
            }
        };
    }

    void apply(MetadataChange change) {
        coordinator.apply(change);
    }

    List<Handler<?>> handlers() {
        return ShareStateHandlers.all(coordinator);
    }

    void registerMetrics() {
        context.telemetry().source(coordinator::metrics);
    }
}
