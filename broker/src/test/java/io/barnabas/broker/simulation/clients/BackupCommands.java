package io.barnabas.broker.simulation.clients;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.BackupJobRequest;
import io.barnabas.protocol.message.BackupJobResponse;
import io.barnabas.protocol.message.ListBackupsRequest;
import io.barnabas.protocol.message.ListBackupsResponse;
import io.barnabas.protocol.message.ListBackupsResponse.ListedBackup;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.tier.BackupPhase;

import static java.util.concurrent.CompletableFuture.completedFuture;

/** Sends the requests of {@code barnabas backup} and {@code barnabas restore}. */
public final class BackupCommands {
    private final RoutingClient client;

    public BackupCommands(RoutingClient client) {
        this.client = client;
    }

    public CompletableFuture<List<ListedBackup>> list() {
        client.disconnect(RoutingClient.ANY);
        return client.<ListBackupsResponse>ask(
                        RoutingClient.ANY, new ListBackupsRequest(), 0, response -> response.errorCode() == 0)
                .thenApply(ListBackupsResponse::backups);
    }

    /**
     * Runs a command once, and returns whether it has succeeded.
     *
     * @param output gets each response
     */
    public CompletableFuture<Boolean> run(BackupJobRequest request, Consumer<BackupJobResponse> output) {
        client.disconnect(RoutingClient.ANY);
        return follow(
                request.jobId(new Uuid(client.events().random().nextLong(), 1)).confirmed(false), output);
    }

    private CompletableFuture<Boolean> follow(BackupJobRequest request, Consumer<BackupJobResponse> output) {
        return client.<BackupJobResponse>askOnce(RoutingClient.ANY, request, 0, response -> true)
                .thenCompose(answer -> {
                    if (answer.isEmpty()) {
                        return completedFuture(false);
                    }
                    var response = answer.get();
                    client.log(response.toString());
                    output.accept(response);
                    if (response.errorCode() != 0) {
                        return completedFuture(false);
                    }
                    var phase = EnumCodes.decode(BackupPhase.values(), response.phase());
                    boolean hasProblems = !response.problems().isEmpty();
                    return phase == BackupPhase.DONE || (phase == BackupPhase.PLANNED && hasProblems)
                            ? completedFuture(!hasProblems)
                            : follow(request.confirmed(phase != BackupPhase.PLANNING), output);
                });
    }
}
