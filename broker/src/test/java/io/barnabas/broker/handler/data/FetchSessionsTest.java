package io.barnabas.broker.handler.data;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.barnabas.broker.telemetry.DeclaredValues;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchRequest.FetchPartition;
import io.barnabas.protocol.message.FetchRequest.FetchTopic;
import io.barnabas.protocol.message.FetchRequest.ForgottenTopic;
import io.barnabas.storage.log.ReadIsolation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

class FetchSessionsTest {
    private static final short VERSION = 12;
    private static final Fetcher CONSUMER = new Fetcher(-1, -1, true, "", ReadIsolation.HIGH_WATERMARK, "User:alice");

    private static final int FOLLOWER = 2;
    private static final int FOLLOWER_PARTITIONS = 8;

    private final FetchSessions sessions = sessions(1_000);

    private static FetchSessions sessions(int slots) {
        return new FetchSessions(slots, 10, broker -> broker == FOLLOWER ? FOLLOWER_PARTITIONS : 0, Uuid::random);
    }

    private static FetchRequest fetch(int sessionId, int epoch, int partitions) {
        var topic = new FetchTopic().topic("t");
        for (int number = 0; number < partitions; number++) {
            topic.partitions().add(new FetchPartition().partition(number));
        }
        return new FetchRequest().sessionId(sessionId).sessionEpoch(epoch).topics(List.of(topic));
    }

    private int create(int partitions, long nowMs) {
        return create(sessions, CONSUMER, partitions, nowMs);
    }

    private static int create(FetchSessions sessions, Fetcher fetcher, int partitions, long nowMs) {
        var scope = FetchScope.of(fetch(0, 0, partitions), VERSION, CONSUMER, sessions, nowMs);
        return sessions.create(scope.targets(), false, fetcher, nowMs);
    }

    private static Fetcher follower(int brokerId) {
        return new Fetcher(brokerId, 1, false, "", ReadIsolation.LOG_END, "User:alice");
    }

    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void namesWithEqualHashCodesTakeNoQuadraticTime() {
        int count = 1 << 16;
        var keys = new HashSet<FetchTarget.Key>();
        for (int i = count; i < 2 * count; i++) {
            var name = Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB");
            keys.add(new FetchTarget.Key(Uuid.ZERO, name, 0));
        }
        assertEquals(count, keys.size());
    }

    @Test
    void onlyASessionThatMakesRoomCountsAsEvicted() {
        sessions.remove(create(3, 0));
        create(6, 0);
        create(7, 200_000);
        assertEquals(
                Map.of(
                        "FetchSessionCache NumIncrementalFetchSessions",
                        1.0,
                        "FetchSessionCache NumIncrementalFetchPartitionsCached",
                        7.0,
                        "FetchSessionCache IncrementalFetchSessionEvictionsPerSec",
                        1.0),
                DeclaredValues.of(sessions));
    }

    /** A thousand sessions with hundred thousands of partitions each would not fit into the memory. */
    @Test
    void thePartitionsOfAllSessionsAreLimited() {
        int first = create(6, 0);
        assertNotEquals(FetchSessions.NONE, first);
        assertEquals(FetchSessions.NONE, create(6, 0));
        int second = create(4, 0);
        assertNotEquals(FetchSessions.NONE, second);

        assertEquals(
                ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
                FetchScope.of(fetch(second, 1, 5), VERSION, CONSUMER, sessions, 0)
                        .error());
        assertNull(sessions.find(second, CONSUMER), "It has grown too large");
        var smaller = fetch(first, 1, 0)
                .forgottenTopicsData(List.of(new ForgottenTopic()
                        .topic("t")
                        .partitions(IntStream.range(0, 4).boxed().toList())));
        assertEquals(
                ErrorCode.NONE,
                FetchScope.of(smaller, VERSION, CONSUMER, sessions, 0).error());
        assertNotEquals(FetchSessions.NONE, create(8, 0));
        assertNotEquals(FetchSessions.NONE, create(2, 200_000), "An unused session makes room");
    }

    /** Without a session, each fetch of a follower costs as much as it has partitions. */
    @Test
    void clientsCannotTakeTheRoomOfFollowers() {
        assertNotEquals(FetchSessions.NONE, create(10, 0));
        int id = create(sessions, follower(FOLLOWER), FOLLOWER_PARTITIONS - 1, 0);
        assertNotEquals(FetchSessions.NONE, id);
        assertEquals(
                ErrorCode.NONE,
                FetchScope.of(fetch(id, 1, FOLLOWER_PARTITIONS), VERSION, CONSUMER, sessions, 0)
                        .error());

        assertEquals(FetchSessions.NONE, create(sessions, follower(3), 1, 0), "There is no such broker");
        assertEquals(
                FetchSessions.NONE,
                create(sessions, follower(FOLLOWER), FOLLOWER_PARTITIONS + 1, 0),
                "It cannot copy so many partitions");
    }

