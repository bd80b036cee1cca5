package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.barnabas.broker.simulation.checkers.Audit;
import io.barnabas.broker.simulation.checkers.Ledger;
import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.clients.CommittedFetch;
import io.barnabas.broker.simulation.machines.CommandProcess;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.copy.MigrationAudit;
import io.barnabas.broker.tool.mirror.copy.MirrorFinishCommand;
import io.barnabas.broker.tool.mirror.copy.ScramPasswordFile;
import io.barnabas.broker.tool.mirror.copy.SyncRuns;
import io.barnabas.broker.tool.mirror.move.CancelCommand;
import io.barnabas.broker.tool.mirror.move.CutOver;
import io.barnabas.broker.tool.mirror.move.CutOverOptions;
import io.barnabas.broker.tool.mirror.move.DetachCommand;
import io.barnabas.broker.tool.mirror.move.FetchLateCommand;
import io.barnabas.broker.tool.mirror.move.StopSignal;
import io.barnabas.broker.tool.mirror.move.WriterExclusion;
import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.AlterMirrorRequest;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Producers that write when the migration does not look. */
@Tag("slow")
class LateWriterSimulation {
    private static final long GAP_MS = 25_000;

    private static void run(int seeds, Consumer<MirrorRun> scenario) {
        Seeds.run(SeedRange.of(1, seeds), seed -> {
            var events = new EventQueue(seed);
            try (var failures = new UnexpectedFailures(true)) {
                var run = new MirrorRun(new SimulatedTime(events, failures), 1, events.chance(0.3) ? 3 : 1);
                run.writers = WriterExclusion.STOPPED;
                run.runApplication(Map.of());
                scenario.accept(run);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("Seed " + seed + "\n" + events.history(), e);
            }
        });
    }

    private static void cutOver(MirrorRun run, StopSignal stop) {
        var options = new CutOverOptions(
                TopicChoice.ALL,
                run.writers,
                CutOverOptions.DEFAULT_TIMEOUT_MS,
                true,
                Optional.of(true),
                Set.of(),
                stop);
        run.operator.insist("cut-over", migration -> assertTrue(new CutOver(migration).run(options, true)));
    }

    private static void writeAfterTheGap(MirrorRun run, TopicPartition place) {
        var producer = run.producer(run.source);
        run.events.afterMs(
                GAP_MS, () -> producer.send(producer.batch(place, List.of(run.ledger.newEntry("last"))), end -> {}));
    }

    @Test
    void aScriptWaitsLongerThanTheGapsOfARareWriter() {
        run(2, run -> {
            var place = run.createSpecial(Map.of());
            var rare = run.producer(run.source);
            rare.write(place, "first");
            run.operator.start();
            run.time.pass(GAP_MS);
            rare.write(place, "second");
            writeAfterTheGap(run, place);
            cutOver(run, StopSignal.OBSERVED);
            assertEquals(3, run.movedAt(place));
            run.finish();
        });
    }

    @Test
    void nothingMovesBeforeTheOperatorAnswers() {
        run(1, run -> {
            var place = run.createSpecial(Map.of());
            run.operator.start();
            writeAfterTheGap(run, place);
            cutOver(run, StopSignal.confirmedBy(() -> run.source.highWatermark(place) > 0));
            assertEquals(1, run.movedAt(place));
            run.finish();
        });
    }

    /** The brokers copy until they learn of the move, so some late records are here already. */
    @Test
    void whatIsCopiedAfterTheLastLookArrivesOnceAndBlocksNobody() {
        run(2, run -> {
            var place = run.createSpecial(Map.of());
            var plain = run.producer(run.source);
            var slow = run.transactionalProducer(run.source);
            run.operator.start();
            run.operator.plan(
                    request ->
                            request instanceof AlterMirrorRequest alter && alter.action() == MirrorAction.MOVE.code(),
                    process -> {
                        slow.write(place, "open");
                        plain.write(place, "copied");
                        run.awaitCopy(place);
                    });
            run.cutOver();
            assertEquals(0, run.movedAt(place));
            slow.endTransaction(true);
            plain.write(place, "later");
            run.time.poll("nothing is late", () -> {
                run.operator.insist(
                        "fetch-late", migration -> new FetchLateCommand(migration, 20_000).run(TopicChoice.ALL, true));
                return run.operator.findsAllWell();
            });
            var written = CommittedFetch.all(run.time, run.source, place);
            assertEquals(
                    List.of(written.get(1), written.get(0), written.get(2)),
                    CommittedFetch.all(run.time, run.target, place));
        });
    }

