package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Predicate;

import io.barnabas.broker.simulation.checkers.MoveHistory;
import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.clients.IdempotentProducer;
import io.barnabas.broker.simulation.clients.Reader;
import io.barnabas.broker.simulation.clients.SimulatedClient;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.clients.TopicCreator;
import io.barnabas.broker.simulation.machines.BrokerFates;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.harness.NewSeeds;
import io.barnabas.harness.SeedRange;
import io.barnabas.metadata.image.PartitionImage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.simulation.machines.BrokerFates.REPLICAS;
import static io.barnabas.broker.simulation.machines.BrokerFates.VOTERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs clusters that balance and repair themselves, while brokers join, flap, die for good and fill their disks, and
 * the active controller moves. Nothing that was acknowledged is lost, each move keeps the rules of {@link MoveHistory},
 * and each cluster comes to rest.
 */
@Tag("suite-simulations")
@Tag("slow")
class RepairSimulation {
    private static final int FEW = 8;

    @Test
    void clustersRepairThemselvesAndComeToRest() {
        int moves = run(SeedRange.of(1, FEW));
        assertTrue(moves > 0 || SeedRange.isOneChosen(), "No seed has moved a replica");
    }

    @Test
    @Tag("long")
    void clustersComeToRestWithManySeeds() {
        NewSeeds.run(FEW, seeds -> System.out.println(run(seeds) + " moves"));
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        assertEquals(run(1).events.fingerprint(), run(1).events.fingerprint());
    }

    /** Returns the number of moves. */
    private static int run(SeedRange seeds) {
        var moves = new AtomicInteger();
        Seeds.run(seeds, seed -> moves.addAndGet(run(seed).moves.begun()));
        return moves.get();
    }

    private static Run run(long seed) {
        var events = new EventQueue(seed);
        try (var failures = new UnexpectedFailures(!SeedRange.isOneChosen())) {
            var run = new Run(events, failures);
            run.run();
            return run;
        } catch (Throwable e) {
            throw new AssertionError("Failed with seed " + seed + "\n" + events.history(), e);
        }
    }

    private static final class Run {
        private static final int FULL_PERCENT = 85;
        /** After this time, the replicas of a broker that is away are replaced. */
        private static final long AWAY_MS = 4_000;

        private static final long CHAOS_MS = 16_000;
        /** Three times as long as the controller may wait: for the pause, and twice for stable brokers. */
        private static final long REST_NS = TimeUnit.SECONDS.toNanos(24);

        private static final long END_NS = TimeUnit.SECONDS.toNanos(400);

        private final EventQueue events;
        private final UnexpectedFailures failures;
        private final SimulatedCluster cluster;
        private final BrokerFates fates;
        private final MoveHistory moves;
        private final List<SimulatedClient> clients = new ArrayList<>();
        private final List<Target> targets = new ArrayList<>();

        Run(EventQueue events, UnexpectedFailures failures) {
            this.events = events;
            this.failures = failures;
            int maxMoves = (int) events.between(1, 4);
            int maxDown = (int) events.between(1, 2);
            var settings = new HashMap<String, String>();
            settings.put("auto.balance.enable", "true");
            settings.put("auto.balance.interval.ms", "1000");
            settings.put("auto.balance.absent.ms", Long.toString(AWAY_MS));
            settings.put("auto.balance.stable.ms", "2000");
            settings.put("auto.balance.pause.ms", "4000");
            settings.put("auto.balance.max.moves", Integer.toString(maxMoves));
            settings.put("auto.balance.max.absent.brokers", Integer.toString(maxDown));
            settings.put("auto.balance.disk.percent", Integer.toString(FULL_PERCENT));
            // A disk that cannot be relieved must not stop the producers for ever.
            settings.put("log.dir.min.free.bytes", "0");
            // Less traffic while nothing happens.
            settings.put("num.replica.fetchers", "1");
            settings.put("replica.fetch.wait.max.ms", "2000");
            settings.put("broker.heartbeat.interval.ms", "1000");
            this.cluster = new SimulatedCluster(events, VOTERS, false, 2, settings);
            this.fates = new BrokerFates(cluster);
            this.moves = new MoveHistory(cluster, maxMoves, maxDown);
        }

        void run() {
            for (long i = events.between(0, 2); i > 0; i--) {
                fates.join();
            }
            for (long i = events.between(1, 2); i > 0; i--) {
                var topic = "topic" + i;
                begin(new TopicCreator(cluster, topic, (int) events.between(1, 4), REPLICAS, () -> use(topic)));
            }
            await("The topics exist", () -> clients.stream()
                    .allMatch(client -> client.isDone() || !(client instanceof TopicCreator)));
            disturb();
            await("The producers have finished", () -> clients.stream().allMatch(SimulatedClient::isDone));
            awaitRest();
            checkReplicas();
            checkDisks();
            checkBalance();
            targets.forEach(target -> begin(new Reader(cluster, "audit of " + target.history(), target, true)));
            await("All records are read", () -> clients.stream().allMatch(SimulatedClient::isDone));
        }

