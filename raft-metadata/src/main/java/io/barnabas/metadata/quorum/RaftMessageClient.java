package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;

/** Sends JRaft's requests through our transport. Thread-safe. */
final class RaftMessageClient implements RpcClient {
    /** Null if this node is the only voter. */
    private final RaftTransport transport;
    /** The last entry that was sent to any follower. */
    private final AtomicLong sentIndex = new AtomicLong();
    /** What each follower has confirmed. Followers may have removed entries that they confirmed in an earlier term. */
    private final Map<Integer, QuorumState.Follower> followers = new ConcurrentHashMap<>();

    /** The nodes whose last answer said that they are catching up. */
    private final Set<Integer> catchingUp = ConcurrentHashMap.newKeySet();

    private final NewVoter self;
    private final LoggedVoters voters;
    private final VoterAdmission admission;
    private final LongConsumer onLateConfirmation;

    /**
     * @param onLateConfirmation called with the last entry that a follower has confirmed, if the follower was not told
     *     yet whether it is committed
     */
    RaftMessageClient(
            RaftTransport transport,
            NewVoter self,
            LoggedVoters voters,
            VoterAdmission admission,
            LongConsumer onLateConfirmation) {
        this.voters = voters;
        this.admission = admission;
        this.transport = transport;
        this.self = self;
        this.onLateConfirmation = onLateConfirmation;
    }

    /** The followers that have answered this node, by node id. */
    Map<Integer, QuorumState.Follower> followers() {
        var known = new HashMap<>(followers);
        // What such a node has confirmed may have been on a disk that it has lost.
        catchingUp.forEach(nodeId -> known.computeIfPresent(
                nodeId, (id, follower) -> new QuorumState.Follower(follower.index(), follower.heardMs(), -1)));
        return known;
    }

    /** Whether the last answer of a node said that it is catching up. Nodes of earlier releases do not say so. */
    boolean isCatchingUp(int nodeId) {
        return catchingUp.contains(nodeId);
    }

    @Override
    public boolean init(RpcOptions options) {
        return true;
    }

    @Override
    public void shutdown() {}

