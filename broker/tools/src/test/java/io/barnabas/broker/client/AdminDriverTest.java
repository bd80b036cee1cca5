package io.barnabas.broker.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;

import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DescribeGroupsRequest;
import io.barnabas.protocol.message.DescribeGroupsResponse;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.FindCoordinatorResponse;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** Drives calls about groups against two scripted brokers. The last character of a group names its coordinator. */
class AdminDriverTest {
    private final ClientClock clock = new HurriedClock();
    private final long beganMs = clock.nowMs();
    private final List<String> requests = new ArrayList<>();
    private final Map<String, Integer> moved = new HashMap<>();
    private int silentBroker = -1;
    private BiFunction<String, List<String>, ErrorCode> errors = (group, asked) -> ErrorCode.NONE;

    private int coordinator(String group) {
        return moved.getOrDefault(group, group.endsWith("1") ? 1 : 0);
    }

    private ApiMessage answer(int broker, ApiMessage request) {
        if (request instanceof FindCoordinatorRequest find) {
            return new FindCoordinatorResponse()
                    .coordinators(find.coordinatorKeys().stream()
                            .map(key -> new FindCoordinatorResponse.Coordinator()
                                    .key(key)
                                    .nodeId(coordinator(key)))
                            .toList());
        }
        var asked = ((DescribeGroupsRequest) request).groups();
        requests.add(broker + ":" + asked);
        var groups = asked.stream().map(id -> new DescribeGroupsResponse.DescribedGroup()
                .groupId(id)
                .errorCode(errors.apply(id, asked).code()));
        return broker == silentBroker ? null : new DescribeGroupsResponse().groups(groups.toList());
    }

    private AdminResults<String, Boolean> run(long retryMs, String... groups) {
        InMemoryChannel channel = this::answer;
        var client = channel.client(clock);
        return new AdminDriver<>(client, new CoordinatorRoutes(client))
                .<Boolean, DescribeGroupsResponse>run(
                        List.of(groups),
                        2,
                        retryMs,
                        some -> new DescribeGroupsRequest().groups(some),
                        (asked, response, results) -> response.groups()
                                .forEach(group -> results.put(group.groupId(), group.errorCode(), true)));
    }

    @Test
    void eachNodeGetsItsKeysInPortionsAndInOrder() {
        assertEquals(4, run(0, "c0", "a1", "b0", "a0").found().size());
        assertEquals(List.of("0:[c0, b0]", "1:[a1]", "0:[a0]"), requests);
    }

    @Test
    void onlyAKeyThatHasMovedIsAskedAgain() {
        errors = (group, asked) ->
                group.equals("a0") && moved.put(group, 1) == null ? ErrorCode.NOT_COORDINATOR : ErrorCode.NONE;
        assertEquals(
                Set.of("a0", "b0"), run(1_000, "a0", "b0").orThrow("The group").keySet());
        assertEquals(List.of("0:[a0, b0]", "1:[a0]"), requests);
    }

    @Test
    void aSilentNodeIsAskedOnceInAnAttemptAndHoldsUpNoOther() {
        silentBroker = 1;
        var results = run(0, "a1", "b1", "c1", "a0");
        assertEquals(Set.of("a0"), results.found().keySet());
        assertEquals(Set.of("a1", "b1", "c1"), results.takeFailed(ErrorCode.NETWORK_EXCEPTION));
        assertEquals(List.of("0:[a0]", "1:[a1, b1]"), requests);
    }

    @Test
    void keysThatDidNotFitIntoAResponseFollowWithoutAPause() {
        errors = (group, asked) -> asked.indexOf(group) == 0 ? ErrorCode.NONE : ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
        assertEquals(3, run(0, "a0", "b0", "c0").found().size());
        assertEquals(beganMs, clock.nowMs());
    }

    @Test
    void retriesEndInTimeAndAPermanentErrorIsReportedFirst() {
        errors = (group, asked) ->
                group.equals("a0") ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : ErrorCode.GROUP_AUTHORIZATION_FAILED;
        var results = run(5_000, "a0", "b1");
        assertEquals(5, (clock.nowMs() - beganMs) / 1_000);
        assertEquals(1, Collections.frequency(requests, "1:[b1]"));
        assertEquals(
                ErrorCode.GROUP_AUTHORIZATION_FAILED,
                assertThrows(ApiException.class, () -> results.orThrow("The group"))
                        .error());
    }
}
