package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Nodes in this JVM, and the client that proposes batches to them. Remembers which proposals were acknowledged. */
final class FaultyCluster implements AutoCloseable {
    static final List<Integer> NODES = List.of(1, 2, 3);
    private static final Map<Integer, String> VOTERS = Map.of(1, "one:1", 2, "two:1", 3, "three:1");
    private static final int ELECTION_TIMEOUT_MS = 400;
    private static final int HEARTBEAT_MS = 40;
    private static final int PATIENCE_MS = 2 * ELECTION_TIMEOUT_MS;
    private static final int SNAPSHOT_AFTER_BYTES = 300;
    private static final int RESERVE_BYTES = 1_000;

    private final Path home;
    private final int electionTimeoutMs;
    private final boolean mayChange;
    private final LoopbackTransport.Network network;
    private final SplittableRandom random;
    private final Witness witness = new Witness();
    private final Map<Integer, JRaftQuorum> quorums = new TreeMap<>();
    private final Map<Integer, RecordedLog> logs = new TreeMap<>();
    private final Map<Integer, PowerCutDisk> disks = new TreeMap<>();
    private final List<String> acknowledged = new ArrayList<>();
    private int proposed;

    FaultyCluster(Path home, long seed) throws IOException {
        this(home, seed, ELECTION_TIMEOUT_MS);
    }

    FaultyCluster(Path home, long seed, int electionTimeoutMs) throws IOException {
        this(home, seed, electionTimeoutMs, false);
    }

    private FaultyCluster(Path home, long seed, int electionTimeoutMs, boolean mayChange) throws IOException {
        this.home = home;
        this.mayChange = mayChange;
        this.electionTimeoutMs = electionTimeoutMs;
        random = new SplittableRandom(seed);
        network = new LoopbackTransport.Network(seed);
        for (int node : mayChange ? List.of(1) : NODES) {
            start(node);
        }
    }

    /** A cluster whose voters may change. Node 1 is the first one. Several can run at the same time. */
    static FaultyCluster ofOneVoter(Path home, long seed) throws IOException {
        return new FaultyCluster(home, seed, ELECTION_TIMEOUT_MS, true);
    }

    LoopbackTransport.Network network() {
        return network;
    }

    Witness witness() {
        return witness;
    }

    List<String> acknowledged() {
        return acknowledged;
    }

    PowerCutDisk disk(int node) {
        return disks.get(node);
    }

    JRaftQuorum quorum(int node) {
        return quorums.get(node);
    }

    void start(int node) throws IOException {
        var config = new QuorumConfig(
                "faulty-" + home.getFileName(),
                node,
                !mayChange ? VOTERS : node == 1 ? Map.of(1, "one:1") : Map.of(),
                directory(node),
                electionTimeoutMs,
                electionTimeoutMs,
                HEARTBEAT_MS,
                SNAPSHOT_AFTER_BYTES,
                0);
        var log = new RecordedLog(node, witness);
        var transport = network.transportOf(node);
        disks.put(node, new PowerCutDisk(directory(node)));
        var space = disks.get(node).startProcess(directory(node), RESERVE_BYTES);
        var quorum = new JRaftQuorum(config, transport, !mayChange, space);
        quorum.start(log);
        logs.put(node, log);
        quorums.put(node, quorum);
    }

    /**
     * Stops a node as a power cut would: it loses all or a part of what it has not synced.
     *
     * @param withinWrite whether the crash leaves a torn entry at the end of the log
     */
    void kill(int node, boolean withinWrite) throws IOException {
        network.kill(node);
        logs.get(node).expectFailure();
        disks.get(node).killProcess();
        stop(node);
        if (withinWrite) {
            try (var files = Files.list(directory(node).resolve("log"))) {
                for (var last : files.sorted(Comparator.reverseOrder()).limit(1).toList()) {
                    Files.write(last, new byte[] {0, 0, 0, 60, 9, 9, 9, 9, 1, 0, 0}, StandardOpenOption.APPEND);
                }
            }
        }
    }