        private void use(String topic) {
            for (int partition = 0; partition < cluster.partitionCount(topic); partition++) {
                var target = cluster.target(topic, partition);
                targets.add(target);
                // Short bursts are cheap, and at any time some of them meet a move.
                for (int burst = 0; burst < 2; burst++) {
                    var producer = new IdempotentProducer(
                            cluster, "producer" + clients.size(), target, (int) events.between(3, 25));
                    clients.add(producer);
                    producer.stepWithin(burst == 0 ? 100 : CHAOS_MS);
                }
            }
        }

        private void disturb() {
            plan(events.between(0, 2), fates::join);
            plan(events.between(0, 3), fates::killForGood);
            plan(events.between(0, 2), () -> fates.takeAway(3 * AWAY_MS));
            plan(events.between(0, 1), () -> fates.flap((int) events.between(2, 3), AWAY_MS));
            plan(events.chance(0.3) ? 1 : 0, () -> fates.takeManyAway(events.between(AWAY_MS, 3 * AWAY_MS)));
            plan(events.between(0, 2), () -> fates.fillDisk(3 * AWAY_MS));
            plan(events.between(0, 3), cluster.quorum()::moveLead);
            plan(events.between(0, 1), cluster::cutNetwork);
            cluster.quorum().failures(events.chance(0.3) ? 0.1 : 0);
            await("The faults are over", fates::areOver);
            cluster.quorum().failures(0);
            fates.freeEnoughDisks();
        }

        private void plan(long times, Runnable fault) {
            for (long i = 0; i < times; i++) {
                fates.later(events.between(0, CHAOS_MS), fault);
            }
        }

        private void awaitRest() {
            long calmSinceNs = events.nanoTime();
            while (events.nanoTime() < Math.max(calmSinceNs, moves.lastChangeNs()) + REST_NS) {
                check(events.nanoTime() < END_NS, "The replicas do not come to rest");
                pass(Math.max(calmSinceNs, moves.lastChangeNs()) + REST_NS);
            }
        }

        private void checkReplicas() {
            for (var partition : partitions()) {
                check(!partition.isReassigning(), "A move does not end");
                check(fates.living().containsAll(partition.replicas()), "A dead broker keeps a replica");
                check(partition.isr().size() == REPLICAS, "A replica is not in sync");
            }
        }

        /** A disk stays too full only if none of its replicas can go to a broker with space. */
        private void checkDisks() {
            for (int id : fates.living()) {
                if (fates.usedPercent(id) > FULL_PERCENT + 1) {
                    check(
                            partitions().stream()
                                    .map(PartitionImage::replicas)
                                    .noneMatch(
                                            replicas -> replicas.contains(id) && !replicas.containsAll(fates.roomy())),
                            "The disk of node " + id + " is not relieved");
                }
            }
        }

        private void checkBalance() {
            checkEven("replicas", id -> partition -> partition.replicas().contains(id));
            // A broker without space has fewer replicas, which may leave no even choice of leaders.
            if (fates.roomy().equals(fates.living())) {
                checkEven(
                        "preferred leaders",
                        id -> partition -> partition.replicas().get(0) == id);
            }
        }

        private void checkEven(String what, IntFunction<Predicate<PartitionImage>> isOf) {
            var counts = new TreeMap<Integer, Long>();
            fates.roomy()
                    .forEach(id -> counts.put(
                            id, partitions().stream().filter(isOf.apply(id)).count()));
            check(
                    counts.isEmpty() || Collections.max(counts.values()) - Collections.min(counts.values()) <= 1,
                    "The " + what + " are not even: " + counts);
        }

        private List<PartitionImage> partitions() {
            return cluster.newestImage().topics().all().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .toList();
        }

        private void begin(SimulatedClient client) {
            clients.add(client);
            client.stepWithin(100);
        }

        private boolean runNext(long untilNs) {
            boolean ran = cluster.runNext(untilNs);
            failures.check();
            moves.check();
            return ran;
        }

        private void pass(long untilNs) {
            while (runNext(untilNs)) {}
        }

        private void await(String what, BooleanSupplier condition) {
            while (!condition.getAsBoolean()) {
                if (!runNext(END_NS)) {
                    check(false, "The cluster did not reach this state in time: " + what);
                }
            }
        }

        private void check(boolean holds, String otherwise) {
            if (!holds) {
                var state = new StringBuilder(otherwise);
                fates.living().forEach(id -> state.append("\nnode " + id + ": " + (int) fates.usedPercent(id) + " %"));
                partitions().forEach(each -> state.append("\nreplicas " + each.replicas() + ", in sync " + each.isr()));
                throw new AssertionError(state.toString());
            }
        }
    }
}
