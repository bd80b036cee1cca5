package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.barnabas.broker.simulation.checkers.GroupHistory;
import io.barnabas.broker.simulation.checkers.SharedTopic;
import io.barnabas.broker.simulation.checkers.TransactionHistory;
import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.clients.ConfigChanger;
import io.barnabas.broker.simulation.clients.ConsumerMember;
import io.barnabas.broker.simulation.clients.DisputeSettler;
import io.barnabas.broker.simulation.clients.Elector;
import io.barnabas.broker.simulation.clients.HangingTransactions;
import io.barnabas.broker.simulation.clients.IdempotentProducer;
import io.barnabas.broker.simulation.clients.PlainProducer;
import io.barnabas.broker.simulation.clients.Reader;
import io.barnabas.broker.simulation.clients.Reassigner;
import io.barnabas.broker.simulation.clients.RecordDeleter;
import io.barnabas.broker.simulation.clients.ShareGroupCreator;
import io.barnabas.broker.simulation.clients.ShareLagAudit;
import io.barnabas.broker.simulation.clients.ShareMember;
import io.barnabas.broker.simulation.clients.SimulatedClient;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.clients.TopicCreator;
import io.barnabas.broker.simulation.clients.TopicDeleter;
import io.barnabas.broker.simulation.clients.TransactionalOffsetAudit;
import io.barnabas.broker.simulation.clients.TransactionalProducer;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.harness.NewSeeds;
import io.barnabas.harness.SeedRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Runs clusters of one or three nodes under many short faults. It has what {@code EverythingSimulation} lacks: a single
 * node, and volumes or metadata from a backup.
 */
@Tag("suite-simulations")
@Tag("slow")
class ClusterSimulation {
    private static final int FEW = 30;
    private static final int FEW_OF_THREE = 10;

    private enum Kind {
        ONE_BROKER(1),
        THREE_BROKERS(3);

        private final int brokers;

        Kind(int brokers) {
            this.brokers = brokers;
        }
    }

    @Test
    void oneBrokerLosesNoAcknowledgedRecords() {
        run(Kind.ONE_BROKER, SeedRange.of(1, FEW));
    }

    @Test
    void threeBrokersLoseNoAcknowledgedRecords() {
        run(Kind.THREE_BROKERS, SeedRange.of(1, FEW_OF_THREE));
    }

    @Test
    @Tag("long")
    void nothingIsLostWithManySeeds() {
        NewSeeds.run(FEW, seeds -> run(Kind.ONE_BROKER, seeds));
    }

    @Test
    @Tag("long")
    void threeBrokersLoseNothingWithManySeeds() {
        NewSeeds.run(FEW_OF_THREE, seeds -> run(Kind.THREE_BROKERS, seeds));
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        for (var kind : Kind.values()) {
            for (long seed = 1; seed <= 2; seed++) {
                assertEquals(run(kind, seed), run(kind, seed), kind + " with seed " + seed);
            }
        }
    }

    private static void run(Kind kind, SeedRange seeds) {
        Seeds.run(seeds, seed -> run(kind, seed));
    }

    /** Returns a number that differs for runs that differ in any event. */
    private static long run(Kind kind, long seed) {
        boolean only = SeedRange.isOneChosen();
        var events = new EventQueue(seed);
        try (var failures = new UnexpectedFailures(!only)) {
            new Run(events, failures, kind).run();
            if (only) {
                System.out.println(events.history());
            }
            return events.fingerprint();
        } catch (Throwable e) {
            throw new AssertionError("Failed with seed " + seed + "\n" + events.history(), e);
        }
    }

    private static final class Run {
        private static final long CHAOS_NS = TimeUnit.SECONDS.toNanos(20);
        /** All clients must have finished by this time, because there are no more faults. */
        private static final long END_NS = TimeUnit.SECONDS.toNanos(200);

        private final EventQueue events;
        private final UnexpectedFailures failures;

        private final SimulatedCluster cluster;
        private final List<SimulatedClient> clients = new ArrayList<>();
        private final List<Reader> readers = new ArrayList<>();
        private final List<Target> targets = new ArrayList<>();
        /** Null if there are no transactions. */
        private final TransactionHistory transactions;
        /** The name of each producer, with the topic that it uses. */
        private final Map<String, String> transactionalProducers = new TreeMap<>();
        /** How long the share group of each topic locks records; empty if there are no share groups. */
        private final Map<String, Long> lockMs = new TreeMap<>();

