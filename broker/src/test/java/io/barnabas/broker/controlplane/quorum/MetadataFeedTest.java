package io.barnabas.broker.controlplane.quorum;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.PeerException;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.time.Timer;
import io.barnabas.metadata.MetadataNode;
import io.barnabas.metadata.MetadataNodeConfig;
import io.barnabas.metadata.controller.CommittedMetadata;
import io.barnabas.metadata.controller.ControllerConfig;
import io.barnabas.metadata.controller.RecordBatchCodec;
import io.barnabas.metadata.controller.TopicDefaults;
import io.barnabas.metadata.quorum.Quorum;
import io.barnabas.metadata.quorum.QuorumListener;
import io.barnabas.metadata.quorum.QuorumState;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.MetadataFeedRequest;
import io.barnabas.protocol.metadata.ConfigRecord;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A node that is not a voter fetches the metadata from three controllers. */
@Tag("slow")
class MetadataFeedTest {
    private static final String CLUSTER = "c";

    private final ArrayDeque<Runnable> timed = new ArrayDeque<>();
    private final Timer timer = (delayMs, task) -> {
        timed.add(task);
        return () -> timed.remove(task);
    };
    private final Map<Integer, Voter> voters = new TreeMap<>();
    private final List<Integer> asked = new ArrayList<>();
    private final List<Long> timeoutsMs = new ArrayList<>();
    private final CommittedMetadata followed = new CommittedMetadata();
    private final ControllerAddresses addresses = new ControllerAddresses(
            BrokerConfig.of(Map.of(
                    "process.roles", "broker",
                    "node.id", "4",
                    "controller.quorum.bootstrap.servers", "a:1,b:1,c:1",
                    "controller.listener.names", "CONTROLLER")),
            new TreeMap<>(),
            followed::image);
    private final MetadataFollower follower = new MetadataFollower(
            4, CLUSTER, new Network(), addresses, followed, Runnable::run, timer, 500, () -> true, failure -> {
                throw new AssertionError(failure);
            });

    /** A controller whose log the test writes. */
    private final class Voter implements Quorum {
        private final MetadataNode node = new MetadataNode(
                new MetadataNodeConfig(
                        new ControllerConfig(
                                1,
                                CLUSTER,
                                List.of(1, 2, 3),
                                new TopicDefaults(1, (short) 1),
                                Map.of(),
                                Map.of(),
                                (short) 0,
                                9_000,
                                0,
                                300_000,
                                null),
                        failure -> {}),
                this);
        private final MetadataFeed feed = new MetadataFeed(
                node.metadata(),
                node::lead,
                new LockedOutNodes(() -> node.metadata().image().history()),
                CLUSTER,
                listener -> new TreeMap<>(
                        Map.of(1, new HostPort("a", 1), 2, new HostPort("b", 1), 3, new HostPort("c", 1))),
                timer,
                Runnable::run);
        private QuorumListener log;
        private boolean isDown;

        @Override
        public void start(QuorumListener listener) {
            log = listener;
        }

        /** Commits a change of a config. */
        void commit(long index, String name, String value) {
            var record = new ConfigRecord()
                    .resourceType((byte) 4)
                    .resourceName("")
                    .name(name)
                    .value(value);
            log.onCommitted(index, 1, RecordBatchCodec.encode(List.of(record)));
        }

        @Override
        public CompletionStage<Long> propose(byte[] recordBatch, long term) {
            throw new UnsupportedOperationException();
        }

        @Override
        public QuorumState describe() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    private final class Network implements Peers {
        @Override
        @SuppressWarnings("unchecked")
        public <R extends ApiMessage> CompletionStage<R> send(
                int nodeId, Lane lane, ApiMessage request, long timeoutMs) {
            int id = nodeId < 0 ? -1 - nodeId : nodeId;
            asked.add(id);
            timeoutsMs.add(timeoutMs);
            var voter = voters.get(id);
            return voter.isDown
                    ? CompletableFuture.failedFuture(new PeerException("refused", false))
                    : (CompletionStage<R>) voter.feed.ask(
                            RequestContext.ofNode(ApiKey.METADATA_FEED, (short) 0), (MetadataFeedRequest) request);
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void startVoters() throws Exception {
        for (int id = 1; id <= 3; id++) {
            var voter = new Voter();
            voters.put(id, voter);
            voter.node.onLead(voter.feed::leadChanged);
            voter.node.start();
            voter.log.onFollowing(1, 1);
        }
    }

    private void commit(long index, String name, String value) {
        voters.values().forEach(voter -> voter.commit(index, name, value));
    }

    private void runTimed() {
        for (int left = timed.size(); left > 0; left--) {
            timed.poll().run();
        }
    }

    private int last() {
        return asked.get(asked.size() - 1);
    }

    /** The next controller may be the former leader, which hangs. */
    @Test
    void aControllerWithoutALeaderDoesNotLengthenTheWaitForTheNext() {
        commit(1, "k", "v");
        follower.start();
        int first = last();
        long timeoutMs = timeoutsMs.get(0);

        voters.get(first).log.onFollowing(-1, 2);
        runTimed();

        assertTrue(asked.stream().anyMatch(id -> id != first), asked::toString);
        assertEquals(List.of(timeoutMs), timeoutsMs.stream().distinct().toList());
    }

    @Test
    void metadataArrivesAsASnapshotAndThenBatchByBatch() {
        var large = "x".repeat(3_000);
        for (int i = 1; i <= 3_000; i++) {
            commit(i, "k" + i, large);
        }
        follower.start();
        assertEquals(voters.get(1).node.metadata().image(), followed.image());
        assertTrue(asked.size() > 3, "a large snapshot takes several answers: " + asked);
        assertEquals(1, follower.leaderId());

        int before = asked.size();
        commit(3_005, "k", "v");
        assertEquals(voters.get(1).node.metadata().image(), followed.image());
        assertEquals(before + 1, asked.size());
    }

    @Test
    void aNodeSwitchesFromAControllerThatHasFailed() {
        follower.start();
        commit(1, "a", "1");
        int first = last();
        voters.get(first).isDown = true;
        commit(2, "b", "2");
        int second = last();
        assertTrue(second != first);
        assertEquals(2, followed.image().index());

        // This controller loses contact with the leader.
        voters.get(second).log.onFollowing(-1, 1);
        int third = 6 - first - second;
        voters.get(third).commit(3, "c", "3");
        runTimed();
        for (int i = 0; i < 5 && last() != third; i++) {
            runTimed();
        }
        assertEquals(third, last());
        assertEquals(3, followed.image().index());
    }

    @Test
    void onlyTheNewestLeaderCounts() {
        follower.start();
        int source = last();
        voters.get(source).log.onFollowing(3, 5);
        assertEquals(3, follower.leaderId());
        voters.get(source).isDown = true;
        runTimed();
        assertEquals(3, follower.leaderId(), "The other controllers still report term 1");
    }

    @Test
    void aNodeOfAnotherClusterGetsNothing() {
        var response = voters.get(1)
                .feed
                .ask(null, new MetadataFeedRequest().clusterId("other").nodeId(4))
                .toCompletableFuture()
                .join();
        assertEquals(104, response.errorCode());
        assertEquals(CLUSTER, response.clusterId());
    }
}
