package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.clients.AcksOneProducer;
import io.barnabas.broker.simulation.clients.IdempotentProducer;
import io.barnabas.broker.simulation.clients.MoveJobOperator;
import io.barnabas.broker.simulation.clients.Reader;
import io.barnabas.broker.simulation.clients.SimulatedClient;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.clients.TopicCreator;
import io.barnabas.broker.simulation.machines.BrokerFates;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.harness.NewSeeds;
import io.barnabas.harness.SeedRange;
import io.barnabas.metadata.controller.CommittedMetadata;
import io.barnabas.metadata.image.MoveJob;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.move.MoveJobState;
import io.barnabas.protocol.move.MoveTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs jobs that balance, remove and replicate. Two of three seeds add faults and automatic repairs; the third writes
 * with acks=1 instead. It checks what must always hold by decision 29.
 */
@Tag("suite-simulations")
@Tag("slow")
class MoveJobSimulation {
    private static final int FEW = 9;

    @Test
    void jobsLoseNothingAndComeToRest() {
        assertTrue(run(SeedRange.of(1, FEW)) > 0 || SeedRange.isOneChosen(), "No job has moved a replica");
    }

    @Test
    @Tag("long")
    void jobsComeToRestWithManySeeds() {
        NewSeeds.run(FEW, seeds -> System.out.println(run(seeds) + " moves of jobs that reached their goal"));
    }

    private static int run(SeedRange seeds) {
        var moves = new AtomicInteger();
        Seeds.run(seeds, seed -> {
            var events = new EventQueue(seed);
            try (var failures = new UnexpectedFailures(!SeedRange.isOneChosen())) {
                moves.addAndGet(new Run(events, failures, seed % 3 != 0).run());
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("Seed " + seed + " fails\n" + events.history(), e);
            }
        });
        return moves.get();
    }

    private static final class Run {
        private static final String TOPIC = "topic";
        private static final long AWAY_MS = 3_000;
        private static final long CHAOS_MS = 5_000;
        /** Longer than the automatic balance waits before its next move. */
        private static final long REST_NS = TimeUnit.SECONDS.toNanos(8);

        private static final long END_NS = TimeUnit.SECONDS.toNanos(600);

        private final EventQueue events;
        private final UnexpectedFailures failures;
        private final boolean hasFaults;
        private final SimulatedCluster cluster;
        private final CommittedMetadata metadata = new CommittedMetadata();
        private final List<SimulatedClient> clients = new ArrayList<>();
        private final List<Target> targets = new ArrayList<>();
        private int batches;
        private int moves;
        private long lastBusyNs;

        Run(EventQueue events, UnexpectedFailures failures, boolean hasFaults) {
            this.events = events;
            this.failures = failures;
            this.hasFaults = hasFaults;
            var settings = new HashMap<String, String>();
            settings.put("auto.balance.enable", Boolean.toString(hasFaults));
            settings.put("auto.balance.interval.ms", "1000");
            settings.put("auto.balance.absent.ms", Long.toString(AWAY_MS));
            settings.put("auto.balance.stable.ms", "1000");
            settings.put("auto.balance.pause.ms", "2000");
            settings.put("auto.balance.max.moves", Long.toString(events.between(1, 3)));
            settings.put("auto.balance.bytes.per.second", "4096");
            settings.put("log.dir.min.free.bytes", "0");
            // So that a copy takes several fetches, and the throttle makes it last.
            settings.put("replica.fetch.max.bytes", "1024");
            // Less traffic while nothing happens.
            settings.put("num.replica.fetchers", "1");
            settings.put("replica.fetch.wait.max.ms", "2000");
            settings.put("broker.heartbeat.interval.ms", "1000");
            cluster = new SimulatedCluster(events, BrokerFates.VOTERS, false, hasFaults ? 2 : 1, settings);
        }

        /** Returns the moves of the jobs that have reached their goal. */
        int run() {
            var operator = new MoveJobOperator(cluster, (int) events.between(1, 3), this::anyTask);
            begin(
                    new TopicCreator(
                            cluster, TOPIC, (int) events.between(1, 3), BrokerFates.REPLICAS, () -> write(operator)),
                    0);
            await("The topic exists", () -> !targets.isEmpty());
            var configs = metadata.image().configs();
            cluster.join();
            await("Node 4 is active", () -> metadata.image().cluster().isActive(4));
            begin(operator, 2_000);
            if (hasFaults) {
                disturb();
            }
            await("The jobs and the producers have finished", this::areClientsDone);
            lastBusyNs = events.nanoTime();
            await(
                    "The cluster is at rest",
                    () -> !metadata.image().moves().isBusy()
                            && (!hasFaults || events.nanoTime() > lastBusyNs + REST_NS)
                            && partitions().stream().allMatch(this::isWhole));
            assertEquals(configs, metadata.image().configs());
            targets.forEach(target -> begin(new Reader(cluster, "audit of " + target.history(), target, true), 0));
            await("All records are read", this::areClientsDone);
            return moves;
        }