        private final List<SharedTopic> sharedTopics = new ArrayList<>();
        private final boolean shares;

        Run(EventQueue events, UnexpectedFailures failures, Kind kind) {
            int brokers = kind.brokers;
            this.events = events;
            this.failures = failures;
            boolean durable = events.chance(0.5);
            int minInsyncReplicas = brokers == 1 ? 1 : (int) events.between(1, 2);
            this.cluster = new SimulatedCluster(events, brokers, durable, minInsyncReplicas);
            this.shares = brokers > 1 && events.chance(0.4);
            this.transactions = brokers > 1 && events.chance(0.4) ? new TransactionHistory(cluster) : null;
        }

        void run() {
            long topics = events.between(1, 3);
            for (int i = 0; i < topics; i++) {
                var topic = "topic" + i;
                if (shares) {
                    lockMs.put(topic, events.between(1_000, 6_000));
                    begin(new ShareGroupCreator(
                            cluster, SharedTopic.groupOf(topic), lockMs.get(topic), () -> createTopic(topic)));
                } else {
                    createTopic(topic);
                }
            }
            plan(events.between(0, 8), cluster::cutConnection);
            boolean alone = cluster.size() == 1;
            boolean mayLose = alone || events.chance(0.5);
            plan(events.between(0, 6), () -> cluster.crash(Crash.KILL, mayLose));
            plan(events.between(0, 4), () -> cluster.crash(Crash.POWER_LOSS, mayLose));
            plan(events.between(0, 1), cluster::restoreOldMetadata);
            plan(events.between(0, 2), cluster.networkFaults()::restartProxy);
            plan(events.between(0, 2), cluster.networkFaults()::fillConnectionLimit);
            if (!alone) {
                plan(events.between(0, 2), () -> cluster.crash(Crash.OLD_DISK, mayLose));
                plan(events.between(0, 1), cluster.networkFaults()::changeAddress);
                plan(events.between(0, 2), cluster.networkFaults()::swapAddresses);
                plan(events.between(0, 2), () -> cluster.crash(Crash.NEW_DISK, mayLose));
                plan(events.between(0, 3), cluster::restart);
                plan(events.between(0, 2), cluster::failDisk);
                plan(events.between(0, 3), cluster::slowDisk);
                plan(events.between(0, 2), cluster::fillDisk);
                plan(events.between(0, 3), cluster::pause);
                plan(events.between(0, 4), cluster::cutNetwork);
                plan(events.between(0, 4), cluster.quorum()::moveLead);
            }
            cluster.quorum().failures(events.chance(0.5) ? 0.1 : 0);
            while (runNext(CHAOS_NS)) {}
            cluster.quorum().failures(0);
            new DisputeSettler(cluster).start();
            await(clients);
            await("All replicas are in sync", cluster::isHealthy);
            await("All replicas know that all records are committed", cluster::isCommitted);
            readers.forEach(Reader::stop);
            var audits = new ArrayList<SimulatedClient>();
            targets.forEach(target -> audits.add(new Reader(cluster, "audit of " + target.history(), target, true)));
            if (transactions != null) {
                audits.add(new HangingTransactions(cluster, transactions));
                targets.forEach(target -> audits.add(
                        new Reader(cluster, "committed audit of " + target.history(), target, true, transactions)));
                transactionalProducers.forEach((producer, topic) ->
                        audits.add(new TransactionalOffsetAudit(cluster, transactions, producer, topic)));
            }
            sharedTopics.forEach(topic -> audits.add(new ShareLagAudit(cluster, topic)));
            audits.forEach(client -> client.stepWithin(1));
            await(audits);
            sharedTopics.forEach(SharedTopic::complete);
            if (transactions != null) {
                transactions.check();
            }
        }

        private void plan(long times, Runnable fault) {
            for (long i = 0; i < times; i++) {
                events.afterNs(events.between(0, CHAOS_NS), fault);
            }
        }

        private boolean runNext(long untilNs) {
            boolean ran = cluster.runNext(untilNs);
            failures.check();
            return ran;
        }

