package io.barnabas.metadata.quorum;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Elections among nodes whose logs end at different steps of a change of the voters. */
@Tag("slow")
@Timeout(300)
class HalfChangedVotersTest {
    private final FaultyCluster cluster;

    HalfChangedVotersTest(@TempDir Path home) throws Exception {
        cluster = FaultyCluster.ofOneVoter(home, 1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Asks for a change until its leader sends such an entry. No message of that node arrives from then on. */
    private void beginUntil(VoterChange change, Predicate<EntryMeta> isLost) {
        var isSent = new AtomicBoolean();
        cluster.network().tap((from, to, frame) -> {
            if (RaftMessages.decode(frame) instanceof AppendEntriesRequest append
                    && append.getEntriesList().stream().anyMatch(isLost)) {
                cluster.network().isolate(from);
                isSent.set(true);
            }
        });
        Await.until("the entry is sent", () -> {
            if (cluster.leader() > 0) {
                Await.until("the leader answers", change.begin()::isDone);
            }
            return isSent.get();
        });
        cluster.network().tap((from, to, frame) -> {});
    }

    /**
     * Release 07406bf3 could leave these files: the log of node 1 ends with the entry that adds node 2, which still has
     * its mark, and has copied the earlier entries or none.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSecondVoterThatWasCountedTooEarlyElectsTheFirst(boolean hasCopied) throws Exception {
        var voters = VoterChange.grow(cluster, 1);
        cluster.start(2);
        beginUntil(new VoterChange(cluster, voters, 2), entry -> entry.getOldPeersCount() > 0);
        cluster.kill(1, false);
        cluster.kill(2, false);
        if (hasCopied) {
            Files.write(cluster.mark(2), new byte[0]);
        } else {
            cluster.wipe(2);
        }

        cluster.network().heal();
        cluster.start(1);
        cluster.start(2);

        cluster.check();
        assertEquals(List.of(1, 2), cluster.quorum(1).describe().voters());
        Await.until("node 2 votes", () -> Files.notExists(cluster.mark(2)));
    }

    /** The second voter does not know that it is one, so only the first can stand for election. */
    @Test
    void theFirstVoterStandsAgainAfterItHasLostTheSecond() throws Exception {
        var voters = VoterChange.grow(cluster, 1);
        cluster.start(2);
        beginUntil(new VoterChange(cluster, voters, 2), entry -> entry.getOldPeersCount() > 0);

        cluster.network().heal();

        cluster.check();
    }

    /** The node with the mark has an entry that the other one lacks, so only it can be elected. */
    @Test
    void oneOfTwoVotersElectsAMarkedNodeThatHasAllOfItsEntries() throws Exception {
        VoterChange.grow(cluster, 2);
        int ahead = cluster.awaitLeader();
        cluster.network().isolate(ahead);
        cluster.propose(1);
        cluster.kill(ahead, false);
        Files.write(cluster.mark(ahead), new byte[0]);

        cluster.network().heal();
        cluster.start(ahead);

        cluster.check();
    }

    /** The leader has the longest log, but no longer stands for election. The other voter still needs its vote. */
    @Test
    void aLeaderThatHasRemovedItselfElectsTheOtherVoter() throws Exception {
        var voters = VoterChange.grow(cluster, 2);
        var change = new VoterChange(cluster, voters, cluster.awaitLeader());
        beginUntil(change, entry -> entry.getPeersCount() == 1 && entry.getOldPeersCount() == 0);

        cluster.network().heal();

        cluster.check(change.after());
    }

    /** The new voter has the longest log, and needs the vote of a node that has never heard of it. */
    @Test
    void aNodeThatHasMissedAChangeElectsTheNewVoter() throws Exception {
        var voters = VoterChange.grow(cluster, 3);
        cluster.kill(3, false);
        cluster.start(4);
        new VoterChange(cluster, voters, 4).complete();
        cluster.check();
        cluster.start(5);
        new VoterChange(cluster, List.of(1, 2, 3, 4), 5).complete();
        cluster.check();
        cluster.kill(1, false);
        cluster.kill(2, false);

        cluster.start(3);

        cluster.check();
    }

    /** The entry that adds node 4 reaches no other node, and the next leader replaces it. */
    @Test
    void aNodeForgetsAChangeThatWasNeverCommitted() throws Exception {
        var voters = VoterChange.grow(cluster, 3);
        cluster.start(4);
        int leader = cluster.awaitLeader();
        beginUntil(new VoterChange(cluster, voters, 4), entry -> entry.getPeersCount() == 4);
        cluster.kill(leader, false);
        cluster.network().heal();
        Await.until("the other nodes commit", cluster::commits);

        cluster.start(leader);

        cluster.check(voters);
        assertEquals(voters, cluster.quorum(leader).describe().voters());
    }
}
