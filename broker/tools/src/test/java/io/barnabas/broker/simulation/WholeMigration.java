package io.barnabas.broker.simulation;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.barnabas.harness.migration.ClusterRole;
import io.barnabas.harness.migration.IntendedPermissions;
import io.barnabas.harness.migration.MigrationPromises;
import io.barnabas.harness.migration.ObservedPermission;

import static io.barnabas.harness.migration.ClusterRole.SOURCE;
import static io.barnabas.harness.migration.ClusterRole.TARGET;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** One random migration by the guide, from the first ACL to {@code finish} or {@code back}. */
final class WholeMigration {
    private static final Map<String, String> SETTINGS = Map.of(
            "group.initial.rebalance.delay.ms",
            "0",
            "group.consumer.min.session.timeout.ms",
            "6000",
            "group.consumer.session.timeout.ms",
            "6000",
            "share.coordinator.state.topic.num.partitions",
            "1");
    private static final List<String> LOOKS = List.of("mirror status", "mirror verify", "mirror verify --full");

    private final Set<String> possibleRisks = new HashSet<>(Set.of("late-records", "late-commits", "repeated-records"));
    private final SimulatedTime time;
    private final EventQueue events;
    private final RandomAccessRules sourceRules;
    private final RandomAccessRules targetRules;
    private final MigrationWorld world;
    private final MigrationWorkload workload;
    private final MigrationShell shell;
    private final MigrationOperator operator;
    private final MirrorFaults faults;
    /** The same for both clusters, because a copy gets the source's {@code durability}. */
    private final boolean isDurable;

    private final boolean missesRecords;
    private final boolean goesBack;
    private final boolean hasMirrorUser;
    private IntendedPermissions intended;

    WholeMigration(SimulatedTime time, boolean missesRecords) {
        this.missesRecords = missesRecords;
        this.time = time;
        events = time.events();
        isDurable = events.chance(0.4);
        sourceRules = RandomAccessRules.of(events);
        targetRules = events.chance(0.75) ? sourceRules : RandomAccessRules.of(events);
        world = new MigrationWorld(
                time,
                site("source", sourceRules),
                site("target", targetRules),
                new MigrationPromises(),
                EnumSet.noneOf(MigrationSituation.class));
        world.target().cluster.network().findSourceIn(world.source().cluster.network());
        goesBack = events.chance(0.35);
        hasMirrorUser = sourceRules.hasAuthorizer() && events.chance(sourceRules.allowsEveryone() ? 0.2 : 0.6);
        workload = new MigrationWorkload(world, events.chance(goesBack ? 0.15 : 0.6));
        shell = new MigrationShell(
                world, hasMirrorUser ? RandomAccessRules.MIRROR : RandomAccessRules.ADMIN, this::read);
        faults = new MirrorFaults(events, world.source());
        operator = new MigrationOperator(world, shell, faults, workload);
    }

    private Site site(String name, RandomAccessRules rules) {
        events.log(name + ": " + rules);
        var settings = new HashMap<>(SETTINGS);
        settings.putAll(rules.settings());
        var site = new Site(time, name, events.chance(0.1) ? 3 : 1, isDurable, settings);
        site.awaitRest();
        return site;
    }

    private void read(String line) {
        if (line.contains("top the applications now")) {
            workload.askToStop();
        }
    }

    Set<MigrationSituation> run() {
        grantPermissions();
        workload.start(SOURCE, intended.atSource());
        time.passUpTo(4_000);
        copy();
        cutOver();
        var home = goesBack && goBack() ? SOURCE : TARGET;
        if (home == TARGET) {
            look();
            operator.insist("mirror finish --yes");
        }
        world.arisen().add(home == SOURCE ? MigrationSituation.WENT_BACK : MigrationSituation.FINISHED);
        operator.calm();
        checkPermissions(home, intended);
        world.promises().checkRecordsAndGroups(workload.drain(home));
        checkNoFalseAlarm();
        if (world.promises().acceptedRisks().isEmpty()) {
            world.arisen().add(MigrationSituation.NOTHING_ACCEPTED);
        }
        return world.arisen();
    }

    private void grantPermissions() {
        if (sourceRules.hasAuthorizer() && events.chance(sourceRules.allowsEveryone() ? 0.2 : 0.8)) {
            operator.administer(SOURCE, "acl allow anna all topic:pay-* topic:jobs group:* transactional-id:pay-*");
        }
        allowMirror(
                "read,describe-configs topic:*",
                "describe,describe-configs group:*",
                "describe,describe-configs,alter cluster");
        addRules(SOURCE, sourceRules, events.between(0, 5));
        int ownRules = events.chance(0.1) ? 2 : 0;
        addRules(TARGET, targetRules, ownRules);
        // An open target takes no first ACL on the cluster, which would lock out its brokers.
        if (ownRules > 0 || !targetRules.equals(sourceRules) || (hasMirrorUser && targetRules.allowsEveryone())) {
            possibleRisks.addAll(List.of("gained-permissions", "lost-permissions"));
        }
        intended = new IntendedPermissions(probe(SOURCE), probe(TARGET), targetRules.superUsers());
    }

