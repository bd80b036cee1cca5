package io.barnabas.broker.share.partition;

import java.nio.file.Path;
import java.util.List;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.testing.Batches;
import io.barnabas.protocol.ErrorCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Reads that find nothing below the high watermark. The log has the offsets 0 to 9, and the group is at 10. */
class ShareLogReaderTest {
    private static final ShareRules RULES = new ShareRules(ShareRig.LOCK_MS, 5, 2000, false, true, "latest", false);

    private final InFlightRecords window = new InFlightRecords(10, 10, List.of(), RULES);
    private ShareRig rig;
    private Partition partition;

    @BeforeEach
    void open(@TempDir Path logDir) {
        rig = new ShareRig(logDir);
        rig.produce(10).load(10);
        partition = rig.share.partition();
        // Only a follower gets batches with gaps between them, and a high watermark of the test's choice.
        rig.lead(2, false);
    }

    @AfterEach
    void close() {
        rig.close();
    }

    private void copyThreeRecords(long baseOffset, long highWatermark) {
        var batch = Batches.of("a", "b", "c").putLong(0, baseOffset).putInt(12, 2);
        partition.worker().execute(() -> partition.following().append(batch, 2, highWatermark, 0, 0, error -> {}));
        rig.pass(0);
        assertEquals(highWatermark, partition.log().view().highWatermark());
    }

    private DeliveredRecords acquire() {
        var delivery =
                ShareLogReader.acquire(partition, window, new AcquireLimits("a", 3, true, 3, 1 << 20, true), RULES, 0);
        DeliveredRecords.drop(delivery.records());
        return delivery;
    }

    private void assertDelivers(long first, long last) {
        assertEquals(
                List.of(first + "-" + last),
                acquire().acquired().stream()
                        .map(range -> range.firstOffset() + "-" + range.lastOffset())
                        .toList());
    }

    @Test
    void aGapIsSkippedOnlyUpToTheHighWatermark() {
        copyThreeRecords(100, 50);

        assertEquals(DeliveredRecords.NOTHING, acquire());
        assertEquals(50, window.nextOffset(RULES));

        copyThreeRecords(103, 106);
        assertDelivers(100, 102);
    }

    @Test
    void aBatchWithTheHighWatermarkInsideIsNeitherSkippedNorDelivered() {
        copyThreeRecords(100, 102);

        assertEquals(DeliveredRecords.NOTHING, acquire());
        assertEquals(100, window.nextOffset(RULES));
        assertEquals(ErrorCode.OFFSET_NOT_AVAILABLE, acquire().error());
        assertEquals(100, window.nextOffset(RULES));

        copyThreeRecords(103, 106);
        assertDelivers(100, 102);
    }
}
