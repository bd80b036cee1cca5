package io.barnabas.broker.history;

import java.util.concurrent.CompletionStage;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.channel.ControllerChannel;
import io.barnabas.broker.controlplane.lifecycle.RefusedBrokerException;
import io.barnabas.metadata.controller.CommittedMetadata;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AbandonHistoryRequest;
import io.barnabas.protocol.message.AbandonHistoryResponse;
import io.barnabas.storage.log.AbandonedRecords;
import io.barnabas.storage.store.LogStore;

/** Makes the controller skip the leader epochs and producer ids that lost metadata may have given out. */
public final class HistoryAbandonment {
    /** Other brokers, and producers that have not written yet, may have higher ids than the logs of this broker. */
    private static final long PRODUCER_ID_GAP = 1_000_000_000;

    private HistoryAbandonment() {}

    /**
     * The stage completes when this node's metadata has the new epochs. It fails with {@link RefusedBrokerException} if
     * the controller does not raise them. Precondition: no log is in use yet.
     */
    public static CompletionStage<Void> ask(
            int brokerId, LogStore logs, CommittedMetadata metadata, ControllerChannel controller) {
        var applied = Cluster.withoutReplicas(brokerId, "");
        metadata.listen(applied::apply);
        return controller
                .ask(request(brokerId, logs))
                .handle((answer, failure) -> {
                    var error = failure != null
                            ? failure.getMessage()
                            : ErrorCode.of(
                                    answer.<AbandonHistoryResponse>response().errorCode());
                    if (error != ErrorCode.NONE) {
                        throw new RefusedBrokerException(
                                "The active controller did not raise the leader epochs for " + HistoryCheck.ABANDON
                                        + " (" + error + "). It must run the same release as this broker.");
                    }
                    return answer.committedIndex();
                })
                .thenCompose(applied::applied);
    }

    private static AbandonHistoryRequest request(int brokerId, LogStore logs) {
        long leaderEpoch = 0;
        long producerId = 0;
        for (var log : logs.logs()) {
            leaderEpoch = Math.max(leaderEpoch, log.latestEpoch().orElse(0));
            for (var producer : log.activeProducers()) {
                // A client can write with any id, but the controller has given out only small ones.
                if (producer.producerId() < Long.MAX_VALUE / 4) {
                    producerId = Math.max(producerId, producer.producerId());
                }
            }
        }
        return new AbandonHistoryRequest()
                .brokerId(brokerId)
                .minLeaderEpoch((int) Math.min(Integer.MAX_VALUE, leaderEpoch + AbandonedRecords.EPOCH_GAP))
                .minProducerId(producerId + PRODUCER_ID_GAP);
    }
}
