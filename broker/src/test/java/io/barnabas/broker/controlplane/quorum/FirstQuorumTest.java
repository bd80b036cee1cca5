package io.barnabas.broker.controlplane.quorum;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.PeerException;
import io.barnabas.broker.peer.Peers;
import io.barnabas.metadata.quorum.RaftTransport;
import io.barnabas.protocol.message.DescribeClusterResponse;
import io.barnabas.protocol.message.DescribeClusterResponse.DescribeClusterBroker;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks when a node without metadata takes part in a quorum of the configured voters 1 to 7. */
class FirstQuorumTest {
    private static final int NOBODY = -1;
    private static final int[] ALL = {1, 2, 3, 4, 5, 6, 7};

    private final SimulatedProcesses time = new SimulatedProcesses();
    private final Map<Integer, DescribeClusterResponse> answers = new HashMap<>();
    private boolean isListening;
    private int timesOutside;
    private FirstQuorum first;

    private final class Network implements Peers, RaftTransport {
        @Override
        @SuppressWarnings("unchecked")
        public <R extends ApiMessage> CompletionStage<R> send(int id, Lane lane, ApiMessage request, long timeoutMs) {
            return answers.containsKey(id)
                    ? CompletableFuture.completedFuture((R) answers.get(id))
                    : CompletableFuture.failedFuture(new PeerException("refused", false));
        }

        @Override
        public CompletionStage<byte[]> send(int id, byte[] request, boolean isUrgent, long timeoutMs) {
            return CompletableFuture.completedFuture(request);
        }

        @Override
        public void listen(Receiver receiver) {
            isListening = true;
        }

        @Override
        public void close() {}
    }

    private void start(int id, boolean hasLog) {
        var network = new Network();
        first = new FirstQuorum(id, Set.of(1, 2, 3, 4, 5, 6, 7), network, network, time);
        first.listen((from, request, reply) -> {});
        first.start(hasLog, () -> timesOutside++);
    }

    private void answer(int id, int leader, int... voters) {
        var response = new DescribeClusterResponse().controllerId(leader);
        for (int voter : voters) {
            response.brokers().add(new DescribeClusterBroker().brokerId(voter));
        }
        answers.put(id, response);
    }

    private boolean takesPart() {
        time.pass(60_000);
        boolean sends =
                !first.send(2, new byte[1], true, 1).toCompletableFuture().isCompletedExceptionally();
        assertEquals(isListening, sends);
        return sends;
    }

    @Test
    void aNodeWithALogAsksNobody() {
        start(3, true);
        assertTrue(takesPart());
    }

    @Test
    void aMajorityOfEmptyNodesWaitsForTheLowestId() {
        for (int id = 5; id <= 7; id++) {
            answer(id, NOBODY, ALL);
        }
        start(4, false);
        assertFalse(takesPart());

        answer(1, NOBODY);
        assertFalse(takesPart(), "node 1 has not loaded its log");

        answer(1, NOBODY, ALL);
        assertTrue(takesPart());
    }

    @Test
    void anyOldVoterKeepsANewNodeOutForGood() {
        answer(1, NOBODY, ALL);
        answer(3, NOBODY, 1, 2, 3);
        start(4, false);
        assertFalse(takesPart());

        answers.remove(3);
        assertFalse(takesPart());
        assertEquals(1, timesOutside);
    }

    @Test
    void aNewNodeWithTheLowestIdAlsoAsksTheOthers() {
        answer(7, 7, 5, 6, 7);
        start(1, false);
        assertFalse(takesPart());
        assertEquals(1, timesOutside);
    }

    @Test
    void aVoterWithANewDiskJoinsAnActiveControllerWithoutTheLowestId() {
        answer(2, 2, ALL);
        start(3, false);
        assertTrue(takesPart());
        assertEquals(0, timesOutside);
    }
}
