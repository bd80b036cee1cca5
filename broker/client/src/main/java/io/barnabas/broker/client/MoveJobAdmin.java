package io.barnabas.broker.client;

import java.util.List;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterMoveJobRequest;
import io.barnabas.protocol.message.AlterMoveJobResponse;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.DescribeMoveJobRequest;
import io.barnabas.protocol.message.DescribeMoveJobResponse;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.move.MoveJobAction;
import io.barnabas.protocol.move.MoveTask;

/** Submits, watches, pauses and cancels the controller's job that moves replicas. All methods throw ApiException. */
public record MoveJobAdmin(Client client) {
    /** Call this first, because a broker of an earlier release hangs up on the other calls. */
    public void requireSupport() {
        for (var versions : client.cluster().versions(client.brokerIds()).values()) {
            if (!hasOwnFeature(versions)) {
                throw tooOld();
            }
        }
    }

    /** Whether a broker is of Barnabas, and newer than release 0.3.0. */
    public static boolean hasOwnFeature(ApiVersionsResponse versions) {
        return versions.supportedFeatures().stream()
                .anyMatch(feature -> feature.name().equals("barnabas.version"));
    }

    /** If a job with this task is running, it only gets the new rate. */
    public AlterMoveJobResponse submit(MoveTask task, long bytesPerSecond) {
        return alter(
                MoveJobAction.SUBMIT,
                new AlterMoveJobRequest()
                        .kind(EnumCodes.encode(task.kind()))
                        .brokerId(task.brokerId())
                        .topics(List.copyOf(task.topics()))
                        .replicationFactor(task.replicationFactor())
                        .bytesPerSecond(bytesPerSecond));
    }

    /** Returns sentences about what stays. */
    public String pause(int jobId) {
        return alter(MoveJobAction.PAUSE, new AlterMoveJobRequest().jobId(jobId))
                .summary();
    }

    /** Takes back the moves of jobs, and lifts the cordons of removals. Returns sentences about that. */
    public String cancel() {
        return alter(MoveJobAction.CANCEL, new AlterMoveJobRequest()).summary();
    }

    public DescribeMoveJobResponse describe() {
        DescribeMoveJobResponse response = client.ask(new DescribeMoveJobRequest());
        check(response.errorCode(), response.errorMessage());
        return response;
    }

    private AlterMoveJobResponse alter(MoveJobAction action, AlterMoveJobRequest request) {
        AlterMoveJobResponse response = client.ask(request.action(EnumCodes.encode(action)));
        check(response.errorCode(), response.errorMessage());
        return response;
    }

    private static void check(short code, String message) {
        if (code == ErrorCode.UNSUPPORTED_VERSION.code()) {
            throw tooOld();
        }
        Client.check(code, message);
    }

    private static ApiException tooOld() {
        return new ApiException(
                ErrorCode.UNSUPPORTED_VERSION,
                "This command cannot move replicas while a node runs an earlier release. \"barnabas cluster upgrade\" names"
                        + " such nodes. Restart them with this version of Barnabas, or use the command of their release.");
    }
}
