package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

import io.barnabas.broker.simulation.checkers.BackedUpObjects;
import io.barnabas.broker.simulation.checkers.PartitionHistory;
import io.barnabas.broker.simulation.checkers.TransactionHistory;
import io.barnabas.broker.simulation.checkers.WatchedTopic;
import io.barnabas.broker.simulation.clients.IdempotentProducer;
import io.barnabas.broker.simulation.clients.Reader;
import io.barnabas.broker.simulation.clients.RecordDeleter;
import io.barnabas.broker.simulation.clients.RepeatingReader;
import io.barnabas.broker.simulation.clients.SimulatedAdmin;
import io.barnabas.broker.simulation.clients.SimulatedClient;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.clients.TopicCreator;
import io.barnabas.broker.simulation.clients.TransactionalProducer;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedNetwork;
import io.barnabas.broker.simulation.machines.SimulatedStore;
import io.barnabas.broker.simulation.machines.SimulatedStore.CallKind;
import io.barnabas.broker.simulation.machines.SimulatedStore.StoreCall;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.broker.simulation.machines.StoreConnection;
import io.barnabas.broker.simulation.machines.StoreFaults;
import io.barnabas.storage.remote.UploadName;

/**
 * One run of {@link TieringSimulation}: a cluster with a store, a tiered topic and a plain one. Both topics get the same
 * load and the same checks. A scenario calls the steps that it needs.
 */
public final class TieringRun {
    /** How long the load and the random faults of most scenarios last. */
    static final long BUSY_MS = 5_000;
    /** Longer than a node is paused or cut off, so that none writes after the sweep that should find its objects. */
    private static final long SAFE_DELAY_MS = 12_000;

    private static final long LAST_PRODUCER = 1L << 50;

    final SimulatedTime time;
    final EventQueue events;
    final SimulatedStore store;
    final SimulatedCluster cluster;
    final SimulatedAdmin admin;

    private final boolean sweepsEarly;
    private final List<WatchedTopic> topics = new ArrayList<>();
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<RepeatingReader> readers = new ArrayList<>();
    private final TransactionHistory transactions;
    private boolean hasTransactions;
    private boolean isLosing;
    private boolean isCalm;
    private int downloads;
    private int deletions;

    /** The settings are for all nodes. */
    TieringRun(SimulatedTime time, int size, Map<String, String> settings) {
        this(time, size, nodeId -> settings);
    }

    TieringRun(SimulatedTime time, int size, IntFunction<Map<String, String>> files) {
        this(time, new SimulatedNetwork(time.events()), new SimulatedStore(time.events()), size, files);
    }

    private TieringRun(
            SimulatedTime time,
            SimulatedNetwork network,
            SimulatedStore store,
            int size,
            IntFunction<Map<String, String>> files) {
        this.time = time;
        this.events = time.events();
        this.store = store;
        this.sweepsEarly = events.chance(0.7);
        network.reach(store);
        // Recovery then also replays a journal, which may have records from before a start at the tiered end.
        boolean isDurable = events.chance(0.15);
        cluster = new SimulatedCluster(network, size, isDurable, Math.min(2, size), withDefaults(files));
        admin = new SimulatedAdmin(time, cluster);
        transactions = new TransactionHistory(cluster);
        cluster.destroyed().listen(id -> true, offset -> tellClientsOfLoss());
        store.watch(this::count);
        time.drive(cluster);
    }

    /** Starts another cluster with the same store. */
    TieringRun neighbour(String clusterId, int size) {
        return new TieringRun(time, new SimulatedNetwork(events, clusterId), store, size, nodeId -> Map.of());
    }

    /** The settings of nodes with a store, for a short run. */
    public static Map<String, String> storeSettings(EventQueue events, boolean sweepsEarly) {
        var all = new HashMap<String, String>();
        all.put("remote.store.url", "file:/store");
        all.put("remote.backup.interval.ms", "-1");
        all.put("remote.store.cache.bytes", events.chance(0.5) ? "20000000" : "200000000");
        all.put("remote.upload.interval.ms", Long.toString(events.between(100, 1_500)));
        all.put("remote.log.manager.task.interval.ms", Long.toString(events.between(100, 400)));
        all.put("remote.log.manager.task.retry.backoff.ms", "50");
        all.put("remote.log.manager.task.retry.backoff.max.ms", "500");
        all.put(
                "remote.sweep.delay.ms",
                sweepsEarly ? Long.toString(events.between(0, 1_000)) : Long.toString(SAFE_DELAY_MS));
        all.put("remote.delete.delay.ms", Long.toString(SAFE_DELAY_MS));
        all.put("follower.fetch.last.tiered.offset.enable", Boolean.toString(events.chance(0.5)));
        all.put("log.initial.task.delay.ms", "0");
        all.put("log.retention.check.interval.ms", "500");
        all.put("log.segment.delete.delay.ms", Long.toString(events.between(0, 1_000)));
        return all;
    }

