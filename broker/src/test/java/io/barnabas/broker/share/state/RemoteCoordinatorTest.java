package io.barnabas.broker.share.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.coordinator.share.StateCall;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.PeerException;
import io.barnabas.broker.peer.Peers;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DeleteShareGroupStateRequest;
import io.barnabas.protocol.message.DeleteShareGroupStateResponse;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class RemoteCoordinatorTest {
    private static final Uuid TOPIC = new Uuid(1, 2);

    private final List<Sent> sent = new ArrayList<>();
    private final Map<Integer, ErrorCode> answers = new TreeMap<>();
    private final RemoteCoordinator remote = new RemoteCoordinator(
            2,
            new Peers() {
                @Override
                public <R extends ApiMessage> CompletionStage<R> send(
                        int nodeId, Lane lane, ApiMessage request, long timeoutMs) {
                    return send(nodeId, lane, 0, request, timeoutMs);
                }

                @Override
                @SuppressWarnings("unchecked")
                public <R extends ApiMessage> CompletionStage<R> send(
                        int nodeId, Lane lane, int connection, ApiMessage request, long timeoutMs) {
                    var response = new CompletableFuture<ApiMessage>();
                    sent.add(new Sent(connection, request, response));
                    return (CompletionStage<R>) response;
                }

                @Override
                public void close() {}
            },
            5_000);

    private record Sent(int connection, ApiMessage message, CompletableFuture<ApiMessage> response) {
        DeleteShareGroupStateRequest request() {
            return (DeleteShareGroupStateRequest) message;
        }

        void answer(ErrorCode... errors) {
            var results = Arrays.stream(errors)
                    .map(error -> new DeleteShareGroupStateResponse.DeleteStateResult()
                            .partitions(List.of(
                                    new DeleteShareGroupStateResponse.PartitionResult().errorCode(error.code()))))
                    .toList();
            response.complete(new DeleteShareGroupStateResponse().results(results));
        }
    }

    private void ask(String group, int partition) {
        ask(0, group, partition);
    }

    private void ask(int statePartition, String group, int partition) {
        remote.ask(
                statePartition,
                new StateCall.Delete(new ShareKey(group, TOPIC, partition)),
                answer -> answers.put(partition, answer.error()));
    }

    @Test
    void callsThatHadToWaitShareOneRequestForEachGroup() {
        for (int partition = 0; partition < 7; partition++) {
            ask(partition == 5 ? "other" : "g", partition);
        }
        assertEquals(4, sent.size());

        sent.get(0).answer(ErrorCode.NONE);

        assertEquals(
                List.of("g 2", "other 1"),
                sent.subList(4, sent.size()).stream()
                        .map(each -> each.request().groupId() + " "
                                + each.request().topics().size())
                        .toList());
        sent.get(4).answer(ErrorCode.NOT_COORDINATOR, ErrorCode.NONE);
        assertEquals(Map.of(0, ErrorCode.NONE, 4, ErrorCode.NOT_COORDINATOR, 6, ErrorCode.NONE), answers);
    }

    @Test
    void aStalledStatePartitionHoldsNeitherTheRoundsNorTheConnectionOfAnother() {
        for (int partition = 0; partition < 6; partition++) {
            ask(3, "g", partition);
        }

        ask(49, "g", 6);

        assertEquals(
                List.of(3, 3, 3, 3, 49), sent.stream().map(Sent::connection).toList());
        sent.get(4).answer(ErrorCode.NONE);
        assertEquals(Map.of(6, ErrorCode.NONE), answers);
    }

    @Test
    void onlyADeletionThatMayStillArriveIsNotToBeRepeated() {
        ask("g", 0);
        remote.ask(0, new StateCall.Summarize(new ShareKey("g", TOPIC, 1)), answer -> answers.put(1, answer.error()));
        ask("g", 2);

        sent.get(0).response().completeExceptionally(new PeerException("closed", true));
        sent.get(1).response().completeExceptionally(new PeerException("closed", true));
        sent.get(2).response().completeExceptionally(new CompletionException(new PeerException("closed", true)));

        var mayArrive = RemoteCoordinator.MAY_STILL_ARRIVE;
        assertEquals(Map.of(0, mayArrive, 1, ErrorCode.COORDINATOR_NOT_AVAILABLE, 2, mayArrive), answers);
    }

    @Test
    void aLostOrIncompleteResponseConfirmsNothingAndFreesItsRound() {
        for (int partition = 0; partition < 5; partition++) {
            ask("g", partition);
        }

        sent.get(0).response().completeExceptionally(new PeerException("refused", false));
        sent.get(1).answer();

        assertEquals(Map.of(0, ErrorCode.COORDINATOR_NOT_AVAILABLE, 1, ErrorCode.COORDINATOR_NOT_AVAILABLE), answers);
        assertEquals(5, sent.size());
    }
}
