package io.barnabas.broker.tool.balance;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Deadline;
import io.barnabas.broker.client.Layouts;
import io.barnabas.broker.client.MoveNotes;
import io.barnabas.broker.client.OwnConfigs;
import io.barnabas.broker.client.OwnConfigs.Setting;
import io.barnabas.broker.client.Reassignments;
import io.barnabas.broker.client.balance.BrokerState;
import io.barnabas.broker.client.balance.Layout;
import io.barnabas.broker.client.balance.Plan;
import io.barnabas.broker.text.Size;
import io.barnabas.broker.tool.terminal.Interruption;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;

/**
 * Shows the plan of a {@link Job}, or carries it out. It keeps nothing on this machine, so any later command, from
 * anywhere, continues what it has left.
 */
public final class Mover {
    /** A cluster that changes all the time may never give an empty plan. */
    private static final int MAX_PLANS = 20;
    /** The controller takes 10,000 changes in a request. */
    private static final int ELECTIONS_AT_ONCE = 1_000;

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
    private final MoveOptions options;
    private final Pace pace;
    private final Report report;
    private final Retries retries;
    private final long rate;
    private Interruption interruption;

    public Mover(Client client, Streams streams, MoveOptions options) {
        this(client, streams, options, Pace.USUAL, () -> false);
    }

    Mover(Client client, Streams streams, MoveOptions options, Pace pace, BooleanSupplier interrupted) {
        this.client = client;
        this.options = options;
        this.pace = pace;
        report = new Report(streams, options.json());
        retries = new Retries(
                () -> interrupted.getAsBoolean() || (interruption != null && interruption.requested()), report, pace);
        rate = options.rate().orElse(MoveOptions.DEFAULT_RATE);
    }

    /** Shows the plan, and carries it out if the user has said yes. Throws ApiException with a sentence. */
    public Outcome run(Job job) {
        var layout = new Layouts(client).read(job.leaving());
        var deadEnds = new DeadEnds(client, job.leaving());
        var stuck = deadEnds.find();
        var plan = deadEnds.plan(job, layout, stuck);
        var settings = job.settings().apply(layout);
        var ongoing = Moves.of(new Reassignments(client).list());
        var unrelated = deadEnds.stalled(ongoing).stream()
                .filter(move -> !deadEnds.holdsLeaving(move))
                .toList();
        int underWay = Math.max(0, ongoing.size() - stuck.size() - unrelated.size());
        var cordoned = layout.brokers().stream()
                .filter(BrokerState::cordoned)
                .map(BrokerState::id)
                .toList();
        report.plan(plan, settings, underWay, cordoned, rate);
        if (options.rate().isPresent()) {
            refuseLowRate(plan);
        }
        if (!options.yes()) {
            report.shown(plan, !plan.isEmpty() || !settings.isEmpty() || underWay > 0);
            return Outcome.SHOWN;
        }
        return claimed(job.name(), false, deadEnds, work -> complete(job, running(layout), work));
    }

    /** Takes back the moves of the command that is at work, or has been, restores the throttle, and lifts the cordons of removals. */
    public Outcome cancel() {
        var state = new MoveNotes(client).read();
        if (state.commands().isEmpty() && state.note().isEmpty()) {
            report.end(Outcome.DONE, "No command is moving replicas." + others(), List.of());
            return Outcome.DONE;
        }
        return claimed("cluster balance --cancel", true, new DeadEnds(client, Set.of()), work -> {
            takeBack(work);
            return finish(work, "The moves under way are cancelled; finished ones stay." + others(), List.of());
        });
    }

    /** Forgets that a removal has cordoned a broker, because the removal ends. */
    public Outcome forgetCordon(int broker) {
        var noted = retries.get(new MoveNotes(client)::read).note().map(Note::parse);
        if (noted.isEmpty() || !noted.get().cordoned().contains(broker)) {
            return Outcome.DONE;
        }
        // What another command has left in the note stays under its name.
        return claimed(noted.get().command(), false, new DeadEnds(client, Set.of()), work -> {
            work.claim().ignoreCancel();
            work.cordons().forget(broker);
            var note = work.claim().note();
            if (note.earlier().isEmpty() && note.moves().isEmpty()) {
                work.claim().deleteNote(Map.of());
            }
            work.claim().release();
            return Outcome.DONE;
        });
    }

