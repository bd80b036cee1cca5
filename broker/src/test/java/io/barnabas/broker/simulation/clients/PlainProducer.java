package io.barnabas.broker.simulation.clients;

import java.util.List;
import java.util.function.BooleanSupplier;

import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ProduceResponse;

/**
 * Sends each record once, with acks 0, 1 or all. If there is no response, it is unknown whether the record was written.
 */
public final class PlainProducer extends PartitionClient {
    private static final long MAX_PAUSE_MS = 300;

    private final short acks;
    private final int count;
    private final long maxPauseMs;
    private final BooleanSupplier mayEnd;
    private Runnable whenAcknowledged = () -> {};
    private int created;

    public PlainProducer(SimulatedCluster cluster, String name, Target target, int acks, int count) {
        this(cluster, name, target, acks, count, MAX_PAUSE_MS, () -> false);
    }

    /** Ends earlier if it may. */
    public PlainProducer(
            SimulatedCluster cluster,
            String name,
            Target target,
            int acks,
            int count,
            long maxPauseMs,
            BooleanSupplier mayEnd) {
        super(cluster, name, target);
        this.maxPauseMs = maxPauseMs;
        this.mayEnd = mayEnd;
        this.acks = (short) acks;
        this.count = count;
    }

    PlainProducer whenAcknowledged(Runnable task) {
        whenAcknowledged = task;
        return this;
    }

    @Override
    public boolean isDone() {
        return created == count || mayEnd.getAsBoolean();
    }

    @Override
    void stepAtLeader(ClientConnection open) {
        var value = this + "-" + created++;
        target.history().sent(value, false);
        var request = target.produce(events.nowMs(), acks, -1, (short) -1, -1, List.of(value));
        if (acks == 0) {
            open.sendWithoutAnswer(request, Target.PRODUCE_VERSION);
        } else {
            var leader = view();
            this.<ProduceResponse>call(request, Target.PRODUCE_VERSION, response -> {
                var part = response.responses().get(0).partitionResponses().get(0);
                if (part.errorCode() == ErrorCode.NONE.code()) {
                    whenAcknowledged.run();
                    if (acks != 1) {
                        target.history().committed(leader, List.of(value), part.baseOffset());
                    } else if (cluster.size() == 1) {
                        target.history().acknowledged(value, part.baseOffset());
                    }
                } else {
                    log(ErrorCode.of(part.errorCode()) + " for " + value);
                    moveOn(ErrorCode.of(part.errorCode()));
                }
            });
        }
        stepWithin(maxPauseMs);
    }
}