    /** Gives all nodes the same settings, but one of the first few a file that would delete backups within seconds. */
    public static IntFunction<Map<String, String>> withHastyNode(
            EventQueue events, int among, Map<String, String> settings) {
        long hasty = events.between(1, among);
        var drifted = new HashMap<>(settings);
        drifted.put("remote.delete.delay.ms", "2000");
        return nodeId -> nodeId == hasty ? drifted : settings;
    }

    private IntFunction<Map<String, String>> withDefaults(IntFunction<Map<String, String>> files) {
        var all = storeSettings(events, sweepsEarly);
        all.put("offsets.topic.num.partitions", "1");
        all.put("transaction.state.log.num.partitions", "1");
        all.put("share.coordinator.state.topic.num.partitions", "1");
        return nodeId -> {
            var file = new HashMap<>(all);
            file.putAll(files.apply(nodeId));
            return file;
        };
    }

    String number(long from, long to) {
        return Long.toString(events.between(from, to));
    }

    private void count(StoreCall call) {
        var network = cluster.network();
        if (!call.process().network().equals(network)) {
            return;
        }
        if (call.kind() != CallKind.GET && !call.key().split("/", 3)[1].startsWith(network.clusterId() + ".")) {
            throw new AssertionError("Outside the cluster's own folders: " + call.kind() + " " + call.key());
        }
        if (call.isOfPartition()) {
            downloads += call.kind() == CallKind.GET && !UploadName.isIndex(call.key()) ? 1 : 0;
            deletions += call.kind() == CallKind.DELETE ? 1 : 0;
        }
    }

    /** Whether a node has read uploaded records. */
    boolean hasDownloaded() {
        return downloads > 0;
    }

    /** Whether a node has deleted an object of a partition. */
    boolean hasDeleted() {
        return deletions > 0;
    }

    WatchedTopic tiered() {
        return topics.get(0);
    }

    /** The tiered topic, then the plain one. */
    List<WatchedTopic> topics() {
        return topics;
    }

    void createTopics() {
        createTopics(cluster.size(), Map.of());
    }

    /** @param configs of both topics */
    void createTopics(int replicas, Map<String, String> configs) {
        var plain = new HashMap<>(Map.of("internal.segment.bytes", number(300, 2_000)));
        plain.putAll(configs);
        var tiered = new HashMap<>(Map.of("remote.storage.enable", "true"));
        tiered.put(events.chance(0.7) ? "local.retention.bytes" : "local.retention.ms", number(1, 600));
        tiered.putAll(plain);
        time.poll("all nodes serve clients", this::areAllServing);
        create("tiered", replicas, tiered);
        create("plain", replicas, plain);
    }

    /** Creates one more tiered topic. */
    WatchedTopic createTiered(String name) {
        create(name, cluster.size(), Map.of("remote.storage.enable", "true", "local.retention.bytes", number(1, 600)));
        return topics.get(topics.size() - 1);
    }

    private void create(String name, int replicas, Map<String, String> configs) {
        var creator = new TopicCreator(cluster, name, 1, replicas, () -> {}).with(configs);
        creator.stepWithin(1);
        time.await("the topic exists", creator::isDone);
        watch(
                name,
                new PartitionHistory(name, this::isLosing),
                configs.getOrDefault("cleanup.policy", "").contains("compact"));
    }

    /** Takes a topic that exists. */
    WatchedTopic watch(String name, PartitionHistory history, boolean isCompacted) {
        var topic = new WatchedTopic(cluster, new Target(name, cluster.topicId(name), 0, history), isCompacted);
        topics.add(topic);
        return topic;
    }

    boolean areAllServing() {
        return cluster.machines().stream()
                .allMatch(machine -> machine.node().isServing()
                        && !machine.isStopping()
                        && !machine.node().process().isPaused());
    }

