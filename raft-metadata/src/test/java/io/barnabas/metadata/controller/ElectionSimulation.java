package io.barnabas.metadata.controller;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

import io.barnabas.harness.NewSeeds;
import io.barnabas.harness.SeedRange;
import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.DirectoryIds;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest;
import io.barnabas.protocol.message.AlterPartitionRequest;
import io.barnabas.protocol.message.AssignReplicasToDirsRequest;
import io.barnabas.protocol.message.BrokerHeartbeatRequest;
import io.barnabas.protocol.message.BrokerHeartbeatResponse;
import io.barnabas.protocol.message.BrokerRegistrationRequest;
import io.barnabas.protocol.message.FullLogDirsRequest;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest;
import io.barnabas.protocol.message.UnregisterBrokerRequest;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Elects leaders of one partition while its brokers crash, lose records, restart, lose log directories and are
 * unregistered, and while its replicas are reassigned. The deciders are real, and the logs are a model. A new leader
 * must have all committed records that any replica still has.
 */
@Tag("suite-simulations")
class ElectionSimulation {
    private static final int FIXED_SEEDS = 40;
    private static final int RANDOM_SEEDS = 10;
    private static final int EVENTS = 300;
    private static final int BROKERS = 5;
    private static final int MIN_INSYNC_REPLICAS = 2;
    private static final int SHOWN_LINES = 30;
    /** The metadata index in every heartbeat: brokers apply new metadata at once. */
    private static final long ALL_METADATA = Long.MAX_VALUE;

    private static final String TOPIC = "t";

    @Test
    void seeds() {
        run(SeedRange.of(1, FIXED_SEEDS));
        run(SeedRange.of(1_000_000, RANDOM_SEEDS));
    }

    @Test
    @Tag("long")
    void manySeeds() {
        NewSeeds.run(1_000, seeds -> run(seeds));
    }

    private static void run(SeedRange seeds) {
        for (long seed = seeds.first(); seed < seeds.end(); seed++) {
            var run = new Run(seed);
            try {
                run.events();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(
                        "Seed " + seed + " fails: " + e.getMessage() + "\nThe last events:\n"
                                + String.join("\n", run.history),
                        e);
            }
        }
    }

    private static final class Broker {
        final int id;
        /** The epoch of the last registration. */
        long epoch;

        long incarnation = 1;
        boolean running = true;
        /** Whether the last process flushed its logs before it ended, or left them in the page cache. */
        boolean cleanShutdown;
        /** The log directory for the replica. */
        Uuid directory;

        boolean directoryFailed;

        Broker(int id, long epoch) {
            this.id = id;
            this.epoch = epoch;
            directory = Deciders.directory(id);
        }

        /** A broker needs a second directory, because it cannot run without any. */
        List<Uuid> workingDirectories() {
            var second = new Uuid(id, 1);
            return directoryFailed ? List.of(second) : List.of(directory, second);
        }

        @Override
        public String toString() {
            return "broker " + id;
        }
    }

    private static final class Run {
        final Random random;
        final Deciders deciders;
        final List<Broker> brokers = new ArrayList<>();
        final ReplicaLogs logs = new ReplicaLogs();
        final Deque<String> history = new ArrayDeque<>();
        MetadataImage image = Deciders.withElr(Deciders.cluster());
        /** The broker that registers now, or null. Without a clean shutdown, its log is no longer trusted. */
        Broker registering;

        int minInsyncReplicas = MIN_INSYNC_REPLICAS;
        long nowMs;

        Run(long seed) {
            random = new Random(seed);
            deciders = new Deciders(seed);
            for (int id = 1; id <= BROKERS; id++) {
                var record = Deciders.registration(id, false);
                var broker = new Broker(id, record.brokerEpoch());
                brokers.add(broker);
                image = image.apply(record.logDirs(broker.workingDirectories()));
            }
            image = Deciders.topic(image, TOPIC, 1, 1, 2, 3)
                    .apply(Deciders.config(
                            ResourceType.TOPIC, TOPIC, "min.insync.replicas", String.valueOf(MIN_INSYNC_REPLICAS)));
            logs.assign(partition().replicas());
            passSessionTimeout();
        }

