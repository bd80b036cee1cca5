package io.barnabas.broker.simulation;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.checkers.Audit;
import io.barnabas.broker.simulation.checkers.Ledger;
import io.barnabas.broker.simulation.clients.Application;
import io.barnabas.broker.simulation.clients.LedgerProducer;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.broker.tool.mirror.MigrationRisk;
import io.barnabas.broker.tool.mirror.move.WriterExclusion;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.mirror.MirrorTopicState;
import io.barnabas.protocol.record.RecordBatchBuilder;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Two clusters, and the steps and checks that all scenarios of a migration share. */
final class MirrorRun {
    /** The topic of the {@link Application}. */
    static final String ORDERS = "orders";
    /** A topic that only a scenario writes to. */
    static final String SPECIAL = "special";

    private static final long MAX_KNOCK_MS = 1_000;
    /** The highest version of Kafka 2.8. */
    private static final int FETCH_WITHOUT_TOPIC_IDS = 12;

    private static final Map<String, String> TIERED = Map.of(
            "remote.store.url", "file:/store",
            "remote.backup.interval.ms", "-1",
            "remote.upload.interval.ms", "200",
            "remote.log.manager.task.interval.ms", "100",
            "log.local.retention.ms", "100",
            "log.initial.task.delay.ms", "0",
            "log.retention.check.interval.ms", "300");

    final EventQueue events;
    final SimulatedTime time;
    final Site source;
    final Site target;
    final Ledger ledger;
    final Operator operator;
    final MirrorFaults faults;
    /** How the cut-over keeps producers from the source. */
    WriterExclusion writers;

    private Application application;
    private boolean knocks;

    MirrorRun(SimulatedTime time, int sourceSize, int targetSize) {
        this(time, sourceSize, targetSize, false);
    }

    /** With tiering, the copies leave the target's disks within a moment. */
    MirrorRun(SimulatedTime time, int sourceSize, int targetSize, boolean isTiered) {
        this.time = time;
        events = time.events();
        boolean isDurable = events.chance(0.4);
        source = new Site(time, "source", sourceSize, isDurable);
        target = new Site(time, "target", targetSize, isDurable, isTiered ? TIERED : Map.of());
        if (events.chance(0.3)) {
            source.cluster.network().limitForeignFetches(FETCH_WITHOUT_TOPIC_IDS);
        }
        ledger = new Ledger(target);
        operator = new Operator(time, source, target);
        faults = new MirrorFaults(events, source);
        writers = events.chance(0.5) ? WriterExclusion.FENCED : WriterExclusion.STOPPED;
        operator.accept(MigrationRisk.REFUSED_WRITES);
        operator.whenReading("the applications now", this::stopApplication);
        operator.whenReading("Applications can go on at the source", () -> {
            assertFalse(target.has(ORDERS, MirrorTopicState.MOVED), "Applications are sent back to a moved topic");
            application.run();
        });
        source.awaitRest();
        target.awaitRest();
    }

    /** Creates the topic of the application, and lets that run for a moment. Returns the first partition. */
    TopicPartition runApplication(Map<String, String> configs) {
        return runApplication(source.createTopic(ORDERS, (int) events.between(1, 2), configs));
    }

    /** The same for a topic that exists. */
    TopicPartition runApplication(List<TopicPartition> places) {
        application = new Application(time, ledger, source, places);
        application.producer().write(places.get(0), "key1");
        application.run();
        time.passUpTo(500);
        return places.get(0);
    }

    Application application() {
        return application;
    }

    /** Behind a fence, the producer goes on trying. */
    private void stopApplication() {
        application.stopReading();
        if (writers != WriterExclusion.FENCED) {
            application.stopWriting();
        }
    }

    TopicPartition createSpecial(Map<String, String> configs) {
        return source.createTopic(SPECIAL, 1, configs).get(0);
    }

    LedgerProducer producer(Site site) {
        return new LedgerProducer(time, ledger, site);
    }

    LedgerProducer transactionalProducer(Site site) {
        return new LedgerProducer(time, ledger, site, "transactions");
    }

