package io.barnabas.storage.remote;

import io.barnabas.storage.remote.WantedParts.PartPlace;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

class WantedPartsTest {
    @Test
    void aTopicThatFillsTheQueueDelaysAnotherByOneDownload() {
        var wanted = new WantedParts();
        for (int partition = 0; partition < 10_000; partition++) {
            assertNotNull(wanted.ask(new PartPlace("topics/greedy/" + partition + ".a/", 0), null, 0));
        }
        assertNull(wanted.ask(new PartPlace("topics/greedy/0.a/", 1), null, 0));
        var other = wanted.ask(new PartPlace("topics/other/0.a/", 0), null, 0);
        wanted.start(wanted.next(0));
        assertSame(other, wanted.next(0));
    }
}
