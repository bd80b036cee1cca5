package io.barnabas.broker.web;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.barnabas.broker.client.admin.OpenTransactionListing;
import io.barnabas.broker.client.admin.UnfinishedTransaction;
import io.barnabas.broker.client.admin.UnfinishedTransaction.State;
import io.barnabas.protocol.TopicPartition;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class BlockingTransactionsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private static UnfinishedTransaction open(String id, State state, long ageMs, long firstOffset) {
        return new UnfinishedTransaction(id, 7, state, ageMs, 900_000, new TreeMap<>(Map.of(ORDERS, firstOffset)));
    }

    private static List<String> seenFrom(long position, UnfinishedTransaction... open) {
        return new BlockingTransactions(new OpenTransactionListing(List.of(open), Map.of(), List.of()))
                .ahead(Map.of(ORDERS, position)).stream()
                        .map(blocker -> blocker.transaction().transactionalId()
                                + (blocker.isReached() ? " blocks" : " is ahead"))
                        .toList();
    }

    @Test
    void thePositionDecidesWhetherAGroupWaits() {
        var old = open("old", State.ONGOING, 120_000, 10);
        assertEquals(List.of("old is ahead"), seenFrom(BlockingTransactions.NO_OFFSET, old));
        assertEquals(List.of("old is ahead"), seenFrom(8, old));
        assertEquals(List.of("old blocks"), seenFrom(9, old));
        assertEquals(List.of("old blocks"), seenFrom(10, old));
        assertEquals(List.of(), seenFrom(11, old, open("later", State.ONGOING, 120_000, 11)));
    }

    @Test
    void aYoungTransactionCountsOnlyIfItHangs() {
        assertEquals(List.of(), seenFrom(10, open("young", State.ONGOING, 100, 10)));
        assertEquals(List.of("young blocks"), seenFrom(10, open("young", State.HANGING, 100, 10)));
    }
}
