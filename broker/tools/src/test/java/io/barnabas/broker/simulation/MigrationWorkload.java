package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.checkers.Ledger;
import io.barnabas.broker.simulation.clients.CommittedFetch;
import io.barnabas.broker.simulation.clients.LedgerProducer;
import io.barnabas.broker.simulation.clients.MigratingApplication;
import io.barnabas.broker.simulation.clients.MigratingClassicMember;
import io.barnabas.broker.simulation.clients.MigratingConsumerMember;
import io.barnabas.broker.simulation.clients.MigratingReader;
import io.barnabas.broker.simulation.clients.MigratingShareWorker;
import io.barnabas.broker.simulation.clients.MigratingStreamsMember;
import io.barnabas.broker.simulation.clients.MigratingWriter;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.harness.migration.ClusterRole;
import io.barnabas.harness.migration.ObservedPermission;
import io.barnabas.harness.migration.ObservedRecord;
import io.barnabas.protocol.TopicPartition;

/** A random choice of topics and applications, and the people who start and stop these. */
public final class MigrationWorkload {
    public static final String TRANSACTIONAL_ID = "pay-transfers";
    static final List<String> TOPICS = List.of("pay-orders", "jobs", "pay-refunds", "metrics");
    public static final List<String> GROUPS = List.of("pay-billing", "shipping", "archiver", "workers", "pay-totals");
    private static final long DRAIN_MS = 60_000;

    private final MigrationWorld world;
    private final EventQueue events;
    private final List<TopicPartition> places = new ArrayList<>();
    private final List<MigratingWriter> writers = new ArrayList<>();
    private final List<MigratingApplication> readers = new ArrayList<>();
    private final List<EventQueue.Event> plannedStops = new ArrayList<>();
    /** The topics of all stages so far. */
    private Predicate<String> isDue = topic -> false;

    private int singles;

    MigrationWorkload(MigrationWorld world, boolean hasTransactions, boolean hasStages) {
        this.world = world;
        events = world.events();
        var topics = TOPICS.stream()
                .limit(hasStages ? 2 : events.between(1, 2))
                .map(this::addWrittenTopic)
                .toList();
        if (hasTransactions) {
            writers.add(new MigratingWriter(
                    world, "transfers", world.anyOf(topics), events.between(500, 3_000), TRANSACTIONAL_ID));
        }
        if (events.chance(0.4)) {
            readers.add(new MigratingClassicMember(world, GROUPS.get(0), world.anyOf(topics), shortGapMs()));
        }
        if (events.chance(0.4)) {
            readers.add(new MigratingConsumerMember(world, GROUPS.get(1), world.anyOf(topics), shortGapMs()));
        }
        if (events.chance(0.4)) {
            readers.add(new MigratingStreamsMember(world, GROUPS.get(4), world.anyOf(topics), shortGapMs()));
        }
        if (events.chance(0.6)) {
            readers.add(new MigratingReader(world, GROUPS.get(2), world.anyOf(topics), anyGapMs()));
        }
        if (events.chance(0.5)) {
            readers.add(new MigratingShareWorker(world, GROUPS.get(3), world.anyOf(topics), shortGapMs()));
        }
    }

    private long shortGapMs() {
        return events.between(500, 2_000);
    }

    private long anyGapMs() {
        return events.chance(0.5) ? shortGapMs() : events.between(3_000, 12_000);
    }

    List<TopicPartition> addTopic(String name) {
        var configs = new HashMap<String, String>();
        if (world.target().store() != null) {
            configs.put("segment.ms", "2000");
        }
        if (world.source().store() != null && events.chance(0.8)) {
            configs.put("remote.storage.enable", "true");
        }
        var added = world.source().createTopic(name, (int) events.between(1, 2), configs);
        places.addAll(added);
        return added;
    }

    List<TopicPartition> addWrittenTopic(String name) {
        var added = addTopic(name);
        writers.add(new MigratingWriter(world, "writer" + writers.size(), added, anyGapMs(), null));
        return added;
    }

    List<MigratingApplication> all() {
        return Stream.concat(writers.stream(), readers.stream()).toList();
    }

    boolean needsStore(ClusterRole role) {
        return places.stream().anyMatch(world.site(role)::needsStore);
    }

    /** From now on, the applications of these topics belong at the target. */
    void beginStage(Predicate<String> topics) {
        isDue = isDue.or(topics);
        plannedStops.clear();
    }