    /** Waits until the target has committed what the source has now. */
    void awaitCopy(TopicPartition place) {
        time.poll(place + " has a leader", () -> source.highWatermark(place) >= 0);
        long end = source.highWatermark(place);
        time.poll(place + " is copied", () -> target.highWatermark(place) >= end);
    }

    void planFaults() {
        operator.expectFailures();
        faults.plan(source);
        faults.plan(target);
    }

    /** The usual end: a cut-over among faults, and all checks. */
    void moveAmongFaults() {
        planFaults();
        time.passUpTo(1_000);
        cutOver();
        finish();
    }

    /** Repeats the cut-over until it succeeds. Meanwhile, an impatient producer tries the target. */
    void cutOver() {
        knocks = true;
        knock();
        operator.insist("cut-over", Operator.cutOver(writers));
        knocks = false;
    }

    private void knock() {
        if (!knocks) {
            return;
        }
        var place = new TopicPartition(ORDERS, 0);
        var entries = List.of(ledger.newEntry("impatient" + events.nowMs()));
        var request = LedgerProducer.request(new RecordBatchBuilder(), events.nowMs(), place, entries);
        ledger.doubt(entries);
        target.<ProduceResponse>send(target.rumouredLeader(place), request, 12, response -> {
            if (Site.errorOf(response) == ErrorCode.NONE) {
                ledger.acknowledged(target, place, LedgerProducer.baseOffset(response), entries);
            } else if (Site.errorOf(response) == ErrorCode.POLICY_VIOLATION) {
                ledger.refused(entries);
            }
            events.afterMs(events.between(0, MAX_KNOCK_MS), this::knock);
        });
    }

    /** Checks that a cut-over fails with these words, and moves nothing. */
    void requireRefusal(String words) {
        var failure = operator.attempt("cut-over", Operator.cutOver(writers));
        assertTrue(failure.orElse("").contains(words), () -> "The cut-over ends with " + failure);
        assertTrue(topics().noneMatch(topic -> target.has(topic, MirrorTopicState.MOVED)), "A topic has moved");
    }

    /** Moves the copy as it is, and gives up what the source has beyond it. */
    void force() {
        writers = WriterExclusion.LOST;
        stopApplication();
        var committed = places().stream().collect(Collectors.toMap(place -> place, target::highWatermark));
        cutOver();
        assertTrue(operator.hasRead("Records may be missing"), "A forced cut-over does not warn");
        for (var place : places()) {
            assertTrue(movedAt(place) >= committed.get(place), () -> place + " moves without records that it had");
            ledger.writeOff(place, movedAt(place));
        }
    }

    long movedAt(TopicPartition place) {
        return target.mirrored(place.topic()).movedAt(place.partition());
    }

    /** Lets the applications go on at the target, and checks all that was promised. */
    void finish() {
        boolean isForced = writers == WriterExclusion.LOST;
        assertTrue(topics().allMatch(topic -> target.has(topic, MirrorTopicState.MOVED)), "A topic has not moved");
        if (!isForced) {
            time.passUpTo(300);
            application.producer().moveTo(target);
        }
        application.stopWriting();
        application.stopReading();
        application.checkGroupAt(target, isForced);
        var newProducer = producer(target);
        places().forEach(place -> newProducer.write(place, "new"));
        faults.calm();
        audit();
        if (!isForced) {
            source.awaitRest();
            places().forEach(place ->
                    assertEquals(source.highWatermark(place), Math.max(0, movedAt(place)), "The end of " + place));
        }
    }

    /** Checks that each replica of the target has each acknowledged record once, at its offset. */
    void audit() {
        target.awaitRest();
        time.poll("all replicas end alike", () -> places().stream().allMatch(this::endsAlike));
        places().forEach(new Audit(target, ledger)::check);
    }

    private boolean endsAlike(TopicPartition place) {
        long end = target.highWatermark(place);
        return target.partition(place).replicas().stream().allMatch(node -> target.log(node, place)
                .filter(log -> log.view().logEndOffset() == end)
                .isPresent());
    }

    private Stream<String> topics() {
        return Stream.of(ORDERS, SPECIAL).filter(target.cluster::has);
    }

    private List<TopicPartition> places() {
        return topics().flatMap(topic -> target.places(topic).stream()).toList();
    }
}
