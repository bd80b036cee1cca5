package io.barnabas.compat.faults;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.barnabas.compat.faults.ShareHistory.Delivery;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The checks must notice what they are about, and allow what a correct broker may do. */
class ShareHistoryTest {
    private static final long FAULT = 100;
    private static final long LOCK = 50;
    private static final List<String> RETURNED = List.of("delivered after its acceptance was confirmed");

    /** Delivers the first record, which was created at time 0 in leader epoch 0. */
    private static Delivery delivery(int count, long received, long confirmed) {
        return new Delivery(new History.Fact(0, 0, 7), 0, count, received, received, confirmed);
    }

    private static List<String> titles(int lastEpoch, Delivery... ofFirstRecord) {
        var history = new ShareHistory(Duration.ofMillis(LOCK));
        history.faultBegins(FAULT);
        List.of(ofFirstRecord).forEach(history::add);
        history.add(new Delivery(new History.Fact(0, 1, 8), lastEpoch, 1, 0, 1_000, 1_001));
        return history.contradictions(Map.of(0, new TreeMap<>(Map.of(0L, 7L, 1L, 8L)))).stream()
                .map(found -> found.substring(0, found.indexOf(':')))
                .toList();
    }

    @Test
    void everyRecordMustBeDelivered() {
        assertEquals(List.of("never delivered"), titles(0));
        assertEquals(List.of(), titles(0, delivery(1, 1, Delivery.NEVER), delivery(2, 3, 4)));
    }

    @Test
    void onlyAnExpiredLockOrANewLeaderExplainsTwoHolders() {
        assertEquals(List.of("held by two members at once"), titles(0, delivery(1, 1, 5), delivery(2, 2, 4)));
        assertEquals(List.of(), titles(0, delivery(1, 1, LOCK + 5), delivery(2, LOCK + 2, LOCK + 4)));
        assertEquals(List.of(), titles(1, delivery(1, 1, 5), delivery(1, 2, 4)));
    }

    @Test
    void onlyAFormerLeaderExplainsTheReturnOfAnAcceptedRecord() {
        assertEquals(RETURNED, titles(1, delivery(1, 1, 2), delivery(1, FAULT + 5, Delivery.NEVER)));
        assertEquals(RETURNED, titles(0, delivery(1, FAULT + 1, FAULT + 2), delivery(2, FAULT + 5, Delivery.NEVER)));
        assertEquals(List.of(), titles(1, delivery(1, FAULT + 1, FAULT + 2), delivery(1, FAULT + 5, Delivery.NEVER)));
    }
}