    /** The applications of all stages so far. */
    List<MigratingApplication> due() {
        return all().stream()
                .filter(application -> isDue.test(application.topic()))
                .toList();
    }

    /** The applications of later stages. */
    List<MigratingApplication> waiting() {
        return all().stream()
                .filter(application -> !isDue.test(application.topic()))
                .toList();
    }

    /** Starts most of those that belong there. The administrator stands in if no user has the permissions. */
    void start(ClusterRole role, Set<ObservedPermission> granted) {
        start(role == ClusterRole.TARGET ? due() : waiting(), role, granted);
    }

    void startWriters(ClusterRole role, Set<ObservedPermission> granted) {
        start(writers, role, granted);
    }

    private void start(
            List<? extends MigratingApplication> applications, ClusterRole role, Set<ObservedPermission> granted) {
        for (var application : applications) {
            if (!application.isRunning() && events.chance(0.9)) {
                var users = RandomAccessRules.USERS.stream()
                        .filter(user -> granted.containsAll(application.needs(user)))
                        .toList();
                application.start(role, users.isEmpty() ? RandomAccessRules.ADMIN : world.anyOf(users));
            }
        }
    }

    /** Fails if a cut-over refuses a writer of a later stage, or one that has not paused for so long. */
    void checkWritersSpared(long pauseMs, Set<ObservedPermission> granted, Runnable cutOver) {
        var running = writers.stream()
                .filter(writer -> writer.isRunning() && writer.role == ClusterRole.SOURCE)
                .filter(writer -> granted.containsAll(writer.needs(writer.user)))
                .toList();
        running.forEach(writer -> writer.spareUntilPause(isDue.test(writer.topic()) ? pauseMs : Long.MAX_VALUE));
        cutOver.run();
        running.forEach(MigratingWriter::checkSpared);
    }

    /** Some stop at once, and some much later. */
    void askToStop() {
        if (plannedStops.isEmpty()) {
            for (var application : due()) {
                plannedStops.add(events.afterMs(events.between(0, events.chance(0.8) ? 1_000 : 12_000), () -> {
                    if (application.role == ClusterRole.SOURCE) {
                        application.stop();
                    }
                }));
            }
        }
    }

    /** Lets a scheduler that nobody has told of the move run an application at the source once more. */
    void runForgottenJob(Predicate<MigratingApplication> kinds) {
        var job = world.anyOf(due().stream().filter(kinds).toList());
        if (!job.isRunning()) {
            job.start(ClusterRole.SOURCE, RandomAccessRules.ADMIN);
            plannedStops.add(events.afterMs(events.between(200, 3_000), job::stop));
        }
    }

    void awaitStopAtSource() {
        world.time().poll("no application uses the source", () -> due().stream()
                .noneMatch(application -> application.isRunning() && application.role == ClusterRole.SOURCE));
        plannedStops.forEach(EventQueue.Event::cancel);
    }

    void stopReaders() {
        stop(readers);
    }

    void stopAll() {
        stop(all());
    }

    private void stop(List<MigratingApplication> applications) {
        applications.forEach(MigratingApplication::stop);
        world.time().poll("the applications have stopped", () -> applications.stream()
                .noneMatch(MigratingApplication::isRunning));
    }

    /** Writes one record, which the cluster must take. Returns the offset after it. */
    long write(ClusterRole role, TopicPartition place) {
        var record = new ObservedRecord(place.topic(), place.partition(), "single#" + ++singles);
        var producer = new LedgerProducer(world.time(), new Ledger(/* target= */ null), world.site(role));
        world.promises().sending(record);
        long end = producer.write(producer.batch(place, List.of(new Ledger.Entry("single", record.value()))));
        world.promises().acknowledged(role, record);
        return end;
    }

    /** Lets all groups read to the end, and returns all records. A new last one draws out whatever they repeat. */
    List<ObservedRecord> drain(ClusterRole role) {
        stopAll();
        places.forEach(place -> write(role, place));
        var log = new ArrayList<ObservedRecord>();
        places.forEach(place -> log.addAll(CommittedFetch.all(world.time(), world.site(role), place)));
        for (var reader : readers) {
            reader.hurry();
            reader.start(role, RandomAccessRules.ADMIN);
        }
        long endMs = events.nowMs() + DRAIN_MS;
        world.time().poll("the groups rest", () -> world.promises().haveGroupsRead(log) || events.nowMs() > endMs);
        return log;
    }
}
