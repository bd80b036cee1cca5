package io.barnabas.broker.simulation;

import java.util.List;
import java.util.function.Consumer;

import io.barnabas.broker.simulation.DamageRun.Shape;
import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedMachine;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.broker.simulation.machines.StoreFaults;
import io.barnabas.harness.NewSeeds;
import io.barnabas.harness.SeedRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Operators delete, empty and put back the same segments on all replicas, and disks fail to read for a while. Consumers
 * must get all that any source still has, and no deleted key. Most clusters have one node.
 */
@Tag("suite-simulations")
@Tag("slow")
class DamageSimulation {
    private static final int FEW = 8;

    @Test
    void theLogBeginsBehindFirstSegmentsThatNobodyHas() {
        run(DamageSimulation::removeFirstSegments);
    }

    @Test
    void aSegmentThatIsPutBackIsReadAgain() {
        run(DamageSimulation::putBack);
    }

    @Test
    void aSegmentThatIsPutBackJustBeforeASwapIsNotReplaced() {
        run(new SeedRange(1_798_995_707_020L, 1), DamageSimulation::putBack);
    }

    @Test
    void aCopyFromBeforeACompactionIsNotBelieved() {
        run(DamageSimulation::putBackOldCopy);
    }

    @Test
    void theStoreGivesBackRecordsButNoDeletedKey() {
        run(DamageSimulation::removeBackedUp);
    }

    @Test
    void theJournalGivesBackRecords() {
        run(DamageSimulation::removeJournalled);
    }

    @Test
    void aReadErrorThatPassesMarksNothing() {
        run(DamageSimulation::failReadsBriefly);
    }

    @Test
    void aFileThatWasUnreadableForLongIsReadAgain() {
        run(DamageSimulation::failReadsForLong);
    }

    @Test
    void aRepairLeavesRoomForProducers() {
        run(DamageSimulation::freeSpace);
    }

    @Test
    @Tag("long")
    void allHoldsWithManySeeds() {
        List<Consumer<SimulatedTime>> scenarios = List.of(
                DamageSimulation::removeFirstSegments,
                DamageSimulation::putBack,
                DamageSimulation::putBackOldCopy,
                DamageSimulation::removeBackedUp,
                DamageSimulation::removeJournalled,
                DamageSimulation::failReadsBriefly,
                DamageSimulation::failReadsForLong,
                DamageSimulation::freeSpace);
        NewSeeds.run(FEW, seeds -> scenarios.forEach(scenario -> run(seeds, scenario)));
    }

    private static void removeFirstSegments(SimulatedTime time) {
        var damage = start(time, false);
        long end = time.events().oneOf(damage.segments()).endOffset();
        var files = damage.copy(0, end);
        damage.topic.history().allowDeletion(end);
        damage.operate(toss(time), () -> files.forEach(damage::remove));
        damage.assertReadableFrom(end);
        assertTrue(damage.states().contains("given-up"));
    }

    private static void putBack(SimulatedTime time) {
        var damage = start(time, false);
        var segments = damage.segments();
        var files = damage.copy(time.events().oneOf(segments.subList(1, segments.size())));
        damage.operate(toss(time), () -> files.forEach(damage::remove));
        damage.awaitState("lost");
        damage.operate(toss(time), () -> damage.putBack(files.get(0)));
        damage.assertReadableFrom(0);
    }

    private static void putBackOldCopy(SimulatedTime time) {
        var damage = new DamageRun(time, new Shape(1, true, false, toss(time)));
        var old = damage.copy(0, Long.MAX_VALUE);
        damage.compact();
        for (var extent : damage.segments().stream().skip(1).toList()) {
            var file = damage.copy(extent).get(0);
            var outdated = old.stream()
                    .filter(each ->
                            each.path().equals(file.path()) && each.extent().sizeBytes() != extent.sizeBytes())
                    .findFirst();
            if (outdated.isPresent()) {
                damage.operate(toss(time), () -> damage.remove(file));
                damage.awaitState("lost");
                damage.operate(toss(time), () -> damage.putBack(outdated.get()));
                time.pass(10_000);
                assertTrue(damage.states().contains("lost"));
                damage.operate(toss(time), () -> damage.putBack(file));
                break;
            }
        }
        damage.assertReadableFrom(0);
    }

