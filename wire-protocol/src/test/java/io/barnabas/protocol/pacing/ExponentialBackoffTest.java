package io.barnabas.protocol.pacing;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ExponentialBackoffTest {
    @Test
    void doublesUpToTheLongestPause() {
        var backoff = new ExponentialBackoff(50, 301);
        long[] pauses = {0, 50, 100, 200, 301, 301};
        for (int failures = 0; failures < pauses.length - 1; failures++) {
            assertEquals(pauses[failures + 1], backoff.pauseMs(failures));
            assertEquals(pauses[failures + 1], backoff.after(pauses[failures]));
        }
    }

    @Test
    void theLongestPauseWinsOverTheFirst() {
        assertEquals(5, new ExponentialBackoff(50, 5).pauseMs(0));
        assertEquals(5, new ExponentialBackoff(50, 5).after(0));
    }

    @Test
    void doesNotOverflow() {
        var backoff = new ExponentialBackoff(50, Long.MAX_VALUE);
        for (int failures : new int[] {58, 64, Integer.MAX_VALUE, Integer.MIN_VALUE}) {
            assertEquals(Long.MAX_VALUE, backoff.pauseMs(failures));
        }
        assertEquals(Long.MAX_VALUE, backoff.after(Long.MAX_VALUE - 1));
    }
}
