package io.barnabas.broker.network.loop;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.broker.partition.Interleavings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** Lincheck tries the interleavings of a loop's own thread and its stand-ins. */
@Tag("slow")
class EventLoopBatonModelTest {
    @Test
    void oneThreadAtATimeRunsTheLoop() {
        Interleavings.check(threads -> {
            var baton = new EventLoopBaton();
            var holders = new AtomicInteger(1);
            var stalledMark = new AtomicLong();
            var takenMark = new AtomicLong();
            // The watch may start a second stand-in before the first one runs, and both may come late.
            for (int i = 0; i < 2; i++) {
                threads.execute(() -> {
                    long mark = baton.mark();
                    if (baton.standIn(mark)) {
                        takenMark.set(mark);
                        holders.incrementAndGet();
                    }
                });
            }
            threads.execute(() -> {
                for (int job = 0; job < 2; job++) {
                    holders.decrementAndGet();
                    long mark = baton.putDown();
                    if (!baton.takeBack(mark)) {
                        stalledMark.set(mark);
                        return;
                    }
                    holders.incrementAndGet();
                }
            });
            return () -> {
                assertEquals(1, holders.get());
                assertEquals(stalledMark.get(), takenMark.get());
                if (takenMark.get() != 0) {
                    baton.handBack(takenMark.get());
                    assertFalse(baton.standIn(takenMark.get()));
                }
                assertFalse(EventLoopBaton.liesDown(baton.mark()));
            };
        });
    }
}
