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
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DeleteGroupsRequest;
import io.barnabas.protocol.message.DeleteGroupsResponse;
import io.barnabas.protocol.message.ListGroupsRequest;
import io.barnabas.protocol.message.ListGroupsResponse;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DeferredAccessTest {
    private final List<Set<AclAction>> asked = new ArrayList<>();
    private final CompletableFuture<Void> answers = new CompletableFuture<>();
    private final List<CompletableFuture<?>> waitsForMemory = new ArrayList<>();
    private long poolBytes = 1 << 18;
    private final DeferredAuthorizer plugin = new DeferredAuthorizer(() -> poolBytes) {
        @Override
        protected void limitTime(CompletableFuture<?> wait) {
            waitsForMemory.add(wait);
        }

        @Override
        protected boolean isRightOfNode(RequestContext context, AclOperation operation, ResourceType type) {
            return false;
        }

        @Override
        protected CompletableFuture<Set<AclAction>> ask(RequestContext context, Map<AclAction, Boolean> actions) {
            asked.add(actions.size() > 1_000 ? Set.of() : Set.copyOf(actions.keySet()));
            return answers.thenApply(now -> actions.keySet().stream()
                    .filter(action -> !action.name().endsWith("secret"))
                    .collect(Collectors.toSet()));
        }
    };
    private Connection connection;
    private ClientPrincipal principal = ClientPrincipal.ANONYMOUS;
    private long retainedBytes;
    private int runs;
    private CompletableFuture<Void> handlerWait = CompletableFuture.completedFuture(null);

    @Test
    void aHandlerWithEffectsRunsOnceAfterOneCallForAllItsActions() {
        var response = delete(3, context -> assertTrue(context.allows(AclOperation.DELETE, ResourceType.GROUP, "2")));
        assertEquals(0, runs);
        answers.complete(null);
        response.join();
        assertEquals(1, runs);
        assertEquals(List.of(3), asked.stream().map(Set::size).toList());
    }

    @Test
    void anActionThatWasNotPreauthorizedIsNeitherAllowedNorReportedAsDenied() {
        answers.complete(null);
        var allowed = new ArrayList<Boolean>();
        assertMissing(
                delete(1, context -> allowed.add(context.allows(AclOperation.DELETE, ResourceType.GROUP, "other"))));
        assertEquals(List.of(false), allowed);
    }

    @Test
    void aListThatKeepsGrowingIsDecidedFromOneSnapshot() {
        answers.complete(null);
        list(context -> context.allowsQuietly(
                        AclOperation.DESCRIBE, ResourceType.GROUP, context.snapshotOf("groups", () -> "group-" + runs)))
                .join();
        assertEquals(1, asked.size());
    }

    @Test
    void aHandlerThatCouldNotWorkWithAPluginIsNotRegistered() {
        var forgetful =
                new AbstractHandler<ApiMessage>(
                        ApiKey.DELETE_GROUPS, Access.PER_RESOURCE, Cost.HIGH, Ordering.ONE_AT_A_TIME) {
                    @Override
                    public CompletionStage<ApiMessage> handle(RequestContext context, ApiMessage request) {
                        throw new AssertionError();
                    }
                };
        assertThrows(
                IllegalArgumentException.class, () -> new HandlerRegistry(List.of(forgetful), Authorizer.ALLOW_ALL));
    }

    @Test
    void aHandlerThatAlwaysFindsNewActionsIsNotRepeatedForEver() {
        answers.complete(null);
        assertMissing(
                list(context -> context.allowsQuietly(AclOperation.DESCRIBE, ResourceType.GROUP, "group-" + runs)));
        assertEquals(DeferredAccess.MOST_ROUNDS, asked.size());
    }

    @Test
    void aPermissionOnTheClusterSavesTheActionsThatItReplaces() {
        answers.complete(null);
        list(context -> {
                    if (!context.allowsOnClusterQuietly(AclOperation.DESCRIBE)) {
                        context.allows(AclOperation.DESCRIBE, ResourceType.GROUP, "group");
                    }
                })
                .join();
        assertEquals(
                List.of(Set.of(new AclAction(AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster"))), asked);
    }

    @Test
    void fullMemoryDelaysOnlyLargeRequestsAndIsGivenBack() {
        int room = (int) plugin.decisions.leftFor(principal.text());
        var large = delete(RequestDecisions.UNCOUNTED + room, context -> {});
        var delayed = delete(RequestDecisions.UNCOUNTED + 1, context -> {});
        var small = delete(RequestDecisions.UNCOUNTED, context -> {});
        assertEquals(2, asked.size());
        answers.complete(null);
        assertEquals(3, runs);
        CompletableFuture.allOf(large, delayed, small).join();
        assertEquals(room, plugin.decisions.leftFor(principal.text()));
    }

    @Test
    void onlyARequestThatCanNeverFitOrHasWaitedTooLongIsRefused() {
        int room = (int) plugin.decisions.maxPerPrincipal();
        assertMissing(delete(RequestDecisions.UNCOUNTED + room + 1, context -> {}));
        var all =
                IntStream.range(0, 5).mapToObj(i -> delete(room, context -> {})).toList();
        waitsForMemory.get(0).completeExceptionally(new MissingDecision("too late"));
        assertMissing(all.get(1));
        answers.complete(null);
        assertEquals(4, runs);
        assertEquals(room, plugin.decisions.leftFor(principal.text()));
    }

    @Test
    void requestsThatNeedMoreInASecondRoundDoNotBlockEachOther() {
        int room = (int) plugin.decisions.maxPerPrincipal();
        Consumer<RequestContext> inTwoRounds = context -> IntStream.range(0, room / 2)
                .filter(i -> context.allows(AclOperation.DESCRIBE, ResourceType.GROUP, "g" + i))
                .forEach(i -> context.allows(AclOperation.READ, ResourceType.GROUP, "g" + i));
        var all = IntStream.range(0, 10).mapToObj(i -> list(inTwoRounds)).toList();
        answers.complete(null);
        all.forEach(response -> assertInstanceOf(ListGroupsResponse.class, response.getNow(null)));
        assertEquals(room, plugin.decisions.leftFor(principal.text()));
    }

    @Test
    void aPoolThatShrinksDeniesNothingSilently() {
        var response = list(context -> IntStream.range(0, 500)
                .filter(i -> context.allows(AclOperation.DESCRIBE, ResourceType.GROUP, "g" + i))
                .forEach(i -> context.allows(AclOperation.READ, ResourceType.GROUP, "g" + i)));
        poolBytes = 0;
        answers.complete(null);
        assertMissing(response);
    }

    @Test
    void aUserWhoseRequestsWaitLeavesRoomForOthers() {
        CompletableFuture<?> last;
        do {
            last = delete(RequestDecisions.UNCOUNTED + 1, context -> {});
        } while (waitsForMemory.isEmpty());
        assertFalse(last.isDone());
        principal = ClientPrincipal.user("other", ClientPrincipal.Proof.CREDENTIALS);
        var ofOther = delete(RequestDecisions.UNCOUNTED + 50, context -> {});
        assertEquals(1, waitsForMemory.size());
        answers.complete(null);
        assertInstanceOf(DeleteGroupsResponse.class, ofOther.join());
    }

    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @Tag("slow")
    void namesWithEqualHashCodesTakeNoQuadraticTime() {
        int count = 1 << 16;
        var actions = new HashSet<AclAction>();
        for (int i = count; i < 2 * count; i++) {
            var name = Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB");
            actions.add(new AclAction(AclOperation.READ, ResourceType.TOPIC, name));
        }
        assertEquals(count, actions.size());
    }

    @Test
    void requestsWithoutTheirClientsAreLimitedByBytesAndLeaveRoomForOtherUsers() {
        int fitting = (3 << 14) / DeferredAccess.REQUEST_OVERHEAD_BYTES;
        for (int i = 0; i <= fitting; i++) {
            var response = delete(1, context -> {});
            connection.closed();
            assertEquals(i == fitting, response.isDone());
        }
        principal = ClientPrincipal.user("other", ClientPrincipal.Proof.CREDENTIALS);
        var small = delete(1, context -> {});
        connection.closed();
        retainedBytes = 1 << 16;
        var large = delete(1, context -> {});
        connection.closed();
        assertMissing(large);
        answers.complete(null);
        small.join();
        assertEquals(fitting + 1, runs);
        assertEquals(plugin.disconnected.maxPerPrincipal(), plugin.disconnected.leftFor(principal.text()));
    }

    @Test
    @Tag("slow")
    void theLargestListFitsIntoTheSmallestPoolAndShowsOnlyWhatWasAllowed() {
        poolBytes = HeapShare.AUTHORIZER.bytes(1L << 30, 50 << 20, 1L << 30);
        var names = IntStream.range(0, 1_320_000)
                .mapToObj(i -> i + (i % 7 == 0 ? "secret" : ""))
                .collect(Collectors.toCollection(ArrayList::new));
        var expected = names.stream().filter(name -> !name.endsWith("secret")).toList();
        var shown = new ArrayList<String>();
        var response = list(context -> shown.addAll(context.describable(ResourceType.GROUP, names, name -> name)
                .toCompletableFuture()
                .join()));
        names.add(0, "late");
        answers.complete(null);
        response.join();
        assertTrue(expected.equals(shown), shown.size() + " names");
        assertEquals(2, runs);
        assertEquals(plugin.decisions.maxPerPrincipal(), plugin.decisions.leftFor(principal.text()));
    }

    @Test
    void aUserWhoseRequestsWaitDoesNotBlockAMuchSmallerOne() {
        int room = (int) plugin.decisions.maxPerPrincipal();
        answers.complete(null);
        var endWaits = new ArrayList<Runnable>();
        Consumer<RequestContext> likeFetch = context -> {
            var wait = new CompletableFuture<Void>();
            handlerWait = wait;
            context.whenMemoryIsNeeded(() -> endWaits.add(() -> wait.complete(null)));
        };
        var greedy = IntStream.range(0, 30)
                .mapToObj(i -> delete(RequestDecisions.UNCOUNTED + room / 10, likeFetch))
                .toList();
        assertEquals(List.of(), endWaits);

        principal = ClientPrincipal.user("other", ClientPrincipal.Proof.CREDENTIALS);
        var smaller = delete(RequestDecisions.UNCOUNTED + room / 3, context -> handlerWait = answers);
        List.copyOf(endWaits).forEach(Runnable::run);
        assertInstanceOf(DeleteGroupsResponse.class, smaller.getNow(null));
        assertInstanceOf(DeleteGroupsResponse.class, greedy.get(0).getNow(null));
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
        var access = api == ApiKey.LIST_GROUPS ? Access.PER_RESOURCE.repeatable() : Access.PER_RESOURCE;
        class GroupsHandler extends AbstractHandler<ApiMessage> implements PreauthorizingHandler<ApiMessage> {
            GroupsHandler(ApiKey key) {
                super(key, access, Cost.HIGH, Ordering.ONE_AT_A_TIME);
            }

            @Override
            public void preauthorize(RequestContext context, ApiMessage same) {
                ((DeleteGroupsRequest) same)
                        .groupsNames()
                        .forEach(group -> context.allows(AclOperation.DELETE, ResourceType.GROUP, group));
            }

            @Override
            public CompletionStage<ApiMessage> handle(RequestContext context, ApiMessage same) {
                runs++;
                body.accept(context);
                return handlerWait.thenApply(ended -> response);
            }
        }
        connection = new Connection(1, "PLAINTEXT", InetAddress.getLoopbackAddress(), Runnable::run, plugin);
        connection.authenticatedAs(principal);
        return access.call(
                        new GroupsHandler(api),
                        new RequestContext(connection, api, api.highestVersion(), 1, ""),
                        request,
                        retainedBytes)
                .toCompletableFuture();
    }
}
