package io.barnabas.broker.share.session;

import java.util.List;
import java.util.stream.IntStream;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ShareSessionsTest {
    private static final ErrorCode FULL = ErrorCode.SHARE_SESSION_LIMIT_REACHED;

    private final ShareSessions sessions = new ShareSessions(4, 100_000);

    private static List<PartitionId> partitions(int count) {
        return IntStream.range(0, count)
                .mapToObj(index -> new PartitionId(Uuid.ONE, index))
                .toList();
    }

    private ShareSessions.Found open(String user, String member, int partitions) {
        return sessions.open(user, "group-of-" + user, member, partitions(partitions));
    }

    @Test
    void theUserWithMostSessionsMakesRoomUntilBothHaveHalf() {
        var greedy = IntStream.range(0, 4)
                .mapToObj(member -> open("greedy", "m" + member, 1).session())
                .toList();
        assertEquals(FULL, open("greedy", "m4", 1).error());
        assertEquals(ErrorCode.NONE, open("other", "m0", 1).error());
        assertEquals(ErrorCode.NONE, open("other", "m1", 1).error());
        assertEquals(FULL, open("other", "m2", 1).error());
        assertEquals(FULL, open("greedy", "m0", 1).error());
        assertEquals(
                List.of(true, true, false, false),
                greedy.stream().map(ShareSession::isEnded).toList());
        assertEquals(2, sessions.evictions());
        assertEquals(4, sessions.count());
        assertEquals(4, sessions.partitions());
    }

    @Test
    void theUserWithMostMemoryMakesRoomForASessionThatGrows() {
        var other = open("other", "m", 1).session();
        var greedy = open("greedy", "m0", 600).session();
        assertEquals(FULL, open("greedy", "m1", 100).error());
        assertFalse(greedy.isEnded());

        assertEquals(
                ErrorCode.NONE,
                sessions.next("group-of-other", "m", 1, partitions(100), List.of())
                        .error());
        assertTrue(greedy.isEnded());
        assertEquals(FULL, open("greedy", "m0", 600).error());
        assertFalse(other.isEnded());
        assertEquals(100, sessions.partitions());
    }

    @Test
    void endedSessionsGiveEverythingBack() {
        for (int round = 0; round < 10; round++) {
            assertEquals(ErrorCode.NONE, open("user", "m", 600).error());
            assertEquals(ErrorCode.NONE, open("user", "m", 600).error());
            assertEquals(
                    FULL,
                    sessions.next("group-of-user", "m", 1, partitions(700), List.of())
                            .error());
        }
        assertEquals(0, sessions.count());
        assertEquals(0, sessions.partitions());
    }
}
