package io.barnabas.broker.tool.balance;

import java.util.Optional;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.MoveJobAdmin;
import io.barnabas.broker.text.Table;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.message.DescribeMoveJobResponse;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.move.MoveJobState;

/** Tells {@code cluster status} of a job that is not done, since nobody may be watching it. */
public final class MoveJobNotice {
    private static final String OR_CANCEL = ", or \"barnabas cluster balance --cancel\".";

    private MoveJobNotice() {}

    /** A sentence for the user; empty if there is no such job, or the cluster does not tell. */
    public static Optional<String> sentence(Client client) {
        try {
            var jobs = new MoveJobAdmin(client);
            jobs.requireSupport();
            return Optional.ofNullable(sentence(jobs.describe()));
        } catch (ApiException e) {
            return Optional.empty();
        }
    }

    private static String sentence(DescribeMoveJobResponse job) {
        if (job.hasLegacyNote()) {
            return "A command of release 0.3.0 is moving replicas, or has left a replication throttle or a cordon behind."
                    + " Run it again to continue" + OR_CANCEL;
        }
        var subject = "The job of \"barnabas " + Table.visible(job.command()) + "\" ";
        return switch (EnumCodes.decode(MoveJobState.values(), job.state())) {
            case RUNNING -> subject + "is moving replicas. Run the command again to watch it" + OR_CANCEL;
            case PAUSED -> subject + "is paused. Run the command again to continue" + OR_CANCEL;
            case ENDED ->
                job.obstacles().isEmpty()
                        ? null
                        : subject + "has left something undone. Run the command again to see what" + OR_CANCEL;
            case CANCELLED -> null;
        };
    }
}
