package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.google.protobuf.Message;

/**
 * Keeps the leader from counting a new voter that still refuses to vote ({@link NewVoter}). JRaft counts a node as soon
 * as it has confirmed the leader's last entry. So JRaft gets such a confirmation only after the node has also answered
 * a heartbeat that ends its refusal, which works with nodes of earlier releases too. Thread-safe.
 */
final class VoterAdmission {
    /** Two requests may try to add the same node, and the end of one must not affect the other. */
    private static final class Attempt {
        private final int nodeId;
        private volatile boolean votes;

        Attempt(int nodeId) {
            this.nodeId = nodeId;
        }
    }

    private final Set<Attempt> attempts = ConcurrentHashMap.newKeySet();
    private final LongSupplier committedIndex;
    private final IntPredicate isCounted;

    /** @param isCounted whether the log names a node as a voter */
    VoterAdmission(LongSupplier committedIndex, IntPredicate isCounted) {
        this.isCounted = isCounted;
        this.committedIndex = committedIndex;
    }

    /** Must be called before JRaft is asked to add a node. */
    void begin(int nodeId, CompletionStage<Void> change) {
        var attempt = new Attempt(nodeId);
        attempts.add(attempt);
        change.whenComplete((added, failure) -> attempts.remove(attempt));
    }

    /** Whether a node is being added. */
    boolean concerns(int nodeId) {
        return !attempts.isEmpty() && attempts.stream().anyMatch(attempt -> attempt.nodeId == nodeId);
    }

    /**
     * Completes with the reply of such a node when JRaft may have it. After a failure, JRaft asks the node again.
     *
     * @param send sends another request to the node
     */
    CompletionStage<byte[]> check(
            int nodeId, Object request, byte[] reply, Function<Object, CompletionStage<byte[]>> send) {
        var decoded = RaftMessages.decode(reply);
        if (attempts.stream().noneMatch(attempt -> attempt.nodeId == nodeId && !attempt.votes)) {
            boolean isOverlooked = RaftMessages.isUrgent(request) && isSuccess(decoded) && !isCounted.test(nodeId);
            return CompletableFuture.completedFuture(isOverlooked ? askForProbe(decoded) : reply);
        }
        var heartbeat = RaftMessages.isUrgent(request) ? null : heartbeatAfter(request, decoded);
        if (heartbeat == null) {
            return CompletableFuture.completedFuture(reply);
        }
        return send.apply(heartbeat).thenCompose(answer -> {
            if (!isSuccess(RaftMessages.decode(answer)) || RaftMessages.isOfNewVoter(answer)) {
                return CompletableFuture.failedFuture(new IOException("node " + nodeId + " does not vote yet"));
            }
            attempts.stream().filter(attempt -> attempt.nodeId == nodeId).forEach(attempt -> attempt.votes = true);
            return CompletableFuture.completedFuture(reply);
        });
    }

    /**
     * JRaft misses a confirmation that comes while it renews its wait for one, and a quiet log brings no other. After a
     * refused heartbeat, it asks the node for its last entry.
     */
    private static byte[] askForProbe(Message answer) {
        return RaftMessages.encode(
                ((AppendEntriesResponse) answer).toBuilder().setSuccess(false).build());
    }

    /** Returns null if the node still lacks committed entries, because JRaft then does not count it either. */
    private AppendEntriesRequest heartbeatAfter(Object request, Object answer) {
        if (request instanceof AppendEntriesRequest append
                && isSuccess(answer)
                && append.getPrevLogIndex() + append.getEntriesCount() >= append.getCommittedIndex()) {
            return append.toBuilder()
                    .clearEntries()
                    .clearData()
                    .setPrevLogIndex(append.getCommittedIndex())
                    // A leader changes the voters only after it has committed an entry of its own term.
                    .setPrevLogTerm(append.getTerm())
                    .build();
        }
        if (request instanceof InstallSnapshotRequest install
                && answer instanceof InstallSnapshotResponse installed
                && installed.getSuccess()
                && install.getMeta().getLastIncludedIndex() >= committedIndex.getAsLong()) {
            return AppendEntriesRequest.newBuilder()
                    .setGroupId(install.getGroupId())
                    .setServerId(install.getServerId())
                    .setPeerId(install.getPeerId())
                    .setTerm(install.getTerm())
                    .setPrevLogIndex(install.getMeta().getLastIncludedIndex())
                    .setPrevLogTerm(install.getMeta().getLastIncludedTerm())
                    .setCommittedIndex(install.getMeta().getLastIncludedIndex())
                    .build();
        }
        return null;
    }

    private static boolean isSuccess(Object answer) {
        return answer instanceof AppendEntriesResponse appended && appended.getSuccess();
    }
}
