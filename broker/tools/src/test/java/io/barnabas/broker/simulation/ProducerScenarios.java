package io.barnabas.broker.simulation;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

import io.barnabas.broker.simulation.checkers.Audit;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.protocol.TopicPartition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Producers and transactions that cross a cut-over. A scenario returns false if its seed missed the event. */
final class ProducerScenarios {
    private ProducerScenarios() {}

    /** The first producers of both clusters write the same sequence number to one partition. */
    static boolean firstProducersOfBothClusters(MirrorRun run) {
        var first = run.producer(run.source);
        first.write(run.createSpecial(Map.of()), "old");
        run.runApplication(Map.of());
        if (run.events.chance(0.3)) {
            // A broker of the target now has a block of low ids in stock.
            run.producer(run.target);
        }
        run.operator.start();
        run.moveAmongFaults();
        return first.id() == 0;
    }

    /** The source stores a batch, its response is lost, and the producer repeats it at the target. */
    static boolean retryAcrossTheCutOver(MirrorRun run) {
        var place = run.createSpecial(Map.of());
        run.runApplication(Map.of());
        var producer = run.producer(run.source);
        long before = run.events.chance(0.5) ? producer.write(place, "earlier") : 0;
        run.operator.start();
        var batch = producer.batch(place, List.of(run.ledger.newEntry("one"), run.ledger.newEntry("two")));
        run.source.ask(() -> run.source.rumouredLeader(place), batch.request(), 12);
        run.planFaults();
        run.cutOver();
        producer.moveTo(run.target);
        assertEquals(before + 2, producer.write(batch), "The end of the repeated batch");
        producer.write(place, "later");
        run.finish();
        return run.movedAt(place) == before + 2;
    }

    /** Committed and aborted transactions, and one that stays open while the cut-over waits. */
    static boolean openTransaction(MirrorRun run) {
        var special = run.createSpecial(Map.of());
        var orders = run.runApplication(Map.of());
        var producer = run.transactionalProducer(run.source);
        for (boolean commits : List.of(true, false, run.events.chance(0.5))) {
            producer.write(special, "one", "two");
            producer.write(orders, "three");
            producer.endTransaction(commits);
        }
        producer.write(special, "open");
        run.operator.start();
        // A fence would not keep the transaction from ending, but the producer needs no more writes either.
        var waited = new AtomicBoolean();
        run.operator.whenReading("has an open transaction", () -> {
            if (!waited.getAndSet(true)) {
                producer.endTransaction(run.events.chance(0.5), committed -> {});
            }
        });
        run.planFaults();
        run.cutOver();
        assertTrue(waited.get(), "The cut-over has not waited for an open transaction");
        commitAtTarget(run, special);
        run.finish();
        var theirs = new Audit(run.source, run.ledger).readCommitted(special);
        assertEquals(
                theirs, new Audit(run.target, run.ledger).readCommitted(special).headMap(run.movedAt(special)));
        return theirs.size()
                < Audit.records(run.source.leaderLog(special).orElseThrow()).size();
    }

    /** The source dies for good when it has written one of the two markers of a transaction. */
    static boolean sourceDiesBetweenMarkers(MirrorRun run) {
        var source = run.source;
        var places = source.createTopic(MirrorRun.SPECIAL, List.of(List.of(1), List.of(2)), Map.of());
        run.runApplication(Map.of());
        var producer = run.transactionalProducer(source);
        var halves = places.stream()
                .map(place -> producer.batch(place, List.of(run.ledger.newEntry("half"))))
                .toList();
        halves.forEach(producer::write);
        run.operator.start();
        places.forEach(run::awaitCopy);
        run.application().stopWriting();
        run.application().stopReading();

        int coordinator =
                source.partition(new TopicPartition("__transaction_state", 0)).leader();
        var near = halves.get(coordinator - 1).place();
        var far = halves.get(2 - coordinator);
        source.cluster.network().isolate(coordinator);
        producer.endTransaction(true);
        run.time.poll("the first marker is copied", () -> run.target.highWatermark(near) == 2);
        source.machines().forEach(machine -> machine.crash(Crash.KILL));

        run.operator.expectFailures();
        run.faults.plan(run.target);
        if (run.events.chance(0.5)) {
            CommandScenarios.planKill(run, CommandScenarios.STEPS_OF_SHORT_COMMAND);
        }
        run.force();
        assertTrue(run.operator.hasRead("Transactions may be torn"), "A forced cut-over does not warn");
        run.ledger.abort(far.entries());
        commitAtTarget(run, far.place());
        run.finish();
        return run.movedAt(far.place()) == 1;
    }

    /** The application restarts with the same transactional id. */
    private static void commitAtTarget(MirrorRun run, TopicPartition place) {
        var producer = run.transactionalProducer(run.target);
        long end = producer.write(place, "restarted");
        producer.endTransaction(true);
        run.time.poll("the transaction is stable", () -> run.target
                .leaderLog(place)
                .filter(log -> log.view().lastStableOffset() > end)
                .isPresent());
    }
}