    @Test
    void anEmptyCopyCountsWhatItMissesAcrossARestartAndWithoutALeader() {
        run(1, run -> {
            var place = run.createSpecial(Map.of());
            run.operator.start();
            run.faults.beginOutage();
            run.target.crash(run.target.partition(place).leader(), Crash.KILL);
            run.source.deleteRecords(place, run.producer(run.source).write(place, "one", "two"));
            run.faults.endOutage();
            run.awaitCopy(place);
            run.target.awaitRest();
            run.requireRefusal("deleted 2 records");

            run.operator.insist("audit", migration -> {
                var state = migration.stateWithNotes();
                state.brokers().values().forEach(broker -> broker.topics()
                        .forEach(topic -> topic.led().clear()));
                assertEquals(
                        1,
                        new MigrationAudit(migration, new MirrorState(state.brokers(), Set.of()), TopicChoice.ALL)
                                .missedRecords()
                                .size());
            });
        });
    }

    @Test
    void lateWritesToATopicThatWasDeletedHereAreFound() {
        run(1, run -> {
            var place = run.createSpecial(Map.of());
            var forgotten = run.producer(run.source);
            forgotten.write(place, "in time");
            run.operator.start();
            run.cutOver();
            run.target.deleteTopic(place.topic());
            run.target.awaitRest();
            assertTrue(run.operator.findsAllWell());

            forgotten.write(place, "late");
            assertFalse(run.operator.findsAllWell());
            var refusal = run.operator.attempt("finish", migration -> new MirrorFinishCommand(migration).run(true));
            assertTrue(refusal.orElse("").contains("was deleted here"), refusal::toString);
        });
    }

    @Test
    void eachCommandNamesAPartOfTopicsThatMatchesNothing() {
        run(1, run -> {
            var topic = run.createSpecial(Map.of()).topic();
            BiConsumer<String, BiConsumer<MirrorClusters, TopicChoice>> check = (name, command) -> {
                var choice = TopicChoice.of(topic + ",typo-of-" + name);
                var refusal = run.operator.attempt(name, migration -> command.accept(migration, choice));
                assertTrue(
                        refusal.orElseThrow().contains("typo-of-" + name) || run.operator.hasRead("typo-of-" + name),
                        name + " ends with " + refusal);
            };
            run.operator.start();
            check.accept("sync", (migration, choice) -> new SyncRuns(migration, ScramPasswordFile.NONE).once(choice));
            check.accept("detach", (migration, choice) -> new DetachCommand(migration).run(choice, true));
            check.accept("cancel", (migration, choice) -> new CancelCommand(migration).run(choice, true));
            run.cutOver();
            check.accept("fetch", (migration, choice) -> new FetchLateCommand(migration, 20_000).run(choice, true));
        });
    }

    @Test
    void lateRecordsArriveOnceAndInOrderAlthoughTheFetchIsKilled() {
        run(20, run -> {
            var place = run.createSpecial(Map.of("max.message.bytes", "200"));
            var forgotten = run.transactionalProducer(run.source);
            run.operator.start();
            run.cutOver();
            var committed = new ArrayList<String>();
            for (int i = 0; i < 9; i++) {
                forgotten.write(place, "a" + i, "b" + i);
                forgotten.endTransaction(i % 3 > 0);
                committed.addAll(i % 3 > 0 ? List.of("a" + i, "b" + i) : List.of());
            }
            assertFalse(run.operator.findsAllWell());
            run.planFaults();
            Predicate<ApiMessage> changes =
                    request -> request instanceof ProduceRequest || request instanceof AlterMirrorRequest;
            for (int kills = 0; kills < 3; kills++) {
                run.operator.plan(changes.and(CommandScenarios.atStep(run, 5)), CommandProcess::kill);
            }
            run.time.poll("nothing is late", () -> {
                run.operator.insist(
                        "fetch-late", migration -> new FetchLateCommand(migration, 20_000).run(TopicChoice.ALL, true));
                return run.operator.findsAllWell();
            });
            run.faults.calm();
            run.time.pass(CommandProcess.MAX_LATE_MS);
            run.target.awaitRest();
            var keys = Audit.records(run.target.leaderLog(place).orElseThrow()).values().stream()
                    .map(Ledger.Entry::key)
                    .toList();
            assertEquals(committed, keys);
        });
    }
}