        void events() {
            for (int i = 0; i < EVENTS; i++) {
                event(brokers.get(random.nextInt(BROKERS)));
                reportLog(brokers.get(random.nextInt(BROKERS)));
            }
        }

        private void event(Broker broker) {
            switch (random.nextInt(17)) {
                case 0, 1, 2 -> produce();
                case 3, 4 -> joinInSyncReplicas(broker);
                case 5 -> leaveInSyncReplicas(broker);
                case 6 -> crash(broker);
                case 7 -> shutDown(broker);
                case 8, 9 -> restart(broker);
                case 10 -> restartWithEmptyDisk(broker);
                case 11 -> failDirectory(broker);
                case 12 -> reassign();
                case 13 -> changeMinInsyncReplicas();
                case 14 -> fillDisk(broker);
                case 15 ->
                    commit(
                            "the preferred replica is elected",
                            deciders.electPreferred(image).records());
                default -> unregister(broker);
            }
        }

        private void produce() {
            var leader = runningLeader();
            if (leader == null) {
                return;
            }
            var isr = partition().isr();
            if (partition().recovering()) {
                alterPartition(leader + " has recovered", leader, isr);
            }
            logs.append(leader.id, partition().leaderEpoch());
            var followers = isr.stream().filter(id -> broker(id).running).toList();
            followers.forEach(follower -> logs.fetch(leader.id, follower));
            if (followers.size() == isr.size() && isr.size() >= minInsyncReplicas) {
                logs.commit(leader.id);
            }
        }

        private void joinInSyncReplicas(Broker follower) {
            var leader = runningLeader();
            boolean canFetch = follower.running && !follower.directoryFailed && isReplica(follower);
            if (leader != null && canFetch && !partition().isr().contains(follower.id)) {
                reportDirectory(follower);
                logs.fetch(leader.id, follower.id);
                var isr = new ArrayList<>(partition().isr());
                isr.add(follower.id);
                alterPartition(follower + " has caught up", leader, isr);
            }
        }

        private void leaveInSyncReplicas(Broker follower) {
            var leader = runningLeader();
            if (leader != null && leader != follower && partition().isr().contains(follower.id)) {
                alterPartition(
                        follower + " is too slow",
                        leader,
                        Elections.without(partition().isr(), follower.id));
            }
        }

        private void crash(Broker broker) {
            if (!broker.running) {
                return;
            }
            broker.running = false;
            broker.cleanShutdown = false;
            note(broker + " crashes");
            if (random.nextBoolean() && isReplica(broker)) {
                int length = logs.length(broker.id);
                int left = random.nextInt(length + 1);
                logs.truncate(broker.id, left);
                note(broker + " loses " + (length - left) + " of " + length + " records");
            } else if (random.nextBoolean()) {
                broker.cleanShutdown = true;
                note(broker + " is intact");
            }
            // Otherwise it may register again before its session expires.
            if (random.nextBoolean()) {
                fenceSilentBrokers();
            }
        }

        private void reportLog(Broker broker) {
            if (broker.running
                    && !broker.directoryFailed
                    && isReplica(broker)
                    && partition().leader() == PartitionImage.NO_LEADER) {
                reportDirectory(broker);
                var decision = deciders.reportLog(
                        image, TOPIC, broker.id, logs.lastEpoch(broker.id), logs.length(broker.id), false);
                commit(broker + " reports its log", decision.records());
            }
        }

        /** Returns the replicas that have all committed records according to the metadata, except one. */
        private Set<Integer> trustedExcept(Broker broker, PartitionImage partition) {
            var trusted = new HashSet<>(partition.isr());
            trusted.addAll(partition.elr());
            trusted.removeIf(id -> broker(id) == broker);
            return trusted;
        }

