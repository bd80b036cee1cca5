package io.barnabas.broker.tool.balance;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ErrorCategories;
import io.barnabas.broker.client.MoveJobAdmin;
import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.logging.SignalLog;
import io.barnabas.broker.planner.ReassignmentPlan;
import io.barnabas.broker.text.Size;
import io.barnabas.broker.tool.terminal.Interruption;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DescribeMoveJobResponse;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.move.MoveJobState;
import io.barnabas.protocol.move.MoveTask;
import io.barnabas.protocol.pacing.ExponentialBackoff;

/** Shows the plan of a task, submits it to the controller as a job, and watches that. The job needs no watcher. */
public final class MoveCommand {
    private static final ExponentialBackoff POLLS = new ExponentialBackoff(25, 500);
    private static final int QUIET_MS = 5_000;
    /** The JVM ends ten seconds after Ctrl-C. */
    private static final int PAUSING_MS = 8_000;

    private static final String MAY_GO_ON =
            " The controller may go on with the job. Run the command again to watch it, or"
                    + " \"barnabas cluster balance --cancel\".";

    /** How a command has ended. */
    public enum Outcome {
        /** The plan was only shown. */
        SHOWN,
        DONE,
        /** All that was possible is done, but something was not. */
        INCOMPLETE,
        /** It was interrupted or cancelled. */
        STOPPED;

        public int exitCode() {
            return this == SHOWN || this == DONE ? 0 : 1;
        }
    }

    private final Client client;
    private final ClientClock clock;
    private final MoveJobAdmin jobs;
    private final MoveOptions options;
    private final MoveReport report;

    public MoveCommand(Client client, Streams streams, MoveOptions options) {
        this.client = client;
        this.options = options;
        clock = client.clock();
        jobs = new MoveJobAdmin(client);
        report = new MoveReport(streams, options.json(), clock);
    }

    /** Shows the plan, and has it carried out if the user has said yes. Throws ApiException with a sentence. */
    public Outcome run(MoveTask task) {
        var preview = MovePreview.of(client, task);
        long rate = options.rate().orElse(MoveTask.DEFAULT_RATE);
        report.plan(preview, rate);
        if (options.rate().isPresent()) {
            preview.refuseLowRate(client, rate);
        }
        if (!options.yes()) {
            report.shown(preview.plan(), preview.hasWork());
            return Outcome.SHOWN;
        }
        jobs.requireSupport();
        // A terminal that closes must not pause the job.
        SignalLog.endAtOnceOnHangUp();
        try (var interruption = new Interruption()) {
            client.giveUpWhen(interruption::requested);
            var submitted = patiently(() -> jobs.submit(task, rate));
            if (submitted.isEmpty()) {
                return stopped("Interrupted." + MAY_GO_ON);
            }
            if (preview.layout().brokers().stream().anyMatch(broker -> broker.leaving() && broker.up())) {
                report.step("Node " + task.brokerId() + " is cordoned.");
            }
            if (submitted.get().movesUnderWay() > 0) {
                report.notice("Continuing " + MoveReport.count(submitted.get().movesUnderWay(), "move")
                        + " of an earlier command, at " + new Size(rate) + "/s for each broker.");
            }
            try {
                return watch(submitted.get().jobId());
            } catch (ApiException e) {
                throw new ApiException(e.error(), e.getMessage() + MAY_GO_ON);
            }
        } finally {
            client.giveUpWhen(() -> false);
            report.clear();
        }
    }

    /** Takes back the moves of the job that runs, or has run, and lifts the cordons of removals. */
    public Outcome cancel() {
        jobs.requireSupport();
        report.end(Outcome.DONE, jobs.cancel(), List.of());
        return Outcome.DONE;
    }

    private Outcome watch(int jobId) {
        var estimator = new ProgressEstimator();
        List<String> told = List.of();
        for (int polls = 0; ; polls++) {
            clock.pause(POLLS.pauseMs(polls));
            var answer = patiently(jobs::describe);
            if (answer.isEmpty()) {
                return pause(jobId);
            }
            var job = answer.get();
            if (job.jobId() != jobId) {
                return stopped(
                        "\"barnabas " + job.command()
                                + "\" has begun another job. Run this command again afterwards, to see whether anything is left.");
            }
            job.notices().stream().filter(Predicate.not(told::contains)).forEach(report::notice);
            told = job.notices();
            var state = EnumCodes.decode(MoveJobState.values(), job.state());
            if (state == MoveJobState.ENDED) {
                return ended(job);
            } else if (state != MoveJobState.RUNNING) {
                return stopped(
                        state == MoveJobState.CANCELLED
                                ? job.cancellation()
                                : "Another command has paused the job. Run the command again to continue.");
            } else if (job.movesLeft() > 0) {
                report.progress(estimator.at(clock.nowMs(), job), job.bytesPerSecond());
            }
        }
    }

    private Outcome ended(DescribeMoveJobResponse job) {
        var obstacles = job.obstacles().stream()
                .map(each -> new ReassignmentPlan.Obstacle(each.subject(), each.reason()))
                .toList();
        var outcome = obstacles.isEmpty() ? Outcome.DONE : Outcome.INCOMPLETE;
        report.end(outcome, MoveReport.summary(job.movesDone(), job.bytesDone(), job.elected()), obstacles);
        return outcome;
    }

    private Outcome pause(int jobId) {
        long endMs = clock.nowMs() + PAUSING_MS;
        client.giveUpWhen(() -> clock.nowMs() >= endMs);
        try {
            return stopped("Interrupted. " + jobs.pause(jobId));
        } catch (ApiException e) {
            return stopped("Interrupted, but the job could not be paused: " + e.getMessage() + MAY_GO_ON);
        }
    }

    private Outcome stopped(String sentence) {
        report.end(Outcome.STOPPED, sentence, List.of());
        return Outcome.STOPPED;
    }

    /** Repeats a call for as long as brokers or controllers are away. Returns nothing if the user interrupts that. */
    private <T> Optional<T> patiently(Supplier<T> call) {
        long tellMs = clock.nowMs() + QUIET_MS;
        for (int failures = 0; !clock.isInterrupted(); failures++) {
            try {
                return Optional.of(call.get());
            } catch (ApiException e) {
                if (!ErrorCategories.isTemporary(e.error()) && e.error() != ErrorCode.OPERATION_NOT_ATTEMPTED) {
                    throw e;
                }
                if (clock.nowMs() >= tellMs && !clock.isInterrupted()) {
                    tellMs = Long.MAX_VALUE;
                    report.notice(e.getMessage() + " Trying again until the cluster is ready ...");
                }
                clock.pause(POLLS.pauseMs(failures));
            }
        }
        return Optional.empty();
    }
}
