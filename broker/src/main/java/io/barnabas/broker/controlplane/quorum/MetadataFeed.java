package io.barnabas.broker.controlplane.quorum;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.time.Timer;
import io.barnabas.metadata.MetadataNode.Lead;
import io.barnabas.metadata.controller.CommittedMetadata;
import io.barnabas.metadata.controller.RecentBatches;
import io.barnabas.metadata.controller.SnapshotCodec;
import io.barnabas.metadata.image.MetadataHistory;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.MetadataFeedRequest;
import io.barnabas.protocol.message.MetadataFeedResponse;

/**
 * Sends the committed metadata log to nodes that are not voters. Every controller does this. If a node needs batches
 * that are no longer in memory, it first gets a snapshot. Any thread.
 */
public final class MetadataFeed {
    private static final int MAX_RESPONSE_BYTES = 1 << 20;
    private static final int MAX_WAIT_MS = 10_000;
    private static final int MAX_WAIT_WITHOUT_LEADER_MS = 200;

    private final CommittedMetadata metadata;
    private final Supplier<Lead> lead;
    private final LockedOutNodes lockedOut;
    private final String clusterId;
    private final Function<String, SortedMap<Integer, HostPort>> controllers;
    private final Timer timer;
    private final Executor encoder;
    private final Set<Poll> waiting = ConcurrentHashMap.newKeySet();
    /** The newest snapshot that was sent to a node; null if there is none. Guarded by this object. */
    private Snapshot snapshot;

    /** All metadata at one index. Many nodes may read it, for example after a power failure. */
    private record Snapshot(long index, List<byte[]> pieces) {}

    /**
     * @param metadata the committed metadata of this controller
     * @param lead whose controller is active, as far as this one knows
     * @param controllers the addresses of all controllers by node id, for the name of a listener
     * @param encoder encodes snapshots, which can take a second
     */
    public MetadataFeed(
            CommittedMetadata metadata,
            Supplier<Lead> lead,
            LockedOutNodes lockedOut,
            String clusterId,
            Function<String, SortedMap<Integer, HostPort>> controllers,
            Timer timer,
            Executor encoder) {
        this.metadata = metadata;
        this.lead = lead;
        this.lockedOut = lockedOut;
        this.clusterId = clusterId;
        this.controllers = controllers;
        this.timer = timer;
        this.encoder = encoder;
        metadata.listen(change -> waiting.forEach(Poll::endIfReady));
    }

    /** Tells the nodes that ask here which controller is active now. */
    public void leadChanged() {
        waiting.forEach(Poll::endIfReady);
    }

    /** Completes when there is new metadata for the node, or when the request has waited for its maximum time. */
    public CompletionStage<MetadataFeedResponse> ask(RequestContext context, MetadataFeedRequest request) {
        if (!request.clusterId().equals(clusterId)) {
            return CompletableFuture.completedFuture(new MetadataFeedResponse()
                    .errorCode(ErrorCode.INCONSISTENT_CLUSTER_ID.code())
                    .clusterId(clusterId));
        }
        lockedOut.heard(request.nodeId(), positionOf(request));
        return changes(request).thenApply(response -> withAddresses(response, context.listenerName()));
    }

    private CompletionStage<MetadataFeedResponse> changes(MetadataFeedRequest request) {
        var following = metadata.recent().after(request.lastIndex(), MAX_RESPONSE_BYTES);
        if (following.isEmpty() && !isOfOtherHistory(request, metadata.image().history())) {
            return CompletableFuture.supplyAsync(() -> pieces(request), encoder);
        }
        var poll = new Poll(request);
        waiting.add(poll);
        poll.endIfReady();
        return poll.answer;
    }

    private static boolean isOfOtherHistory(MetadataFeedRequest request, MetadataHistory history) {
        return !request.historyEra().isEmpty() && history.contradicts(positionOf(request));
    }

    private static MetadataHistory.Position positionOf(MetadataFeedRequest request) {
        return new MetadataHistory.Position(request.historyEra(), request.lastIndex());
    }

    /** A request that waits for new metadata. */
    private final class Poll {
        private final MetadataFeedRequest request;
        private final CompletableFuture<MetadataFeedResponse> answer = new CompletableFuture<>();
        private final Timer.Deadline deadline;

        Poll(MetadataFeedRequest request) {
            this.request = request;
            // Without a leader, this controller gets no new metadata. The node should soon ask another controller.
            int longestMs = lead.get().nodeId() == Lead.NOBODY ? MAX_WAIT_WITHOUT_LEADER_MS : MAX_WAIT_MS;
            deadline = timer.schedule(Math.min(request.maxWaitMs(), longestMs), () -> end(response()));
        }

        void endIfReady() {
            var image = metadata.image();
            if (isOfOtherHistory(request, image.history())) {
                end(response().isOtherHistory(true));
                return;
            }
            // The histories can be compared only when this controller has caught up with the node.
            var following = image.index() < request.lastIndex()
                    ? Optional.of(List.<RecentBatches.Batch>of())
                    : metadata.recent().after(request.lastIndex(), MAX_RESPONSE_BYTES);
            var known = lead.get();
            boolean isNewLead = known.nodeId() != Lead.NOBODY && known.term() > request.leaderTerm();
            // If the batches are no longer in memory, this response is empty, and the node gets a snapshot with its
            // next request.
            if (following.isEmpty() || !following.get().isEmpty() || isNewLead) {
                var response = response();
                following.ifPresent(batches -> batches.forEach(batch -> response.batches()
                        .add(new MetadataFeedResponse.Batch()
                                .index(batch.index())
                                .records(batch.records()))));
                end(response);
            }
        }

        private void end(MetadataFeedResponse response) {
            if (waiting.remove(this)) {
                deadline.cancel();
                answer.complete(response);
            }
        }
    }

    private MetadataFeedResponse response() {
        var known = lead.get();
        var position = metadata.image().history().position();
        return new MetadataFeedResponse()
                .clusterId(clusterId)
                .historyEra(position.era())
                .historyIndex(position.index())
                .leaderId(known.nodeId())
                .leaderTerm(known.term());
    }

    private MetadataFeedResponse withAddresses(MetadataFeedResponse response, String listener) {
        controllers.apply(listener).forEach((id, address) -> response.controllers()
                .add(new MetadataFeedResponse.Controller()
                        .nodeId(id)
                        .host(address.host())
                        .port(address.port())));
        return response;
    }

    private MetadataFeedResponse pieces(MetadataFeedRequest request) {
        var current = snapshot();
        int first = request.snapshotIndex() == current.index
                ? Math.max(0, Math.min(request.snapshotPieces(), current.pieces.size() - 1))
                : 0;
        var response = response().snapshotIndex(current.index).firstPiece(first);
        long bytes = 0;
        int next = first;
        while (next < current.pieces.size() && bytes < MAX_RESPONSE_BYTES) {
            bytes += current.pieces.get(next).length;
            response.pieces().add(current.pieces.get(next++));
        }
        return response.isLastPiece(next == current.pieces.size());
    }

    /**
     * Returns a snapshot to which the batches in memory can be applied. Creates a new one if some batches after the old
     * one have been dropped.
     */
    private synchronized Snapshot snapshot() {
        if (snapshot == null || metadata.recent().after(snapshot.index, 0).isEmpty()) {
            var image = metadata.image();
            var pieces = new ArrayList<byte[]>();
            SnapshotCodec.encode(image).forEachRemaining(pieces::add);
            snapshot = new Snapshot(image.index(), pieces);
        }
        return snapshot;
    }
}