    private String others() {
        int others = retries.get(new Reassignments(client)::list).size();
        return others == 0 ? "" : " Left alone: " + Report.count(others, "reassignment") + " of somebody else.";
    }

    private void refuseLowRate(Plan plan) {
        if (plan.moves().stream().allMatch(move -> move.added().isEmpty())) {
            return;
        }
        var growth = new Growth();
        growth.add(Look.at(client, plan.moves()));
        retries.pause(Growth.SHORTEST_MS);
        growth.add(Look.at(client, plan.moves()));
        long used = Portions.of(plan.moves(), pace).stream()
                .mapToLong(growth::used)
                .max()
                .orElse(0);
        if (!Growth.suffices(rate, used)) {
            throw new ApiException(
                    ErrorCode.INVALID_CONFIG,
                    "At " + new Size(rate) + "/s the moves would not finish: new records alone need " + new Size(used)
                            + "/s. Use --rate " + (2 * used / 1024 + 1) + "K or more, or leave it out.");
        }
    }

    private record Work(Claim claim, Throttle throttle, Cordons cordons, DeadEnds deadEnds, Moves moves) {}

    private Outcome claimed(String name, boolean cancels, DeadEnds deadEnds, Function<Work, Outcome> action) {
        var claim = new Claim(client, retries, report, pace, name, cancels);
        var throttle = new Throttle(client, claim, retries, report);
        var work = new Work(
                claim,
                throttle,
                new Cordons(client, claim, retries, report),
                deadEnds,
                new Moves(client, deadEnds, claim, throttle, retries, report, pace, rate));
        try (var hook = new Interruption()) {
            interruption = hook;
            client.giveUpWhen(retries::givesUp);
            try {
                claim.acquire();
                return tidily(work, action);
            } catch (Stop stop) {
                report.end(Outcome.STOPPED, stop.getMessage(), List.of());
                return Outcome.STOPPED;
            }
        } finally {
            client.giveUpWhen(() -> false);
            report.clear();
        }
    }

    /** Whatever ends the action, moves that go on keep their throttle, and without them none stays. */
    private Outcome tidily(Work work, Function<Work, Outcome> action) {
        try {
            work.cordons().forgetOutdated();
            return action.apply(work);
        } catch (Stop stop) {
            if (stop.why() == Stop.Why.REPLACED) {
                throw stop;
            }
            throw new Stop(
                    stop.why(),
                    stop.getMessage() + " "
                            + leave(work, stop.why() == Stop.Why.CANCELLED ? Exit.CANCELLED : Exit.INTERRUPTED));
        } catch (ApiException e) {
            throw new ApiException(e.error(), e.getMessage() + "\n" + leave(work, Exit.FAILED));
        }
    }

    private enum Exit {
        CANCELLED,
        INTERRUPTED,
        FAILED
    }

    /** Ends early, and returns a sentence about what stays. */
    private String leave(Work work, Exit exit) {
        var again = " Run the command again to continue, or \"barnabas cluster balance --cancel\".";
        retries.allowTidying();
        work.claim().ignoreCancel();
        try {
            try {
                if (exit == Exit.CANCELLED) {
                    takeBack(work);
                }
                int running = work.moves().own().size();
                if (running > 0) {
                    return "Still under way, with the throttle: " + Report.count(running, "move") + "."
                            + work.claim().note().lowered() + work.cordons().staying() + again;
                }
                // A removal that is refused at its first move, as for a missing right, leaves no cordon.
                if (exit == Exit.FAILED && work.moves().tally().movesDone() == 0) {
                    work.cordons().lift(work.cordons().added());
                }
                var cordons = work.cordons().staying();
                return "No move of this command is under way."
                        + work.throttle().restored(work.throttle().restore(Deadline.now(), pace.pollMs()))
                        + (cordons.isEmpty() ? "" : cordons + again);
            } finally {
                work.claim().release();
            }
        } catch (Stop | ApiException e) {
            return "Moves and their throttle may be left: " + e.getMessage()
                    + work.cordons().staying() + again;
        }
    }

    private static void takeBack(Work work) {
        work.cordons().lift(work.claim().note().cordoned());
        work.moves().cancel(work.claim().note().moves());
        var rest = work.moves().own();
        if (!rest.isEmpty()) {
            throw new ApiException(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    Hindrances.names(rest) + " cannot be moved back while no old replica is up and in sync.");
        }
    }

