package io.barnabas.broker.simulation.clients;

import java.util.List;
import java.util.function.BooleanSupplier;

import io.barnabas.broker.simulation.checkers.PartitionHistory;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ProduceResponse;

/**
 * Writes with acks=1, and lets the {@link PartitionHistory} demand every acknowledged record. That holds only in runs
 * without faults. A {@link Reader} that reads to the end completes the check.
 */
public final class AcksOneProducer extends PartitionClient {
    private final long maxPauseMs;
    private final BooleanSupplier isDone;
    private int created;

    /** @param maxPauseMs the longest time between two records. The shorter it is, the likelier a loss shows */
    public AcksOneProducer(
            SimulatedCluster cluster, String name, Target target, long maxPauseMs, BooleanSupplier isDone) {
        super(cluster, name, target);
        this.maxPauseMs = maxPauseMs;
        this.isDone = isDone;
    }

    @Override
    public boolean isDone() {
        return isDone.getAsBoolean();
    }

    @Override
    void stepAtLeader(ClientConnection open) {
        var value = this + "-" + created++;
        target.history().sent(value, false);
        var request = target.produce(events.nowMs(), (short) 1, -1, (short) -1, -1, List.of(value));
        this.<ProduceResponse>call(request, Target.PRODUCE_VERSION, response -> {
            var part = response.responses().get(0).partitionResponses().get(0);
            var error = ErrorCode.of(part.errorCode());
            if (error == ErrorCode.NONE) {
                target.history().acknowledged(value, part.baseOffset());
            } else {
                moveOn(error);
            }
        });
        stepWithin(maxPauseMs);
    }
}
