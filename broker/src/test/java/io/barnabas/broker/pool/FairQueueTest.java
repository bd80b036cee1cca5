package io.barnabas.broker.pool;

import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FairQueueTest {
    @Test
    void principalsTakeTurnsAndKeepTheirOwnOrder() {
        var queue = new FairQueue<String>();
        Stream.of("a1", "a2", "a3", "b1", "c1", "b2").forEach(item -> queue.add(item.substring(0, 1), item));
        assertTrue(queue.remove("c", "c1"));
        assertFalse(queue.remove("c", "c1"));
        assertEquals("a1", queue.peek());
        assertEquals(
                List.of("a1", "b1", "a2", "b2", "a3"),
                Stream.generate(queue::poll).limit(5).toList());
        assertNull(queue.poll());
        assertTrue(queue.isEmpty());
    }
}