    private static void removeBackedUp(SimulatedTime time) {
        var damage = start(time, true);
        for (int round = 0; round < 2; round++) {
            var files = damage.copy(time.events().oneOf(damage.segments()));
            damage.operate(toss(time), () -> {
                files.forEach(damage::remove);
                damage.run
                        .store
                        .faults()
                        .outage(StoreFaults.ALL_NODES, time.events().between(0, 6_000));
            });
            time.pass(3_000);
            assertFalse(damage.states().contains("lost"));
            damage.assertReadableFrom(0);
            damage.compact();
        }
    }

    private static void removeJournalled(SimulatedTime time) {
        var damage = new DamageRun(time, new Shape(1, toss(time), false, true));
        damage.copy(time.events().oneOf(damage.segments())).forEach(damage::remove);
        damage.assertReadableFrom(0);
    }

    private static void failReadsBriefly(SimulatedTime time) {
        var damage = start(time, toss(time));
        damage.write(10);
        var machine = damage.run.cluster.any();
        var process = machine.node().process();
        var ending = time.events().oneOf(List.of(".log", "index"));
        failReads(machine, ending);
        time.events()
                .afterMs(time.events().between(1, 25_000), () -> machine.disk().failWhen((operation, path) -> false));
        damage.compact();
        damage.fetch(machine, time.events().between(0, 49));
        time.pass(25_000);
        assertTrue(process.isAlive(), "The broker has stopped");
        damage.assertReadableFrom(0);
        assertEquals(List.of(), damage.states());
    }

    private static void failReadsForLong(SimulatedTime time) {
        var damage = new DamageRun(time, new Shape(1, toss(time), false, false));
        damage.compact();
        var file = damage.copy(time.events().oneOf(damage.segments())).get(0);
        // A simulated descriptor keeps the name that its file had during a compaction.
        file.extent().segment().log().discard();
        failReads(file.machine(), file.path().toString());
        damage.fetch(file.machine(), file.extent().segment().baseOffset());
        time.pass(70_000);
        assertTrue(damage.log(file.machine()).view().damage().hidesRecords());
        file.machine().disk().failWhen((operation, path) -> false);
        damage.assertReadableFrom(0);
    }

    private static void freeSpace(SimulatedTime time) {
        var damage = new DamageRun(time, new Shape(1, toss(time), true, false));
        var file = damage.copy(time.events().oneOf(damage.segments())).get(0);
        // The reserve is 10 MiB.
        file.machine().diskSpace(time.events().between(11, 19) << 20, 100 << 20);
        damage.remove(file);
        time.pass(10_000);
        assertTrue(damage.states().contains("waiting"));
        file.machine().diskSpace(25 << 20, 100 << 20);
        damage.assertReadableFrom(0);
    }

    private static void failReads(SimulatedMachine machine, String ending) {
        machine.disk()
                .failWhen((operation, path) ->
                        operation.equals("read") && path.toString().endsWith(ending));
    }

    private static DamageRun start(SimulatedTime time, boolean isBackedUp) {
        var damage = new DamageRun(time, new Shape(time.events().chance(0.6) ? 1 : 3, toss(time), isBackedUp, false));
        damage.compact();
        return damage;
    }

    private static boolean toss(SimulatedTime time) {
        return time.events().chance(0.5);
    }

    private static void run(Consumer<SimulatedTime> scenario) {
        run(SeedRange.of(1, FEW), scenario);
    }

    private static void run(SeedRange seeds, Consumer<SimulatedTime> scenario) {
        Seeds.run(seeds, seed -> {
            var events = new EventQueue(seed);
            try (var failures = new UnexpectedFailures(!SeedRange.isOneChosen())) {
                scenario.accept(new SimulatedTime(events, failures));
            } catch (Throwable e) {
                throw new AssertionError("Failed with seed " + seed + ": " + e + "\n" + events.history(), e);
            }
        });
    }
}