    private Outcome complete(Job job, Set<Integer> expected, Work work) {
        work.claim().keep();
        work.cordons().set(job.leaving());
        work.moves().resume();
        for (int plans = 1; ; plans++) {
            var stalled = work.moves().awaitOthers();
            var layout = awaitBrokers(job, expected, work.claim());
            var stuck = retries.get(work.deadEnds()::find);
            var whole = work.deadEnds().plan(job, layout, stuck);
            var plan =
                    new Plan(Moves.without(whole.moves(), stalled), whole.obstacles(), whole.before(), whole.after());
            if (!plan.isEmpty() && plans < MAX_PLANS) {
                int done = work.moves().tally().movesDone();
                work.moves().carryOut(plan, stuck);
                if (done == work.moves().tally().movesDone()) {
                    // None was possible, as during an election.
                    retries.pause(pace.pollMs());
                    work.claim().keep();
                }
                continue;
            }
            if (work.moves().awaitStalled(stalled)) {
                continue;
            }
            List<Plan.Obstacle> obstacles = new ArrayList<>(plan.obstacles());
            if (!plan.isEmpty()) {
                obstacles.add(new Plan.Obstacle(
                        Hindrances.names(plan.moves()),
                        "A leader or a broker is missing, or the cluster keeps changing. Run the command again."));
            }
            if (obstacles.isEmpty()) {
                Map<Setting, Optional<String>> settings = new HashMap<>();
                retries.get(() -> job.settings().apply(layout))
                        .forEach((setting, value) -> settings.put(setting, Optional.of(value)));
                work.claim().change(() -> new OwnConfigs(client).write(settings));
            }
            int elected = elect(job, work.claim());
            var tally = work.moves().tally();
            return finish(work, Report.summary(tally.movesDone(), tally.bytesDone(), elected), obstacles);
        }
    }

    /** Reads the layout. A broker that restarts gets some time, or the plan would give its share to the others. */
    private Layout awaitBrokers(Job job, Set<Integer> expected, Claim claim) {
        var deadline = Deadline.in(pace.returnMs());
        for (boolean hasTold = false; ; hasTold = true) {
            var layout = retries.get(() -> new Layouts(client).read(job.leaving()));
            var away = layout.brokers().stream()
                    .filter(broker -> !broker.up() && !broker.leaving() && expected.contains(broker.id()))
                    .map(BrokerState::id)
                    .toList();
            if (away.isEmpty() || deadline.hasPassed()) {
                expected.clear();
                expected.addAll(running(layout));
                return layout;
            }
            if (!hasTold) {
                report.notice("Waiting up to " + (pace.returnMs() / 1_000) + " s for the brokers " + away
                        + ", which went down ...");
            }
            retries.pause(pace.pollMs());
            claim.keep();
        }
    }

    private static Set<Integer> running(Layout layout) {
        return layout.brokers().stream()
                .filter(BrokerState::up)
                .map(BrokerState::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private int elect(Job job, Claim claim) {
        List<TopicPartition> due = new ArrayList<>();
        retries.get(() -> Look.partitions(client.metadata(null, false))).forEach((id, replicas) -> {
            int preferred = replicas.all().get(0);
            if (job.elects().test(id.topic())
                    && replicas.leader() != preferred
                    && replicas.inSync().contains(preferred)) {
                due.add(id);
            }
        });
        for (int from = 0; from < due.size(); from += ELECTIONS_AT_ONCE) {
            var some = due.subList(from, Math.min(due.size(), from + ELECTIONS_AT_ONCE));
            claim.change(() -> new Reassignments(client).electPreferred(some));
        }
        return due.size();
    }

    private Outcome finish(Work work, String sentence, List<Plan.Obstacle> obstacles) {
        work.claim().ignoreCancel();
        var away = work.throttle().restore(Deadline.in(pace.returnMs()), pace.pollMs());
        work.claim().release();
        var outcome = obstacles.isEmpty() && away.isEmpty() ? Outcome.DONE : Outcome.INCOMPLETE;
        report.end(outcome, sentence + work.throttle().restored(away), obstacles);
        return outcome;
    }
}
