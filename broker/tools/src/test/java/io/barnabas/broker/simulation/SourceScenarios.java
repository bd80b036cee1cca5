package io.barnabas.broker.simulation;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.checkers.Ledger;
import io.barnabas.broker.simulation.clients.LedgerProducer;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.tool.mirror.move.WriterExclusion;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.mirror.MirrorTopicState;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The source loses or changes what is copied. A scenario returns false if its seed missed the event. */
final class SourceScenarios {
    private SourceScenarios() {}

    /** An unclean election stops one topic. It is copied anew while a broker with the old copy is down. */
    static boolean uncleanElection(MirrorRun run) {
        var source = run.source;
        var configs = Map.of("unclean.leader.election.enable", "true", "min.insync.replicas", "1");
        var place = source.createTopic(MirrorRun.SPECIAL, List.of(List.of(1, 2)), configs)
                .get(0);
        var orders = run.runApplication(source.createTopic(MirrorRun.ORDERS, List.of(List.of(3)), Map.of()));
        var producer = run.producer(source);
        long kept = producer.write(place, "kept");
        run.operator.start();
        run.application().stopReading();
        source.cluster.machine(2).crash(Crash.KILL);
        producer.write(place, "lost", "lost");
        run.awaitCopy(place);
        source.cluster.allowLoss();
        source.cluster.machine(1).crash(Crash.KILL);
        if (run.events.chance(0.5)) {
            // The source may be longer than the copy again when the target next sees it.
            run.faults.beginOutage();
        }
        source.cluster.machine(2).start();
        run.time.poll(
                "the short replica leads",
                () -> source.partition(place).leader() == 2 && source.highWatermark(place) >= 0);
        source.cluster.machine(1).start();
        var successor = new Ledger(run.target);
        var entries = Stream.generate(() -> run.ledger.newEntry("other"))
                .limit(run.events.between(0, 4))
                .toList();
        var writer = new LedgerProducer(run.time, successor, source);
        entries.forEach(entry -> writer.write(writer.batch(place, List.of(entry))));
        run.faults.endOutage();
        requireStop(run, orders, "has lost the records");

        var target = run.target;
        var down = target.cluster.machine(target.anyNode());
        down.crash(Crash.KILL);
        run.operator.expectFailures();
        run.operator.recopy(place.topic());
        run.ledger.writeOff(place, kept);
        run.ledger.acknowledged(source, place, kept, entries);
        run.time.passUpTo(1_000);
        boolean arose = target.partition(place).replicas().contains(down.nodeId());
        down.start();
        run.application().run();
        // No random faults: with its configs, this topic would lose records in them.
        run.cutOver();
        run.finish();
        return arose;
    }

    /** Checks that the special topic stops, keeps its records and cannot move, while the other one goes on. */
    private static void requireStop(MirrorRun run, TopicPartition orders, String reason) {
        run.time.poll("the copy stops", () -> run.target.has(MirrorRun.SPECIAL, MirrorTopicState.STOPPED));
        var given = run.target.mirrored(MirrorRun.SPECIAL).reason();
        assertTrue(given.contains(reason), given);
        run.faults.calm();
        run.source.awaitRest();
        run.application().stopWriting();
        run.application().producer().write(orders, "after the stop");
        run.source.places(MirrorRun.ORDERS).forEach(run::awaitCopy);
        run.audit();
        assertFalse(run.operator.findsAllWell(), "The status hides a stopped topic");
        run.requireRefusal("has stopped");
    }

    /** The topic is deleted at the source. The copy is all that is left, and moves by force. */
    static boolean topicIsDeleted(MirrorRun run) {
        var orders = run.runApplication(Map.of());
        var place = copySpecial(run);
        run.source.deleteTopic(place.topic());
        run.planFaults();
        requireStop(run, orders, "was deleted");
        run.force();
        run.finish();
        return run.movedAt(place) > 0;
    }

    /** During an outage, the topic is replaced by a longer one, whose records would fit behind those of the copy. */
    static boolean topicIsRecreatedLonger(MirrorRun run) {
        var orders = run.runApplication(Map.of());
        var place = copySpecial(run);
        run.faults.beginOutage();
        run.source.deleteTopic(place.topic());
        run.source.awaitRest();
        run.createSpecial(Map.of());
        run.source.awaitRest();
        var writer = new LedgerProducer(run.time, new Ledger(run.target), run.source);
        var entries =
                Stream.generate(() -> run.ledger.newEntry("other")).limit(4).toList();
        entries.forEach(entry -> writer.write(writer.batch(place, List.of(entry))));
        boolean isLonger = run.source.highWatermark(place) > run.target.highWatermark(place);
        run.faults.endOutage();
        requireStop(run, orders, "created again");
        run.operator.recopy(place.topic());
        run.ledger.writeOff(place, 0);
        run.ledger.acknowledged(run.source, place, 0, entries);
        run.application().run();
        run.moveAmongFaults();
        return isLonger;
    }

    private static TopicPartition copySpecial(MirrorRun run) {
        var place = run.createSpecial(Map.of());
        run.producer(run.source).write(place, "one", "two");
        run.operator.start();
        run.awaitCopy(place);
        return place;
    }

    /** The topic gets a partition at some step of the cut-over, which must not leave it behind. */
    static boolean topicGetsPartition(MirrorRun run) {
        run.runApplication(Map.of());
        run.operator.start();
        var added = new TopicPartition(MirrorRun.ORDERS, run.source.cluster.partitionCount(MirrorRun.ORDERS));
        var producer = run.producer(run.source);
        run.writers = WriterExclusion.STOPPED;
        run.operator.plan(CommandScenarios.atStep(run, CommandScenarios.STEPS_OF_SHORT_COMMAND * 2), command -> {
            run.source.addPartition(added.topic());
            producer.write(added, "first");
            run.application().use(added);
        });
        run.operator.expectFailures();
        run.faults.plan(run.target);
        run.cutOver();
        run.finish();
        assertEquals(run.source.places(MirrorRun.ORDERS), run.target.places(MirrorRun.ORDERS));
        return run.movedAt(added) > 0;
    }

    /** For a while, the addresses of the source lead to another cluster with a longer topic of the same name. */
    static boolean addressLeadsElsewhere(MirrorRun run) {
        run.runApplication(Map.of());
        var place = copySpecial(run);
        var stranger = new Site(run.time, "stranger", 1, false);
        stranger.awaitRest();
        stranger.createTopic(place.topic(), 1, Map.of());
        new LedgerProducer(run.time, new Ledger(run.target), stranger).write(place, "a", "b", "c", "d");
        run.operator.findSourceIn(stranger);
        run.time.passUpTo(4_000);
        var failure = run.operator.attempt("sync", Operator::syncOnce);
        run.requireRefusal("leads to the cluster stranger");
        assertTrue(run.target.has(place.topic(), MirrorTopicState.COPYING), "A wrong address stops a topic");
        run.operator.findSourceIn(run.source);
        run.moveAmongFaults();
        return failure.orElse("").contains("leads to the cluster stranger");
    }
}
