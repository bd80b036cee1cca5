package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.barnabas.harness.RandomDraw;
import io.barnabas.harness.SeedRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/**
 * Pauses, cuts off or kills each node at each request and answer of a change of the voters, except for the periodic
 * heartbeats. Whenever a majority of the old and of the new voters runs, the quorum must commit. No acknowledged batch
 * may be lost, and no node may become a voter while it refuses to vote. {@code -Dseed=N} chooses other cases.
 */
@Tag("long")
@Tag("suite-cluster")
class VoterChangeFaultTest {
    private static final long SEED = SeedRange.single(1);
    /** A case mostly waits for timeouts. */
    private static final int AT_ONCE = 4;

    private static final int CASES_OF_EACH_CHANGE = 3;

    enum Change {
        ADD_SECOND(1),
        ADD_SECOND_BY_SNAPSHOT(1),
        ADD_THIRD(2),
        ADD_FOURTH(3),
        REMOVE_FOLLOWER_OF_TWO(2),
        REMOVE_LEADER_OF_TWO(2),
        REMOVE_FOLLOWER_OF_THREE(3),
        REMOVE_LEADER_OF_THREE(3),
        REMOVE_FOLLOWER_OF_FOUR(4),
        REMOVE_LEADER_OF_FOUR(4);

        private final int voters;

        Change(int voters) {
            this.voters = voters;
        }

        boolean adds() {
            return name().startsWith("ADD");
        }

        int nodes() {
            return adds() ? voters + 1 : voters;
        }
    }

    private enum Fault {
        PAUSE,
        CUT,
        KILL
    }

    /** @param message counts from 0. If the change needs fewer messages, the fault follows it */
    private record Case(Change change, Fault fault, int victim, int message) {}

    @TempDir
    Path home;

    private final AtomicInteger clusters = new AtomicInteger();

    @Test
    @Timeout(600)
    void survivesFaultsAtSomeMessages() throws Exception {
        var random = new Random(SEED);
        var chosen = new ArrayList<Case>();
        for (var change : Change.values()) {
            var all = cases(change);
            Collections.shuffle(all, random);
            chosen.addAll(all.subList(0, CASES_OF_EACH_CHANGE));
        }
        run(chosen);
    }

    /** Two voters need each other, so only here does a single node that refuses to vote stop the quorum for good. */
    @Test
    @Timeout(600)
    void survivesAPauseOfTheSecondVoterAtEachMessage() throws Exception {
        run(cases(Change.ADD_SECOND).stream()
                .filter(each -> each.fault() == Fault.PAUSE && each.victim() == 2)
                .toList());
    }

    @ParameterizedTest
    @EnumSource
    @Timeout(3_600)
    void survivesEachFaultAtEachMessage(Change change) throws Exception {
        run(RandomDraw.sample(cases(change), AT_ONCE));
    }

    private List<Case> cases(Change change) throws Exception {
        var messages = new AtomicInteger();
        try (var cluster = newCluster()) {
            var voterChange = prepare(cluster, change);
            cluster.network().tap((from, to, frame) -> messages.incrementAndGet());
            Await.until("the change ends", voterChange.begin()::isDone);
            voterChange.complete();
        }
        var cases = new ArrayList<Case>();
        for (int message = 0; message <= messages.get(); message++) {
            for (int victim = 1; victim <= change.nodes(); victim++) {
                for (var fault : Fault.values()) {
                    cases.add(new Case(change, fault, victim, message));
                }
            }
        }
        return cases;
    }

    private FaultyCluster newCluster() throws IOException {
        int number = clusters.incrementAndGet();
        return FaultyCluster.ofOneVoter(home.resolve("c" + number), SEED + number);
    }

