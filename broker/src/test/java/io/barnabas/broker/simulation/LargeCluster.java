package io.barnabas.broker.simulation;

import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedMachine;
import io.barnabas.broker.simulation.machines.SimulatedNetwork;
import io.barnabas.broker.simulation.machines.SimulatedNode;
import io.barnabas.broker.simulation.machines.SimulatedProcess;
import io.barnabas.broker.simulation.machines.SimulatedQuorum;
import io.barnabas.broker.simulation.machines.Traffic;
import io.barnabas.metadata.controller.RecordBatchCodec;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsResponse;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * A simulated cluster of many brokers that measures what it does. The first three nodes are controllers, too. It has the
 * timeouts of a real cluster, and nothing fails unless the test wants it.
 */
final class LargeCluster implements AutoCloseable {
    static final int CONTROLLERS = 3;
    private static final int MIN_INSYNC_REPLICAS = 2;
    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(10);
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final com.sun.management.ThreadMXBean threads =
            (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final UnexpectedFailures failures = new UnexpectedFailures(true);
    private final EventQueue events = new EventQueue(1);
    private final SimulatedNetwork network = new SimulatedNetwork(events);
    private final SimulatedQuorum quorum;
    private final List<SimulatedMachine> machines;
    private final long[] cpuNs;
    private final long[] allocatedBytes;
    private boolean measuring;

    private MetadataImage image = MetadataImage.EMPTY;
    private int batches;
    private long records;
    /** Since when partitions have had no leader that acts as such. */
    private final Map<TopicPartition, Long> leaderless = new HashMap<>();

    private final Set<TopicPartition> outOfSync = new HashSet<>();
    private long longestLeaderlessNs;
    private int belowMinInsync;

    /**
     * What the cluster has done.
     *
     * @param timeNs simulated time
     * @param cpuNs the real CPU time of each node
     * @param allocatedBytes the memory that each node has allocated. It shows work like the CPU time, but does not
     *     depend on the machine
     * @param records how many metadata records were committed
     * @param feed the metadata that the controllers sent to brokers
     * @param fetches what replicas fetched
     */
    record Work(
            long timeNs,
            long[] cpuNs,
            long[] allocatedBytes,
            long records,
            Traffic.Amount feed,
            Traffic.Amount fetches) {
        Work minus(Work before) {
            return new Work(
                    timeNs - before.timeNs,
                    minus(cpuNs, before.cpuNs),
                    minus(allocatedBytes, before.allocatedBytes),
                    records - before.records,
                    feed.minus(before.feed),
                    fetches.minus(before.fetches));
        }

        private static long[] minus(long[] now, long[] before) {
            return IntStream.range(0, now.length)
                    .mapToLong(i -> now[i] - before[i])
                    .toArray();
        }

        double seconds() {
            return timeNs / 1e9;
        }

        double cpuMs() {
            return LongStream.of(cpuNs).sum() / 1e6;
        }

        double cpuMsOf(int node) {
            return cpuNs[node - 1] / 1e6;
        }

        long allocated() {
            return LongStream.of(allocatedBytes).sum();
        }
    }

    /** Starts all nodes and waits until they serve clients. */
    LargeCluster(int brokers) {
        var voters =
                IntStream.rangeClosed(1, Math.min(CONTROLLERS, brokers)).boxed().toList();
        quorum = new SimulatedQuorum(network, voters);
        quorum.withoutLongLags();
        cpuNs = new long[brokers];
        allocatedBytes = new long[brokers];
        network.runTasksWith(this::measure);
        machines = IntStream.rangeClosed(1, brokers)
                .mapToObj(id -> new SimulatedMachine(network, quorum, config(id, voters)))
                .toList();
        machines.forEach(SimulatedMachine::start);
        await("all brokers serve clients", () -> machines.stream()
                .allMatch(machine -> machine.node().isServing()));
    }

    private static BrokerConfig config(int nodeId, List<Integer> voters) {
        boolean votes = voters.contains(nodeId);
        var properties = new HashMap<String, String>();
        properties.put("process.roles", votes ? "broker,controller" : "broker");
        properties.put("node.id", Integer.toString(nodeId));
        properties.put(
                "controller.quorum.voters",
                voters.stream().map(id -> id + "@broker" + id + ":9093").collect(Collectors.joining(",")));
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        properties.put(
                "listeners",
                "PLAINTEXT://broker" + nodeId + ":9092" + (votes ? ",CONTROLLER://broker" + nodeId + ":9093" : ""));
        properties.put("admin.listeners", "");
        properties.put("log.dirs", SimulatedNode.LOG_DIR.toString());
        properties.put("num.recovery.threads.per.data.dir", "1");
        // Compaction has threads that wait.
        properties.put("log.cleaner.enable", "false");
        properties.put("min.insync.replicas", Integer.toString(MIN_INSYNC_REPLICAS));
        return BrokerConfig.of(properties);
    }

    private void measure(SimulatedProcess process, Runnable task) {
        if (measuring) {
            task.run();
            return;
        }
        measuring = true;
        long cpuBefore = threads.getCurrentThreadCpuTime();
        long allocatedBefore = threads.getCurrentThreadAllocatedBytes();
        try {
            task.run();
        } finally {
            measuring = false;
            cpuNs[process.nodeId() - 1] += threads.getCurrentThreadCpuTime() - cpuBefore;
            allocatedBytes[process.nodeId() - 1] += threads.getCurrentThreadAllocatedBytes() - allocatedBefore;
        }
    }

    Work work() {
        return new Work(
                events.nanoTime(),
                cpuNs.clone(),
                allocatedBytes.clone(),
                records,
                network.traffic().of(ApiKey.METADATA_FEED),
                network.traffic().of(ApiKey.FETCH));
    }

    private boolean runNext(long untilNs) {
        if (!events.runNext(untilNs)) {
            return false;
        }
        for (var machine : machines) {
            var node = machine.node();
            if (node.process().hasRun()) {
                measure(node.process(), node::runController);
                network.pump(node.process());
            }
        }
        followMetadata();
        return true;
    }

    private void followMetadata() {
        for (var batch : List.copyOf(quorum.committedAfter(batches))) {
            batches++;
            var decoded = RecordBatchCodec.decode(batch);
            records += decoded.size();
            var change = MetadataChange.of(image, decoded, batches);
            change.topics().forEach(topic -> follow(change.before().topics().byId(topic.id()), topic));
            image = change.after();
        }
    }

    private void follow(TopicImage before, TopicImage topic) {
        for (var partition : topic.partitions()) {
            var known = before == null ? null : before.partition(partition.partition());
            if (known != partition) {
                var name = new TopicPartition(topic.name(), partition.partition());
                if (known == null || known.leaderEpoch() != partition.leaderEpoch()) {
                    leaderless.putIfAbsent(name, events.nanoTime());
                }
                if (partition.isr().size() < partition.replicas().size()) {
                    outOfSync.add(name);
                } else {
                    outOfSync.remove(name);
                }
                if (partition.isr().size() < MIN_INSYNC_REPLICAS) {
                    belowMinInsync++;
                }
            }
        }
    }

    /** Notes which partitions have got a leader that knows it. */
    private void look() {
        leaderless.entrySet().removeIf(gap -> {
            var name = gap.getKey();
            var partition = image.topics().byName(name.topic()).partition(name.partition());
            boolean isLed = isLed(name, partition);
            if (isLed) {
                longestLeaderlessNs = Math.max(longestLeaderlessNs, events.nanoTime() - gap.getValue());
            }
            return isLed;
        });
    }

    private boolean isLed(TopicPartition name, PartitionImage partition) {
        if (partition.leader() == PartitionImage.NO_LEADER) {
            return false;
        }
        var node = machine(partition.leader()).node();
        var replica = node.process().isAlive() ? node.partition(name) : null;
        return replica != null
                && replica.leadership().local()
                && replica.leadership().epoch() == partition.leaderEpoch();
    }

    /** The longest time since the last call that a partition had no leader; 0 if no leader has changed. */
    long longestLeaderlessMs() {
        long longestMs = TimeUnit.NANOSECONDS.toMillis(longestLeaderlessNs);
        longestLeaderlessNs = 0;
        return longestMs;
    }

    /** How often a partition had fewer replicas in sync than {@code min.insync.replicas}. */
    int belowMinInsync() {
        return belowMinInsync;
    }

    void await(String what, BooleanSupplier condition) {
        long deadlineNs = events.nanoTime() + PATIENCE_NS;
        while (!condition.getAsBoolean()) {
            if (events.nanoTime() > deadlineNs) {
                throw new AssertionError("It never happened that " + what + "\n" + events.history());
            }
            pass(LOOK_NS);
        }
    }

    void passMs(long ms) {
        pass(TimeUnit.MILLISECONDS.toNanos(ms));
    }

    private void pass(long ns) {
        long endNs = events.nanoTime() + ns;
        while (runNext(endNs)) {
            failures.check();
        }
        look();
    }

    /** Creates topics one after the other; ends when all partitions are led. */
    void createTopics(int topics, int partitionsPerTopic) {
        var connection = network.connect(null, machines.size(), SimulatedProcess::listener);
        int before = image.topics().size();
        for (int i = 0; i < topics; i++) {
            var request = new CreateTopicsRequest().timeoutMs(30_000);
            request.topics()
                    .add(new CreateTopicsRequest.CreatableTopic()
                            .name("topic-" + (before + i))
                            .numPartitions(partitionsPerTopic)
                            .replicationFactor((short) 3));
            CreateTopicsResponse response = call(connection, request, 7);
            check(response.topics().get(0).errorCode());
        }
        connection.end();
        awaitLeaders();
    }

    /** Writes a record to one partition, and again when it is on all replicas, and so on. */
    void write(TopicPartition partition, int times) {
        var topic = image.topics().byName(partition.topic());
        int leader = topic.partition(partition.partition()).leader();
        var connection = network.connect(null, leader, SimulatedProcess::listener);
        var target = new Target(topic.name(), topic.id(), partition.partition(), null);
        for (int i = 0; i < times; i++) {
            var request = target.produce(events.nowMs(), (short) -1, -1, (short) -1, -1, List.of("value"));
            ProduceResponse response = call(connection, request, Target.PRODUCE_VERSION);
            check(response.responses().get(0).partitionResponses().get(0).errorCode());
        }
        connection.end();
    }

    private <R extends ApiMessage> R call(ClientConnection connection, ApiMessage request, int version) {
        var answer = new CompletableFuture<R>();
        connection.<R>send(request, version, (response, failure) -> {
            if (failure == null) {
                answer.complete(response);
            } else {
                answer.completeExceptionally(failure);
            }
        });
        while (!answer.isDone()) {
            runNext(Long.MAX_VALUE);
        }
        return answer.join();
    }

    private static void check(short error) {
        if (error != ErrorCode.NONE.code()) {
            throw new AssertionError(ErrorCode.of(error));
        }
    }

    void awaitLeaders() {
        await("all partitions have a leader", leaderless::isEmpty);
    }

    void awaitHealthy() {
        await("all replicas are in sync", () -> leaderless.isEmpty() && outOfSync.isEmpty());
    }

    SimulatedMachine machine(int nodeId) {
        return machines.get(nodeId - 1);
    }

    int size() {
        return machines.size();
    }

    /** The node whose controller is active. */
    int controller() {
        return quorum.leaderId();
    }

    /** Kills the process of a node. */
    void kill(int nodeId) {
        for (var topic : image.topics().all()) {
            for (var partition : topic.partitions()) {
                if (partition.leader() == nodeId) {
                    leaderless.putIfAbsent(new TopicPartition(topic.name(), partition.partition()), events.nanoTime());
                }
            }
        }
        machine(nodeId).crash(Crash.KILL);
    }

    void start(int nodeId) {
        machine(nodeId).start();
    }

    /** Stops a node cleanly and starts it again. Ends when all replicas are in sync. */
    void restart(int nodeId, long downMs) {
        var machine = machine(nodeId);
        var stopped = machine.node();
        machine.stop(() -> events.afterMs(downMs, machine::start));
        await(
                machine + " serves clients again",
                () -> machine.node() != stopped && machine.node().isServing());
        awaitHealthy();
    }

    @Override
    public void close() {
        failures.close();
    }
}
