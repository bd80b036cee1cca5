package io.barnabas.broker.replication;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.Peers;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Names in each Fetch request of a follower the process that it is meant for. A broker that was restored with the
 * controllers from a backup may lead in the same epoch as in the follower's metadata, and would make the follower
 * truncate committed records. The name is in the field ClusterId, which other brokers ignore. Any thread.
 *
 * @param image the newest committed metadata
 */
public record IntendedLeader(Peers peers, Supplier<MetadataImage> image, IncarnationNames names) implements Peers {
    public IntendedLeader(Peers peers, Supplier<MetadataImage> image) {
        this(peers, image, new IncarnationNames());
    }

    @Override
    public CompletionStage<Void> fetch(
            int nodeId,
            int connection,
            FetchRequest request,
            long timeoutMs,
            Function<FetchResponse, CompletionStage<Void>> use) {
        return peers.fetch(nodeId, connection, request.clusterId(names.nameOf(nodeId, image.get())), timeoutMs, use);
    }

    @Override
    public <R extends ApiMessage> CompletionStage<R> send(int nodeId, Lane lane, ApiMessage request, long timeoutMs) {
        return peers.send(nodeId, lane, request, timeoutMs);
    }

    @Override
    public long responseMemoryBytes() {
        return peers.responseMemoryBytes();
    }

    @Override
    public void close() {
        peers.close();
    }
}
