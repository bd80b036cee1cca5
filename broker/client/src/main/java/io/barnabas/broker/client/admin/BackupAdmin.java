package io.barnabas.broker.client.admin;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.BackupJobRequest;
import io.barnabas.protocol.message.BackupJobRequest.RestoreConfig;
import io.barnabas.protocol.message.BackupJobResponse;
import io.barnabas.protocol.message.ListBackupsRequest;
import io.barnabas.protocol.message.ListBackupsResponse;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.tier.BackupPhase;
import io.barnabas.protocol.wire.ApiMessage;

/** Lists, makes and restores backups. A broker does the work, with its own access to the store. Throws ApiException. */
public record BackupAdmin(Client client) {
    /** A backup or a restore, which one broker runs. */
    public record BackupJobHandle(int broker, BackupJobRequest request) {}

    /** What to restore. {@code BackupJobRequest} describes the fields; an empty one and 0 leave the choice to the broker. */
    public record RestoreSelection(
            String cluster,
            String backup,
            List<String> topics,
            List<String> excluded,
            String newName,
            short replicationFactor,
            Map<String, String> configs,
            boolean acceptsMissing) {
        public static final RestoreSelection WHOLE_CLUSTER =
                new RestoreSelection("", "", List.of(), List.of(), "", (short) 0, Map.of(), false);
    }

    public ListBackupsResponse list() {
        var response = (ListBackupsResponse) ask(anyBroker(), new ListBackupsRequest());
        Client.check(response.errorCode(), response.errorMessage());
        return response;
    }

    /** Begins nothing yet. */
    public BackupJobHandle backup(boolean withUsers, ClientPlatform platform) {
        return job(new BackupJobRequest().withUsers(withUsers), platform);
    }

    /** Begins nothing yet. */
    public BackupJobHandle restore(RestoreSelection selection, ClientPlatform platform) {
        var request = new BackupJobRequest()
                .restore(true)
                .cluster(selection.cluster)
                .backup(selection.backup)
                .topics(selection.topics)
                .excluded(selection.excluded)
                .newName(selection.newName)
                .replicationFactor(selection.replicationFactor)
                .acceptMissing(selection.acceptsMissing);
        selection.configs.forEach((key, value) ->
                request.configs().add(new RestoreConfig().name(key).value(value)));
        return job(request, platform);
    }

    /** Begins nothing yet. An empty name means the cluster's newest backup. */
    public BackupJobHandle verify(String backup, ClientPlatform platform) {
        return job(new BackupJobRequest().verify(true).backup(backup), platform);
    }

    private BackupJobHandle job(BackupJobRequest request, ClientPlatform platform) {
        var id = platform.uniqueId();
        request.jobId(new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits()));
        return new BackupJobHandle(anyBroker(), request);
    }

    /** Changes nothing. The problems of the plan are its obstacles. */
    public BackupJobResponse plan(BackupJobHandle job, Consumer<BackupJobResponse> progress) {
        var plan = await(job, false, BackupPhase.PLANNED, progress);
        // A broker of release 0.4.0 ignores the field.
        if (plan.topics().stream().anyMatch(topic -> job.request.excluded().contains(topic.name()))) {
            throw new ApiException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Broker " + job.broker + " cannot exclude topics. Upgrade it first.");
        }
        return plan;
    }

    /** Carries out the plan. The problems of the result say what was left out. */
    public BackupJobResponse run(BackupJobHandle job, Consumer<BackupJobResponse> progress) {
        return await(job, true, BackupPhase.DONE, progress);
    }

    /** Needs no pause, because the broker waits before it says that it is not done. */
    private BackupJobResponse await(
            BackupJobHandle job, boolean confirmed, BackupPhase phase, Consumer<BackupJobResponse> progress) {
        while (true) {
            var response = (BackupJobResponse) ask(job.broker, job.request.confirmed(confirmed));
            Client.check(response.errorCode(), response.errorMessage());
            if (response.phase() == EnumCodes.encode(phase)) {
                return response;
            }
            progress.accept(response);
            if (client.clock().isInterrupted()) {
                throw new ApiException(ErrorCode.REQUEST_TIMED_OUT, "The command was interrupted. It can be repeated.");
            }
        }
    }

    /** Always the same one while it is up, so that a repeated command waits for the job of the one before. */
    private int anyBroker() {
        return client.brokerIds().stream()
                .min(Comparator.naturalOrder())
                .orElseThrow(
                        () -> new ApiException(ErrorCode.BROKER_NOT_AVAILABLE, "The cluster has no active broker."));
    }

    private ApiMessage ask(int broker, ApiMessage request) {
        try {
            return client.ask(broker, request);
        } catch (ApiException e) {
            if (e.error() != ErrorCode.NETWORK_EXCEPTION && e.error() != ErrorCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            throw new ApiException(
                    e.error(),
                    e.getMessage() + " Broker " + broker
                            + " has stopped, or its release has no backups. The command can be repeated.");
        }
    }
}
