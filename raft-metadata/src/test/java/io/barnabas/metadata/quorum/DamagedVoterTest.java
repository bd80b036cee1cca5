package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import io.barnabas.harness.RandomDraw;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The files of voters are damaged. No acknowledged batch may be lost or changed on any node, and no term may have two
 * leaders. While the whole voters are a majority, the damaged one must come back by itself.
 */
@Timeout(300)
@Tag("slow")
class DamagedVoterTest {
    /** Without a leader, this many proposals take longer than two elections. */
    private static final int TWO_ELECTIONS = 45;

    @TempDir
    Path home;

    private FaultyCluster cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void startThree() throws Exception {
        cluster = new FaultyCluster(home, 1);
        awaitWhole(FaultyCluster.NODES);
    }

    /** Waits until these nodes vote, have a new batch, and have noted that they are not alone. */
    private void awaitWhole(List<Integer> nodes) {
        cluster.check(nodes);
        Await.until("all nodes vote", () -> nodes.stream()
                .allMatch(node -> Files.notExists(cluster.mark(node))
                        && Files.exists(cluster.directory(node).resolve(StartupRepair.OTHER_VOTERS))));
    }

    private void commit() {
        Await.until("a batch is committed", cluster::commits);
    }

    private void snapshot(int node) {
        Await.until(
                "a snapshot is taken",
                () -> cluster.commits()
                        && cluster.hasNewest(node)
                        && cluster.quorum(node)
                                .snapshot()
                                .handle((done, failure) -> failure == null)
                                .toCompletableFuture()
                                .join());
    }

    private Path lastIn(int node, String folder) throws IOException {
        var files = FileFault.filesIn(cluster.directory(node).resolve(folder));
        return files.get(files.size() - 1);
    }

    private void stopAndDamage(int node) throws IOException {
        cluster.stop(node);
        FileFault.flipEnd(lastIn(node, "log"));
    }

    private void assertNothingIsCommitted() throws InterruptedException {
        assertEquals(0, cluster.propose(TWO_ELECTIONS), "batches that were committed without a whole majority");
    }

    @Test
    void aStoppedVoterRepairsEachOfItsFiles() throws Exception {
        long seed = RandomDraw.seed();
        System.out.println("DamagedVoterTest -Dseed=" + seed);
        var random = new SplittableRandom(seed);
        startThree();
        for (var name : List.of(".raft", "image", "__raft_snapshot_meta", "vote", "committed")) {
            for (var fault : FileFault.values()) {
                int node = cluster.awaitLeader() % 3 + 1;
                snapshot(node);
                commit();
                cluster.stop(node);
                var files = FileFault.filesIn(cluster.directory(node)).stream()
                        .filter(file -> file.toString().endsWith(name)
                                && !file.toString().contains("damaged-"))
                        .toList();
                fault.hit(files.get(random.nextInt(files.size())), random);
                cluster.start(node);
                awaitWhole(FaultyCluster.NODES);
            }
        }
    }

    /** Node 3 has acknowledged batches that otherwise only node 1 has, and it did not know yet that they are committed. */
    @Test
    void aVoterThatLostItsLastAppendsElectsNoNodeThatIsBehind() throws Exception {
        startThree();
        cluster.stop(2);
        var committed = cluster.directory(3).resolve(CommittedFile.NAME);
        Await.until("node 3 has stored a committed index", () -> Files.exists(committed));
        var knownThen = Files.readAllBytes(committed);
        var logThen = Files.readAllBytes(lastIn(3, "log"));
        commit();
        commit();
        cluster.stop(1);
        cluster.stop(3);
        Files.write(committed, knownThen);
        Files.write(lastIn(3, "log"), logThen);
        cluster.start(2);
        cluster.start(3);
        assertNothingIsCommitted();
        cluster.start(1);
        cluster.check();
    }

    @Test
    void twoDamagedVotersWaitForTheThirdAndForTheOperator() throws Exception {
        startThree();
        cluster.stop(3);
        stopAndDamage(1);
        stopAndDamage(2);
        cluster.start(1);
        cluster.start(2);
        assertNothingIsCommitted();
        cluster.stop(1);
        cluster.start(1);
        cluster.start(3);
        assertNothingIsCommitted();
        Files.delete(cluster.mark(1));
        Files.delete(cluster.mark(2));
        cluster.check();
    }

    @Test
    void aDamagedVoterBeginsNoClusterWithAnEmptyOne() throws Exception {
        startThree();
        cluster.stop(3);
        stopAndDamage(1);
        cluster.stop(2);
        cluster.wipe(2);
        cluster.start(1);
        cluster.start(2);
        assertNothingIsCommitted();
    }

    /** Its configuration and the beginning of the log say that node 1 is the only voter. */
    @Test
    void theFirstVoterIsRepairedByTheSecond() throws Exception {
        cluster = FaultyCluster.ofOneVoter(home, 1);
        commit();
        cluster.start(2);
        cluster.quorum(1).addVoter(2).toCompletableFuture().get(30, TimeUnit.SECONDS);
        awaitWhole(List.of(1, 2));
        cluster.stop(2);
        stopAndDamage(1);
        cluster.start(1);
        cluster.stop(1);
        // As if it had been stopped when it had copied only the first entry, which names it as the only voter.
        var copied = Files.readAllBytes(
                FileFault.filesIn(cluster.directory(2).resolve("log")).get(0));
        Files.write(
                cluster.directory(1).resolve("log/00000000000000000001.raft"),
                Arrays.copyOf(
                        copied,
                        RaftSegment.HEADER_BYTES + ByteBuffer.wrap(copied).getInt()));
        cluster.start(1);
        assertNothingIsCommitted();
        cluster.start(2);
        awaitWhole(List.of(1, 2));
    }

    @Test
    void aLeaderSendsNoDamagedSnapshot() throws Exception {
        startThree();
        int leader = cluster.awaitLeader();
        int behind = leader % 3 + 1;
        cluster.stop(behind);
        snapshot(leader);
        snapshot(leader);
        FileFault.flipEnd(lastIn(leader, "snapshot"));
        var fetches = new AtomicInteger();
        cluster.network().tap((from, to, frame) -> {
            if (RaftMessages.decode(frame) instanceof GetFileRequest) {
                fetches.incrementAndGet();
            }
        });
        cluster.start(behind);
        Await.until(
                "the follower has tried to fetch the snapshot",
                () -> fetches.get() > 2 || cluster.fatal(behind) != null || cluster.leader() != leader);
        assertNull(cluster.fatal(behind));
        Await.until("it has got a new one", () -> cluster.commits() && cluster.hasNewest(behind));
        cluster.check();
    }

    @Test
    void aLeaderWithADamagedEntryStopsAndIsRepaired() throws Exception {
        startThree();
        int leader = cluster.awaitLeader();
        int behind = leader % 3 + 1;
        cluster.stop(behind);
        commit();
        var file = lastIn(leader, "log");
        long end = Files.size(file);
        commit();
        commit();
        var bytes = Files.readAllBytes(file);
        bytes[(int) end - 1] ^= 1;
        cluster.expectFailure(leader);
        Files.write(file, bytes);
        cluster.start(behind);
        // JRaft may still have the entry in memory.
        Await.until("the leader stops", () -> cluster.fatal(leader) != null || cluster.hasNewest(behind));
        var failure = cluster.fatal(leader);
        assertTrue(failure == null || failure.getMessage().contains(file.toString()), String.valueOf(failure));
        cluster.stop(leader);
        cluster.start(leader);
        awaitWhole(FaultyCluster.NODES);
    }
}
