package io.barnabas.broker.simulation.checkers;

import java.util.concurrent.TimeUnit;

import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A loss must excuse the work of its own time and partition, and no other. */
class LossesTest {
    private static final TopicIdPartition LOST = new TopicIdPartition(new Uuid(1, 1), "lost", 0);
    private static final TopicIdPartition OTHER = new TopicIdPartition(new Uuid(2, 2), "other", 0);
    private static final int EPOCH = 3;

    private final EventQueue events = new EventQueue(1);
    private final Losses losses = new Losses(events);
    private final long committedMs = events.nowMs() + 100;

    @BeforeEach
    void loseOffsets10To14() {
        pass(200);
        losses.add(LOST, 10, 5, EPOCH, committedMs);
    }

    private void pass(long ms) {
        events.runNext(events.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms));
    }

    private ReplicaView view(int epoch, boolean leads) {
        return new ReplicaView(events.nowMs(), epoch, leads, true, true);
    }

    @Test
    void workBeforeItAndInOtherPartitionsIsNotTouched() {
        assertTrue(losses.touch(LOST::equals, 0, committedMs));
        assertFalse(losses.touch(LOST::equals, 0, committedMs - 1));
        assertFalse(losses.touchSince(OTHER::equals, 0));
    }

    @Test
    void workThatBeginsAfterItHasSettledIsNotTouched() {
        pass(1_000);
        assertTrue(losses.touchSince(LOST::equals, events.nowMs()));
        losses.settle(LOST::equals, partition -> 0);
        pass(1);
        assertFalse(losses.touchSince(LOST::equals, events.nowMs()));
    }

    @Test
    void onlyALaterLeaderIsBelievedUntilThen() {
        assertTrue(losses.spare(LOST, view(EPOCH, true), 10));
        assertFalse(losses.spare(LOST, view(EPOCH, true), 11));
        assertFalse(losses.spare(LOST, view(EPOCH + 1, false), 11));
        assertTrue(losses.spare(LOST, view(EPOCH + 1, true), 11));
        losses.settle(LOST::equals, partition -> 0);
        pass(1);
        assertTrue(losses.spare(LOST, view(EPOCH + 1, false), 11));
    }

    @Test
    void itSaysWhatItHasExcused() {
        losses.excuse("transactions", true);
        losses.excuse("deliveries", false);
        assertEquals("lost offsets {lost-0=5}, excused {transactions=1}", losses.toString());
    }
}
