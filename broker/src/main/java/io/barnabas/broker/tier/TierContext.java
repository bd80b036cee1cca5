package io.barnabas.broker.tier;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.controlplane.channel.ControllerChannel;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.time.Timer;
import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterTierRequest;
import io.barnabas.protocol.message.AlterTierResponse;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.remote.IndexCache;
import io.barnabas.storage.remote.ObjectStore;
import io.barnabas.storage.remote.UploadedLog;
import io.barnabas.storage.runtime.Clock;

/**
 * What all classes of tiered storage build on.
 *
 * @param image the committed metadata, which the partitions may not have applied yet
 */
public record TierContext(
        int brokerId,
        String clusterId,
        LongSupplier brokerEpoch,
        Supplier<TierConfig> config,
        Supplier<MetadataImage> image,
        ControllerChannel controller,
        Partitions partitions,
        ObjectStore store,
        IndexCache indexes,
        StoreProblems problems,
        TierCounts counts,
        Timer timer,
        Clock clock,
        Supplier<Uuid> ids) {

    public UploadedLog uploaded(TierPointer pointer) {
        return new UploadedLog(store, indexes, pointer);
    }

    /** If the stage fails, the request may have had its effect all the same. */
    CompletionStage<AlterTierResponse> ask(AlterTierRequest request) {
        return controller
                .ask(request.brokerId(brokerId).brokerEpoch(brokerEpoch.getAsLong()))
                .thenApply(ControllerChannel.Answer::response);
    }

    /** Completes on the timer's thread, so what follows must only post its work. */
    CompletableFuture<Void> after(long delayMs) {
        var due = new CompletableFuture<Void>();
        if (delayMs <= 0) {
            due.complete(null);
        } else {
            timer.schedule(delayMs, () -> due.complete(null));
        }
        return due;
    }

    /** Also those that are down. */
    Collection<BrokerImage> registeredBrokers() {
        return image.get().cluster().brokers();
    }

    /** Whether this broker does what only one should do. Two may think so for a moment. */
    public boolean isFirstActiveBroker() {
        var cluster = image.get().cluster();
        return cluster.isActive(brokerId)
                && cluster.brokers().stream().noneMatch(other -> other.id() < brokerId && cluster.isActive(other.id()));
    }
}
