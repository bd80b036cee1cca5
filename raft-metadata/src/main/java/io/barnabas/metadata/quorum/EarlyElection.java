package io.barnabas.metadata.quorum;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;

/**
 * Replaces a leader whose process has ended, before the election timeout. JRaft starts such an election only without a
 * pre-vote, so one mistaken node could depose a healthy leader. This class therefore holds the pre-vote itself: a
 * majority must have lost the leader. Thread-safe.
 */
final class EarlyElection {
    private static final long TIMEOUT_MS = 1_000;

    private final int nodeId;
    private final String group;
    private final FileRaftLog log;
    private final RaftMessageClient client;
    private final Supplier<QuorumState> state;
    private volatile IntPredicate isSilent = node -> false;

    EarlyElection(int nodeId, String group, FileRaftLog log, RaftMessageClient client, Supplier<QuorumState> state) {
        this.nodeId = nodeId;
        this.group = group;
        this.log = log;
        this.client = client;
        this.state = state;
    }

    /** See {@link Quorum#watch}. */
    void watch(IntPredicate newIsSilent) {
        isSilent = newIsSilent;
    }

    /** See {@link Quorum#startElection}. */
    void start(int endedNodeId, RaftMessageServer server) {
        var now = state.get();
        List<Integer> voters = now.voters();
        if ((now.leaderId() != endedNodeId && now.leaderId() != NodeNames.NOBODY) || !voters.contains(nodeId)) {
            return;
        }
        var missing = new AtomicInteger(voters.size() / 2);
        for (int voter : voters) {
            if (voter != nodeId) {
                var peer = NodeNames.of(voter);
                client.invokeAsync(
                        peer.getEndpoint(),
                        preVote(peer, now),
                        null,
                        (answer, failure) -> {
                            if (answer instanceof RequestVoteResponse vote
                                    && vote.getGranted()
                                    && missing.decrementAndGet() == 0) {
                                stand(now.term(), server);
                            }
                        },
                        TIMEOUT_MS);
            }
        }
    }

    private RequestVoteRequest preVote(PeerId peer, QuorumState now) {
        long last = lastIndex(now);
        return RequestVoteRequest.newBuilder()
                .setPreVote(true)
                .setGroupId(group)
                .setServerId(NodeNames.of(nodeId).toString())
                .setPeerId(peer.toString())
                .setTerm(now.term() + 1)
                .setLastLogIndex(last)
                .setLastLogTerm(log.termOf(last))
                .build();
    }

    /** The log is empty if the leader has sent a snapshot and nothing since. */
    private static long lastIndex(QuorumState now) {
        return Math.max(now.lastIndex(), now.committedIndex());
    }

    /** Sends this node the request that a leader sends to its successor. JRaft ignores it if the term is over. */
    void stand(long term, RaftMessageServer server) {
        var self = NodeNames.of(nodeId).toString();
        var request = TimeoutNowRequest.newBuilder()
                .setGroupId(group)
                .setServerId(self)
                .setPeerId(self)
                .setTerm(term)
                .build();
        server.receive(nodeId, RaftMessages.encode(request), answer -> {});
    }

    /** Whether this node has not heard from a leader within the election timeout. */
    boolean knowsNoLeader() {
        return state.get().leaderId() == NodeNames.NOBODY;
    }

    /**
     * Whether this node grants a pre-vote although it has heard from the leader within the election timeout. JRaft
     * decides all other requests. May read from the disk.
     */
    boolean grants(int candidate, RequestVoteRequest request) {
        var now = state.get();
        int leader = now.leaderId();
        if (!request.getPreVote()
                || leader == NodeNames.NOBODY
                || leader == nodeId
                || !isSilent.test(leader)
                || request.getTerm() <= now.term()
                || !now.voters().contains(candidate)) {
            return false;
        }
        long last = lastIndex(now);
        long lastTerm = log.termOf(last);
        return request.getLastLogTerm() > lastTerm
                || (request.getLastLogTerm() == lastTerm && request.getLastLogIndex() >= last);
    }
}
