package io.barnabas.broker.simulation;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

import io.barnabas.broker.simulation.machines.CommandProcess;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.tool.mirror.move.WriterExclusion;
import io.barnabas.protocol.message.AlterMirrorRequest;
import io.barnabas.protocol.message.CreateAclsRequest;
import io.barnabas.protocol.message.DeleteAclsRequest;
import io.barnabas.protocol.message.OffsetCommitRequest;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.mirror.MirrorTopicState;
import io.barnabas.protocol.wire.ApiMessage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A process is killed at a random step of a command. A scenario returns false if its seed missed the event. */
final class CommandScenarios {
    /** About as many requests and pauses as a start, a sync or a forced cut-over has. */
    static final int STEPS_OF_SHORT_COMMAND = 30;

    private static final int STEPS_OF_CUT_OVER = 150;
    private static final int CHANGES_OF_CUT_OVER = 10;
    private static final Set<Class<?>> CHANGES = Set.of(
            AlterMirrorRequest.class, OffsetCommitRequest.class, CreateAclsRequest.class, DeleteAclsRequest.class);

    private CommandScenarios() {}

    /** One of the first steps of a command. */
    static Predicate<ApiMessage> atStep(MirrorRun run, int steps) {
        var left = new AtomicLong(run.events.between(1, steps));
        return request -> left.decrementAndGet() == 0;
    }

    /** Any step, but more often one that changes something. The move itself is the last chance. */
    private static Predicate<ApiMessage> anyMoment(MirrorRun run, int steps) {
        Predicate<ApiMessage> changes = request -> request != null && CHANGES.contains(request.getClass());
        Predicate<ApiMessage> moves =
                request -> request instanceof AlterMirrorRequest alter && alter.action() == MirrorAction.MOVE.code();
        if (run.events.chance(0.25)) {
            return moves;
        }
        int amongChanges = steps * CHANGES_OF_CUT_OVER / STEPS_OF_CUT_OVER + 1;
        return moves.or(run.events.chance(0.5) ? atStep(run, steps) : changes.and(atStep(run, amongChanges)));
    }

    static void planKill(MirrorRun run, int steps) {
        run.operator.plan(anyMoment(run, steps), CommandProcess::kill);
    }

    /** Each command is killed, perhaps with a request on its way, and is repeated or cancelled. */
    static boolean commandsAreKilled(MirrorRun run) {
        var operator = run.operator;
        run.runApplication(Map.of());
        operator.expectFailures();
        planKill(run, STEPS_OF_SHORT_COMMAND);
        operator.start();
        planKill(run, STEPS_OF_SHORT_COMMAND);
        operator.sync();
        run.planFaults();
        boolean wasKilled = false;
        var hasLateAcl = new AtomicBoolean();
        for (long i = run.events.between(1, 2); i > 0; i--) {
            var moment = anyMoment(run, STEPS_OF_CUT_OVER);
            operator.plan(
                    request -> {
                        boolean isNow = moment.test(request);
                        hasLateAcl.compareAndSet(false, isNow && request instanceof CreateAclsRequest);
                        return isNow;
                    },
                    CommandProcess::kill);
            wasKilled |= operator.attempt("cut-over", Operator.cutOver(run.writers))
                    .orElse("")
                    .contains("killed");
            if (run.events.chance(0.5)) {
                // A known limit: the source has no turns, so an ACL that arrives after a cancel stays there.
                run.time.pass(hasLateAcl.get() ? CommandProcess.MAX_LATE_MS : 0);
                cancel(run);
            }
        }
        run.cutOver();
        run.finish();
        return wasKilled;
    }

    /** Unless the topic has moved, the source must take writes again, and no late request may still move it. */
    private static void cancel(MirrorRun run) {
        if (run.events.chance(0.3)) {
            planKill(run, STEPS_OF_SHORT_COMMAND);
        }
        run.operator.cancel();
        if (!run.target.has(MirrorRun.ORDERS, MirrorTopicState.MOVED)) {
            run.application().run();
            run.time.pass(CommandProcess.MAX_LATE_MS);
            assertEquals(Map.of(), run.source.cluster.newestImage().acls().byId(), "The ACLs after a cancel");
            assertFalse(run.target.has(MirrorRun.ORDERS, MirrorTopicState.MOVED), "A cancelled cut-over has moved");
        }
    }

    /** A leader of either cluster, or the controller of the target, dies at a step of the cut-over. */
    static boolean nodeDiesDuringCutOver(MirrorRun run) {
        var place = run.runApplication(Map.of());
        run.operator.start();
        run.operator.expectFailures();
        var site = run.events.chance(0.7) ? run.target : run.source;
        var died = new AtomicBoolean();
        // The delay lets the node die while it handles the request, or just after it.
        run.operator.plan(
                anyMoment(run, STEPS_OF_CUT_OVER),
                command -> run.events.afterMs(run.events.between(0, 10), () -> {
                    int node = run.events.chance(0.5)
                            ? site.partition(place).leader()
                            : site.cluster.quorum().leaderId();
                    site.crash(node, site.cluster.size() > 1 && run.events.chance(0.5) ? Crash.POWER_LOSS : Crash.KILL);
                    died.set(!site.cluster.machine(node).isUp());
                }));
        run.cutOver();
        run.finish();
        return died.get();
    }

    /** A forgotten producer writes at the source after the move, so both clusters take writes. That must show. */
    static boolean lateWriteAtTheSource(MirrorRun run) {
        var place = run.runApplication(Map.of());
        var forgotten = run.producer(run.source);
        run.writers = WriterExclusion.STOPPED;
        run.operator.start();
        run.moveAmongFaults();
        assertTrue(run.operator.findsAllWell() && run.operator.findsEqual(), "A false alarm");
        long end = forgotten.write(place, "late");
        run.planFaults();
        run.time.poll("the status shows the late write", () -> !run.operator.findsAllWell());
        assertFalse(run.operator.findsEqual(), "The comparison misses the late write");
        return end > run.movedAt(place);
    }
}