    @Test
    void clientsCannotTakeTheSlotsOfFollowers() {
        var sessions = sessions(1);
        assertNotEquals(FetchSessions.NONE, create(sessions, CONSUMER, 2, 0));
        int id = create(sessions, follower(FOLLOWER), 1, 0);
        assertNotEquals(FetchSessions.NONE, id);
        long laterMs = 121_000;
        FetchScope.of(fetch(id, 1, 0), VERSION, CONSUMER, sessions, laterMs);
        create(sessions, CONSUMER, 5, laterMs);
        create(sessions, CONSUMER, 6, laterMs);
        assertNotNull(sessions.find(id, CONSUMER));
    }

    @Test
    void thePrincipalWithMostSessionsOrPartitionsMakesRoom() {
        var bob = new Fetcher(-1, -1, true, "", ReadIsolation.HIGH_WATERMARK, "User:bob");
        int large = create(10, 0);
        assertNotEquals(FetchSessions.NONE, create(sessions, bob, 4, 0));
        assertNull(sessions.find(large, CONSUMER));
        assertEquals(FetchSessions.NONE, create(10, 0));

        var few = sessions(2);
        int oldest = create(few, CONSUMER, 1, 0);
        create(few, CONSUMER, 1, 0);
        assertNotEquals(FetchSessions.NONE, create(few, bob, 1, 0));
        assertNull(few.find(oldest, CONSUMER));
        assertEquals(FetchSessions.NONE, create(few, bob, 1, 0));
        assertEquals(FetchSessions.NONE, create(few, CONSUMER, 1, 0));
        assertEquals(2, few.size());
    }

    @Test
    void longNamesCountAgainstTheLimit() {
        int id = create(1, 0);
        var request = fetch(id, 1, 1);
        request.topics().get(0).topic("x".repeat(30_000));
        var scope = FetchScope.of(request, VERSION, CONSUMER, sessions, 0);
        assertEquals(ErrorCode.FETCH_SESSION_ID_NOT_FOUND, scope.error());
        var full = FetchScope.of(request.sessionId(0).sessionEpoch(0), VERSION, CONSUMER, sessions, 0);
        assertEquals(FetchSessions.NONE, sessions.create(full.targets(), false, CONSUMER, 0));
    }

    /** A session's hash tables keep their size, so each of a thousand small sessions could hold a megabyte. */
    @Test
    void forgottenPartitionsStillCountALittle() {
        int id = create(1, 0);
        assertEquals(ErrorCode.NONE, addAndForget(id, 1, 64));
        assertEquals(5, sessions.freePartitions());
        assertEquals(ErrorCode.NONE, addAndForget(id, 2, 64));
        assertEquals(5, sessions.freePartitions(), "The tables have not grown again");

        assertEquals(ErrorCode.FETCH_SESSION_ID_NOT_FOUND, addAndForget(id, 3, 1_000));
        assertEquals(10, sessions.freePartitions());
    }

    private ErrorCode addAndForget(int sessionId, int epoch, int partitions) {
        var forgotten = new ForgottenTopic()
                .topic("t")
                .partitions(IntStream.rangeClosed(1, partitions).boxed().toList());
        var request = fetch(sessionId, epoch, 1 + partitions).forgottenTopicsData(List.of(forgotten));
        return FetchScope.of(request, VERSION, CONSUMER, sessions, 0).error();
    }

    @Test
    void anotherPrincipalCanNeitherUseNorEndASession() {
        var other = new Fetcher(-1, -1, true, "", ReadIsolation.HIGH_WATERMARK, "User:bob");
        int id = sessions.create(
                FetchScope.of(fetch(0, 0, 1), VERSION, CONSUMER, sessions, 0).targets(), false, CONSUMER, 0);

        assertEquals(
                ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
                FetchScope.of(fetch(id, 1, 1), VERSION, other, sessions, 0).error());
        FetchScope.of(fetch(id, -1, 1), VERSION, other, sessions, 0);

        assertEquals(
                ErrorCode.NONE,
                FetchScope.of(fetch(id, 1, 1), VERSION, CONSUMER, sessions, 0).error());
    }
}
