package io.barnabas.broker.request;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DeleteGroupsRequest;
import io.barnabas.protocol.message.DeleteGroupsResponse;
import io.barnabas.protocol.message.ListGroupsRequest;
import io.barnabas.protocol.message.ListGroupsResponse;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DeferredAccessTest {
    private final List<Set<AccessQuestion>> asked = new ArrayList<>();
    private final CompletableFuture<Void> answers = new CompletableFuture<>();
    private final DeferredAuthorizer allowsAll = new DeferredAuthorizer(1 << 20) {
        @Override
        protected boolean isRightOfNode(RequestContext context, AclOperation operation, ResourceType type) {
            return false;
        }

        @Override
        protected CompletableFuture<Set<AccessQuestion>> ask(
                RequestContext context, Map<AccessQuestion, Boolean> questions) {
            asked.add(questions.keySet());
            return answers.thenApply(now -> questions.keySet());
        }
    };
    private Connection connection;
    private ClientPrincipal principal = ClientPrincipal.ANONYMOUS;
    private int runs;

    @Test
    void aHandlerWithEffectsRunsOnceAfterOneCallForAllItsQuestions() {
        var response = delete(3, context -> assertTrue(context.allows(AclOperation.DELETE, ResourceType.GROUP, "2")));
        assertEquals(0, runs);
        answers.complete(null);
        response.join();
        assertEquals(1, runs);
        assertEquals(List.of(3), asked.stream().map(Set::size).toList());
    }

    @Test
    void anUnforeseenQuestionIsNeitherAllowedNorReportedAsDenied() {
        answers.complete(null);
        var allowed = new ArrayList<Boolean>();
        assertMissing(
                delete(1, context -> allowed.add(context.allows(AclOperation.DELETE, ResourceType.GROUP, "other"))));
        assertEquals(List.of(false), allowed);
    }

    @Test
    void aListThatNeverStopsGrowingIsNotSent() {
        answers.complete(null);
        assertMissing(
                list(context -> context.allowsQuietly(AclOperation.DESCRIBE, ResourceType.GROUP, "group-" + runs)));
        assertEquals(DeferredAccess.MOST_ROUNDS, asked.size());
    }

    @Test
    void aPermissionOnTheClusterSavesTheQuestionsThatItReplaces() {
        answers.complete(null);
        list(context -> {
                    if (!context.allowsOnClusterQuietly(AclOperation.DESCRIBE)) {
                        context.allows(AclOperation.DESCRIBE, ResourceType.GROUP, "group");
                    }
                })
                .join();
        assertEquals(
                List.of(Set.of(new AccessQuestion(AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster"))),
                asked);
    }

    @Test
    void fullMemoryStopsOnlyLargeRequestsAndIsGivenBack() {
        int room = (int) allowsAll.decisions.leftFor(principal.text());
        var large = delete(RequestDecisions.UNCOUNTED + room, context -> {});
        assertMissing(delete(RequestDecisions.UNCOUNTED + 1, context -> {}));
        var small = delete(RequestDecisions.UNCOUNTED, context -> {});
        answers.complete(null);
        CompletableFuture.allOf(large, small).join();
        assertEquals(2, runs);
        assertEquals(room, allowsAll.decisions.leftFor(principal.text()));
    }

    @Test
    void aUserWhoseRequestsWaitLeavesRoomForOthers() {
        CompletableFuture<?> last;
        do {
            last = delete(RequestDecisions.UNCOUNTED + 1, context -> {});
        } while (!last.isDone());
        assertMissing(last);
        principal = ClientPrincipal.user("other", ClientPrincipal.Proof.CREDENTIALS);
        var ofOther = delete(RequestDecisions.UNCOUNTED + 50, context -> {});
        answers.complete(null);
        assertInstanceOf(DeleteGroupsResponse.class, ofOther.join());
    }

    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void namesWithEqualHashCodesTakeNoQuadraticTime() {
        int count = 1 << 16;
        var questions = new HashSet<AccessQuestion>();
        for (int i = count; i < 2 * count; i++) {
            var name = Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB");
            questions.add(new AccessQuestion(AclOperation.READ, ResourceType.TOPIC, name));
        }
        assertEquals(count, questions.size());
    }

    @Test
    void onlyAFewRequestsWaitWithoutTheirClients() {
        for (int i = 0; i <= DeferredAuthorizer.MOST_WITHOUT_CLIENT; i++) {
            var response = delete(1, context -> {});
            connection.closed();
            assertEquals(i == DeferredAuthorizer.MOST_WITHOUT_CLIENT, response.isDone());
        }
        answers.complete(null);
        assertEquals(DeferredAuthorizer.MOST_WITHOUT_CLIENT, runs);
        assertEquals(runs, allowsAll.withoutClient.availablePermits());
    }

    private static void assertMissing(CompletableFuture<?> response) {
        assertInstanceOf(
                MissingDecision.class,
                assertThrows(CompletionException.class, () -> response.getNow(null))
                        .getCause());
    }

    private CompletableFuture<?> delete(int groups, Consumer<RequestContext> body) {
        return call(
                new DeleteGroupsRequest()
                        .groupsNames(IntStream.range(0, groups)
                                .mapToObj(String::valueOf)
                                .toList()),
                new DeleteGroupsResponse(),
                body);
    }

    private CompletableFuture<?> list(Consumer<RequestContext> body) {
        return call(new ListGroupsRequest(), new ListGroupsResponse(), body);
    }

    private CompletableFuture<?> call(ApiMessage request, ApiMessage response, Consumer<RequestContext> body) {
        var api = ApiKey.of(request.apiKey()).orElseThrow();
        var handler = new AbstractHandler<ApiMessage>(api, Access.PER_RESOURCE, Cost.HIGH, Ordering.ONE_AT_A_TIME) {
            @Override
            public CompletionStage<ApiMessage> handle(RequestContext context, ApiMessage same) {
                runs++;
                body.accept(context);
                return CompletableFuture.completedFuture(response);
            }
        };
        connection = new Connection(1, "PLAINTEXT", InetAddress.getLoopbackAddress(), Runnable::run, allowsAll);
        connection.authenticatedAs(principal);
        return Access.PER_RESOURCE
                .call(handler, new RequestContext(connection, api, api.highestVersion(), 1, ""), request)
                .toCompletableFuture();
    }
}