    private static VoterChange prepare(FaultyCluster cluster, Change change) throws IOException {
        var voters = VoterChange.grow(cluster, change.voters);
        if (change == Change.ADD_SECOND_BY_SNAPSHOT) {
            // The log keeps the entries since the last snapshot but one.
            for (int round = 0; round < 2; round++) {
                Await.until("a batch is committed", cluster::commits);
                cluster.quorum(1).snapshot().toCompletableFuture().join();
            }
        }
        if (change.adds()) {
            cluster.start(change.nodes());
            return new VoterChange(cluster, voters, change.nodes());
        }
        int leader = cluster.awaitLeader();
        return new VoterChange(cluster, voters, change.name().contains("LEADER") ? leader : leader % change.voters + 1);
    }

    private void run(List<Case> cases) throws InterruptedException {
        var random = new Random(SEED);
        var tasks = new ArrayList<Callable<Void>>();
        for (var each : cases) {
            boolean isBusy = random.nextInt(3) == 0;
            tasks.add(() -> {
                try (var cluster = newCluster()) {
                    run(cluster, each, isBusy);
                }
                return null;
            });
        }
        var threads = Executors.newFixedThreadPool(AT_ONCE);
        var failures = new ArrayList<String>();
        try {
            var results = threads.invokeAll(tasks);
            for (int i = 0; i < cases.size(); i++) {
                try {
                    results.get(i).get();
                } catch (ExecutionException e) {
                    failures.add(cases.get(i) + ": " + e.getCause());
                }
            }
        } finally {
            threads.shutdownNow();
        }
        System.out.println("VoterChangeFaultTest -Dseed=" + SEED + " ran " + cases.size() + " cases");
        assertEquals(List.of(), failures, "-Dseed=" + SEED);
    }

    /** @param isBusy whether a batch is proposed during the change */
    private static void run(FaultyCluster cluster, Case each, boolean isBusy) throws Exception {
        var change = prepare(cluster, each.change());
        var messages = new AtomicInteger();
        var hasStruck = new AtomicBoolean();
        var wasCountedEarly = new AtomicBoolean();
        cluster.network().tap((from, to, frame) -> {
            if (change.adds() && changesVoters(frame, change) && Files.exists(cluster.mark(change.node()))) {
                wasCountedEarly.set(true);
            }
            if (messages.getAndIncrement() == each.message()) {
                strike(cluster, each, hasStruck);
            }
        });

        var answer = change.begin();
        if (isBusy) {
            cluster.propose(1);
        }
        Await.until("the fault has come", () -> hasStruck.get() || answer.isDone());
        strike(cluster, each, hasStruck);
        if (each.fault() == Fault.KILL) {
            cluster.kill(each.victim(), isBusy);
        }
        Await.until("the leader answers", answer::isDone);
        if (hasMajority(change.before(), each.victim()) && hasMajority(change.after(), each.victim())) {
            Await.until("the other nodes commit", cluster::commits);
        } else {
            Await.until("the leader has noticed", () -> cluster.leader() < 0 || cluster.commits());
        }

        cluster.network().heal();
        if (each.fault() == Fault.KILL) {
            cluster.start(each.victim());
        }
        Await.until("the quorum commits after the fault", cluster::commits);
        change.complete();
        cluster.check(change.after());
        Await.until("all voters name the voters " + change.after(), () -> change.after().stream()
                .allMatch(voter -> cluster.quorum(voter).describe().voters().equals(change.after())));
        assertFalse(wasCountedEarly.get(), "the new node became a voter while it refused to vote");
    }

    private static void strike(FaultyCluster cluster, Case each, AtomicBoolean hasStruck) {
        synchronized (hasStruck) {
            if (!hasStruck.get()) {
                switch (each.fault()) {
                    case PAUSE -> cluster.network().pause(each.victim());
                    case CUT -> cluster.network().isolate(each.victim());
                    case KILL -> cluster.network().kill(each.victim());
                }
                hasStruck.set(true);
            }
        }
    }

    private static boolean changesVoters(byte[] frame, VoterChange change) {
        return RaftMessages.decode(frame) instanceof AppendEntriesRequest append
                && append.getEntriesList().stream()
                        .anyMatch(
                                entry -> entry.getPeersCount() == change.after().size());
    }

    private static boolean hasMajority(List<Integer> voters, int absent) {
        return 2 * voters.stream().filter(voter -> voter != absent).count() > voters.size();
    }
}
