package io.barnabas.broker.simulation.clients;

import java.util.function.Supplier;

import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterMoveJobRequest;
import io.barnabas.protocol.message.AlterMoveJobResponse;
import io.barnabas.protocol.message.DescribeMoveJobRequest;
import io.barnabas.protocol.message.DescribeMoveJobResponse;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.move.MoveJobAction;
import io.barnabas.protocol.move.MoveJobState;
import io.barnabas.protocol.move.MoveTask;

/** Submits jobs one after the other. It pauses or cancels some, and at the end lifts the cordons of its removals. */
public final class MoveJobOperator extends SimulatedClient {
    private static final int POLL_MS = 1_500;

    private final Supplier<MoveTask> tasks;
    private int jobsLeft;
    private boolean isDone;

    public MoveJobOperator(SimulatedCluster cluster, int jobs, Supplier<MoveTask> tasks) {
        super(cluster, "operator");
        this.jobsLeft = jobs;
        this.tasks = tasks;
    }

    @Override
    public boolean isDone() {
        return isDone;
    }

    @Override
    void step(ClientConnection open) {
        this.<DescribeMoveJobResponse>call(new DescribeMoveJobRequest(), 0, job -> {
            boolean isRunning = job.state() == EnumCodes.encode(MoveJobState.RUNNING);
            if (job.errorCode() != ErrorCode.NONE.code()) {
                stepWithin(POLL_MS);
            } else if (!isRunning && jobsLeft == 0) {
                alter(MoveJobAction.CANCEL, new AlterMoveJobRequest(), () -> isDone = true);
            } else if (!isRunning) {
                var task = tasks.get().toRecord();
                alter(
                        MoveJobAction.SUBMIT,
                        new AlterMoveJobRequest()
                                .kind(task.kind())
                                .brokerId(task.brokerId())
                                .replicationFactor(task.replicationFactor())
                                .bytesPerSecond(events.between(1_024, 8_192)),
                        () -> jobsLeft--);
            } else if (jobsLeft > 0 && events.chance(0.2)) {
                // The last job must end by itself.
                alter(
                        events.chance(0.5) ? MoveJobAction.PAUSE : MoveJobAction.CANCEL,
                        new AlterMoveJobRequest().jobId(job.jobId()),
                        () -> {});
            } else {
                stepWithin(POLL_MS);
            }
        });
    }

    private void alter(MoveJobAction action, AlterMoveJobRequest request, Runnable whenDone) {
        this.<AlterMoveJobResponse>call(request.action(EnumCodes.encode(action)), 0, response -> {
            log(request + ": " + response);
            if (response.errorCode() == ErrorCode.NONE.code()) {
                whenDone.run();
            }
            stepWithin(events.chance(0.5) ? 20 : POLL_MS);
        });
    }
}
