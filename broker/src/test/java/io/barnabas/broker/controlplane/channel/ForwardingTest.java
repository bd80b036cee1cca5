package io.barnabas.broker.controlplane.channel;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.channel.ControllerChannel.Answer;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.telemetry.DeclaredValues;
import io.barnabas.broker.time.Timer;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsResponse;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks when a broker passes the controller's response to the client. */
class ForwardingTest {
    private final CompletableFuture<Answer> answer = new CompletableFuture<>();
    private final CreateTopicsResponse response = new CreateTopicsResponse();
    private final ArrayDeque<CompletableFuture<Void>> replicas = new ArrayDeque<>();
    private final ArrayDeque<Runnable> deadlines = new ArrayDeque<>();
    private final Timer timer = (delayMs, task) -> {
        deadlines.add(task);
        return () -> deadlines.remove(task);
    };
    private final Cluster cluster = new Cluster(1, "cluster", this::replicasFollow, partition -> false);
    private final Forwarding forwarding = new Forwarding((context, request) -> answer, cluster, timer);
    private final CompletableFuture<CreateTopicsResponse> client = forwarding
            .<CreateTopicsResponse>forward(
                    RequestContext.ofThisNode(new CreateTopicsRequest()), new CreateTopicsRequest())
            .toCompletableFuture();

    private CompletionStage<Void> replicasFollow() {
        var done = new CompletableFuture<Void>();
        replicas.add(done);
        return done;
    }

    private void commit(long index) {
        cluster.apply(MetadataChange.between(cluster.image(), MetadataImage.EMPTY.at(index)));
    }

    @Test
    void theResponseWaitsForThePartitions() {
        answer.complete(new Answer(response, 7));
        commit(6);
        commit(7);
        replicas.poll().complete(null);
        assertFalse(client.isDone());
        replicas.poll().complete(null);
        assertSame(response, client.join());
        assertTrue(deadlines.isEmpty());
    }

    @Test
    void theResponseIsSentAtOnceIfTheBrokerHasTheMetadata() {
        commit(8);
        replicas.poll().complete(null);
        answer.complete(new Answer(response, 7));
        assertSame(response, client.join());
        assertTrue(deadlines.isEmpty());
    }

    @Test
    void theResponseIsSentAfterAMaximumWait() {
        answer.complete(new Answer(response, 7));
        deadlines.poll().run();
        assertSame(response, client.join());
    }

    @Test
    void anUnknownOutcomeIsReportedAsATimeout() {
        answer.completeExceptionally(new ApiException(ErrorCode.NOT_CONTROLLER, "The leader has changed."));
        var failure = assertThrows(CompletionException.class, client::join);
        assertEquals(
                ErrorCode.REQUEST_TIMED_OUT,
                assertInstanceOf(ApiException.class, failure.getCause()).error());
    }

    @Test
    void aRequestCountsUntilItEnds() {
        assertEquals(1, DeclaredValues.of(forwarding::listMetrics).get("ForwardingManager QueueLength"));
        answer.completeExceptionally(new IllegalStateException("no quorum"));
        assertEquals(0, DeclaredValues.of(forwarding::listMetrics).get("ForwardingManager QueueLength"));
    }
}