    private void allowMirror(String... rules) {
        if (hasMirrorUser) {
            Stream.of(rules).forEach(rule -> operator.administer(SOURCE, "acl allow mirror " + rule));
        }
    }

    private void addRules(ClusterRole at, RandomAccessRules rules, long count) {
        for (long i = 0; i < count && rules.hasAuthorizer(); i++) {
            operator.administer(at, "acl " + RandomAccessRules.anyRule(world));
        }
    }

    private void copy() {
        operator.insist("mirror start --yes --from " + shell.sourceServers());
        checkPermissions(SOURCE, intended);
        time.passUpTo(2_000);
        if (missesRecords) {
            deleteUncopiedRecords();
        }
        if (events.chance(0.3)) {
            operator.calm();
            workload.addWrittenTopic(MigrationWorkload.TOPICS.get(2));
        }
        addRules(SOURCE, sourceRules, events.chance(0.3) ? 2 : 0);
        // To keep a permission that the source has withdrawn is no gain, until the cut-over makes it last.
        var kept = new HashSet<>(intended.atTarget());
        kept.addAll(intended.atSource());
        intended = new IntendedPermissions(probe(SOURCE), intended.atTarget(), intended.superUsers());
        workload.startWriters(SOURCE, intended.atSource());
        if (events.chance(0.5)) {
            operator.insist("mirror sync");
            checkPermissions(SOURCE, new IntendedPermissions(intended.atSource(), kept, intended.superUsers()));
        }
        operator.attempt(world.anyOf(LOOKS));
    }

    /** The target also restarts, which must not make it forget the gap. */
    private void deleteUncopiedRecords() {
        possibleRisks.add("missed-records");
        operator.calm();
        var place = workload.addTopic(MigrationWorkload.TOPICS.get(3)).get(0);
        world.source().awaitMetadata();
        operator.insist("mirror sync");
        operator.calm();
        long copied = workload.write(SOURCE, place);
        time.poll("the copy has begun", () -> world.target().highWatermark(place) == copied);
        // The end of an earlier outage would end this one.
        time.pass(MirrorFaults.MAX_OUTAGE_MS);
        faults.beginOutage();
        // A fetch that waits at the source must not take the records along.
        time.pass(2_000);
        world.source().deleteRecords(place, workload.write(SOURCE, place));
        faults.endOutage();
        time.passUpTo(3_000);
        operator.kill(world.target());
    }

    private void cutOver() {
        var line = "mirror cut-over --timeout 60"
                + (sourceRules.hasAuthorizer() && events.chance(0.5) ? " --fence acl" : " --writers-stopped")
                + (events.chance(0.88) ? " --quiet-time " + events.between(1, 3) : "");
        if (events.chance(0.2)) {
            operator.attempt(line);
        }
        operator.insist(line + " --yes");
        if (events.chance(0.25)) {
            workload.runForgottenJob(any -> true);
        }
        var granted = checkPermissions(TARGET, intended);
        if (events.chance(0.7)) {
            workload.start(TARGET, granted);
        }
        workload.awaitStopAtSource();
        if (events.chance(0.2)) {
            workload.start(TARGET, granted);
            time.passUpTo(2_000);
        }
        look();
        workload.start(TARGET, granted);
        time.passUpTo(4_000);
        if (events.chance(0.15)) {
            workload.stopAll();
            workload.runForgottenJob(any -> true);
            workload.awaitStopAtSource();
        }
    }

    /** Without a look, {@code finish} or {@code back} is the only command that can tell. */
    private void look() {
        if (events.chance(0.6)) {
            operator.insist(world.anyOf(LOOKS));
        }
    }

    /** A command that cried wolf would pass the checker. */
    private void checkNoFalseAlarm() {
        var groundless = new TreeSet<>(world.promises().acceptedRisks());
        groundless.removeAll(possibleRisks);
        assertEquals(Set.of(), groundless, "Risks without a cause");
    }

    /** Producers may go on until they are refused. */
    private boolean goBack() {
        allowMirror("write topic:*", "read,alter-configs group:*");
        if (events.chance(0.5)) {
            workload.stopAll();
        } else {
            workload.stopReaders();
        }
        return operator.insist("mirror back --timeout 60 --quiet-time 1 --yes", answer -> answer.text()
                .contains("no way back"));
    }

    /** Returns the permissions at the cluster that the applications should use. */
    private Set<ObservedPermission> checkPermissions(ClusterRole home, IntendedPermissions wanted) {
        var other = home == SOURCE ? TARGET : SOURCE;
        var granted = probe(home);
        world.promises().checkNoneGained(wanted, other, probe(other));
        world.promises().checkNoneGained(wanted, home, granted);
        world.promises().checkNoneLost(wanted, home, granted);
        return granted;
    }

    private Set<ObservedPermission> probe(ClusterRole role) {
        return PermissionProbe.of(time, world.site(role));
    }
}