        private void fenceSilentBrokers() {
            passSessionTimeout();
            var decision = deciders.brokers.fenceSilent(image, nowMs);
            while (!decision.records().isEmpty()) {
                commit(decision.note(), decision.records());
                decision = deciders.brokers.fenceSilent(image, nowMs);
            }
        }

        private void shutDown(Broker broker) {
            if (broker.running) {
                // The first heartbeat moves the leadership away. The broker may stop once all live brokers know that.
                heartbeat(broker + " shuts down", broker, true);
                fenceSilentBrokers();
                var response = heartbeat(broker + " has no leadership any more", broker, true);
                assertTrue(response.shouldShutDown(), broker + " may not stop");
                broker.running = false;
                broker.cleanShutdown = true;
            }
        }

        private void restart(Broker broker) {
            if (!broker.running) {
                broker.cleanShutdown &= !broker.directoryFailed;
                broker.directoryFailed &= random.nextBoolean();
                register(broker);
            }
        }

        private void restartWithEmptyDisk(Broker broker) {
            if (broker.running) {
                return;
            }
            if (isReplica(broker)) {
                logs.truncate(broker.id, 0);
            }
            note(broker + " gets an empty disk");
            broker.directory =
                    new Uuid(broker.id, Deciders.directory(broker.id).leastSignificantBits() + broker.incarnation);
            broker.directoryFailed = false;
            // If the old directory is no longer configured, the others may say that the shutdown was clean.
            broker.cleanShutdown &= random.nextBoolean();
            register(broker);
            if (isReplica(broker)) {
                reportDirectory(broker);
            }
        }

        private void failDirectory(Broker broker) {
            if (broker.running && !broker.directoryFailed) {
                broker.directoryFailed = true;
                heartbeat("the log directory of " + broker + " fails", broker, false);
            }
        }

        private void unregister(Broker broker) {
            if (!broker.running) {
                var request = new UnregisterBrokerRequest().brokerId(broker.id);
                commit(
                        broker + " is unregistered",
                        deciders.brokers.unregister(image, request).records());
            }
        }

        /** Moves the partition to other replicas, or cancels the current reassignment. */
        private void reassign() {
            var replicas = new ArrayList<>(
                    image.cluster().brokers().stream().map(BrokerImage::id).toList());
            if (replicas.size() < MIN_INSYNC_REPLICAS) {
                return;
            }
            Collections.shuffle(replicas, random);
            int count = Math.min(replicas.size(), MIN_INSYNC_REPLICAS + random.nextInt(2));
            var target = random.nextInt(4) == 0 ? null : List.copyOf(replicas.subList(0, count));
            var partition = new AlterPartitionReassignmentsRequest.ReassignablePartition()
                    .partitionIndex(0)
                    .replicas(target);
            var request = new AlterPartitionReassignmentsRequest();
            request.topics()
                    .add(new AlterPartitionReassignmentsRequest.ReassignableTopic()
                            .name(TOPIC)
                            .partitions(List.of(partition)));
            commit(
                    target == null ? "the reassignment is cancelled" : "the partition is reassigned to " + target,
                    deciders.reassignments.alter(image, request).records());
        }

        /** Sets min.insync.replicas of the topic, or the default, which the topic does not use. */
        private void changeMinInsyncReplicas() {
            boolean ofTopic = random.nextBoolean();
            int value = 1 + random.nextInt(MIN_INSYNC_REPLICAS);
            var resource = new IncrementalAlterConfigsRequest.AlterConfigsResource()
                    .resourceType((ofTopic ? ResourceType.TOPIC : ResourceType.BROKER).id())
                    .resourceName(ofTopic ? TOPIC : "");
            resource.configs()
                    .add(new IncrementalAlterConfigsRequest.AlterableConfig()
                            .name("min.insync.replicas")
                            .value(String.valueOf(value)));
            var request = new IncrementalAlterConfigsRequest();
            request.resources().add(resource);
            minInsyncReplicas = ofTopic ? value : minInsyncReplicas;
            commit(
                    (ofTopic ? "min.insync.replicas" : "the default of min.insync.replicas") + " is set to " + value,
                    deciders.configs.alter(image, request).records());
        }