    /** Starts a client that must get done. */
    <C extends SimulatedClient> C begin(C client) {
        clients.add(client);
        client.stepWithin(100);
        return client;
    }

    /** Starts producers and readers, and sometimes transactions. */
    void load() {
        produce();
        read();
        if (events.chance(0.3)) {
            transact();
        }
    }

    void produce() {
        int count = (int) events.between(40, 120);
        for (var topic : topics) {
            begin(new IdempotentProducer(cluster, nameFor("idempotent"), topic.target(), count));
        }
    }

    private String nameFor(String client) {
        return client + clients.size() + " of " + cluster.network().clusterId();
    }

    /** Starts clients that delete the first records of both topics, each so often. */
    void deleteRecords(int times) {
        topics.forEach(topic -> begin(new RecordDeleter(cluster, topic.target(), times)));
    }

    void transact() {
        hasTransactions = true;
        var targets = topics.stream().map(WatchedTopic::target).toList();
        begin(new TransactionalProducer(
                cluster, nameFor("transactional"), transactions, targets, (int) events.between(4, 8)));
    }

    void read() {
        boolean readsCommitted = events.chance(0.6);
        topics.forEach(topic -> read(topic, readsCommitted, Integer.MAX_VALUE));
    }

    RepeatingReader read(WatchedTopic topic, boolean readsCommitted, int passes) {
        var reader = new RepeatingReader(cluster, topic, this::isLosing, readsCommitted, passes);
        readers.add(reader);
        reader.stepWithin(100);
        return reader;
    }

    /** Plans something for up to so many random moments of the next {@link #BUSY_MS}. */
    void plan(int maxTimes, Runnable fault) {
        for (long i = events.between(0, maxTimes); i > 0; i--) {
            events.afterMs(events.between(0, BUSY_MS), () -> {
                if (!isCalm) {
                    fault.run();
                }
            });
        }
    }

    void disturbStore() {
        store.faults().failSome(events.chance(0.7) ? 0.15 * events.random().nextDouble() : 0);
        plan(2, () -> store.faults()
                .outage((int) events.between(StoreFaults.ALL_NODES, cluster.size()), events.between(0, 2_000)));
    }

    /** Plans faults of the store, the nodes and the network, after which no committed record may be missing. */
    void disturb() {
        disturbStore();
        cluster.quorum().failures(events.chance(0.3) ? 0.1 : 0);
        plan(2, cluster::cutConnection);
        plan(1, () -> cluster.crash(Crash.KILL, false));
        plan(1, this::restartAny);
        if (cluster.size() > 1) {
            List<Runnable> faults = List.of(
                    () -> cluster.crash(Crash.POWER_LOSS, false),
                    () -> cluster.crash(Crash.POWER_LOSS, false),
                    () -> cluster.crash(Crash.NEW_DISK, false),
                    () -> cluster.crash(Crash.OLD_DISK, false),
                    cluster::pause,
                    cluster::cutNetwork,
                    cluster::failDisk,
                    cluster::fillDisk,
                    cluster.quorum()::moveLead);
            plan(3, () -> faults.get(events.random().nextInt(faults.size())).run());
        }
    }

    private void restartAny() {
        if (areAllServing()) {
            cluster.restart();
        }
    }

    boolean isLosing() {
        return isLosing;
    }

    /** From now on until {@link #calm}, committed records that are not uploaded may be lost. */
    void beginLoss() {
        cluster.allowLoss();
        tellClientsOfLoss();
    }

    private void tellClientsOfLoss() {
        isLosing = true;
        transactions.recordsLost();
        topics.forEach(topic -> topic.history().lostFrom(0));
        readers.forEach(RepeatingReader::tear);
    }

    void awaitClients() {
        time.poll("these clients are done: " + clients, () -> clients.stream().allMatch(SimulatedClient::isDone));
    }

    void awaitHealth() {
        await(
                "all replicas are in sync",
                () -> areAllServing()
                        && cluster.isHealthy()
                        && topics.stream().allMatch(topic -> topic.image() == null || topic.leadsWith(view -> true)));
    }

    /** Like {@link SimulatedTime#poll}, and a failure shows the topics. */
    void await(String what, BooleanSupplier condition) {
        try {
            time.poll(what, condition);
        } catch (AssertionError e) {
            topics.forEach(topic -> events.log(topic.toString()));
            throw e;
        }
    }

