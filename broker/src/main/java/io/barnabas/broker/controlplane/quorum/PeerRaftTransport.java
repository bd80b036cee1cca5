package io.barnabas.broker.controlplane.quorum;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;

import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.request.CloseConnection;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.time.Timer;
import io.barnabas.metadata.image.MetadataHistory.Position;
import io.barnabas.metadata.quorum.ForeignQuorumException;
import io.barnabas.metadata.quorum.RaftTransport;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.RaftMessageRequest;
import io.barnabas.protocol.message.RaftMessageResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the messages of the metadata quorum between the controller listeners of the voters. Refuses messages from
 * other clusters, from nodes that are not voters, and from voters with another history. Any thread.
 */
public final class PeerRaftTransport implements RaftTransport {
    private static final Logger LOG = LoggerFactory.getLogger(PeerRaftTransport.class);
    /**
     * The connection to a node that does not respond for this long is closed. This timeout may be longer than JRaft's
     * own, so that one slow write does not fail all requests behind it.
     */
    private static final long SILENCE_MS = 2_000;
    /** How many errors are logged at most. Their text contains what the sender says, so there could be any number. */
    static final int MAX_REPORTED = 100;

    private final Peers peers;
    private final String clusterId;
    private final int nodeId;
    private final Uuid directoryId;
    private final Set<Integer> voters;
    private final VoterHistories histories;
    private final Timer timer;
    /** The errors that were already logged. Each is logged only once. */
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    private volatile Receiver receiver;

    /**
     * @param peers the voters at the addresses of their controller listeners; closed by this object
     * @param directoryId the id of the directory that holds this node's metadata log
     * @param voters empty if they can change. Any node of the cluster may then send messages, because this node may not
     *     know the newest voters yet
     */
    public PeerRaftTransport(
            Peers peers,
            String clusterId,
            int nodeId,
            Uuid directoryId,
            Set<Integer> voters,
            VoterHistories histories,
            Timer timer) {
        this.histories = histories;
        this.peers = peers;
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        this.directoryId = directoryId;
        this.voters = Set.copyOf(voters);
        this.timer = timer;
    }

    @Override
    public CompletionStage<byte[]> send(int to, byte[] message, boolean isUrgent, long timeoutMs) {
        var position = histories.position();
        var request = new RaftMessageRequest()
                .historyEra(position.era())
                .historyIndex(position.index())
                .refusedEra(histories.refusedEraOf(to))
                .clusterId(clusterId)
                .nodeId(nodeId)
                .directoryId(directoryId)
                .message(message);
        var answer = new CompletableFuture<byte[]>();
        var late = timer.schedule(
                timeoutMs,
                () -> answer.completeExceptionally(
                        new TimeoutException("no answer from node " + to + " within " + timeoutMs + " ms")));
        peers.<RaftMessageResponse>send(
                        to, isUrgent ? Lane.CONTROL : Lane.BULK, request, Math.max(timeoutMs, SILENCE_MS))
                .whenComplete((response, failure) -> {
                    late.cancel();
                    if (failure != null) {
                        answer.completeExceptionally(new IOException(failure.getMessage(), failure));
                        return;
                    }
                    var refusal = refusalIn(to, response);
                    if (refusal != null) {
                        answer.completeExceptionally(new IOException(refusal));
                    } else {
                        answer.complete(response.message());
                    }
                });
        return answer;
    }

    /** Returns the reason why a response does not count; null if it does. */
    private String refusalIn(int other, RaftMessageResponse response) {
        // A node that has not loaded its ACLs answers with an error only, and no position.
        var objection = response.errorCode() == ErrorCode.INCONSISTENT_CLUSTER_ID.code()
                        || response.errorCode() == ErrorCode.UNKNOWN_SERVER_ERROR.code()
                ? null
                : histories.objection(other, new Position(response.historyEra(), response.historyIndex()));
        if (objection == null) {
            return response.errorCode() == ErrorCode.NONE.code() ? null : refusedBy(other, response);
        }
        if (reported.size() < MAX_REPORTED && reported.add(objection)) {
            LOG.error("Responses of node {} in the metadata quorum are ignored: {}", other, objection);
        }
        return objection;
    }

    private String refusedBy(int other, RaftMessageResponse response) {
        var error = ErrorCode.of(response.errorCode());
        var refusal = "Node " + other + " refuses messages of the metadata quorum from this node: " + error;
        if (error != ErrorCode.BROKER_NOT_AVAILABLE && reported.add(refusal)) {
            LOG.error("{}. Its log has the details", refusal);
        }
        return refusal;
    }

    @Override
    public void listen(Receiver newReceiver) {
        receiver = newReceiver;
    }

    /** Receives a message from another node, and completes with the answer. */
    public CompletionStage<RaftMessageResponse> receive(RequestContext context, RaftMessageRequest request) {
        var stranger = refusalOfSender(request);
        if (stranger != null) {
            return refused(context, request, stranger);
        }
        var objection = histories.objection(
                request.nodeId(), new Position(request.historyEra(), request.historyIndex()), request.refusedEra());
        if (objection != null) {
            return refused(context, request, objection);
        }
        var quorum = receiver;
        if (quorum == null) {
            return CompletableFuture.completedFuture(refusal(ErrorCode.BROKER_NOT_AVAILABLE));
        }
        var response = new CompletableFuture<RaftMessageResponse>();
        try {
            quorum.receive(
                    request.nodeId(),
                    request.message(),
                    answer -> response.complete(response().message(answer)));
        } catch (ForeignQuorumException e) {
            return refused(context, request, e.getMessage());
        } catch (IllegalArgumentException e) {
            throw new CloseConnection(e.getMessage());
        }
        return response;
    }

    private CompletionStage<RaftMessageResponse> refused(
            RequestContext context, RaftMessageRequest request, String why) {
        if (reported.size() < MAX_REPORTED && reported.add(why)) {
            LOG.error(
                    "Messages of the metadata quorum from {} are refused: {}",
                    context.clientAddress().getHostAddress(),
                    why);
        }
        return CompletableFuture.completedFuture(refusal(
                request.clusterId().equals(clusterId)
                        ? ErrorCode.INCONSISTENT_VOTER_SET
                        : ErrorCode.INCONSISTENT_CLUSTER_ID));
    }

    private RaftMessageResponse response() {
        var position = histories.position();
        return new RaftMessageResponse().historyEra(position.era()).historyIndex(position.index());
    }

    private RaftMessageResponse refusal(ErrorCode error) {
        return response().errorCode(error.code()).message(null);
    }

    /** Returns the reason why the sender does not belong to this quorum; null if it does. */
    private String refusalOfSender(RaftMessageRequest request) {
        int sender = request.nodeId();
        if (!request.clusterId().equals(clusterId)) {
            return "node " + sender + " belongs to the cluster " + request.clusterId() + ", and this node to "
                    + clusterId + ". Correct controller.quorum.voters, or format the node that is wrong.";
        }
        if (sender == nodeId) {
            return "it has node.id=" + nodeId + ", as this node has. Give each node its own id.";
        }
        return voters.isEmpty() || voters.contains(sender)
                ? null
                : "node " + sender + " is not among the voters " + voters
                        + ". All nodes need the same controller.quorum.voters.";
    }

    @Override
    public void close() {
        receiver = null;
        peers.close();
    }
}