        private void fillDisk(Broker broker) {
            if (broker.running && !broker.directoryFailed) {
                var directory = List.of(broker.directory);
                int kind = random.nextInt(3);
                var request = new FullLogDirsRequest()
                        .brokerId(broker.id)
                        .brokerEpoch(broker.epoch)
                        .almostFullLogDirs(kind == 1 ? directory : List.of())
                        .fullLogDirs(kind == 2 ? directory : List.of());
                commit(
                        "the disk of " + broker
                                + (kind == 0 ? " has space" : kind == 1 ? " is almost full" : " is full"),
                        deciders.fullDisks.report(image, request).records());
            }
        }

        private void register(Broker broker) {
            passSessionTimeout();
            var request = new BrokerRegistrationRequest()
                    .brokerId(broker.id)
                    .clusterId(Deciders.CLUSTER)
                    .incarnationId(new Uuid(broker.id, ++broker.incarnation))
                    .previousBrokerEpoch(broker.cleanShutdown ? broker.epoch : -1)
                    .rack(null)
                    .logDirs(broker.workingDirectories());
            request.listeners()
                    .add(new BrokerRegistrationRequest.Listener()
                            .name("PLAINTEXT")
                            .host("localhost")
                            .port(9092));
            Deciders.SUPPORTED.forEach((name, range) -> request.features()
                    .add(new BrokerRegistrationRequest.Feature()
                            .name(name)
                            .minSupportedVersion(range.lowest())
                            .maxSupportedVersion(range.highest())));
            var decision = deciders.registrations.register(image, request, nowMs);
            assertEquals(ErrorCode.NONE.code(), decision.response().errorCode());
            registering = broker;
            commit(
                    broker + " registers " + (broker.cleanShutdown ? "after" : "without") + " a clean shutdown",
                    decision.records());
            registering = null;
            broker.epoch = decision.response().brokerEpoch();
            broker.running = true;
            heartbeat(broker + " is unfenced", broker, false);
        }

        private BrokerHeartbeatResponse heartbeat(String event, Broker broker, boolean wantShutDown) {
            var request = new BrokerHeartbeatRequest()
                    .brokerId(broker.id)
                    .brokerEpoch(broker.epoch)
                    .currentMetadataOffset(ALL_METADATA)
                    .offlineLogDirs(broker.directoryFailed ? List.of(broker.directory) : List.of())
                    .wantShutDown(wantShutDown);
            var decision = deciders.brokers.heartbeat(image, request, nowMs);
            commit(event, decision.records());
            return decision.response();
        }

        /** The sessions of all brokers expire, except those of running brokers. */
        private void passSessionTimeout() {
            nowMs += Deciders.SESSION_MS;
            brokers.stream()
                    .filter(broker -> broker.running)
                    .forEach(broker -> deciders.sessions.heard(image.cluster().broker(broker.id), ALL_METADATA, nowMs));
        }

        /** A broker chooses the log directory of a new replica itself and tells the controller. */
        private void reportDirectory(Broker broker) {
            var topic = new AssignReplicasToDirsRequest.TopicData().topicId(Deciders.idOf(TOPIC));
            topic.partitions().add(new AssignReplicasToDirsRequest.PartitionData().partitionIndex(0));
            var directory = new AssignReplicasToDirsRequest.DirectoryData().id(broker.directory);
            directory.topics().add(topic);
            var request = new AssignReplicasToDirsRequest().brokerId(broker.id).brokerEpoch(broker.epoch);
            request.directories().add(directory);
            commit(
                    broker + " reports the directory of its replica",
                    deciders.directories.assign(image, request).records());
        }

