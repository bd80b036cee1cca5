package io.barnabas.metadata.quorum;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class VoterAdmissionTest {
    private static final AppendEntriesRequest HEARTBEAT = AppendEntriesRequest.newBuilder()
            .setGroupId("g")
            .setServerId("n1:1")
            .setPeerId("n2:1")
            .setTerm(1)
            .setPrevLogIndex(5)
            .setPrevLogTerm(1)
            .setCommittedIndex(5)
            .build();
    private static final AppendEntriesRequest PROBE =
            HEARTBEAT.toBuilder().setData(ByteString.EMPTY).build();

    private final AtomicBoolean isCounted = new AtomicBoolean();
    private final VoterAdmission admission = new VoterAdmission(() -> 5, node -> isCounted.get());

    VoterAdmissionTest() {
        admission.begin(2, new CompletableFuture<>());
    }

    private static byte[] success() {
        return RaftMessages.encode(AppendEntriesResponse.newBuilder()
                .setTerm(1)
                .setSuccess(true)
                .setLastLogIndex(5)
                .build());
    }

    /** Whether JRaft learns that the node has accepted a request. */
    private boolean passes(AppendEntriesRequest request, boolean votes) {
        var answer = CompletableFuture.completedFuture(votes ? success() : RaftMessages.ofNewVoter(success()));
        return admission
                .check(2, request, success(), heartbeat -> answer)
                .handle((reply, failure) ->
                        failure == null && ((AppendEntriesResponse) RaftMessages.decode(reply)).getSuccess())
                .toCompletableFuture()
                .join();
    }

    @Test
    void theLastEntryIsConfirmedOnlyWhenTheNodeVotes() {
        assertTrue(passes(PROBE.toBuilder().setPrevLogIndex(4).build(), false));
        assertTrue(passes(HEARTBEAT, false));
        assertFalse(passes(PROBE, false));
        assertTrue(passes(PROBE, true));
    }

    @Test
    void heartbeatsFailUntilJRaftHasNoticedThatTheNodeIsReady() {
        assertTrue(passes(PROBE, true));
        assertFalse(passes(HEARTBEAT, true));
        assertTrue(passes(PROBE, true));
        isCounted.set(true);
        assertTrue(passes(HEARTBEAT, true));
    }
}