    /** Always returns true, because only a request shows whether a node can be reached. */
    @Override
    public boolean checkConnection(Endpoint endpoint) {
        return true;
    }

    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        return true;
    }

    @Override
    public void closeConnection(Endpoint endpoint) {}

    @Override
    public void registerConnectEventListener(ReplicatorGroup replicators) {}

    @Override
    public Object invokeSync(Endpoint endpoint, Object request, InvokeContext context, long timeoutMs)
            throws InterruptedException, RemotingException {
        try {
            var reply = send(endpoint, request, timeoutMs).toCompletableFuture().get(timeoutMs, TimeUnit.MILLISECONDS);
            return RaftMessages.decode(reply);
        } catch (ExecutionException e) {
            throw new RemotingException(e.getCause());
        } catch (IllegalArgumentException e) {
            throw new RemotingException(e);
        } catch (TimeoutException e) {
            throw new InvokeTimeoutException(e);
        }
    }

    @Override
    public void invokeAsync(
            Endpoint endpoint, Object request, InvokeContext context, InvokeCallback callback, long timeoutMs) {
        Executor executor = callback.executor() == null ? Runnable::run : callback.executor();
        long endIndex = request instanceof AppendEntriesRequest append
                ? sentIndex.accumulateAndGet(lastIndex(append), Math::max)
                : 0;
        send(endpoint, request, timeoutMs).whenComplete((reply, failure) -> {
            try {
                executor.execute(() -> complete(NodeNames.idOf(endpoint), request, endIndex, callback, reply, failure));
            } catch (RejectedExecutionException e) {
                complete(NodeNames.idOf(endpoint), request, endIndex, callback, null, e);
            }
        });
    }

    private CompletionStage<byte[]> send(Endpoint endpoint, Object request, long timeoutMs) {
        if (transport == null) {
            return CompletableFuture.failedFuture(new IOException("there is no way to " + endpoint));
        }
        if (request instanceof RequestVoteRequest vote && self.holdsBack(vote)) {
            return CompletableFuture.failedFuture(new IOException("the log of this node lacks committed entries"));
        }
        int nodeId = NodeNames.idOf(endpoint);
        if (request instanceof RequestVoteRequest vote && !self.isCatchingUp() && voters.isPairedWith(nodeId)) {
            return askPartner(nodeId, vote, timeoutMs);
        }
        var answer = exchange(nodeId, request, self.isCatchingUp(), RaftMessages.isUrgent(request), timeoutMs);
        if (!admission.concerns(nodeId)) {
            return answer;
        }
        return answer.thenCompose(reply ->
                admission.check(nodeId, request, reply, next -> exchange(nodeId, next, false, false, timeoutMs)));
    }

    /**
     * Asks the only other voter for its vote, which is safe even if that node is catching up. In every release, such a
     * node votes only for requests with its own mark, and other nodes may refuse those.
     */
    private CompletionStage<byte[]> askPartner(int nodeId, RequestVoteRequest request, long timeoutMs) {
        return exchange(nodeId, request, true, true, timeoutMs).thenCompose(reply -> {
            if (!(RaftMessages.decode(reply) instanceof RequestVoteResponse vote) || vote.getGranted()) {
                return CompletableFuture.completedFuture(reply);
            }
            if (request.getPreVote() && RaftMessages.isOfNewVoter(reply)) {
                // A node with an empty log ignores all pre-votes. They only protect a leader, and it is none.
                return CompletableFuture.completedFuture(
                        RaftMessages.encode(vote.toBuilder().setGranted(true).build()));
            }
            return exchange(nodeId, request, false, true, timeoutMs);
        });
    }

    private CompletionStage<byte[]> exchange(
            int nodeId, Object request, boolean isMarked, boolean isUrgent, long timeoutMs) {
        var frame = RaftMessages.encode(request);
        return transport
                .send(nodeId, isMarked ? RaftMessages.ofNewVoter(frame) : frame, isUrgent, timeoutMs)
                .whenComplete((reply, failure) -> {
                    if (failure == null && RaftMessages.isOfNewVoter(reply)) {
                        catchingUp.add(nodeId);
                    } else {
                        catchingUp.remove(nodeId);
                    }
                });
    }

    private void complete(
            int nodeId, Object request, long endIndex, InvokeCallback callback, byte[] reply, Throwable failure) {
        var cause = failure instanceof CompletionException ? failure.getCause() : failure;
        Message answer = null;
        if (cause == null) {
            try {
                answer = RaftMessages.decode(reply);
                note(nodeId, request, endIndex, answer);
            } catch (IllegalArgumentException e) {
                cause = e;
            }
        }
        if (cause instanceof TimeoutException) {
            callback.complete(null, new InvokeTimeoutException(cause));
        } else if (cause != null) {
            callback.complete(null, new RemotingException(cause));
        } else {
            callback.complete(answer, null);
        }
    }

    private static long lastIndex(AppendEntriesRequest request) {
        return request.getPrevLogIndex() + request.getEntriesCount();
    }

    /**
     * Updates the state of a follower after an answer.
     *
     * @param endIndex the last entry that had been sent to any follower when the request was sent
     */
    private void note(int nodeId, Object request, long endIndex, Message answer) {
        if (request instanceof AppendEntriesRequest append
                && answer instanceof AppendEntriesResponse appended
                && appended.getSuccess()) {
            long confirmed = lastIndex(append);
            long nowMs = System.currentTimeMillis();
            followers.compute(nodeId, (id, known) -> {
                long index = known == null ? confirmed : Math.max(confirmed, known.index());
                long caughtUpMs = index >= endIndex ? nowMs : known == null ? -1 : known.caughtUpMs();
                return new QuorumState.Follower(index, nowMs, caughtUpMs);
            });
            if (confirmed > append.getCommittedIndex()) {
                onLateConfirmation.accept(confirmed);
            }
        }
    }
}
