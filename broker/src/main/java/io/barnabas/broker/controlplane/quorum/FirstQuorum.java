package io.barnabas.broker.controlplane.quorum;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.time.Timer;
import io.barnabas.metadata.quorum.RaftTransport;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DescribeClusterRequest;
import io.barnabas.protocol.message.DescribeClusterResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node without metadata out of the quorum until it knows that {@code controller.quorum.voters} is not the longer
 * list of a cluster that exists already. The new nodes alone may be a majority of such a list, and would found a second
 * quorum. So the node asks the others for their voters. A new cluster needs the answer of the voter with the lowest id,
 * which is an old one if the list has grown; silence proves nothing, because all old nodes may be restarting. Any thread.
 */
public final class FirstQuorum implements RaftTransport {
    private static final Logger LOG = LoggerFactory.getLogger(FirstQuorum.class);
    private static final byte CONTROLLERS = 2;
    private static final long TIMEOUT_MS = 2_000;
    private static final long RETRY_MS = 100;
    private static final int ROUNDS_BEFORE_WARNING = 10;

    private enum State {
        ASKING,
        MEMBER,
        OUTSIDE
    }

    private final int nodeId;
    private final SortedSet<Integer> configured;
    private final RaftTransport transport;
    private final Peers peers;
    private final Timer timer;
    private volatile State state = State.ASKING;

    // Guarded by this object.
    private Receiver receiver;
    private Runnable onOutside;
    private boolean hasLowestAgreed;
    private int rounds;

    /**
     * @param configured the ids in {@code controller.quorum.voters}
     * @param transport carries the messages of the quorum once this node takes part; closed by this object
     * @param peers the connections of this transport
     */
    public FirstQuorum(int nodeId, Set<Integer> configured, RaftTransport transport, Peers peers, Timer timer) {
        this.nodeId = nodeId;
        this.configured = new TreeSet<>(configured);
        this.transport = transport;
        this.peers = peers;
        this.timer = timer;
    }

    /**
     * Call this when the quorum has loaded this node's log.
     *
     * @param hasLog whether the log has entries. They say who the voters are
     * @param newOnOutside called if a quorum exists in which this node has no vote
     */
    public synchronized void start(boolean hasLog, Runnable newOnOutside) {
        onOutside = newOnOutside;
        if (hasLog) {
            takePart();
        } else {
            ask();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The round ends with any outcome.
    private synchronized void ask() {
        if (state != State.ASKING) {
            return;
        }
        hasLowestAgreed = configured.first() == nodeId;
        var answers = configured.stream()
                .filter(id -> id != nodeId)
                .map(id -> peers.<DescribeClusterResponse>send(
                                id, Lane.CONTROL, new DescribeClusterRequest().endpointType(CONTROLLERS), TIMEOUT_MS)
                        .thenAccept(response -> answered(id, response))
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(answers).whenComplete((all, failure) -> endRound());
    }

    private synchronized void answered(int other, DescribeClusterResponse response) {
        List<Integer> voters = response.brokers().stream()
                .map(DescribeClusterResponse.DescribeClusterBroker::brokerId)
                .sorted()
                .toList();
        // A controller has no voters until it has loaded its log.
        if (state != State.ASKING || response.errorCode() != ErrorCode.NONE.code() || voters.isEmpty()) {
            return;
        }
        if (!voters.contains(nodeId)) {
            state = State.OUTSIDE;
            LOG.warn(
                    "This node has no vote: controller.quorum.voters names {}, but the cluster of node {} has the voters"
                            + " {}, and a changed list does not change them. The node works without a vote. To give it"
                            + " one, replace controller.quorum.voters by controller.quorum.bootstrap.servers on all"
                            + " nodes, restart them one after the other, and run kafka-metadata-quorum.sh add-controller",
                    configured,
                    other,
                    voters);
            timer.schedule(0, onOutside);
        } else if (response.controllerId() >= 0) {
            takePart();
        } else if (other == configured.first() && voters.equals(List.copyOf(configured))) {
            hasLowestAgreed = true;
        }
    }

    /** Waits for all answers, because any node may know of another quorum. */
    private synchronized void endRound() {
        if (state != State.ASKING) {
            return;
        }
        if (hasLowestAgreed) {
            takePart();
            return;
        }
        if (++rounds == ROUNDS_BEFORE_WARNING) {
            LOG.warn(
                    "This node has no metadata yet, and waits for node {}. A new cluster begins only when the voter with"
                            + " the lowest id is running and has the same controller.quorum.voters, because otherwise"
                            + " nodes that were added to this list could found a second cluster",
                    configured.first());
        }
        timer.schedule(RETRY_MS, this::ask);
    }

    private void takePart() {
        state = State.MEMBER;
        transport.listen(receiver);
    }

    @Override
    public CompletionStage<byte[]> send(int to, byte[] request, boolean isUrgent, long timeoutMs) {
        return state == State.MEMBER
                ? transport.send(to, request, isUrgent, timeoutMs)
                : CompletableFuture.failedFuture(new IOException("this node does not take part in the quorum"));
    }

    @Override
    public synchronized void listen(Receiver newReceiver) {
        receiver = newReceiver;
    }

    @Override
    public void close() {
        synchronized (this) {
            state = State.OUTSIDE;
        }
        transport.close();
    }
}
