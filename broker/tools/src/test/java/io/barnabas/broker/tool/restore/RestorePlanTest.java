package io.barnabas.broker.tool.restore;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.barnabas.protocol.message.StrayLogsResponse.StrayLogReport;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RestorePlanTest {
    private static final Uuid ID = new Uuid(5, 5);
    private static final RestoreOptions PLAIN = named(Optional.empty());
    private static final Map<String, MetadataResponseTopic> WITH_ORDERS = Map.of(
            "orders",
            new MetadataResponseTopic()
                    .name("orders")
                    .topicId(ID)
                    .partitions(List.of(new MetadataResponsePartition())));

    private static RestoreOptions named(Optional<String> name) {
        return new RestoreOptions(name, Optional.empty(), Optional.empty(), Map.of());
    }

    private static StrayReplica stray(int broker, Uuid id, long start, long end, int leaderEpoch) {
        return new StrayReplica(
                broker,
                new StrayLogReport()
                        .topic("orders")
                        .topicId(id)
                        .startOffset(start)
                        .endOffset(end)
                        .leaderEpoch(leaderEpoch)
                        .sizeBytes(end - start));
    }

    private static int chosenBroker(StrayReplica... strays) {
        return RestorePlan.of(List.of(strays), Map.of(), PLAIN).logs().get(0).broker();
    }

    @Test
    void theTruncatedEndOfAReplicaIsNoReasonToDeleteItsTopic() {
        var truncated = List.of(stray(1, Uuid.ZERO, 90, 100, 3));
        assertTrue(RestorePlan.of(truncated, WITH_ORDERS, PLAIN).isEmpty());
        var aside = RestorePlan.of(truncated, WITH_ORDERS, named(Optional.of("rest")));
        assertEquals(truncated.get(0), aside.logs().get(0));
    }

    @Test
    void anotherTopicOfTheNameIsAnObstacle() {
        var other = List.of(stray(1, new Uuid(6, 6), 0, 100, 3));
        assertThrows(ApiException.class, () -> RestorePlan.of(other, WITH_ORDERS, PLAIN));
    }

    @Test
    void aLogThatRetentionHasEmptiedIsAheadOfAnOutdatedOne() {
        var emptied = stray(1, ID, 1_000, 1_000, -1);
        var outdated = stray(2, ID, 0, 500, 3);
        var current = stray(3, ID, 900, 1_100, 4);
        assertEquals(1, chosenBroker(emptied, outdated));
        assertEquals(1, chosenBroker(outdated, emptied));
        assertEquals(3, chosenBroker(outdated, emptied, current));
        assertEquals(3, chosenBroker(current, emptied, outdated));
        assertEquals(2, chosenBroker(stray(1, ID, 0, 0, -1), outdated));
    }
}