        private MoveTask anyTask() {
            return switch ((int) events.between(0, 2)) {
                case 0 -> MoveTask.BALANCE;
                case 1 -> MoveTask.remove((int) events.between(1, cluster.size()));
                // With fewer replicas, a fault may lose records.
                default -> MoveTask.replicate(List.of(), (int) events.between(hasFaults ? BrokerFates.REPLICAS : 1, 4));
            };
        }

        private void write(MoveJobOperator operator) {
            for (int partition = 0; partition < cluster.partitionCount(TOPIC); partition++) {
                var target = cluster.target(TOPIC, partition);
                targets.add(target);
                begin(new IdempotentProducer(cluster, "first" + partition, target, (int) events.between(3, 25)), 0);
                if (hasFaults) {
                    begin(new IdempotentProducer(cluster, "second" + partition, target, 10), CHAOS_MS);
                } else {
                    begin(new AcksOneProducer(cluster, "hasty" + partition, target, 100, operator::isDone), 0);
                }
            }
        }

        private void disturb() {
            var fates = new BrokerFates(cluster);
            List<Runnable> faults = List.of(
                    fates::join,
                    fates::killForGood,
                    () -> fates.takeAway(3 * AWAY_MS),
                    () -> fates.fillDisk(3 * AWAY_MS),
                    cluster.quorum()::moveLead,
                    cluster::cutNetwork);
            for (long i = events.between(1, 5); i > 0; i--) {
                fates.later(
                        events.between(0, CHAOS_MS), faults.get(events.random().nextInt(faults.size())));
            }
            cluster.quorum().failures(events.chance(0.3) ? 0.1 : 0);
            await("The faults are over", fates::areOver);
            cluster.quorum().failures(0);
            fates.living().forEach(fates::free);
        }

        /** A dead broker keeps a replica only if all others have one too. */
        private boolean isWhole(PartitionImage partition) {
            var living = IntStream.rangeClosed(1, cluster.size())
                    .filter(id -> cluster.machine(id).isUp())
                    .boxed()
                    .toList();
            return !partition.isReassigning()
                    && living.containsAll(partition.isr())
                    && partition.isr().size()
                            == Math.min(living.size(), partition.replicas().size());
        }

        private void checkCommitted() {
            for (var batch : cluster.quorum().committedAfter(batches)) {
                var before = metadata.image().moves();
                metadata.apply(++batches, batch);
                var after = metadata.image().moves();
                if (before.isBusy()) {
                    lastBusyNs = events.nanoTime();
                }
                for (var partition : partitions()) {
                    assertTrue(
                            !partition.isReassigning()
                                    || after.of(cluster.topicId(TOPIC), partition.partition()) != null,
                            "A move has no throttle");
                }
                if (before.job().isRunning() && after.job().state() == MoveJobState.ENDED) {
                    events.log(after.task() + " has ended: " + after.job());
                    checkEnd(after.task(), after.job());
                }
            }
        }

        private void checkEnd(MoveTask task, MoveJob job) {
            var counts = IntStream.rangeClosed(1, cluster.size())
                    .filter(id -> !job.cordonedBrokers().contains(id))
                    .map(metadata.image().topics()::replicasOn)
                    .summaryStatistics();
            if (!job.obstacles().isEmpty()) {
                int needed = Math.max(
                        task.replicationFactor(),
                        partitions().stream()
                                .mapToInt(each -> each.replicas().size())
                                .max()
                                .orElseThrow());
                assertTrue(hasFaults || needed > counts.getCount(), "Nothing was in the way of the job");
                return;
            }
            moves += job.movesDone();
            boolean isReached =
                    switch (task.kind()) {
                        // A broker that is away, lags or is full does not take part.
                        case BALANCE -> hasFaults || counts.getMax() - counts.getMin() <= 1;
                        case REMOVE -> metadata.image().topics().replicasOn(task.brokerId()) == 0;
                        case REPLICATE ->
                            partitions().stream()
                                    .allMatch(each -> each.replicas().size() == task.replicationFactor()
                                            && !each.isReassigning());
                    };
            assertTrue(isReached, () -> "The job has not reached its goal: " + partitions());
        }

        private List<PartitionImage> partitions() {
            var topic = metadata.image().topics().byName(TOPIC);
            return topic == null ? List.of() : topic.partitions();
        }

        private void begin(SimulatedClient client, long withinMs) {
            clients.add(client);
            client.stepWithin(withinMs);
        }

        private boolean areClientsDone() {
            return clients.stream().allMatch(SimulatedClient::isDone);
        }

        private void await(String what, BooleanSupplier condition) {
            while (!condition.getAsBoolean()) {
                assertTrue(
                        cluster.runNext(END_NS),
                        () -> "Not reached in time: " + what + "\n"
                                + metadata.image().moves() + "\n" + partitions());
                failures.check();
                checkCommitted();
            }
        }
    }
}
