package io.barnabas.broker;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatRequest;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatResponse;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.FindCoordinatorResponse;
import io.barnabas.protocol.message.JoinGroupRequest;
import io.barnabas.protocol.message.JoinGroupRequest.JoinGroupRequestProtocol;
import io.barnabas.protocol.message.JoinGroupResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The broker remembers what the members of groups say about themselves, until their sessions end. */
class LargeMembersIT {
    /** About 25 bytes of heap for each byte of the request. */
    private static final List<String> TOPICS = IntStream.range(0, 200_000)
            .mapToObj(number -> Integer.toString(number, Character.MAX_RADIX))
            .toList();

    private static final int TOPICS_BYTES = 20_000_000;

    @TempDir
    Path logDir;

    @Test
    @Tag("slow")
    void membersDoNotFillTheHeap() throws Exception {
        long enough = Runtime.getRuntime().maxMemory() / TOPICS_BYTES;
        // On a busy machine, the first members would expire and make room.
        var longSessions = Map.of(
                "group.consumer.session.timeout.ms", "1000000", "group.consumer.max.session.timeout.ms", "1000000");
        try (var broker = TestBroker.start(logDir, longSessions);
                var client = new RawClient(broker.port())) {
            awaitCoordinator(client);
            int joined = 0;
            while (joined < enough && subscribe(client, "large-" + joined, "m") == ErrorCode.NONE) {
                joined++;
            }
            assertTrue(joined > 0 && joined < enough / 2, joined + " have joined");
            assertEquals(ErrorCode.COORDINATOR_NOT_AVAILABLE, join(client, "large", TOPICS_BYTES));
            assertEquals(ErrorCode.NONE, join(client, "small", 1_000));
        }
    }

    @Test
    @Tag("slow")
    void oneGroupDoesNotTakeTheWholeBudget() throws Exception {
        try (var broker = TestBroker.start(logDir);
                var client = new RawClient(broker.port())) {
            awaitCoordinator(client);
            int joined = 0;
            while (joined < 10 && subscribe(client, "one", "m" + joined) == ErrorCode.NONE) {
                joined++;
            }
            assertTrue(
                    joined > 0 && joined <= HeapShare.MEMBERS_OF_GROUP.bytes() / TOPICS_BYTES, joined + " have joined");
            assertEquals(ErrorCode.NONE, subscribe(client, "other", "m"));
        }
    }

    private static void awaitCoordinator(RawClient client) throws IOException {
        var request = new FindCoordinatorRequest().coordinatorKeys(List.of("g"));
        while (client.call(request, 4, FindCoordinatorResponse.class)
                                .coordinators()
                                .get(0)
                                .errorCode()
                        != 0
                || join(client, "first", 10) != ErrorCode.NONE) {
            Thread.onSpinWait();
        }
    }

    private static ErrorCode subscribe(RawClient client, String group, String member) throws IOException {
        var request = new ConsumerGroupHeartbeatRequest()
                .groupId(group)
                .memberId(member)
                .rebalanceTimeoutMs(60_000)
                .subscribedTopicNames(TOPICS)
                .topicPartitions(List.of());
        var response = client.call(request, 1, ConsumerGroupHeartbeatResponse.class);
        return ErrorCode.of(response.errorCode());
    }

    private static ErrorCode join(RawClient client, String group, int bytes) throws IOException {
        var request = new JoinGroupRequest()
                .groupId(group)
                .protocolType("consumer")
                .sessionTimeoutMs(1_000_000)
                .rebalanceTimeoutMs(1_000_000)
                .protocols(List.of(new JoinGroupRequestProtocol().name("range").metadata(new byte[bytes])));
        return ErrorCode.of(client.call(request, 3, JoinGroupResponse.class).errorCode());
    }
}