        private void await(String what, BooleanSupplier condition) {
            while (!condition.getAsBoolean()) {
                if (!runNext(END_NS)) {
                    throw new AssertionError("The cluster did not reach this state in time: " + what + "\n" + cluster);
                }
            }
        }

        private void await(List<SimulatedClient> waiting) {
            while (!waiting.stream().allMatch(SimulatedClient::isDone)) {
                if (!runNext(END_NS)) {
                    throw new AssertionError("These clients did not finish in time: "
                            + waiting.stream()
                                    .filter(client -> !client.isDone())
                                    .toList());
                }
            }
        }

        private void begin(SimulatedClient client) {
            clients.add(client);
            client.stepWithin(100);
        }

        /** Creates a topic and its clients. Sometimes a topic of the same name is created and deleted first. */
        private void createTopic(String topic) {
            int partitions = (int) events.between(1, 2);
            var creator = new TopicCreator(cluster, topic, partitions, () -> use(topic, partitions));
            if (events.chance(0.7)) {
                begin(creator);
                return;
            }
            begin(new TopicCreator(cluster, topic, 1, () -> {
                var target = cluster.target(topic, 0);
                var producer = new PlainProducer(cluster, "former", target, 1, (int) events.between(0, 20));
                begin(producer);
                begin(new TopicDeleter(cluster, topic, producer::isDone, () -> begin(creator)));
            }));
        }

        private void use(String topic, int wantedPartitions) {
            // A late request may have created the former topic again.
            int partitions = Math.min(wantedPartitions, cluster.partitionCount(topic));
            var written = new ArrayList<Target>();
            for (int partition = 0; partition < partitions; partition++) {
                var target = cluster.target(topic, partition);
                written.add(target);
                for (long i = events.between(1, 2); i > 0; i--) {
                    begin(new IdempotentProducer(
                            cluster, "idempotent" + clients.size(), target, (int) events.between(10, 150)));
                }
                int acks = (int) events.between(-1, 1);
                begin(new PlainProducer(cluster, "plain" + clients.size(), target, acks, (int) events.between(1, 40)));
                var reader = new Reader(cluster, "reader" + readers.size(), target, false);
                readers.add(reader);
                reader.stepWithin(100);
                if (events.chance(0.3)) {
                    begin(new RecordDeleter(cluster, target, (int) events.between(1, 4)));
                }
            }
            targets.addAll(written);
            if (transactions != null) {
                useTransactions(written);
            }
            if (shares) {
                share(new SharedTopic(cluster, written, lockMs.get(topic)));
            }
            begin(new ConfigChanger(cluster, topic, (int) events.between(0, 4), 200));
            if (cluster.size() > 1) {
                begin(new Reassigner(cluster, topic, (int) events.between(0, 3)));
                begin(new Elector(cluster, topic, (int) events.between(0, 3)));
            }
            var group = new GroupHistory(cluster, "group of " + topic);
            for (long i = events.between(0, 2); i > 0; i--) {
                begin(new ConsumerMember(
                        cluster, "member" + clients.size(), group, topic, (int) events.between(1, 40)));
            }
        }

        private void share(SharedTopic topic) {
            if (sharedTopics.isEmpty()) {
                moveCoordinators("__share_group_state", "__consumer_offsets");
            }
            sharedTopics.add(topic);
            for (long i = events.between(2, 3); i > 0; i--) {
                ShareMember.start(cluster, "sharer" + i + " of " + topic.name(), topic, CHAOS_NS);
            }
        }

        private void moveCoordinators(String... internalTopics) {
            for (var internal : internalTopics) {
                begin(new Reassigner(cluster, internal, (int) events.between(0, 6)));
                begin(new Elector(cluster, internal, (int) events.between(0, 6)));
            }
        }

        private void useTransactions(List<Target> written) {
            if (transactionalProducers.isEmpty()) {
                moveCoordinators("__transaction_state", "__consumer_offsets");
            }
            for (long i = events.between(1, 2); i > 0; i--) {
                var name = "transactional" + clients.size();
                begin(new TransactionalProducer(cluster, name, transactions, written, (int) events.between(1, 12)));
                transactionalProducers.put(name, written.get(0).topic());
            }
            for (var target : written) {
                var reader = new Reader(cluster, "committed reader" + readers.size(), target, false, transactions);
                readers.add(reader);
                reader.stepWithin(100);
            }
        }
    }
}
