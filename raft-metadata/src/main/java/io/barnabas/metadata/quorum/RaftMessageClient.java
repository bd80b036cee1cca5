package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.util.Map;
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

    private final NewVoter self;
    private final LongConsumer onLateConfirmation;

    /**
     * @param onLateConfirmation called with the last entry that a follower has confirmed, if the follower was not told
     *     yet whether it is committed
     */
    RaftMessageClient(RaftTransport transport, NewVoter self, LongConsumer onLateConfirmation) {
        this.transport = transport;
        this.self = self;
        this.onLateConfirmation = onLateConfirmation;
    }

    /** The followers that have answered this node, by node id. */
    Map<Integer, QuorumState.Follower> followers() {
        return Map.copyOf(followers);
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
        var frame = RaftMessages.encode(request);
        return transport.send(
                NodeNames.idOf(endpoint),
                self.isCatchingUp() ? RaftMessages.ofNewVoter(frame) : frame,
                RaftMessages.isUrgent(request),
                timeoutMs);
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
