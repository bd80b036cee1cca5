package io.barnabas.broker.registry.store;

import java.util.concurrent.CompletionStage;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.channel.ControllerChannel;
import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.PeerException;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.registry.log.AppendSchemaLogHandler;
import io.barnabas.broker.registry.log.ReadSchemaLogHandler;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AppendSchemaLogRequest;
import io.barnabas.protocol.message.AppendSchemaLogResponse;
import io.barnabas.protocol.message.MetadataReadIndexRequest;
import io.barnabas.protocol.message.MetadataReadIndexResponse;
import io.barnabas.protocol.message.ReadSchemaLogRequest;
import io.barnabas.protocol.message.ReadSchemaLogResponse;
import io.barnabas.protocol.message.SchemaTopicRequest;
import io.barnabas.protocol.message.SchemaTopicResponse;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.schema.SchemaTopic;
import io.barnabas.protocol.schema.SchemaTopicAction;

/** Sends the store's requests to the controller and to the leader of {@code _schemas-0}, which may be this broker. */
public final class SchemaLogClient {
    private static final int TRAVEL_MS = 5_000;

    // Each kind of request has its own connection, because responses come in order, and two kinds wait.
    private static final int READS = 0;
    private static final int WAITS = 1;
    private static final int APPENDS = 2;

    private final Cluster cluster;
    private final ControllerChannel controller;
    private final Peers peers;
    private final ReadSchemaLogHandler ownReads;
    private final AppendSchemaLogHandler ownAppends;
    private final short replicationFactor;

    public SchemaLogClient(
            Cluster cluster,
            ControllerChannel controller,
            Peers peers,
            ReadSchemaLogHandler ownReads,
            AppendSchemaLogHandler ownAppends,
            short replicationFactor) {
        this.cluster = cluster;
        this.controller = controller;
        this.peers = peers;
        this.ownReads = ownReads;
        this.ownAppends = ownAppends;
        this.replicationFactor = replicationFactor;
    }

    SchemaLeader leader() {
        return SchemaLeader.in(cluster.image());
    }

    boolean isMirrored() {
        var copy = cluster.image().mirror().topic(SchemaTopic.NAME);
        return copy != null && copy.isMirrored();
    }

    /** Completes when {@link #leader} shows all metadata that was committed before this call. */
    CompletionStage<Void> confirmMetadata() {
        return controller.ask(new MetadataReadIndexRequest()).thenCompose(answer -> {
            MetadataReadIndexResponse response = answer.response();
            requireSuccess(response.errorCode(), null);
            return cluster.applied(response.index());
        });
    }

    /** Succeeds also if the topic exists. */
    CompletionStage<Void> createTopic() {
        var request = new SchemaTopicRequest()
                .action(EnumCodes.encode(SchemaTopicAction.CREATE))
                .replicationFactor(replicationFactor);
        return controller.ask(request).thenAccept(answer -> {
            SchemaTopicResponse response = answer.response();
            boolean lacksBrokers = response.errorCode() == ErrorCode.INVALID_REPLICATION_FACTOR.code();
            requireSuccess(
                    response.errorCode(),
                    lacksBrokers
                            ? "It needs " + replicationFactor
                                    + " brokers. Start more, or lower offsets.topic.replication.factor."
                            : response.errorMessage());
        });
    }

    CompletionStage<Void> reserve(int id) {
        var request = new SchemaTopicRequest()
                .action(EnumCodes.encode(SchemaTopicAction.RESERVE))
                .highestId(id);
        return controller.ask(request).thenAccept(answer -> {
            SchemaTopicResponse response = answer.response();
            requireSuccess(response.errorCode(), response.errorMessage());
        });
    }

    private static void requireSuccess(short code, String message) {
        var error = ErrorCode.of(code);
        if (error != ErrorCode.NONE) {
            throw new ApiException(error, message == null ? error.message() : message);
        }
    }

    CompletionStage<ReadSchemaLogResponse> read(SchemaLeader leader, ReplayedLog log) {
        return read(
                leader,
                READS,
                new ReadSchemaLogRequest()
                        .offset(log.offset())
                        .lastEpoch(log.lastEpoch())
                        .logVersion(log.version()));
    }

    /** Completes when there may be something to read at this offset. */
    CompletionStage<ReadSchemaLogResponse> awaitRecords(SchemaLeader leader, long offset) {
        return read(leader, WAITS, new ReadSchemaLogRequest().offset(offset).waitMs(ReadSchemaLogHandler.MAX_WAIT_MS));
    }

    private CompletionStage<ReadSchemaLogResponse> read(
            SchemaLeader leader, int connection, ReadSchemaLogRequest request) {
        request.topicId(leader.topicId()).leaderEpoch(leader.epoch());
        return leader.brokerId() == cluster.brokerId()
                ? ownReads.handle(RequestContext.ofThisNode(request), request)
                : peers.send(leader.brokerId(), Lane.SCHEMAS, connection, request, (long) request.waitMs() + TRAVEL_MS);
    }

    /** Never fails. After any error but {@link AppendSchemaLogHandler#UNKNOWN_OUTCOME}, nothing was stored. */
    CompletionStage<ErrorCode> append(SchemaLeader leader, long offset, byte[] batch) {
        var request = new AppendSchemaLogRequest()
                .topicId(leader.topicId())
                .leaderEpoch(leader.epoch())
                .brokerId(cluster.brokerId())
                .offset(offset)
                .batch(batch);
        CompletionStage<AppendSchemaLogResponse> sent = leader.brokerId() == cluster.brokerId()
                ? ownAppends.handle(RequestContext.ofThisNode(request), request)
                : peers.send(
                        leader.brokerId(),
                        Lane.SCHEMAS,
                        APPENDS,
                        request,
                        AppendSchemaLogHandler.MAX_WAIT_MS + TRAVEL_MS);
        return sent.handle((response, failure) -> {
            if (CompletableFutures.unwrap(failure) instanceof PeerException unsent && !unsent.mayHaveArrived()) {
                return ErrorCode.BROKER_NOT_AVAILABLE;
            }
            return failure != null || response.errorCode() == ErrorCode.UNKNOWN_SERVER_ERROR.code()
                    ? AppendSchemaLogHandler.UNKNOWN_OUTCOME
                    : ErrorCode.of(response.errorCode());
        });
    }
}