    /** Ends the faults, and waits until the clients are done and all replicas are in sync. */
    void calm() {
        isCalm = true;
        store.faults().end();
        cluster.quorum().failures(0);
        awaitClients();
        awaitHealth();
        await("all records are committed", () -> areAllServing() && cluster.isHealthy() && cluster.isCommitted());
        readers.forEach(RepeatingReader::stop);
        if (isLosing) {
            isLosing = false;
            // An unfinished upload of lost records goes only when the tiered end has passed it.
            topics.forEach(topic -> admin.write(topic, LAST_PRODUCER + clients.size(), 0));
        }
    }

    void awaitUploads() {
        for (var topic : topics) {
            await(
                    "all stable records are uploaded",
                    () -> !topic.isTiered()
                            || topic.leadsWith(
                                    view -> topic.uploaded().pointer().exists()
                                            && topic.uploaded().pointer().endOffset() >= view.lastStableOffset()
                                            && (topic.history().mayHaveLost()
                                                    || view.lastStableOffset() == view.logEndOffset())));
        }
    }

    /** Calms the cluster, reads all records, and checks the replicas and the store. */
    void finish() {
        calm();
        awaitUploads();
        audit();
        checkStore();
    }

    private void audit() {
        var existing = topics.stream().filter(topic -> topic.image() != null).toList();
        boolean auditsTransactions = hasTransactions
                && !transactions.mayHaveLost()
                && topics.stream()
                        .noneMatch(topic ->
                                topic.image() == null || topic.history().mayBeDeleted(0));
        for (var topic : existing) {
            begin(new Reader(cluster, "audit of " + topic.name(), topic.target(), true));
            clients.add(read(topic, true, 1));
            if (auditsTransactions) {
                begin(new Reader(cluster, "committed audit of " + topic.name(), topic.target(), true, transactions));
            }
        }
        awaitClients();
        if (auditsTransactions) {
            transactions.check();
        }
        await(
                "all replicas are idle",
                () -> areAllServing()
                        && cluster.isHealthy()
                        && cluster.isCommitted()
                        && existing.stream()
                                .allMatch(topic -> topic.leadsWith(leader ->
                                        topic.allHave(view -> view.logEndOffset() == leader.logEndOffset()))));
        existing.forEach(WatchedTopic::checkReplicas);
        existing.forEach(TieringRun::checkMarkers);
    }

    /** A transaction that has lost its marker may hang as in Kafka, but not if it has uploaded records. */
    private static void checkMarkers(WatchedTopic topic) {
        var pointer = topic.uploaded().pointer();
        for (var producer : topic.replica(topic.leader()).log().activeProducers()) {
            long first = producer.currentTransactionStartOffset();
            topic.history()
                    .check(first < pointer.startOffset() || first >= pointer.endOffset(), "waits for " + producer);
        }
    }

    /** Waits until the pointers have their exact sizes, and the store has only what they or backups need. */
    void checkStore() {
        await("the totals are exact", () -> topics.stream()
                .allMatch(topic -> topic.uploaded().hasExactTotals()));
        time.pass(StoreConnection.TIMEOUT_MS);
        if (sweepsEarly && !leftovers().isEmpty()) {
            time.pass(2 * StoreConnection.TIMEOUT_MS);
        }
        for (var topic : topics) {
            var folder = topic.uploaded().pointer().folder();
            if (sweepsEarly && topic.isTiered() && leftovers().stream().anyMatch(key -> key.startsWith(folder))) {
                // What was written after an early sweep goes with the next leader epoch.
                awaitHealth();
                cluster.machine(topic.leader()).restart();
            }
        }
        try {
            await("no object is left over", () -> leftovers().isEmpty());
        } catch (AssertionError e) {
            throw new AssertionError("Left over: " + leftovers(), e);
        }
    }

    /** Marks and probes are left out: a process that dies while it writes one cannot be asked to delete it. */
    private List<String> leftovers() {
        var layout = cluster.newestImage().tiers().layout().orElseThrow();
        var backedUp = new BackedUpObjects(store, layout);
        return store.objects().keySet().stream()
                .filter(key -> key.startsWith(layout.topics()) || key.startsWith(layout.retired()))
                .filter(key ->
                        topics.stream().noneMatch(topic -> topic.uploaded().names(key)))
                .filter(key -> !backedUp.has(key))
                .toList();
    }
}