    /** Closes a node, and then cuts the power of its machine. */
    void stop(int node) throws IOException {
        quorums.remove(node).close();
        logs.remove(node);
        try (var disk = disks.remove(node)) {
            disk.cutPower(random.nextBoolean() ? PowerCutDisk.Loss.ALL : PowerCutDisk.Loss.some(random));
        }
    }

    /** Replaces the disk of a stopped node by an empty one. */
    void wipe(int node) throws IOException {
        FileFault.deleteTree(directory(node));
    }

    /** Why a running node has stopped following the log; null if it has not. */
    Throwable fatal(int node) {
        return logs.get(node).fatal();
    }

    void expectFailure(int node) {
        logs.get(node).expectFailure();
    }

    /** The file that keeps a node from voting. */
    Path mark(int node) {
        return directory(node).resolve(NewVoter.NAME);
    }

    Path directory(int node) {
        return home.resolve("n" + node);
    }

    /** The running node that leads in the newest term; -1 if no node claims to lead. */
    int leader() {
        int leader = -1;
        long newest = 0;
        for (var log : logs.entrySet()) {
            if (log.getValue().leadingTerm() > newest) {
                newest = log.getValue().leadingTerm();
                leader = log.getKey();
            }
        }
        return leader;
    }

    int awaitLeader() {
        var found = new AtomicInteger();
        Await.until("there is a leader", () -> found.updateAndGet(last -> leader()) > 0);
        return found.get();
    }

    /**
     * Proposes batches to the current leader and returns how many were acknowledged. The others may or may not be
     * committed.
     */
    int propose(int count) throws InterruptedException {
        int done = 0;
        for (int i = 0; i < count; i++) {
            int node = leader();
            if (node > 0 && proposeTo(node)) {
                done++;
            } else if (node < 0) {
                TimeUnit.MILLISECONDS.sleep(HEARTBEAT_MS);
            }
        }
        return done;
    }

    private boolean proposeTo(int node) throws InterruptedException {
        var value = "value " + proposed++;
        CompletableFuture<Long> stage = quorums.get(node)
                .propose(value.getBytes(StandardCharsets.UTF_8), logs.get(node).leadingTerm())
                .toCompletableFuture();
        try {
            witness.acknowledged(stage.get(PATIENCE_MS, TimeUnit.MILLISECONDS), value);
            acknowledged.add(value);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            // The batch may or may not be committed.
            return false;
        }
    }

    /** Whether a node has applied the last acknowledged batch. */
    boolean hasNewest(int node) {
        return !acknowledged.isEmpty() && logs.get(node).values().contains(acknowledged.get(acknowledged.size() - 1));
    }

    /** After all faults have ended, checks that every node has all acknowledged batches once, and in the same order. */
    void check() {
        check(logs.keySet());
    }

    /** Proposes a batch, and tells whether it was acknowledged. */
    boolean commits() {
        try {
            return propose(1) == 1;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Like {@link #check()}, for some of the nodes. */
    void check(Collection<Integer> nodes) {
        Await.until("the quorum commits again", this::commits);
        var last = acknowledged.get(acknowledged.size() - 1);
        var checked = nodes.stream().map(logs::get).toList();
        Await.until("all nodes have caught up", () -> checked.stream()
                .allMatch(log -> log.values().contains(last)));
        var reference = checked.get(0).values();
        for (var log : checked) {
            assertEquals(
                    reference.subList(0, reference.indexOf(last)), log.values().subList(0, reference.indexOf(last)));
        }
        assertEquals(reference.size(), new HashSet<>(reference).size(), "nothing twice");
        var inOrder = new ArrayList<>(reference);
        inOrder.retainAll(new HashSet<>(acknowledged));
        assertEquals(acknowledged, inOrder, "acknowledged batches");
        assertEquals(List.of(), witness.violations());
    }

    @Override
    public void close() {
        quorums.values().forEach(JRaftQuorum::close);
        disks.values().forEach(PowerCutDisk::close);
        network.close();
    }
}