        private void alterPartition(String event, Broker leader, List<Integer> isr) {
            var partition = new AlterPartitionRequest.PartitionData()
                    .partitionIndex(0)
                    .leaderEpoch(partition().leaderEpoch())
                    .partitionEpoch(partition().partitionEpoch());
            for (int replica : isr) {
                partition
                        .newIsrWithEpochs()
                        .add(new AlterPartitionRequest.BrokerState()
                                .brokerId(replica)
                                .brokerEpoch(broker(replica).epoch));
            }
            var topic = new AlterPartitionRequest.TopicData().topicId(Deciders.idOf(TOPIC));
            topic.partitions().add(partition);
            var request = new AlterPartitionRequest().brokerId(leader.id).brokerEpoch(leader.epoch);
            request.topics().add(topic);
            commit(event, deciders.replicas.alter(image, request).records());
        }

        /** Checks the leader after every record, because the controller may fail between two records. */
        private void commit(String event, List<? extends ApiMessage> records) {
            if (records.isEmpty()) {
                return;
            }
            note(event);
            for (var record : records) {
                var before = partition();
                image = image.apply(record);
                if (partition() != before) {
                    logs.assign(partition().replicas());
                    note("    " + describePartition());
                    checkElection(before);
                }
            }
            image = image.at(image.index() + 1);
            checkPartition();
        }

        private void checkElection(PartitionImage before) {
            int leader = partition().leader();
            if (leader == before.leader() || leader == PartitionImage.NO_LEADER || !broker(leader).running) {
                return;
            }
            if (partition().recovering() && !before.recovering()) {
                var trusted = trustedExcept(registering, before);
                assertEquals(Set.of(), trusted, "an unclean election although others have all committed records");
            }
            assertTrue(logs.hasCommitted(leader), "the new leader " + leader + " lacks committed records");
        }

        private void checkPartition() {
            var partition = partition();
            var replicas = new HashSet<>(partition.replicas());
            assertEquals(partition.replicas().size(), replicas.size(), "a broker has two replicas");
            assertTrue(replicas.containsAll(partition.isr()), "an in-sync broker has no replica");
            assertTrue(replicas.containsAll(partition.elr()), "an eligible leader has no replica");
            assertTrue(replicas.containsAll(partition.addingReplicas()), "an added broker has no replica");
            assertTrue(replicas.containsAll(partition.removingReplicas()), "a removed broker has no replica");
            if (partition.leader() == PartitionImage.NO_LEADER) {
                checkNobodyCouldLead(partition);
            } else {
                assertTrue(partition.isr().contains(partition.leader()), "the leader is not in sync");
                assertTrue(isOnline(partition.leader()), "the leader is offline");
            }
        }

        private void checkNobodyCouldLead(PartitionImage partition) {
            var candidates = partition.isr().isEmpty() ? partition.elr() : partition.isr();
            for (int candidate : candidates) {
                assertFalse(isOnline(candidate), "there is no leader, although broker " + candidate + " could lead");
            }
        }

        /** Whether the metadata says that this replica is online. */
        private boolean isOnline(int id) {
            return image.cluster().isActive(id)
                    && DirectoryIds.isOnline(
                            partition().directoryOf(id),
                            image.cluster().broker(id).directories());
        }

        private PartitionImage partition() {
            return image.topics().byName(TOPIC).partition(0);
        }

        private Broker broker(int id) {
            return brokers.get(id - 1);
        }

        private boolean isReplica(Broker broker) {
            return partition().replicas().contains(broker.id);
        }

        /** Returns null if there is no leader, or if it has crashed and the controller does not know it yet. */
        private Broker runningLeader() {
            int leader = partition().leader();
            return leader == PartitionImage.NO_LEADER || !broker(leader).running ? null : broker(leader);
        }

        private void note(String line) {
            history.add(line);
            if (history.size() > SHOWN_LINES) {
                history.remove();
            }
        }

        private String describePartition() {
            var partition = partition();
            return "leader " + partition.leader() + (partition.recovering() ? " (recovering)" : "") + ", replicas "
                    + partition.replicas() + ", in sync " + partition.isr() + ", eligible " + partition.elr() + ", "
                    + logs;
        }
    }
}
